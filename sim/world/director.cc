#include "sim/world/director.h"

namespace jfs::sim {

Schedule Director::Recorded() const {
  Schedule schedule = recorded_;
  // With other latencies, the same violation can come a little later.
  schedule.phases.emplace(phase_, now_ - began_ + 2 * kSecond);
  if (planned_) schedule.jitter = planned_->jitter;
  return schedule;
}

void Director::EndPhase() { recorded_.phases.emplace(phase_, now_ - began_); }

void Director::BeginPhase(RunPhase phase) {
  if (phase != phase_) EndPhase();
  phase_ = phase;
  began_ = now_;
  struck_ = {};
  pending_.clear();
  if (!planned_) return;
  for (const Incident& incident : planned_->incidents) {
    if (incident.phase != phase) continue;
    if (incident.fault) {
      pending_[{*incident.fault, incident.who}].push_back(incident);
      continue;
    }
    after_(incident.at, [this, &incident] {
      const auto client = clients_.find(incident.who);
      if (incident.phase == phase_ && client != clients_.end()) client->second(incident.number);
    });
  }
}

bool Director::Strikes(FaultKind kind, uint64_t target, uint64_t key, bool drawn) {
  Chances& chances = chances_[static_cast<size_t>(kind)];
  if (chances.at != now_) chances = {now_};
  const uint64_t number = chances.count++;
  if (!planned_ && !drawn) return false;
  std::set<uint64_t>& struck = struck_[static_cast<size_t>(kind)];
  if (struck.contains(key)) return true;
  const Incident chance = {phase_, now_ - began_, kind, target, number};
  if (planned_ && !TakeIfDue(chance)) return false;
  struck.insert(key);
  recorded_.incidents.push_back(chance);
  return true;
}

bool Director::TakeIfDue(const Incident& chance) {
  const auto found = pending_.find({*chance.fault, chance.who});
  if (found == pending_.end() || found->second.empty()) return false;
  const Incident& next = found->second.front();
  if (std::pair(chance.at, chance.number) < std::pair(next.at, next.number)) return false;
  found->second.pop_front();
  return true;
}

void Director::Subscribe(uint64_t client, std::function<void(uint64_t)> handler) {
  clients_[client] = std::move(handler);
}

void Director::MakeCalls(uint64_t client, const std::vector<Duration>& times,
                         const std::function<void(uint64_t)>& handler) {
  Subscribe(client, [this, client, handler](uint64_t call) {
    const size_t handle = RecordCall(client, call);
    RecordAnswer(handle, /*changed_nothing=*/false);
    handler(call);
  });
  for (size_t i = 0; i < times.size() && !planned_; ++i) {
    after_(times[i], [this, client, i] { clients_.at(client)(i + 1); });
  }
}

size_t Director::RecordCall(uint64_t client, uint64_t call) {
  recorded_.incidents.push_back({phase_, now_ - began_, std::nullopt, client, call});
  return recorded_.incidents.size() - 1;
}

void Director::RecordAnswer(size_t handle, bool changed_nothing) {
  Incident& call = recorded_.incidents[handle];
  call.changed_nothing = changed_nothing;
  if (call.phase == phase_) call.answered = now_ - began_;
}

}  // namespace jfs::sim
