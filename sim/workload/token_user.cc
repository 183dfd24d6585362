#include "sim/workload/token_user.h"

#include <iterator>
#include <string>
#include <variant>

#include "core/ns/api/reply.h"
#include "core/ns/api/user_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr size_t kKeptTokens = 12;

ns::Caller DrawTokenCaller(Random& random) {
  constexpr struct {
    const char *user, *group;
  } kCallers[] = {
      {"alice", "staff"}, {"bob", "guests"}, {"yarn", "services"}, {"yarn", "services"}};
  const auto& [user, group] = kCallers[random.Below(std::size(kCallers))];
  return {.user = user, .groups = {group}};
}

uint64_t DrawLifeMillis(Random& random) { return random.Between(500, 20'000); }

}  // namespace

ns::Command TokenUser::Fetch(Random& random) const {
  const ns::Caller caller = DrawTokenCaller(random);
  ns::IssueToken issue{.owner = caller.user + "@SIM",
                       .renewer = random.Chance(1, 8) ? "" : "yarn",
                       .real_user = "",
                       .password = std::to_string(random.Below(UINT64_MAX)),
                       .renew_millis = DrawLifeMillis(random),
                       .max_millis = 2 * DrawLifeMillis(random)};
  // The port of a master decides this, by the same function.
  const ns::UserList hive_acts_for = {.groups = {"staff"}};
  if (random.Chance(1, 3) && hive_acts_for.Contains(caller.user, caller.groups, bugs_)) {
    issue.real_user = "hive@SIM";
  }
  return {.caller = caller, .call = {}, .operation = issue};
}

Call TokenUser::Make(uint64_t call) {
  Random random(world_->Draw(Stream::kWorkload, DecisionKey::Of(3300, number_, call)));
  const uint64_t kind = random.Below(12);
  logs_in_ = false;
  if (tokens_->empty() || kind == 0) return Fetch(random);
  ns::Token token = (*tokens_)[random.Below(tokens_->size())];
  if (random.Chance(1, 20)) token.identifier.owner = "hdfs@SIM";
  if (random.Chance(1, 20)) token.password += '!';
  logs_in_ = kind > 4;
  if (logs_in_) return ns::ReadRequest{.caller = {}, .query = ns::FindToken{token.identifier}};
  ns::Command command{.caller = DrawTokenCaller(random),
                      .call = {},
                      .operation = ns::RenewToken{token, DrawLifeMillis(random)}};
  if (kind == 1) command.operation = ns::CancelToken{token.identifier};
  return command;
}

void TokenUser::Answered(const ns::Reply* reply) {
  if (reply == nullptr) return;
  if (reply->code == ns::Code::kTokenExpired) probes_->Hit(Probe::kTokensExpired);
  if (reply->code == ns::Code::kTokenOfOldLineage) probes_->Hit(Probe::kTokensOfOldLineage);
  const auto* const token = std::get_if<ns::Token>(&reply->value);
  if (token == nullptr) return;
  if (logs_in_) return probes_->Hit(Probe::kTokenAuthentications);
  const ns::TokenIdentifier& issued = token->identifier;
  if (!issued.real_user.empty() && issued.owner != "alice@SIM") {
    Violate("proxy", issued.real_user + " has a token of " + issued.owner);
  }
  if (tokens_->size() == kKeptTokens) tokens_->erase(tokens_->begin());
  tokens_->push_back(*token);
}

}  // namespace jfs::sim
