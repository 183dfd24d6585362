// Calls about delegation tokens.

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/ns/operations/operations.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {
namespace {

// All tokens are in memory.
constexpr uint64_t kMostTokensOfUser = 100'000;

std::string DescribeToken(const TokenIdentifier& identifier) {
  return absl::StrCat("(owner=", identifier.owner, ", renewer=", identifier.renewer,
                      ", sequenceNumber=", static_cast<int32_t>(identifier.id), ")");
}

Reply RefuseUnknownToken(const State& state, const TokenIdentifier& identifier) {
  const uint16_t lineage = Position{identifier.id}.lineage();
  if (lineage != 0 && lineage < state.counters.lineage) {
    return Refuse(Code::kTokenOfOldLineage, {DescribeToken(identifier), absl::StrCat(lineage)});
  }
  return Refuse(Code::kTokenUnknown, {identifier.real_user});
}

// Returns nothing if `record`, which may be null, is a token that still counts.
std::optional<Reply> RefuseUselessToken(const State& state, const TokenIdentifier& identifier,
                                        const TokenRecord* record) {
  if (record == nullptr) return RefuseUnknownToken(state, identifier);
  if (record->expires_millis > state.counters.log_time_millis) {
    return std::nullopt;
  }
  return Refuse(Code::kTokenExpired, {DescribeToken(identifier)});
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const IssueToken& op) {
  State& state = tx->state();
  // The password would go to Tablestore, with the log.
  if (state.outbox.record().whole) {
    return Refuse(Code::kNotSupportedYet, {"A delegation token with namespace.backend.type=ots"});
  }
  if (state.tokens.CountOf(call.caller.user) >= kMostTokensOfUser) {
    return Refuse(Code::kTooManyTokens, {call.caller.user, absl::StrCat(kMostTokensOfUser)});
  }
  tx->MarkChanged();
  const uint64_t now = state.counters.log_time_millis;
  Token token{.identifier = {.id = state.position().packed + 1,
                             .owner = op.owner,
                             .renewer = op.renewer,
                             .real_user = op.real_user,
                             .issued = tx->clock(),
                             .last = tx->clock() + op.max_millis},
              .password = op.password};
  state.tokens.Put({.token = token,
                    .user = call.caller.user,
                    .expires_millis = now + std::min(op.renew_millis, op.max_millis),
                    .last_millis = now + op.max_millis},
                   &tx->rows());
  return Answer(std::move(token));
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RenewToken& op) {
  State& state = tx->state();
  const TokenIdentifier& identifier = op.token.identifier;
  const TokenRecord* const known = state.tokens.Find(identifier);
  if (auto refusal = RefuseUselessToken(state, identifier, known)) return *std::move(refusal);
  const std::string& user = call.caller.user;
  if (identifier.renewer.empty()) {
    return Refuse(Code::kTokenWithoutRenewer, {user, DescribeToken(identifier)});
  }
  if (identifier.renewer != user) {
    return Refuse(Code::kTokenOfOtherRenewer,
                  {user, DescribeToken(identifier), identifier.renewer});
  }
  if (op.token.password != known->token.password) {
    return Refuse(Code::kTokenWithWrongPassword, {user, DescribeToken(identifier)});
  }
  const uint64_t now = state.counters.log_time_millis;
  const uint64_t life = std::min(op.renew_millis, known->last_millis - now);
  TokenRecord renewed = *known;
  renewed.expires_millis = now + life;
  state.tokens.Put(std::move(renewed), &tx->rows());
  tx->MarkChanged();
  return Answer(TokenExpiry{tx->clock() + life});
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const CancelToken& op) {
  State& state = tx->state();
  const TokenRecord* const known = state.tokens.Find(op.identifier);
  if (known == nullptr) return RefuseUnknownToken(state, op.identifier);
  const std::string& user = call.caller.user;
  if (user != known->user && user != op.identifier.renewer) {
    return Refuse(Code::kTokenNotYours, {user, DescribeToken(op.identifier)});
  }
  state.tokens.Remove(op.identifier.id, &tx->rows());
  tx->MarkChanged();
  return Reply{};
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View&, const CallContext&,
                             const FindToken& query) {
  const TokenRecord* const known = state.tokens.Find(query.identifier);
  if (auto refusal = RefuseUselessToken(state, query.identifier, known)) return *std::move(refusal);
  return Answer(known->token);
}

}  // namespace jfs::ns
