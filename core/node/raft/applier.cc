#include "core/node/raft/applier.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/node/raft/settings_agreement.h"
#include "core/node/startup/startup.h"
#include "core/ns/tables/index_builder.h"

namespace jfs::node {

absl::Status Annotate(std::string_view action, const absl::Status& status) {
  return absl::Status(status.code(), absl::StrCat(std::string(action), ": ", status.message()));
}

absl::StatusOr<std::optional<AppliedRow>> Applier::Open() {
  JFS_ASSIGN_OR_RETURN(std::optional<AppliedRow> row, ReadAppliedRow(*store_));
  if (namespace_ != nullptr && config_.bugs.Has(PlantedBug::kR34MemoryOutlivesSnapshot)) return row;
  JFS_RETURN_IF_ERROR(ns::EnsureIndexes(store_));
  JFS_ASSIGN_OR_RETURN(namespace_,
                       ns::Namespace::Open(*store_, config_.bugs, config_.directory_cache_size));
  return row;
}

absl::Status Applier::Start(const AppliedRow& row, const raft::Recovered& begin) {
  row_ = row;
  applied_ = row.at;
  commit_end_ = begin.applied + 1;
  log_end_at_start_ = begin.base.index + begin.entries.size();

  // If the state lists the members of an earlier cluster, a snapshot of it must not carry them to
  // the masters of this one.
  const ClusterId earlier = row.membership.cluster;
  if (earlier == ClusterId{} || earlier == begin.hard_state.membership.cluster ||
      config_.bugs.Has(PlantedBug::kR37OldMembersInState)) {
    return absl::OkStatus();
  }
  row_.membership = begin.hard_state.membership;
  kv::WriteBatch batch;
  batch.Put(kAppliedKey, EncodeAppliedRow(row_));
  return store_->Write(batch);
}

void Applier::SkipTo(const AppliedRow& row) {
  row_ = row;
  applied_ = row.at;
  commit_end_ = std::max(commit_end_, applied_.index + 1);
}

absl::Status Applier::CheckConfig(Output* out) {
  JFS_RETURN_IF_ERROR(CheckAgainstState());
  WarnOfFormerNames(out);
  if (config_.mirror.upload && namespace_->mirror().record.state == ns::MirrorState::kOff) {
    out->events.push_back(
        {Event::Severity::kWarning,
         "...async.ots.enabled or namespace.mirror.uri has no effect yet: this cluster keeps no "
         "mirror. That was decided when the cluster was set up, or with nameraft mirror disable. "
         "To "
         "build a mirror now, run "
         "'nameraft mirror rebuild'"});
  }
  return absl::OkStatus();
}

absl::Status Applier::CheckAgainstState() const {
  // Safeguards do not wait for the log: a master without a quorum would serve its state meanwhile.
  for (const auto& [name, refusal] : kSafeguards) {
    if (!config_.unnamed_safeguards.contains(name)) continue;
    if (namespace_->setting(name) != 0 ||
        (name == ns::kSecuredSetting && LoadsSecured(*namespace_)))
      return absl::FailedPreconditionError(refusal);
  }
  return caught_up() ? CheckMirrorConfig(*namespace_, config_.mirror) : absl::OkStatus();
}

// Only a warning, because the former name of a namespace still leads to its files.
void Applier::WarnOfFormerNames(Output* out) {
  if (!caught_up() || warned_of_names_) return;
  std::string advice = FormerNameIn(*namespace_, config_.namespaces);
  warned_of_names_ = !advice.empty();
  if (warned_of_names_) out->events.push_back({Event::Severity::kWarning, std::move(advice)});
}

void Applier::Commit(raft::IndexRange range) {
  CHECK_EQ(range.first, commit_end_) << "commit range with a gap";
  commit_end_ = range.end;
}

absl::Status Applier::ApplyCommitted(absl::FunctionRef<const raft::Entry*(raft::LogIndex)> entry_at,
                                     const raft::Membership& membership, Calls* calls,
                                     Output* out) {
  struct Result {
    raft::EntryId at;
    std::vector<ns::Reply> replies;
    ns::Ownerships ownerships;
  };
  std::vector<Result> results;
  batch_.Clear();
  uint32_t entries = 0;
  uint64_t commands = 0;
  uint64_t bytes = 0;
  while (has_backlog() && entries < config_.apply_entries_per_step &&
         commands < config_.apply_commands_per_step && bytes < config_.apply_bytes_per_step &&
         batch_.bytes() < config_.apply_row_bytes_per_step) {
    const raft::Entry* entry = entry_at(applied_.index + 1);
    CHECK(entry != nullptr) << "committed entry " << (applied_.index + 1) << " is not in memory";
    const raft::EntryId at{entry->index, entry->term};
    ++entries;
    bytes += entry->payload.size();
    if (entry->kind == raft::EntryKind::kCommand) {
      std::vector<ns::Reply> replies;
      ns::Ownerships ownerships;
      const absl::Status status =
          namespace_->Apply(*store_, at.index.value, entry->payload.view(), &batch_, &replies,
                            calls->Awaits(at.index) ? &ownerships : nullptr);
      if (!status.ok()) {
        return Annotate(
            absl::StrCat("cannot apply log entry ", at.index.value, " of term ", at.term.value),
            status);
      }
      commands += replies.size();
      commands_applied_ += replies.size();
      results.push_back({at, std::move(replies), std::move(ownerships)});
    }
    applied_ = at;
  }
  row_.at = applied_;
  if (!config_.bugs.Has(PlantedBug::kR37OldMembersInState) || !row_.membership.formed() ||
      row_.membership.cluster == membership.cluster) {
    row_.membership = membership;
  }
  // In the same batch as the changes, so that it is correct after any crash.
  batch_.Put(kAppliedKey, EncodeAppliedRow(row_));
  if (absl::Status status = store_->Write(batch_); !status.ok()) {
    return Annotate("cannot write to the state store", status);
  }
  // The entries may have renamed a namespace or decided about the mirror.
  WarnOfFormerNames(out);
  JFS_RETURN_IF_ERROR(CheckAgainstState());
  for (auto& [at, replies, ownerships] : results)
    calls->OnApplied(at, std::move(replies), out, std::move(ownerships));
  return absl::OkStatus();
}

// The replicated state decides. The configuration decides only while nothing is replicated.
bool Applier::InRecovery() const {
  if (namespace_->recovery().state != ns::RecoveryState::kNone) return true;
  return config_.mirror.recovery && namespace_->position().sequence() == 0;
}

}  // namespace jfs::node
