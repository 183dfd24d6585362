#include "core/node/follower_reads.h"

#include <algorithm>

namespace jfs::node {
namespace {

constexpr Duration kShortestAskPause = kMillisecond;
constexpr Duration kLongestAskPause = 64 * kMillisecond;

}  // namespace

bool FollowerReads::Add(Micros now, const ClientRead& read) {
  if (by_number_.size() >= limits_.waiting) return false;
  ++last_number_;
  by_number_.emplace(last_number_, Waiting{read, now + limits_.timeout});
  by_position_.emplace(read.seen, last_number_);
  return true;
}

ClientRead FollowerReads::Remove(ByNumber::iterator at) {
  ClientRead read = std::move(at->second.read);
  by_position_.erase({read.seen, at->first});
  by_number_.erase(at);
  return read;
}

bool FollowerReads::HasReady(ns::Position position) const {
  if (empty()) return false;
  return by_position_.begin()->first <= position || bugs_.Has(PlantedBug::kF01FollowerDoesNotWait);
}

std::optional<ClientRead> FollowerReads::TakeReady(ns::Position position) {
  if (!HasReady(position)) return std::nullopt;
  return Remove(by_number_.find(by_position_.begin()->second));
}

std::vector<CallHandle> FollowerReads::TakeLate(Micros now) {
  std::vector<CallHandle> calls;
  if (bugs_.Has(PlantedBug::kF02FollowerWaitsForEver)) return calls;
  while (!empty() && by_number_.begin()->second.deadline <= now) {
    calls.push_back(Remove(by_number_.begin()).call);
  }
  return calls;
}

std::vector<CallHandle> FollowerReads::TakeAll() {
  std::vector<CallHandle> calls;
  while (!empty()) calls.push_back(Remove(by_number_.begin()).call);
  return calls;
}

Micros FollowerReads::AskDue(ns::Position position) const {
  return asked_at_ + (position == asked_with_ ? ask_pause_ : kShortestAskPause);
}

bool FollowerReads::DecideToAsk(Micros now, ns::Position position) {
  if (empty() || HasReady(position) || now < AskDue(position)) return false;
  const Duration longer = std::clamp(2 * ask_pause_, kShortestAskPause, kLongestAskPause);
  ask_pause_ = position == asked_with_ ? longer : kShortestAskPause;
  asked_at_ = now;
  asked_with_ = position;
  return true;
}

Micros FollowerReads::NextDeadline(Micros now, ns::Position position) const {
  if (empty()) return kNever;
  if (HasReady(position)) return now;
  return std::min(by_number_.begin()->second.deadline, AskDue(position));
}

void StateAge::HearCommit(Micros now, raft::LogIndex commit) {
  RaiseCommit(commit);
  latest_.at = now;
  if (!goal_.has_value()) goal_ = latest_;
}

// A new leader may know less than the last one.
void StateAge::RaiseCommit(raft::LogIndex commit) {
  latest_.commit = std::max(latest_.commit, commit);
}

void StateAge::NoteApplied(raft::LogIndex applied) {
  if (!goal_.has_value() || applied < goal_->commit) return;
  if (applied < latest_.commit) {
    reached_ = goal_->at;
    goal_ = latest_;
  } else {
    reached_ = latest_.at;
    goal_.reset();
  }
}

}  // namespace jfs::node
