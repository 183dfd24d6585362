#ifndef STORAGE_CLOUD_CREDENTIAL_CHAIN_H_
#define STORAGE_CLOUD_CREDENTIAL_CHAIN_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "storage/cloud/grant.h"
#include "storage/cloud/http.h"

namespace jfs::storage {

// Whose environment variables, files and services provide credentials. Stores that imitate S3 use
// Amazon's.
enum class Cloud : uint8_t { kAmazon, kAlibaba };

// Finds credentials where the cloud's own SDKs look for them: in the environment, with a web
// identity token, in a profile file, at a container's agent, and in the instance metadata. For one
// thread.
class CredentialChain {
 public:
  struct Options {
    Cloud cloud = Cloud::kAmazon;
    std::string profile;  // if set, only this profile counts
    std::string region;   // of Amazon's STS
    // Returns an environment variable, or an empty text.
    std::function<std::string(const std::string& name)> variable;
    // Makes a request. A `local` service belongs to this machine, and must not be asked via a
    // proxy.
    std::function<absl::StatusOr<HttpAnswer>(const OutgoingRequest&, bool local)> exchange;
  };

  explicit CredentialChain(Options options) : options_(std::move(options)) {}

  // Asks the first source that is set up. After a success it asks only that one, because a file
  // that is missing for a moment must not change this process's identity.
  absl::StatusOr<Grant> Fetch();
  // Names that source, for messages.
  std::string_view source() const { return chosen_ == nullptr ? "" : chosen_->name; }

 private:
  // Returns NotFound, with the reason, if the source is not set up.
  struct Source {
    std::string_view name;
    absl::StatusOr<Grant> (CredentialChain::*fetch)() const;
  };

  absl::StatusOr<Grant> FromEnvironment() const;
  absl::StatusOr<Grant> FromWebIdentity() const;
  absl::StatusOr<Grant> FromProfile() const;
  absl::StatusOr<Grant> FromContainer() const;
  absl::StatusOr<Grant> FromInstance() const;

  absl::StatusOr<Grant> FromAmazonProfile(const std::string& name) const;
  absl::StatusOr<Grant> FromAlibabaProfile(const std::string& name) const;
  absl::StatusOr<Grant> AssumeAmazonRole(const std::string& token_file,
                                         const std::string& role) const;
  absl::StatusOr<Grant> AssumeAlibabaRole(const std::string& token_file) const;
  absl::StatusOr<std::string> AskSts(const std::string& endpoint,
                                     std::vector<s3::Parameter> form) const;
  // Returns the body of an answer with status 200.
  absl::StatusOr<std::string> Ask(const OutgoingRequest& request, bool local) const;

  bool amazon() const { return options_.cloud == Cloud::kAmazon; }
  // Returns the name of a variable, with the cloud's prefix.
  std::string NameOf(std::string_view suffix) const;
  std::string Variable(std::string_view suffix, std::string_view fallback = "") const;
  absl::Status Unset(std::string_view suffix) const;

  const Options options_;
  const Source* chosen_ = nullptr;
};

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_CREDENTIAL_CHAIN_H_
