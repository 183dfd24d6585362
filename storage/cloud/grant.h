#ifndef STORAGE_CLOUD_GRANT_H_
#define STORAGE_CLOUD_GRANT_H_

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

#include "core/s3/signature.h"

// The documents in which Amazon Web Services and Alibaba Cloud hand out credentials. Errors never
// quote a document.
namespace jfs::storage {

struct Grant {
  s3::Credentials credentials;
  std::optional<absl::Time> expiration;
};

// InvalidArgument if a part is missing, or cannot be sent in an HTTP header.
absl::Status CheckCredentials(const s3::Credentials& credentials);

// Decodes the answer of a metadata service, a container's agent or Alibaba's STS.
absl::StatusOr<Grant> ParseJsonGrant(std::string_view body);
// Decodes the answer to AssumeRoleWithWebIdentity.
absl::StatusOr<Grant> ParseXmlGrant(std::string_view body);
// Returns "CODE: MESSAGE" from an error answer of either STS, or nothing.
std::string DescribeStsError(std::string_view body);

using Profile = std::map<std::string, std::string, std::less<>>;

// Returns the settings of a section of ~/.aws/credentials or ~/.aws/config.
Profile ParseAmazonProfile(std::string_view file, std::string_view section);
// Returns those of a profile in ~/.aliyun/config.json. An empty `name` means the current one.
absl::StatusOr<Profile> ParseAlibabaProfile(std::string_view file, std::string name);

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_GRANT_H_
