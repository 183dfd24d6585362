#include "core/zones/key_broker.h"

#include <algorithm>
#include <variant>

#include "core/base/concat.h"

namespace jfs::zones {

void KeyBroker::Run(ns::Command command, const std::string& likely_key, Submit submit, Done done) {
  const auto call = std::make_shared<Call>(
      Call{std::move(command), std::move(submit), std::move(done), now_ + options_.timeout});
  const auto pool = pools_.find(likely_key);
  // A call that the namespace refuses or remembers must not wait for the KMS.
  if (pool == pools_.end() || pool->second.edeks.empty()) return Attempt(call);
  pool->second.waiting.push_back(call);
  Serve(likely_key);
}

void KeyBroker::Attempt(const CallPtr& call) {
  call->submit(call->command,
               [this, call](const node::ClientReply& reply) { OnReply(call, reply); });
}

// Otherwise anybody could use up the EDEKs that are meant for an outage of the KMS.
void KeyBroker::TakeBackUnused(Call* call, const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  const uint64_t batch = std::exchange(call->batch, 0);
  const ns::Code code = reply.reply.code;
  const bool refused = reply.outcome == Outcome::kReply
                           ? code != ns::Code::kOk && code != ns::Code::kKeyNeeded
                           : reply.outcome == Outcome::kBusy || reply.outcome == Outcome::kTooLarge;
  if (batch == 0 || !refused) return;
  const ns::NewEdek& edek = *std::get<ns::Create>(call->command.operation).key;
  const auto pool = pools_.find(edek.key_name);
  if (pool == pools_.end() || pool->second.batch != batch) return;
  pool->second.edeks.push_back(edek);
  Serve(edek.key_name);
}

void KeyBroker::OnReply(const CallPtr& call, const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  TakeBackUnused(call.get(), reply);
  if (reply.outcome != Outcome::kReply) return call->done(reply);
  seen_ = std::max(seen_, reply.reply.position);
  if (reply.reply.code != ns::Code::kKeyNeeded) return call->done(reply);
  const std::string& key = reply.reply.arguments.front();
  if (now_ >= call->deadline) return call->done({.outcome = Outcome::kBusy});
  const auto* const create = std::get_if<ns::Create>(&call->command.operation);
  if (create == nullptr) return AskFor(call, key);

  Pool& pool = pools_[key];
  if (pool.waiting.size() >= options_.max_waiting) return call->done({.outcome = Outcome::kBusy});
  // The right key is refused only if it is older than a re-encryption.
  if (create->key.has_value() && create->key->key_name == key)
    std::erase_if(pool.edeks,
                  [&](const ns::NewEdek& one) { return one.after <= create->key->after; });
  pool.waiting.push_back(call);
  Serve(key);
}

void KeyBroker::AskFor(const CallPtr& call, const std::string& key) {
  using Kind = KmsRequest::Kind;
  auto* const zone = std::get_if<ns::CreateZone>(&call->command.operation);
  // The call for the current version would reveal the key, and sites forbid it to the NameNode.
  kms_({zone != nullptr ? Kind::kDescribe : Kind::kGenerate, key, 1},
       [this, call, key, zone](const absl::StatusOr<KmsResponse>& response) {
         if (!response.ok()) return Fail(call, MessageOf(response.status()));
         if (zone != nullptr) {
           zone->key.suite = response->suite;
           // The key may have been deleted and created again.
           pools_[key].edeks.clear();
           pools_[key].batch = 0;
         } else {
           auto& start = std::get<ns::ReencryptZone>(call->command.operation);
           start.key_name = key;
           start.version = response->edeks.front().version;
         }
         Attempt(call);
       });
}

void KeyBroker::Serve(const std::string& key) {
  Pool& pool = pools_[key];
  if (!pool.waiting.empty()) pool.used = now_;
  while (!pool.waiting.empty() && !pool.edeks.empty()) {
    const CallPtr call = std::move(pool.waiting.front());
    pool.waiting.pop_front();
    std::get<ns::Create>(call->command.operation).key = pool.edeks.back();
    call->batch = pool.batch;
    if (!options_.bugs.Has(PlantedBug::kM07LastEdekUsedAgain) || pool.edeks.size() > 1)
      pool.edeks.pop_back();
    Attempt(call);
  }
  // After a failure, Tick tries again.
  if (pool.problem.empty() && pool.edeks.size() <= pool.fetched / 2) Fetch(key);
}

void KeyBroker::Fetch(const std::string& key) {
  Pool& pool = pools_[key];
  if (std::exchange(pool.fetching, true)) return;
  pool.asked = now_;
  kms_({KmsRequest::Kind::kGenerate, key, options_.pool_size},
       [this, key, after = seen_.packed](absl::StatusOr<KmsResponse> response) {
         OnEdeks(key, after, std::move(response));
       });
}

void KeyBroker::OnEdeks(const std::string& key, uint64_t after,
                        absl::StatusOr<KmsResponse> response) {
  Pool& pool = pools_[key];
  pool.fetching = false;
  if (!response.ok()) {
    const std::string problem =
        Concat("Cannot get an EDEK of key ", key, ": ", response.status().message());
    if (std::exchange(pool.problem, problem).empty())
      events_.push_back({Event::Severity::kWarning, problem});
    if (absl::IsUnavailable(response.status())) return;
    // The key may be gone, and with it every file that got one of these.
    pool.edeks.clear();
    pool.batch = 0;
    for (const CallPtr& call : std::exchange(pool.waiting, {})) Fail(call, problem);
    return;
  }
  if (!std::exchange(pool.problem, {}).empty())
    events_.push_back({Event::Severity::kInfo, Concat("the KMS serves key ", key, " again")});
  pool.edeks.clear();
  for (ns::Edek& edek : response->edeks) pool.edeks.push_back({key, std::move(edek), after});
  pool.batch = ++batches_;
  pool.fetched = pool.edeks.size();
  Serve(key);
}

void KeyBroker::Fail(const CallPtr& call, std::string why) const {
  call->done(
      {.reply = {.code = ns::Code::kKmsFailed, .arguments = {std::move(why)}, .position = seen_}});
}

void KeyBroker::Tick(bool leads) {
  ++now_;
  for (auto& [key, pool] : pools_) {
    for (const CallPtr& call : std::exchange(pool.waiting, {})) {
      if (!leads) {
        call->done({.outcome = node::ClientReply::Outcome::kNotLeader});
      } else if (now_ < call->deadline) {
        pool.waiting.push_back(call);
      } else {
        Fail(call, pool.problem.empty()
                       ? Concat("The KMS has sent no EDEK of key ", key, " in time")
                       : pool.problem);
      }
    }
    if (leads && (!pool.waiting.empty() || now_ >= pool.asked + options_.refresh)) Fetch(key);
  }
  std::erase_if(pools_, [&](const auto& named) {
    const Pool& pool = named.second;
    return !pool.fetching && (!leads || now_ >= pool.used + options_.expiry);
  });
}

}  // namespace jfs::zones
