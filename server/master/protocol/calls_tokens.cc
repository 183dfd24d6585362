// Calls about delegation tokens and keys. Without Kerberos there are none.

#include <optional>
#include <string>
#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/security/cipher.h"
#include "net/utf8.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using ::hadoop::common::CancelDelegationTokenRequestProto;
using ::hadoop::common::CancelDelegationTokenResponseProto;
using ::hadoop::common::GetDelegationTokenRequestProto;
using ::hadoop::common::GetDelegationTokenResponseProto;
using ::hadoop::common::RenewDelegationTokenRequestProto;
using ::hadoop::common::RenewDelegationTokenResponseProto;
using ::hadoop::common::TokenProto;
using ::hadoop::hdfs::GetDataEncryptionKeyRequestProto;
using ::hadoop::hdfs::GetDataEncryptionKeyResponseProto;

Answer NewTokenAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& token = Get<ns::Token>(reply);
  GetDelegationTokenResponseProto out;
  out.mutable_token()->set_identifier(rpc::EncodeTokenIdentifier(token.identifier));
  out.mutable_token()->set_password(token.password);
  out.mutable_token()->set_kind(rpc::kDelegationTokenKind);
  out.mutable_token()->set_service("");  // the client knows better what it calls this service
  return Serialized(out);
}

// The service adds the caller's names and the password.
void PlanGetDelegationToken(const ServiceFacts& facts, const GetDelegationTokenRequestProto& in,
                            Plan* plan) {
  if (!facts.security) return AnswerWith(plan, EmptyLocally<GetDelegationTokenResponseProto>);
  if (!AreNames({in.renewer()}, plan)) return;
  if (in.renewer().size() > rpc::kMostTokenNameBytes) {
    return Refuse(plan, rpc::IllegalArgumentError("The name of the renewer is too long."));
  }
  const absl::StatusOr<std::string> renewer =
      in.renewer().empty() ? std::string() : facts.security->find_user(in.renewer());
  if (!renewer.ok()) {
    return Refuse(plan,
                  rpc::IllegalArgumentError(Concat("Renewer: ", MessageOf(renewer.status()))));
  }
  ns::IssueToken issue;
  issue.renewer = *renewer;
  issue.renew_millis = facts.security->token_renew_millis;
  issue.max_millis = facts.security->token_max_millis;
  Mutate(plan, std::move(issue), NewTokenAnswer);
}

// Refuses the call with `what`, if this service cannot have made the token.
std::optional<ns::TokenIdentifier> ReadToken(const ServiceFacts& facts, const TokenProto& token,
                                             std::string_view what, Plan* plan) {
  std::optional<ns::TokenIdentifier> identifier = rpc::DecodeTokenIdentifier(token.identifier());
  if (facts.security && identifier && token.password().size() <= rpc::kMostTokenNameBytes) {
    return identifier;
  }
  Refuse(plan, {.exception_class = rpc::kInvalidTokenException,
                .message = Concat(what, " (kind ", net::IsUtf8(token.kind()) ? token.kind() : "?",
                                  "): this service issues no ",
                                  facts.security ? "such tokens" : "tokens")});
  return std::nullopt;
}

Answer RenewedTokenAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  RenewDelegationTokenResponseProto out;
  out.set_newexpirytime(Get<ns::TokenExpiry>(reply).at.value);
  return Serialized(out);
}

void PlanRenewDelegationToken(const ServiceFacts& facts, const RenewDelegationTokenRequestProto& in,
                              Plan* plan) {
  const auto identifier = ReadToken(facts, in.token(), "Renewal request for unknown token", plan);
  if (!identifier) return;
  Mutate(plan,
         ns::RenewToken{{*identifier, in.token().password()}, facts.security->token_renew_millis},
         RenewedTokenAnswer);
}

void PlanCancelDelegationToken(const ServiceFacts& facts,
                               const CancelDelegationTokenRequestProto& in, Plan* plan) {
  const auto identifier = ReadToken(facts, in.token(), "Token not found", plan);
  if (!identifier) return;
  Mutate(plan, ns::CancelToken{*identifier}, EmptyAnswer<CancelDelegationTokenResponseProto>);
}

Answer EncryptionKeyAnswer(const ServiceFacts& facts, const Plan&, const LocalState&) {
  const rpc::BlockKey& signer = facts.security->block_keys.signer();
  GetDataEncryptionKeyResponseProto out;
  auto* const key = out.mutable_dataencryptionkey();
  key->set_keyid(signer.id);
  key->set_blockpoolid(facts.block_pool_id);
  key->set_nonce(security::MakeRandomBytes(12));
  key->set_encryptionkey(rpc::DeriveEncryptionKey(signer.secret, key->nonce()));
  key->set_expirydate(signer.expires.value);
  return Serialized(out);
}

void PlanGetDataEncryptionKey(const ServiceFacts& facts, const GetDataEncryptionKeyRequestProto&,
                              Plan* plan) {
  if (!facts.security || !facts.security->encrypts_data) {
    return AnswerWith(plan, EmptyLocally<GetDataEncryptionKeyResponseProto>);
  }
  // The data servers may not know a master that has just started, or that is cut off.
  plan->category = kRead;
  AnswerWith(plan, EncryptionKeyAnswer);
}

constexpr MethodEntry kTokenCalls[] = {
    {"getDelegationToken", kServed, kWrite, "", Planned<PlanGetDelegationToken>},
    {"renewDelegationToken", kServed, kWrite, "", Planned<PlanRenewDelegationToken>},
    {"cancelDelegationToken", kServed, kWrite, "", Planned<PlanCancelDelegationToken>},
    {"getDataEncryptionKey", kServed, kUnchecked, "", Planned<PlanGetDataEncryptionKey>},
};

}  // namespace

std::span<const MethodEntry> TokenCalls() { return kTokenCalls; }

}  // namespace jfs::protocol
