#include "sim/maintenance/history_chore.h"

#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/deleted_rows.h"
#include "core/mirror/tablestore/tablestore_inspector.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kInquiryBytes = 1 << 30;

template <typename Record>
Record ReadDeletedRow(const kv::View& rows, const std::string& key) {
  std::string value;
  bool found = false;
  Record record;
  if (!rows.Get(key, &value, &found).ok() || !found || !ns::DecodeRecord(value, &record)) {
    Violate("history", "a deleted tree lacks the row " + ns::KeyText(key));
  }
  return record;
}

uint64_t CountRowsBelow(const kv::View& rows, const std::string& prefix) {
  uint64_t count = 0;
  for (auto it = rows.Scan(prefix, ns::EndOf(prefix)); it->Valid(); it->Next()) ++count;
  return count;
}

std::vector<const ns::Operation*> ListChanges(const CommittedHistory::Entry& entry) {
  std::vector<const ns::Operation*> changes;
  for (const CommittedHistory::Command& one : entry.commands) {
    if (one.changed) changes.push_back(&one.command.operation);
  }
  return changes;
}

}  // namespace

void HistoryChore::Do(uint64_t, Dice* dice) {
  const std::string path = ChoosePath(dice);
  setting_.world->Trace("cli", "asks for the history of " + path, Timeline::Kind::kCall);
  uint64_t attempts = 0;
  mirror::TablestoreInspector tables(
      [&](const ots::Request& request) -> absl::StatusOr<std::string> {
        auto outcome = std::get<ots::Outcome>(Ask(request, dice));
        if (outcome.kind == ots::Outcome::Kind::kDone) return std::move(outcome.body);
        return absl::UnavailableError(ots::FormatOutcome(outcome));
      });
  const absl::Status read = history::KeptJournal::Read(
      &tables, [&](const history::KeptJournal& journal) { return Inquire(journal, path); },
      [&] {
        Sleep(300 * kMillisecond);
        return ++attempts < 3 && !setting_.stopping;
      },
      setting_.cluster->config().options.bugs);
  if (absl::IsDataLoss(read) && !setting_.world->faults().Has(FaultKind::kTablestoreGarbled)) {
    Violate("history", read.ToString());
  }
}

std::string HistoryChore::ChoosePath(Dice* dice) const {
  const CommittedHistory& history = setting_.cluster->history();
  uint64_t skip = dice->Between(0, 2);
  const std::string below = dice->Percent(25) ? "/a" : "";
  for (uint64_t index = dice->Percent(80) ? history.last() : 0; index > 0; --index) {
    for (const CommittedHistory::Command& one : history.at(index).commands) {
      const auto* const deletion = std::get_if<ns::Delete>(&one.command.operation);
      const auto* const move = std::get_if<ns::Rename2>(&one.command.operation);
      if (!one.changed || (deletion == nullptr && move == nullptr) || skip-- > 0) continue;
      return (deletion != nullptr ? deletion->path : move->target) + below;
    }
  }
  return Concat("/", std::string(1, static_cast<char>(dice->Between('a', 'd'))), below);
}

mirror::StoreOutcome HistoryChore::Ask(const mirror::StoreRequest& request, Dice* dice) {
  if (dice->Fault(FaultKind::kTablestoreSlow, {1, 4}, 100)) Sleep(dice->Between(0, 5 * kSecond));
  const auto slot = std::make_shared<std::pair<Signal, std::optional<mirror::StoreOutcome>>>();
  setting_.service->Call(
      DecisionKey::Of(6620, setting_.generation), ++requests_, request, {.deadline = 5 * kSecond},
      [] { return Tablestore::Caller::kConnected; },
      [slot](mirror::StoreOutcome outcome) {
        slot->second = std::move(outcome);
        slot->first.Notify();
      });
  slot->first.Await(kNever, [&] { return slot->second.has_value(); });
  return *std::move(slot->second);
}

std::optional<ns::FileStatus> HistoryChore::FindAt(uint64_t index, const std::string& path) const {
  const model::Outcome found =
      setting_.cluster->history().Read(index, {1, MasterGroup::Superuser(), ns::GetFileInfo{path}});
  const auto* const status = std::get_if<ns::FileStatus>(&found.value);
  return status != nullptr ? std::optional(*status) : std::nullopt;
}

