#include "tests/mirror/upload_world.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/fence_row.h"

namespace jfs::mirror {
namespace {

constexpr uint64_t kRunBytes = uint64_t{1} << 30;

std::string Show(const Rows& rows) {
  std::string out;
  for (const auto& [key, value] : rows) {
    out +=
        Concat(" ", key.size() > 40 ? key.substr(key.size() - 8) : key, "=", value.substr(0, 12));
  }
  return out;
}

}  // namespace

UploadWorld::UploadWorld(const UploadWorldOptions& options)
    : options_(options),
      service_(options.engine, options.seed),
      history_(Mix64(options.seed + 2), options.keys),
      random_(Mix64(options.seed + 3)) {}

Leader* UploadWorld::Elect(Writer writer) {
  UploadLimits limits = options_.limits;
  // Masters may cut runs in different ways.
  limits.run_bytes = random_.Between(limits.run_bytes / 4 + 1, limits.run_bytes);
  limits.part_bytes = random_.Between(limits.part_bytes / 2, limits.part_bytes);
  leaders_.push_back(
      std::make_unique<Leader>(leaders_.size(), limits, std::move(writer), options_.bugs));
  Leader* const leader = leaders_.back().get();
  leader->trimmed_ = replicated_;
  service_.At(service_.now(), [this, leader] { Step(leader); });
  return leader;
}

void UploadWorld::Depose(Leader* leader) {
  leader->frozen_ = history_.entries().size();
  leader->trimmed_ = replicated_;
}

void UploadWorld::Pause(Leader* leader, Duration duration) {
  leader->paused_until_ = service_.now() + duration;
  service_.At(leader->paused_until_, [this, leader] { Step(leader); });
}

void UploadWorld::Grow(uint64_t changes) {
  history_.Grow(changes);
  if (!leaders_.empty()) Step(leader());
}

void UploadWorld::Step(Leader* leader) {
  if (leader->dead_ || service_.now() < leader->paused_until_) return;
  const size_t entries = leader->frozen_.value_or(history_.entries().size());
  sim::OutboxReader reader(history_, entries,
                           leader->frozen_.has_value() ? leader->trimmed_ : replicated_);
  const std::vector<CallEnded> ended = std::exchange(leader->ended_, {});
  UploadOutput out =
      leader->uploader_->Step(service_.now(), service_.wall(), reader.end(), &reader, ended);
  if (!out.fatal.ok()) Note(Concat("fatal: ", out.fatal.ToString()));
  for (const Event& event : out.events) leader->notes_.push_back(event.text);
  leader->admitted_ |= out.admitted;
  if (out.progress.has_value()) {
    ++counts_.progress_reports;
    const std::optional<Fence> now = fence();
    if (!now.has_value() || now->last < *out.progress) {
      Note(Concat("progress ", *out.progress,
                  " is beyond the fence: ", now.has_value() ? FormatFence(*now) : "there is none"));
    }
    // Proposals of a replaced leader are not replicated.
    if (!leader->frozen_.has_value()) replicated_ = std::max(replicated_, *out.progress);
  }
  for (Call& call : out.calls) {
    ++leader->calls_;
    if (std::get<ots::Request>(call.request).operation == ots::Operation::kCommitTransaction)
      ++counts_.transactions;
    service_.Call(std::get<ots::Request>(call.request), call.options,
                  [this, leader, token = call.token](const ots::Outcome& outcome) {
                    leader->ended_.push_back({token, outcome});
                    Step(leader);
                  });
  }
  if (out.next_deadline == kNever) return;
  // The leader must not wait busily, with one wake-up after the other at the same time.
  if (out.next_deadline <= service_.now()) {
    Note(Concat("leader ", leader->number_, " wants to be woken at once"));
    return;
  }
  const uint64_t wake = ++leader->wake_;
  service_.At(out.next_deadline, [this, leader, wake] {
    if (leader->wake_ == wake) Step(leader);
  });
}

std::optional<Fence> UploadWorld::fence() {
  const ots::Request request = ots::GetRow(kJournalTable, FenceKey());
  if (service_.Try(request).has_value()) return std::nullopt;
  const auto row = ots::ReadGetRow(service_.Do(request));
  CHECK(row.ok());
  if (!row->has_value()) return std::nullopt;
  const absl::StatusOr<Fence> fence = DecodeFence(**row);
  CHECK(fence.ok()) << fence.status().ToString();
  return *fence;
}

std::vector<DataRow> UploadWorld::data(uint64_t copy) {
  std::vector<DataRow> rows;
  for (const ots::Row& row : service_.ReadAll(DataTableOf(copy), DataKey(""))) {
    absl::StatusOr<DataRow> decoded = DecodeDataRow(row);
    CHECK(decoded.ok()) << decoded.status().ToString();
    rows.push_back(*std::move(decoded));
  }
  return rows;
}

size_t UploadWorld::journal_rows() {
  return service_.ReadAll(kJournalTable, JournalKey(1, 0, 0)).size() - 1;
}

std::string UploadWorld::Check() {
  if (!violation_.empty()) return violation_;
  std::optional<Fence> now = fence();
  if (!now.has_value()) return seen_.has_value() ? "the fence is gone" : "";
  // A recovery could read the mirror now. During a backfill, it would get the copy from before.
  now = ReadableCopy(*now);
  if (!now.has_value()) return seen_.has_value() ? "there is no complete copy any more" : "";
  if (seen_.has_value()) {
    const bool back = now->revision < seen_->revision || now->last < seen_->last ||
                      (now->copy == seen_->copy && now->checkpoint < seen_->checkpoint) ||
                      now->copy < seen_->copy || now->term < seen_->term ||
                      now->lineage < seen_->lineage;
    if (back) {
      Note(Concat("the fence went back from ", FormatFence(*seen_), " to ", FormatFence(*now)));
    }
  }
  seen_ = now;
  if (violation_.empty()) Note(CheckRows(*now));
  return violation_;
}

// Reads the mirror as docs/internals/formats/mirror.md describes it, and compares it with the
// history.
std::string UploadWorld::CheckRows(const Fence& fence) {
  if (fence.last > history_.last()) return "the mirror is ahead of the history";
  const size_t place = history_.PlaceOf(fence.last);
  const uint64_t chain = place == 0 ? 0 : history_.entries()[place - 1].chain;
  if (fence.chain != chain) return Concat("chain of the fence: ", FormatFence(fence));
  if (place > 0) {
    const outbox::OutboxRow& end = history_.entries()[place - 1].row;
    if (fence.carried.wall != end.wall || fence.carried.files != end.files ||
        fence.carried.directories != end.directories || fence.carried.bytes != end.bytes ||
        fence.carried.next_lease != end.next_lease) {
      return Concat("what the fence carries: ", FormatFence(fence));
    }
  }
  Rows rows;
  for (const DataRow& row : data(fence.copy)) {
    if (row.position > PositionOf(fence.lineage, fence.last)) {
      return Concat("a data row is ahead of the fence: ", row.key);
    }
    if (row.value.has_value()) rows.emplace(row.key, *row.value);
  }
  uint64_t at = fence.checkpoint;
  uint64_t at_chain = fence.checkpoint_chain;
  std::string packed;
  for (const ots::Row& stored : service_.ReadAll(kJournalTable, JournalKey(1, 0, 0))) {
    if (stored.primary_key == FenceKey()) continue;
    // The rows of a trial have a partition of their own.
    if (stored.primary_key.front() != JournalPartition()) continue;
    const absl::StatusOr<JournalRow> row = DecodeJournalRow(stored);
    if (!row.ok()) return row.status().ToString();
    if (row->copy != fence.copy) continue;
    if (row->first <= at || row->first > fence.last) continue;
    if (row->first != at + 1) return Concat("a gap in the journal before ", row->first);
    packed += row->bytes;
    if (row->part + 1 < row->parts) continue;
    const auto run = UnpackRun(packed, kRunBytes);
    if (!run.ok()) return run.status().ToString();
    packed.clear();
    std::vector<outbox::OutboxRow> entries;
    const absl::Status status = DecodeRun(*run, row->first, &at_chain, &entries);
    if (!status.ok()) return status.ToString();
    if (entries.back().last != row->last) return "a run that ends elsewhere";
    at = row->last;
    for (const outbox::OutboxRow& entry : entries) {
      for (const outbox::RowChange& change : entry.changes) {
        if (change.after.has_value()) {
          rows[change.key] = *change.after;
        } else {
          rows.erase(change.key);
        }
      }
    }
  }
  if (at != fence.last) return Concat("the journal ends at ", at, ": ", FormatFence(fence));
  if (at_chain != fence.chain) return Concat("the journal's chain: ", FormatFence(fence));
  const Rows want = place == 0 ? Rows() : history_.entries()[place - 1].state;
  if (rows != want) {
    return Concat("at ", fence.last, " (applied up to ", fence.checkpoint, ") the mirror has",
                  Show(rows), " and should have", Show(want));
  }
  return "";
}

// Checks the end of a time without faults: everything is applied, and no unnecessary rows are left.
}  // namespace jfs::mirror
