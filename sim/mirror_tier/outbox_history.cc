#include "sim/mirror_tier/outbox_history.h"

#include <map>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::sim {
namespace {

std::string KeyOf(uint64_t number) {
  std::string key = Concat("e", number);
  // A few keys are too long for a key column of the service, and differ only at their ends.
  if (number % 17 == 3) key = "x" + std::string(1100 + number % 3, 'k') + key;
  return key;
}

}  // namespace

void OutboxHistory::Grow(uint64_t changes) {
  Entry entry;
  entry.state = state();
  outbox::OutboxRow& row = entry.row;
  row.first = last() + 1;
  row.last = row.first + random_.Below(3);
  row.previous_chain = chain();
  std::map<std::string, outbox::RowChange> changed;
  for (uint64_t i = 0; i < changes; ++i) {
    const std::string key = KeyOf(random_.Below(keys_));
    if (changed.contains(key)) continue;
    outbox::RowChange change{.key = key};
    if (const auto it = entry.state.find(key); it != entry.state.end()) change.before = it->second;
    if (!change.before.has_value() || random_.Chance(2, 3)) {
      const uint64_t length = random_.Below(40);
      change.after = Concat("v", row.first, "-", i, std::string(length, 'w'));
    }
    changed.emplace(key, std::move(change));
  }
  for (auto& [key, change] : changed) {
    if (change.after.has_value()) {
      entry.state[key] = *change.after;
    } else {
      entry.state.erase(key);
    }
    row.changes.push_back(std::move(change));
  }
  Add(std::move(entry));
}

uint64_t OutboxHistory::BeginBackfill() {
  Entry entry;
  entry.state = state();
  entry.row.first = entry.row.last = last() + 1;
  Add(std::move(entry));
  return last();
}

void OutboxHistory::Add(Entry entry) {
  outbox::OutboxRow& row = entry.row;
  row.wall = std::max(wall_, WallMillis(1'700'000'000'000 + row.last));
  row.next_lease = 1 + row.last / 2;
  row.next_namespace = 2;
  row.directories = 1 + row.last % 5;
  row.files = entry.state.size();
  row.bytes = 10 * row.last;
  entry.bytes = outbox::EncodeOutboxRow(row);
  entry.chain = outbox::NextChain(row.previous_chain, entry.bytes);
  entries_.push_back(std::move(entry));
}

size_t OutboxHistory::PlaceOf(uint64_t sequence) const {
  if (sequence == 0) return 0;
  for (size_t i = 0; i < entries_.size(); ++i) {
    if (entries_[i].row.last == sequence) return i + 1;
  }
  CHECK(false) << "no entry ends with sequence " << sequence;
  return 0;
}

outbox::Carried OutboxHistory::carried() const {
  if (entries_.empty()) return {};
  return entries_.back().row;
}

mirror::OutboxEnd OutboxReader::end() const {
  if (entries_.empty()) return {};
  return {entries_.back().row.last, entries_.back().chain};
}

absl::Status OutboxReader::ReadOutbox(uint64_t first, uint64_t max_bytes,
                                      std::vector<std::string>* rows) {
  uint64_t bytes = 0;
  for (const OutboxHistory::Entry& entry : entries_) {
    if (entry.row.last < first || entry.row.last <= trimmed_) continue;
    bytes += entry.bytes.size();
    if (!rows->empty() && bytes > max_bytes) break;
    rows->push_back(entry.bytes);
  }
  return absl::OkStatus();
}

absl::Status OutboxReader::ReadRows(const std::string& after, uint32_t max_rows, uint64_t max_bytes,
                                    std::vector<mirror::StateRow>* rows, bool* end) {
  const OutboxHistory::Rows none;
  const OutboxHistory::Rows& state = entries_.empty() ? none : entries_.back().state;
  auto at = state.upper_bound(after);
  for (uint64_t bytes = 0; at != state.end() && rows->size() < max_rows && bytes <= max_bytes;
       ++at) {
    bytes += at->first.size() + at->second.size();
    rows->push_back({at->first, at->second});
  }
  *end = at == state.end();
  return absl::OkStatus();
}

}  // namespace jfs::sim