absl::Status HistoryChore::Inquire(const history::KeptJournal& journal, const std::string& path) {
  using Kind = history::PathEvent::Kind;
  const CommittedHistory& committed = setting_.cluster->history();
  JFS_ASSIGN_OR_RETURN(const history::PathHistory past,
                       ReadPathHistory(journal, setting_.cluster->config().node.namespaces.front(),
                                       path, kInquiryBytes));
  if (!past.first || journal.fence().lineage != committed.state().position().lineage() ||
      journal.fence().last > committed.mutations()) {
    return absl::OkStatus();
  }
  // By sequence: the index of the entry, and which inodes went (negative) and came.
  std::map<uint64_t, uint64_t> indexes;
  std::map<uint64_t, std::vector<int64_t>> expected, found;
  for (uint64_t index = 2; index <= committed.last(); ++index) {
    const uint64_t sequence = committed.at(index).sequence,
                   previous = committed.at(index - 1).sequence;
    // What a recovery has loaded has no history here.
    if (!committed.at(index - 1).readable || previous == sequence ||
        sequence < past.first->sequence() || sequence > past.last->sequence())
      continue;
    indexes[sequence] = index;
    const auto before = static_cast<int64_t>(FindAt(index - 1, path).value_or(ns::FileStatus()).id);
    const auto after = static_cast<int64_t>(FindAt(index, path).value_or(ns::FileStatus()).id);
    if (before != after && before != 0) expected[sequence].push_back(-before);
    if (before != after && after != 0) expected[sequence].push_back(after);
  }
  const history::PathEvent* deletion = nullptr;
  for (const history::PathEvent& event : past.events) {
    if (event.kind == Kind::kChanged || !indexes.contains(event.moment.sequence())) continue;
    const auto id = static_cast<int64_t>(history::FindInodeId(event.entry));
    found[event.moment.sequence()].push_back(
        event.kind == Kind::kDeleted || event.kind == Kind::kMovedAway ? -id : id);
    if (event.kind == Kind::kDeleted) deletion = &event;
    setting_.probes->Hit(Probe::kHistoryEvents);
  }
  if (found != expected) {
    Violate("history", Concat(path, " has changed ", expected.size(), " times up to sequence ",
                              past.last->sequence(), ", but its history has ", found.size(),
                              " or other events"));
  }
  if (deletion == nullptr) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const history::DeletionStart start,
                       FindDeletionStart(journal, *deletion, kInquiryBytes));
  const auto check_since = [&](const history::DeletionStart& since,
                               uint64_t index) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const kv::MemoryStore rows,
                         ReadDeletedRows(journal, *deletion, since, kInquiryBytes));
    CheckDeleted(rows, deletion->entry_key, path, index - 1);
    setting_.probes->Hit(Probe::kUndeletes);
    return absl::OkStatus();
  };
  const uint64_t first = indexes.lower_bound(start.moment.sequence())->second;
  const uint64_t last = indexes[deletion->moment.sequence()];
  // The journal has only the sum of the changes of one entry.
  if (ListChanges(committed.at(last)).size() != 1) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(check_since({deletion->moment}, last));
  // During a series of deletions, other calls may change attributes of the tree, or rename a
  // directory above it.
  for (uint64_t index = first; index < last; ++index) {
    const std::vector<const ns::Operation*> changes = ListChanges(committed.at(index));
    if (changes.empty()) continue;
    if (changes.size() > 1 || !std::holds_alternative<ns::Delete>(*changes.front()))
      return absl::OkStatus();
  }
  return first == last ? absl::OkStatus() : check_since(start, first);
}

void HistoryChore::CheckDeleted(const kv::View& rows, const std::string& key,
                                const std::string& path, uint64_t index) const {
  const auto read = [&](ns::Query query) {
    return setting_.cluster->history()
        .Read(index, {1, MasterGroup::Superuser(), std::move(query)})
        .value;
  };
  const ns::FileStatus want = FindAt(index, path).value();
  const auto entry = ReadDeletedRow<ns::EntryRecord>(rows, key);
  bool same = history::FindInodeId(entry) == want.id;
  if (want.type == ns::FileType::kFile) {
    same &= entry.file.mode == want.mode && entry.file.owner == want.owner &&
            CountRowsBelow(rows, ns::XAttrsOf(want.id)) == entry.file.xattr_count;
    for (uint64_t block = 0, hash = 0; block < entry.file.block_count; ++block) {
      same &= ns::ReadBlock(rows, entry.file, block, &hash).ok();
    }
  } else {
    const auto directory = ReadDeletedRow<ns::DirectoryRecord>(rows, ns::DirectoryKey(want.id));
    same &= directory.mode == want.mode && directory.owner == want.owner &&
            directory.mtime == want.mtime &&
            CountRowsBelow(rows, ns::EntriesOf(want.id)) == want.children;
    const auto listing = std::get<ns::Listing>(read(ns::GetListing{path, "", 100'000}));
    for (const ns::FileStatus& child : listing.entries) {
      CheckDeleted(rows, ns::EntryKey(want.id, child.name), Concat(path, "/", child.name), index);
    }
  }
  if (!same) Violate("history", path + " would not come back as it was");
}

}  // namespace jfs::sim
