#include "core/raft/progress.h"

#include <algorithm>

#include "core/raft/digest.h"

namespace jfs::raft {

void Progress::Replace(Member member, uint64_t session, LogIndex next) {
  const Micros heard = last_heard;
  const uint64_t newest = newest_round;
  *this = Progress(member, next);
  last_heard = heard;
  newest_round = newest;
  session_ = session;
  asked_session_ = session;
}

void Progress::SetSession(uint64_t session) {
  session_ = session;
  round = 0;
}

bool Progress::MaySend(size_t max_messages, size_t max_bytes) const {
  if (reading || held_) return false;
  if (state_ == State::kProbe) return true;
  if (state_ == State::kSnapshot) return false;
  return in_flight_.size() < max_messages && in_flight_bytes_ < max_bytes;
}

void Progress::Sent(LogIndex last, size_t bytes) {
  if (state_ == State::kProbe) {
    held_ = true;
    return;
  }
  if (last < next_) return;
  in_flight_.push_back({.last = last, .bytes = bytes});
  in_flight_bytes_ += bytes;
  next_ = last + 1;
}

bool Progress::Acknowledged(LogIndex index) {
  const bool news = index > match_;
  match_ = std::max(match_, index);
  next_ = std::max(next_, match_ + 1);
  progressed_ = progressed_ || news;
  while (!in_flight_.empty() && in_flight_.front().last <= index) {
    in_flight_bytes_ -= in_flight_.front().bytes;
    in_flight_.pop_front();
    progressed_ = true;
  }
  if (state_ == State::kProbe) {
    // This may be an old acknowledgement, from before the search. It still shows that the logs
    // agree up to match, so the search is over.
    state_ = State::kReplicate;
    next_ = match_ + 1;
    held_ = false;
  } else if (state_ == State::kReplicate) {
    held_ = false;
  }
  return news;
}

bool Progress::Refused(LogIndex agree) {
  if (state_ == State::kSnapshot) return false;
  // A refusal below match is either an old message, or the follower's disk has lost synced entries.
  // The leader cannot tell the two apart. Lowering match is safe in both cases: a smaller match
  // only counts less, and an old message costs one repetition. If match stayed, a follower that did
  // lose entries would never catch up.
  match_ = std::min(match_, agree);
  if (agree + 1 >= next_) return false;
  BecomeProbe(agree + 1);
  return true;
}

void Progress::Busy(LogIndex index) {
  if (state_ == State::kSnapshot) return;
  BecomeProbe(std::max(match_, std::min(index, next_ - 1)) + 1);
  // A follower can say this after each heartbeat. If that made the entries useless that are being
  // read for it, a leader whose disk is slower than the network would never send any.
  held_ = !reading;
}

void Progress::Resume() { held_ = false; }

bool Progress::Stalled() {
  const bool stalled = !progressed_ && !in_flight_.empty();
  progressed_ = false;
  return stalled;
}

void Progress::Rewind() { BecomeProbe(match_ + 1); }

void Progress::StartSnapshot(LogIndex pin) {
  BecomeProbe(next_);
  state_ = State::kSnapshot;
  snapshot_pin_ = pin;
}

void Progress::EndSnapshot(bool ok, LogIndex agree) {
  if (state_ != State::kSnapshot) return;
  BecomeProbe(std::max(match_, agree) + 1);
  // After a failure the next attempt waits for the next heartbeat interval.
  held_ = !ok;
}

void Progress::BecomeProbe(LogIndex next) {
  state_ = State::kProbe;
  next_ = next;
  held_ = false;
  in_flight_.clear();
  in_flight_bytes_ = 0;
}

uint64_t Progress::Digest() const {
  Hasher hasher;
  hasher.Add(member_, session_, asked_session_, admission_index, admission_committed, state_,
             match_, next_, snapshot_pin_, held_, progressed_, snapshot_under_way, reading, round,
             newest_round, disk_low);
  for (const InFlight& one : in_flight_) hasher.Add(one.last, one.bytes);
  return hasher.hash();
}

}  // namespace jfs::raft
