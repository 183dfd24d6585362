#ifndef NET_SECURITY_TESTING_FAKE_EXCHANGE_H_
#define NET_SECURITY_TESTING_FAKE_EXCHANGE_H_

#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"

#include "net/security/sasl.h"

namespace jfs::security {

// A mechanism without keys, for tests of the frames around it. The client says "I am NAME", the
// server asks "sure?", and the client says "yes". A wrapped token has a '<' in front.
class FakeExchange : public SaslExchange {
 public:
  // With a name, this is the client's side.
  explicit FakeExchange(Protection protection, std::string own_name = "")
      : protection_(protection), own_name_(std::move(own_name)) {}

  absl::StatusOr<std::string> Step(std::string_view token) override {
    const bool first = ++steps_ == 1;
    if (!own_name_.empty()) {
      if (first) return "I am " + own_name_;
      if (token == "sure?") return "yes";
    } else if (first && token.starts_with("I am ")) {
      peer_ = token.substr(5);
      return "sure?";
    } else if (!first && token == "yes") {
      return "";
    }
    steps_ = 0;
    return absl::UnauthenticatedError("wrong words");
  }
  bool done() const override { return steps_ == 2; }
  const std::string& peer() const override { return peer_; }
  Protection protection() const override { return protection_; }
  absl::StatusOr<std::string> Wrap(std::string_view bytes) override {
    return std::string("<").append(bytes);
  }
  absl::StatusOr<std::string> Unwrap(std::string_view token) override {
    if (!token.starts_with('<')) return absl::UnauthenticatedError("the token was changed");
    return std::string(token.substr(1));
  }

 private:
  const Protection protection_;
  const std::string own_name_;
  std::string peer_;
  int steps_ = 0;
};

}  // namespace jfs::security

#endif  // NET_SECURITY_TESTING_FAKE_EXCHANGE_H_
