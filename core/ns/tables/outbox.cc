#include "core/ns/tables/outbox.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

uint64_t CountObjectBytes(const outbox::OutboxRow& row) {
  uint64_t bytes = 0;
  // Their keys are the last ones.
  for (auto at = row.changes.rbegin(); at != row.changes.rend(); ++at) {
    if (!at->key.starts_with(kExtensionByte)) break;
    if (PendingObjectId id; ParsePendingKey(at->key, Prefix::kPendingObject, &id))
      bytes += (at->before ? at->before->size() : 0) + (at->after ? at->after->size() : 0);
  }
  return bytes;
}

}  // namespace

bool Outbox::IsOldestMirrored() const {
  return !rows_.empty() && rows_.begin()->first <= record_.mirrored;
}

bool Outbox::trim_pending(bool finalized) const {
  const bool overflowed = record_.state == MirrorState::kStale && !record_.foreign;
  return recording() || (finalized && overflowed) ? IsOldestMirrored() : !rows_.empty();
}

void Outbox::RestoreRecord(const MirrorRecord& record, uint64_t row_hash) {
  record_ = record;
  written_ = record;
  record_hash_ = row_hash;
}

bool Outbox::RestoreRow(std::string_view key, std::string_view value) {
  uint64_t last = 0;
  if (!ParseOutboxKey(key, &last)) return false;
  outbox::OutboxRow row;
  const uint64_t objects = outbox::DecodeOutboxRow(value, &row) ? CountObjectBytes(row) : 0;
  const uint64_t bytes = key.size() + value.size() - objects;
  rows_[last] = {bytes, objects, RowHash(key, value)};
  bytes_ += bytes;
  object_bytes_ += objects;
  return true;
}

void Outbox::Decide(bool on, uint64_t cap_bytes, bool empty, bool whole) {
  if (record_.state == MirrorState::kUndecided) {
    record_.state = on && empty ? MirrorState::kOn : MirrorState::kOff;
    record_.whole = whole && recording();
  }
  if (on && recording()) record_.cap_bytes = cap_bytes;
}

void Outbox::Continue(bool on, uint64_t cap_bytes, uint64_t last, uint64_t chain, bool whole) {
  CHECK(record_.state == MirrorState::kUndecided);
  record_ = on ? MirrorRecord{MirrorState::kOn, cap_bytes, last, last, chain}
               : MirrorRecord{.state = MirrorState::kOff};
  record_.whole = on && whole;
}

void Outbox::BeginBackfill(uint64_t begins, InodeId new_inodes, uint64_t cap_bytes,
                           std::string replaces) {
  if (record_.state != MirrorState::kFilling) record_.before = record_.mirrored;
  record_.state = MirrorState::kFilling;
  record_.foreign = false;
  record_.cap_bytes = cap_bytes;
  record_.mirrored = record_.last = begins - 1;
  record_.chain = 0;
  record_.begins = begins;
  record_.new_inodes = new_inodes;
  record_.replaces = std::move(replaces);
}

void Outbox::FinishBackfill(uint64_t begins) {
  if (record_.state != MirrorState::kFilling || record_.begins != begins) return;
  record_.state = MirrorState::kOn;
  record_.before = record_.new_inodes = 0;
  record_.replaces.clear();
}

void Outbox::Disable() {
  Stop(MirrorState::kOff);
  record_.floor.reset();
}

void Outbox::Leave() {
  if (recording()) Stop(MirrorState::kStale);
  // The new cluster has a log of its own.
  record_.whole = false;
  record_.floor.reset();
}

void Outbox::Stop(MirrorState state) {
  // What the backfill has copied so far cannot be read.
  if (record_.state == MirrorState::kFilling) record_.mirrored = record_.before;
  record_.state = state;
  record_.foreign = false;
}

void Outbox::Advance(uint64_t sequence) {
  if (!recording()) return;
  record_.mirrored = std::max(record_.mirrored, std::min(sequence, record_.last));
}

void Outbox::SetFloor(std::optional<uint64_t> floor) {
  if (recording() && !record_.whole) record_.floor = floor;
}

void Outbox::Add(outbox::OutboxRow row, RowWriter* rows) {
  CHECK(recording());
  row.previous_chain = record_.chain;
  const std::string key = OutboxKey(row.last);
  const std::string value = outbox::EncodeOutboxRow(row);
  const uint64_t objects = CountObjectBytes(row), bytes = key.size() + value.size() - objects;
  // Finish removes a fixed number of rows, but the limit is in bytes. With large entries, rows that
  // the mirror has had for long could fill the outbox and make the mirror stale. So this makes room
  // for the new row, and no more than that.
  while (bytes_ + bytes > record_.cap_bytes && IsOldestMirrored()) RemoveOldest(rows);
  if (bytes_ + bytes > record_.cap_bytes && !record_.whole) return Stop(MirrorState::kStale);
  record_.last = row.last;
  record_.chain = outbox::NextChain(record_.chain, value);
  rows_[row.last] = {bytes, objects, rows->Insert(key, value)};
  bytes_ += bytes;
  object_bytes_ += objects;
}

void Outbox::RemoveOldest(RowWriter* rows) {
  const auto oldest = rows_.begin();
  rows->Remove(OutboxKey(oldest->first), oldest->second.hash);
  bytes_ -= oldest->second.bytes;
  object_bytes_ -= oldest->second.object_bytes;
  rows_.erase(oldest);
}

void Outbox::Finish(bool finalized, RowWriter* rows) {
  for (int i = 0; i < kTrimRows && trim_pending(finalized); ++i) RemoveOldest(rows);
  if (record_ == written_) return;
  record_hash_ = rows->Replace(MetaKey(MetaRow::kMirror), record_hash_, EncodeRecord(record_));
  written_ = record_;
}

}  // namespace jfs::ns
