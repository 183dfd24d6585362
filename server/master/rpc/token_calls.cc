// The part of ClientService that deals with tokens.

#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/base/concat.h"
#include "core/blocks/block_token.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/security/cipher.h"
#include "server/master/rpc/client_service.h"

namespace jfs::master {

std::optional<rpc::IpcError> ClientService::CompleteTokenCommand(const rpc::Login* login,
                                                                 ns::Operation* operation) {
  auto* const issue = std::get_if<ns::IssueToken>(operation);
  if (issue == nullptr && !std::holds_alternative<ns::RenewToken>(*operation)) return std::nullopt;
  // Otherwise a stolen token would never end.
  if (login == nullptr || login->facts().method != rpc::Login::Method::kKerberos) {
    return rpc::IoError(Concat("Delegation Token can be ", issue ? "issued" : "renewed",
                               " only with kerberos or web authentication"));
  }
  if (issue == nullptr) return std::nullopt;
  constexpr size_t kPasswordBytes = 20;  // as Hadoop's
  issue->owner = login->facts().full_name;
  issue->real_user = login->facts().proxy_full_name;
  issue->password = security::MakeRandomBytes(kPasswordBytes);
  return std::nullopt;
}

void ClientService::BindLeasesToUser(const std::string& user, protocol::Plan* plan) {
  // No user has a slash in its name.
  const auto bind = [&](std::string* holder) { absl::StrAppend(holder, "/", user); };
  if (auto* const renewal = std::get_if<protocol::RenewLease>(&plan->action)) {
    for (std::string& holder : renewal->holders) bind(&holder);
  } else if (auto* const mutation = std::get_if<protocol::Mutation>(&plan->action)) {
    std::visit(
        [&](auto& operation) {
          if constexpr (requires { operation.client_name; }) bind(&operation.client_name);
        },
        mutation->operation);
  }
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): `done` moves into the map
void ClientService::FindPassword(const std::string& identifier, TakePassword done) {
  std::optional<ns::TokenIdentifier> token = rpc::DecodeTokenIdentifier(identifier);
  if (!token.has_value()) {
    done(absl::NotFoundError("This is no delegation token of HDFS."));
    return;
  }
  // A follower answers with what it has. If it waited for the position in the identifier, a
  // stranger could hold up all logins.
  const ns::Position any = ns::Position::Of(1, 0);
  const node::CallHandle call(next_call_++);
  password_lookups_.emplace(call.value, std::move(done));
  host_->Submit(node::ClientRead{.call = call,
                                 .request = {.ns = host_->NamespaceOf(0),
                                             .caller = {},
                                             .query = ns::FindToken{*std::move(token)}},
                                 .seen = any});
}

bool ClientService::EndPasswordLookup(const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  const auto lookup = password_lookups_.extract(reply.call.value);
  if (lookup.empty()) return false;
  const TakePassword& done = lookup.mapped();
  const auto* const token = std::get_if<ns::Token>(&reply.reply.value);
  if (reply.outcome == Outcome::kReply && token != nullptr) {
    done(token->password);
  } else if (reply.outcome == Outcome::kNotLeader || reply.by_follower) {
    // A follower may lack the latest renewal. So only the leader refuses a token.
    done(absl::FailedPreconditionError(protocol::StandbyError(protocol::Category::kRead).message));
  } else if (reply.outcome != Outcome::kReply || reply.reply.code == ns::Code::kRecoveryLoading) {
    done(absl::UnavailableError("This master cannot check tokens yet. Try again."));
  } else {
    done(absl::NotFoundError(protocol::ErrorOf(reply.reply).message));
  }
  return true;
}

void ClientService::GrantOldBlock(const Request& request, MethodStats* stats) {
  ::jfs::jindo::GrantOldBlockRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kRead), stats);
  const std::optional<blocks::BlockToken> old = blocks::DecodeBlockToken(in.location());
  if (!old.has_value()) {
    return Refuse(request.handle,
                  rpc::IllegalArgumentError("The location is no block token of this release."),
                  stats);
  }
  const ns::Block block{.id = in.block(),
                        .bytes = old->bytes != 0 ? old->bytes : old->object.bytes,
                        .object = old->object};
  ::hadoop::common::TokenProto token;
  token.set_identifier(blocks::EncodeBlockToken(
      facts_.block_manager.MakeToken(old->ns, old->file_id, block, /*open=*/false)));
  protocol::GrantAccess(facts_, in.block(), /*writes=*/false, &token);
  ::jfs::jindo::GrantOldBlockResponseProto out;
  out.set_identifier(token.identifier());
  out.set_password(token.password());
  AuditSuccess(request);
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

}  // namespace jfs::master
