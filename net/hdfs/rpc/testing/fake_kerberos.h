#ifndef NET_HDFS_RPC_TESTING_FAKE_KERBEROS_H_
#define NET_HDFS_RPC_TESTING_FAKE_KERBEROS_H_

#include <memory>
#include <string>
#include <string_view>

#include "net/hdfs/rpc/auth_context.h"
#include "net/security/principal_rules.h"
#include "net/security/testing/fake_exchange.h"

namespace jfs::rpc {

// Returns a service that takes the authentications of FakeExchange, and knows the realm EMR.
inline AuthService MakeFakeKerberos(security::Protection protection) {
  return {.name = "nn",
          .host = "m1",
          .accept = [=] { return std::make_unique<security::FakeExchange>(protection); },
          .find_user = [rules = *security::PrincipalRules::Parse("DEFAULT")](
                           std::string_view name) { return rules.FindUser(name, "EMR"); }};
}

// Does the same, and also takes tokens. Their identifier is "OWNER" or "OWNER via PROXY", and their
// password is "secret". The principal nn/m1@EMR is a gateway.
inline AuthService MakeFakeAuthService(security::Protection protection) {
  AuthService out = MakeFakeKerberos(protection);
  out.token_protections = protection;
  out.find_password = [](const std::string& identifier) -> absl::StatusOr<std::string> {
    if (identifier == "expired") return absl::NotFoundError("it has expired");
    if (identifier == "too new") return absl::FailedPreconditionError("ask the leader");
    return "secret";
  };
  out.find_owner = [](const std::string& identifier) {
    const size_t via = identifier.find(" via ");
    return TokenOwner{identifier.substr(0, via),
                      via == std::string::npos ? "" : identifier.substr(via + 5)};
  };
  out.is_gateway = [](std::string_view principal) { return principal == "nn/m1@EMR"; };
  return out;
}

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_TESTING_FAKE_KERBEROS_H_
