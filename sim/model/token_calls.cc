#include <algorithm>

#include "sim/model/execution.h"

namespace jfs::sim::model {

ns::Value ReferenceNamespace::Execution::operator()(const ns::IssueToken& call) {
  if (state_.journal_is_log) throw WithAnyMessage(Unsupported(""));
  const ns::Token token{
      .identifier = {.id = ns::Position::Of(state_.lineage, state_.sequence + 1).packed,
                     .owner = call.owner,
                     .renewer = call.renewer,
                     .real_user = call.real_user,
                     .issued = WallMillis(clock_),
                     .last = WallMillis(clock_ + call.max_millis)},
      .password = call.password};
  const uint64_t last = log_millis_ + call.max_millis;
  state_.tokens.Put({token, caller_.user, std::min(last, log_millis_ + call.renew_millis), last});
  changed_ = true;
  return token;
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::RenewToken& call) {
  Tokens::One known = state_.tokens.FindValid(call.token.identifier, state_.lineage);
  if (caller_.user != known.token.identifier.renewer || call.token != known.token) {
    throw WithAnyMessage(AccessControl(""));
  }
  known.expires = std::min(known.last, log_millis_ + call.renew_millis);
  state_.tokens.Put(known);
  changed_ = true;
  return ns::TokenExpiry{WallMillis(clock_ + known.expires - log_millis_)};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::CancelToken& call) {
  const Tokens::One& known = state_.tokens.Find(call.identifier, state_.lineage);
  if (caller_.user != known.user && caller_.user != call.identifier.renewer) {
    throw WithAnyMessage(AccessControl(""));
  }
  state_.tokens.Erase(call.identifier.id);
  changed_ = true;
  return std::monostate{};
}

}  // namespace jfs::sim::model
