#include "core/raft/digest.h"

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/raft/codec.h"
#include "core/raft/impl.h"

namespace jfs::raft {
namespace {

class Hasher {
 public:
  template <typename... Values>
  Hasher& Add(const Values&... values) {
    (AddOne(values), ...);
    return *this;
  }
  uint64_t hash() const { return hash_; }

 private:
  template <typename Number>
  void AddOne(Number number) {
    hash_ = Mix64(hash_ ^ static_cast<uint64_t>(number));
  }
  template <typename Tag>
  void AddOne(StrongInt<Tag> number) {
    Add(number.value);
  }
  void AddOne(EntryId id) { Add(id.index, id.term); }
  void AddOne(Member member) { Add(member.node, member.incarnation); }

  uint64_t hash_ = 0;
};

}  // namespace

uint64_t Digest(const Entry& entry) {
  return Hash64(entry.payload.view(), Hasher().Add(entry.term, entry.index, entry.kind).hash());
}

uint64_t Digest(const HardState& state) { return Hash64(EncodeHardState(state)); }

uint64_t Digest(const Message& message) { return Hash64(EncodeMessage(message)); }

uint64_t Digest(const Persist& persist) {
  Hasher hasher;
  hasher.Add(persist.token, persist.hard_state ? Digest(*persist.hard_state) : 0,
             persist.reset_to.value_or(EntryId{}), persist.truncate_from.value_or(LogIndex{}));
  for (const Entry& entry : persist.entries) hasher.Add(Digest(entry));
  return hasher.hash();
}

uint64_t Durability::Digest() const {
  Hasher hasher;
  hasher.Add(durable_index_, issued_, completed_, hard_state_);
  for (const Order& order : orders_) hasher.Add(order.first, order.last, order.vouches);
  return hasher.hash();
}

uint64_t Progress::Digest() const {
  Hasher hasher;
  hasher.Add(member_, session_, asked_session_, admission_index, admission_committed, state_,
             match_, next_, snapshot_pin_, held_, progressed_, snapshot_under_way, reading, round,
             newest_round, disk_low);
  for (const InFlight& one : in_flight_) hasher.Add(one.last, one.bytes);
  return hasher.hash();
}

uint64_t Raft::Digest() const { return impl_->Digest(); }

uint64_t Raft::Impl::Digest() const {
  CHECK(formed());
  Hasher hasher;
  hasher.Add(raft::Digest(hard_), durability_.Digest(), commit_, applied_, admitted_at_, role_,
             leader_, matched_, disk_low_, state_lost_, only_copied_, campaign_token_, log_.base(),
             log_.last_index(), votes_.size(), votes_counted_twice_, proposals_.size());
  for (LogIndex i = log_.first_index(); i <= log_.last_index(); ++i) {
    hasher.Add(log_.at(i) != nullptr ? raft::Digest(*log_.at(i)) : log_.term(i).value);
  }
  for (const auto& [node, vote] : votes_) hasher.Add(vote.from, vote.granted);
  for (const PendingProposal& one : proposals_) hasher.Add(one.id, one.term, one.first, one.last);
  if (!lead_) return hasher.hash();
  hasher.Add(lead_->rounds.latest(), lead_->rounds.confirmed(), lead_->first_index,
             lead_->transfer_to, lead_->timeout_now_sent, lead_->lease_void, lead_->disks_low);
  for (const auto& [node, progress] : lead_->followers) hasher.Add(progress.Digest());
  for (const PendingRead& read : lead_->reads) hasher.Add(read.id, read.index, read.round);
  return hasher.hash();
}

}  // namespace jfs::raft
