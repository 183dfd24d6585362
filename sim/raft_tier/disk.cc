#include "sim/raft_tier/disk.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/node/startup/log_conversion.h"
#include "core/node/startup/startup.h"
#include "core/raft/codec.h"

namespace jfs::sim::raft_tier {

raft::EntryId Disk::last() const {
  return entries.empty() ? base : raft::EntryId{entries.back().index, entries.back().term};
}

const raft::Entry* Disk::Find(raft::LogIndex index) const {
  if (index <= base.index || index > last().index) return nullptr;
  return &entries[index - base.index - 1];
}

bool Disk::Holds(raft::EntryId entry) const {
  if (entry.index <= std::max(state.at.index, base.index)) return true;
  const raft::Entry* const found = Find(entry.index);
  return found != nullptr && found->term == entry.term;
}

void Disk::Take(const Write& write) {
  const raft::Persist& persist = write.persist;
  if (write.compact_through.index > base.index) {
    base = write.compact_through;
    std::erase_if(entries, [&](const raft::Entry& entry) { return entry.index <= base.index; });
  }
  if (persist.reset_to) {
    base = *persist.reset_to;
    entries.clear();
  }
  if (persist.truncate_from) {
    CHECK_GT(*persist.truncate_from, base.index);
    while (last().index >= *persist.truncate_from) entries.pop_back();
  }
  for (const raft::Entry& entry : persist.entries) {
    CHECK_EQ(entry.index, last().index + 1);
    entries.push_back(entry);
  }
  if (!persist.hard_state) return;
  if (hard_state.membership != persist.hard_state->membership)
    earlier_members = hard_state.membership;
  hard_state = *persist.hard_state;
  corrupt = corrupt && !hard_state.recovering;
}

void Disk::Rot(uint64_t count) {
  entries.resize(entries.size() - std::min<uint64_t>(count, entries.size()));
  hard_state.term = last().term;
  hard_state.voted_for = NodeId{};
  if (earlier_members.formed() && hard_state.membership.as_of > last().index)
    hard_state.membership = earlier_members;
  corrupt = true;
}

raft::Recovered Disk::Recover() {
  log::RecoveredLog log = {.existed = true,
                           .hard_state = raft::EncodeHardState(hard_state),
                           .base = {base.index.value, base.term.value},
                           .corrupt = corrupt};
  for (const raft::Entry& entry : entries) log.entries.push_back(node::ToLog(entry));
  absl::StatusOr<node::Startup> startup =
      node::DecideStartup(log, state.at.index.value == 0 ? std::nullopt : std::optional(state));
  CHECK(startup.ok()) << startup.status();
  if (startup->reset_log_to) {
    Take({.persist = {.hard_state = startup->recovered.hard_state,
                      .reset_to = startup->reset_log_to}});
  }
  return std::move(startup->recovered);
}

raft::LogRead Disk::Read(const raft::ReadLog& request) const {
  raft::LogRead read = {.for_follower = request.for_follower};
  size_t bytes = 0;
  for (raft::LogIndex index = request.range.first; index < request.range.end; ++index) {
    const raft::Entry* const entry = Find(index);
    if (entry == nullptr) break;
    bytes += entry->charged_bytes();
    if (!read.entries.empty() && bytes > request.max_bytes) break;
    read.entries.push_back(*entry);
  }
  return read;
}

}  // namespace jfs::sim::raft_tier
