#include "server/webhdfs/identity.h"

#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::webhdfs {

Result<std::optional<Identity>> Identify(const GatewayAuth& gateway, const net::HttpRequest& http,
                                         const Request& request) {
  const std::string other = request.text("doas");
  if (!other.empty() && !IsUserName(other)) return RefuseParameter("doas", "it is no user's name.");
  if (!gateway.required) {
    const std::string& user = other.empty() ? request.user : other;
    return std::optional(Identity{user, user, request.user});
  }
  Identity out;
  if (const std::string text = request.text("delegation"); !text.empty()) {
    const auto token = rpc::DecodeTokenOfUrl(text);
    const auto identifier = token ? rpc::DecodeTokenIdentifier(token->identifier()) : std::nullopt;
    if (!identifier.has_value()) return RefuseParameter("delegation", "it is no token of HDFS.");
    out.token = text;
    out.effective_name = identifier->owner;
    out.auth = rpc::StartWithToken(token->identifier(), token->password());
    if (gateway.kerberos == nullptr) {
      out.user = out.effective_name;
      return std::optional(std::move(out));
    }
  } else if (gateway.kerberos == nullptr) {
    return Failure{
        rpc::kAccessControlException,
        "A data server needs a delegation token. Ask a master, which redirects with one."};
  } else if (http.principal.empty()) {
    return std::optional<Identity>();
  } else {
    out.effective_name = other.empty() ? http.principal : other;
    out.real_name = Concat(rpc::kCheckedAtGateway, http.principal);
    out.auth = gateway.kerberos;
  }
  absl::StatusOr<std::string> user = gateway.find_user(out.effective_name);
  if (!user.ok()) return Failure{rpc::kAccessControlException, MessageOf(user.status())};
  out.user = *std::move(user);
  return std::optional(std::move(out));
}

}  // namespace jfs::webhdfs
