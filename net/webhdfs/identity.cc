#include "net/webhdfs/identity.h"

#include <utility>

#include "core/base/concat.h"
#include "net/hadoop/delegation_token.h"
#include "net/hadoop/ipc_message.h"
#include "net/hadoop/login.h"

namespace jfs::net::webhdfs {

client::Answer<std::optional<Identity>> Identify(const GatewayLogin& gateway,
                                                 const HttpRequest& http, const Request& request) {
  const std::string other = request.text("doas");
  if (!other.empty() && !IsUserName(other)) return RefuseParameter("doas", "it is no user's name.");
  if (gateway.kerberos == nullptr) {
    const std::string& user = other.empty() ? request.user : other;
    return std::optional(Identity{user, user, request.user});
  }
  Identity out;
  if (const std::string text = request.text("delegation"); !text.empty()) {
    const auto token = hadoop::DecodeTokenOfUrl(text);
    const auto identifier =
        token ? hadoop::DecodeTokenIdentifier(token->identifier()) : std::nullopt;
    if (!identifier.has_value()) return RefuseParameter("delegation", "it is no token of HDFS.");
    out.effective_name = identifier->owner;
    out.login = hadoop::StartWithToken(token->identifier(), token->password());
  } else if (http.principal.empty()) {
    return std::optional<Identity>();
  } else {
    out.effective_name = other.empty() ? http.principal : other;
    out.real_name = Concat(hadoop::kCheckedAtGateway, http.principal);
    out.login = gateway.kerberos;
  }
  absl::StatusOr<std::string> user = gateway.find_user(out.effective_name);
  if (!user.ok()) return client::Failure{hadoop::kAccessControlException, MessageOf(user.status())};
  out.user = *std::move(user);
  return std::optional(std::move(out));
}

}  // namespace jfs::net::webhdfs
