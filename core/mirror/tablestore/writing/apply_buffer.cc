#include "core/mirror/tablestore/writing/apply_buffer.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace jfs::mirror {
namespace {

// What a row takes in a request besides key and value: column names, types, lengths, checksums, the
// condition.
constexpr uint64_t kRowOverhead = 160;

}  // namespace

ApplyBuffer::ApplyBuffer(RunEnd begin, uint64_t inherited, PlantedBugs bugs)
    : inherited_(inherited), bugs_(bugs), applied_(begin) {}

uint64_t ApplyBuffer::BytesOf(const std::string& key, const Change& change) {
  return key.size() + (change.value.has_value() ? change.value->size() : 0) + kRowOverhead;
}

void ApplyBuffer::Erase(Waiting::iterator at) {
  bytes_ -= BytesOf(at->first, at->second);
  order_.erase(at->second.ticket);
  waiting_.erase(at);
}

void ApplyBuffer::Put(const std::string& key, Change change) {
  const auto [at, inserted] = waiting_.try_emplace(key);
  if (!inserted) {
    bytes_ -= BytesOf(key, at->second);
    // The row keeps the place of its oldest change.
    change.oldest = at->second.oldest;
    change.ticket = at->second.ticket;
    change.due = at->second.due;
    change.fresh = at->second.fresh;
  } else {
    change.ticket = next_ticket_++;
    order_.emplace(change.ticket, at);
  }
  at->second = std::move(change);
  bytes_ += BytesOf(key, at->second);
  // The row was created and deleted before anything was sent. So the table has no such row, and no
  // request under way can create it.
  if (at->second.fresh && !at->second.value.has_value()) Erase(at);
}

Micros ApplyBuffer::due() const {
  return order_.empty() ? kNever : order_.begin()->second->second.due;
}

void ApplyBuffer::Add(uint64_t lineage, const std::vector<outbox::OutboxRow>& rows, RunEnd end,
                      Micros due) {
  CHECK(!rows.empty());
  CHECK_EQ(rows.front().first, added().last + 1);
  CHECK_EQ(rows.back().last, end.last);
  for (const outbox::OutboxRow& row : rows) {
    for (const outbox::RowChange& change : row.changes) {
      Change next{.value = change.after,
                  .position = PositionOf(lineage, row.last),
                  .oldest = row.last,
                  .due = due,
                  .fresh = !change.before.has_value() && row.last > inherited_};
      Put(change.key, std::move(next));
    }
  }
  ends_.push_back(end);
  Advance();
}

std::optional<ApplyBuffer::Batch> ApplyBuffer::Take(Micros now, uint32_t max_rows,
                                                    uint64_t max_bytes) {
  Batch batch;
  Flight flight;
  uint64_t size = 0;
  for (auto it = order_.begin(); it != order_.end() && flight.rows.size() < max_rows;) {
    const Waiting::iterator at = (it++)->second;
    if (at->second.due > now) break;
    const bool busy = under_way_.count(at->first) > 0;
    if (busy) continue;
    const uint64_t row_bytes = BytesOf(at->first, at->second);
    if (!flight.rows.empty() && size + row_bytes > max_bytes) break;
    size += row_bytes;
    DataRow row{.key = at->first, .value = at->second.value, .position = at->second.position};
    batch.changes.push_back(TableChange(row));
    flight.oldest = std::min(flight.oldest, at->second.oldest);
    under_way_.insert(at->first);
    order_.erase(at->second.ticket);
    Waiting::node_type node = waiting_.extract(at);
    batch.rows.push_back(std::move(row));
    flight.rows.emplace_back(std::move(node.key()), std::move(node.mapped()));
  }
  if (flight.rows.empty()) return std::nullopt;
  batch.number = next_batch_++;
  flights_.emplace(batch.number, std::move(flight));
  return batch;
}

// Puts a row that was not written back into its old place. If its key has changed since, only the
// newer value is kept.
void ApplyBuffer::PutBack(std::string key, Change change) {
  // An attempt may have arrived, or may still arrive.
  change.fresh = false;
  const auto at = waiting_.find(key);
  if (at != waiting_.end()) {
    Change newer = std::move(at->second);
    order_.erase(newer.ticket);
    change.value = std::move(newer.value);
    change.position = newer.position;
    at->second = std::move(change);
    order_.emplace(at->second.ticket, at);
    return;
  }
  const uint64_t ticket = change.ticket;
  const auto [place, inserted] = waiting_.emplace(std::move(key), std::move(change));
  CHECK(inserted);
  order_.emplace(ticket, place);
}

void ApplyBuffer::Ended(uint64_t batch, const std::vector<bool>& done) {
  const auto found = flights_.find(batch);
  CHECK(found != flights_.end());
  Flight flight = std::move(found->second);
  flights_.erase(found);
  CHECK_EQ(flight.rows.size(), done.size());
  for (size_t i = 0; i < done.size(); ++i) {
    auto& [key, change] = flight.rows[i];
    under_way_.erase(key);
    const uint64_t before = BytesOf(key, change);
    if (done[i]) {
      bytes_ -= before;
      continue;
    }
    const auto newer = waiting_.find(key);
    // Of two changes of one key only the newer one is held from now on.
    if (newer != waiting_.end()) bytes_ -= before;
    PutBack(std::move(key), std::move(change));
  }
  Advance();
}

void ApplyBuffer::Advance() {
  uint64_t oldest = order_.empty() ? UINT64_MAX : order_.begin()->second->second.oldest;
  for (const auto& [number, flight] : flights_) oldest = std::min(oldest, flight.oldest);
  // With this bug, rows that were sent count as written.
  if (bugs_.Has(PlantedBug::kA01CheckpointBeforeApply)) oldest = UINT64_MAX;
  while (!ends_.empty() && ends_.front().last < oldest) {
    applied_ = ends_.front();
    ends_.pop_front();
  }
}

}  // namespace jfs::mirror
