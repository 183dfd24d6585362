#include "sim/oracle/journal_oracle.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/ns/recovery/journal_replayer.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Leaves out remembered calls, too: their keys have the indexes of the leaders. If one is missing,
// a client gets a wrong answer.
kv::MemoryStore::Map SharedRowsOf(const kv::MemoryStore::Map& all) {
  kv::MemoryStore::Map rows;
  for (const auto& [key, value] : all) {
    const bool remembered = static_cast<ns::Prefix>(key[0]) == ns::Prefix::kRetry;
    const auto index = static_cast<ns::IndexPrefix>(key[0]);
    const bool of_tree =
        index == ns::IndexPrefix::kTotals || index == ns::IndexPrefix::kSubdirectory;
    if (ns::IsMirrored(key) || of_tree || (ns::IsCarriedOn(key) && !remembered)) {
      rows.emplace_hint(rows.end(), key, value);
    }
  }
  return rows;
}

}  // namespace

void JournalOracle::AfterStep(NodeId node, const node::Node& master, const node::NodeStatus& status,
                              const kv::MemoryStore& disk) {
  const bool was_loading = std::exchange(loading_[node], status.phase == node::Phase::kInstalling);
  if (master.state() == nullptr) {
    if (was_loading && !loading_[node]) CheckLoaded(node, status.position.sequence(), disk);
    if (status.position.sequence() > history_->mutations() &&
        leaderships_.contains(fence_.holder)) {
      Violate("replica", absl::StrCat("node ", node.value, " has sequence ",
                                      status.position.sequence(), ", the journal ", fence_.last));
    }
    return;
  }
  const uint64_t holder = status.incarnation.value;
  if (!leaderships_.contains(holder)) Begin(node, status, disk);
  if (status.raft.role == raft::Role::kLeader && fence_.holder != holder) {
    probes_->Hit(Probe::kTwoLeaders);
  }
  Leadership& leadership = leaderships_[holder];
  while (leadership.seen < status.raft.applied) {
    leadership.seen = leadership.seen + 1;
    const raft::Entry* const entry = master.entry(leadership.seen);
    CHECK(entry != nullptr) << "entry " << leadership.seen.value << " has left the memory";
    if (entry->kind == raft::EntryKind::kCommand) leadership.uncommitted.push_back(*entry);
  }
}

void JournalOracle::CheckLoaded(NodeId node, uint64_t sequence, const kv::MemoryStore& disk) const {
  if (sequence == 0 || !leaderships_.contains(fence_.holder)) return;
  const std::string difference =
      FindDifference(history_->MirroredRowsAt(sequence), MirroredOf(disk));
  if (!difference.empty())
    Blame("replica", node, "has loaded sequence ", sequence, ": ", difference);
}

void JournalOracle::Begin(NodeId node, const node::NodeStatus& status,
                          const kv::MemoryStore& disk) {
  latest_[node] = status.incarnation.value;
  Leadership& leadership = leaderships_[status.incarnation.value];
  leadership.node = node;
  leadership.seen = status.state_durable.index;
  absl::StatusOr<ns::JournalReplayer> replayer = ns::JournalReplayer::Open(disk);
  // A master that recovers has no state yet.
  const uint64_t sequence = replayer.ok() ? replayer->last() : 0;
  uint64_t place = history_->last();
  while (place > 0 && (sequence == 0 || history_->at(place).sequence > sequence)) --place;
  leadership.places[leadership.seen] = place;
  if (sequence > 0 && place == history_->last()) CheckRows(node, disk.contents());
}

void JournalOracle::AfterChange(const mirror::Fence& fence) {
  const mirror::Fence before = std::exchange(fence_, fence);
  changed_at_.clear();
  if (mirror::IsLog(fence) && fence.checkpoint < fence.kept_after) {
    Violate("mirror", absl::StrCat("a new master would find the changes from ",
                                   fence.checkpoint + 1, " to ", fence.kept_after, " nowhere"));
  }
  const auto found = leaderships_.find(fence.holder);
  // The fence can be that of another cluster.
  if (found == leaderships_.end()) return;
  if (fence.holder != before.holder) {
    if (mirror::IsLog(before)) {
      probes_->Hit(before.vacant ? Probe::kFencesHandedOver : Probe::kFencesTaken);
      if (before.last == 0) probes_->Hit(Probe::kEmptyLogsTaken);
    }
    const auto earlier = leaderships_.find(before.holder);
    if (earlier != leaderships_.end()) {
      probes_->Hit(Probe::kEntriesDropped, earlier->second.uncommitted.size());
    }
  } else if (fence.kept_after > before.kept_after) {
    probes_->Hit(Probe::kRunsExpired);
  }
  if (mirror::IsLog(fence) && fence.last != history_->mutations()) Commit(&found->second, fence);
}

void JournalOracle::Commit(Leadership* leadership, const mirror::Fence& fence) {
  if (leadership->places.rbegin()->second != history_->last()) {
    Violate("committed-entry", absl::StrCat("node ", leadership->node.value,
                                            " has appended to a journal whose end it lacks"));
  }
  while (history_->mutations() < fence.last && !leadership->uncommitted.empty()) {
    raft::Entry entry = std::move(leadership->uncommitted.front());
    leadership->uncommitted.pop_front();
    leadership->places[entry.index] = history_->last() + 1;
    entry.index = raft::LogIndex(history_->last() + 1);
    history_->Observe(leadership->node, entry.term, entry);
  }
  if (history_->mutations() != fence.last) {
    Violate("committed-entry",
            absl::StrCat("the journal goes to sequence ", fence.last, ", but the entries of node ",
                         leadership->node.value, " lead to ", history_->mutations()));
  }
}

void JournalOracle::CheckLease(NodeId node, const node::Node& master, Micros now) {
  const Micros ends = changed_at_.try_emplace(node, now).first->second + lease_;
  if (!master.LeaseValid(now)) return;
  CheckHasFence(node);
  if (!master.LeaseValid(std::max(now, ends))) return;
  Violate("fence",
          absl::StrCat("the lease of node ", node.value, " lasts longer than followers wait"));
}

void JournalOracle::CheckHasFence(NodeId node) const {
  if (latest_.at(node) == fence_.holder && !fence_.vacant) return;
  Violate("fence", absl::StrCat("node ", node.value, " would answer reads without the fence: ",
                                mirror::FormatFence(fence_)));
}

void JournalOracle::CheckRows(NodeId node, const kv::MemoryStore::Map& disk) const {
  probes_->Hit(Probe::kReplicasCompared);
  const std::string difference = FindDifference(SharedRowsOf(history_->rows()), SharedRowsOf(disk));
  if (difference.empty()) return;
  Violate("replica", absl::StrCat("node ", node.value, " at sequence ", history_->mutations(), ": ",
                                  difference));
}

raft::EntryId JournalOracle::FindPlace(NodeId node, raft::LogIndex index) const {
  const Leadership& leadership = leaderships_.at(latest_.at(node));
  if (!leadership.uncommitted.empty() && leadership.uncommitted.front().index <= index) {
    Violate("acknowledged-write", absl::StrCat("node ", node.value, " answers from its entry ",
                                               index.value, ", which the journal does not have"));
  }
  const uint64_t place = std::prev(leadership.places.upper_bound(index))->second;
  if (place == 0) return {};
  return {.index = raft::LogIndex(place), .term = history_->at(place).term};
}

}  // namespace jfs::sim
