#include "core/ns/tables/pending_deletes.h"

#include <cstdint>
#include <iterator>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {

absl::Status PendingDeletes::Load(const kv::View& view) {
  first_.clear();
  end_ = 0;
  return Refill(view);
}

void PendingDeletes::Clear() {
  first_.clear();
  end_ = kAll;
}

absl::Status PendingDeletes::Refill(const kv::View& view) {
  if (!first_.empty() || end_ == kAll) return absl::OkStatus();
  const auto at = view.Scan(PendingDeleteKey(end_), EndOf(PrefixOf(Prefix::kPendingDelete)));
  for (; at->Valid(); at->Next()) {
    Row row{{}, RowHash(at->key(), at->value())};
    if (!ParseInodeKey(at->key(), Prefix::kPendingDelete, &end_) ||
        !DecodeRecord(at->value(), &row.record)) {
      return CorruptRow(at->key());
    }
    if (first_.size() == window_) return absl::OkStatus();
    first_.emplace(end_, std::move(row));
  }
  end_ = kAll;
  return at->status();
}

absl::StatusOr<std::optional<PendingDeletes::Row>> PendingDeletes::Find(const kv::View& view,
                                                                        InodeId id) const {
  if (id >= end_) return ReadRecord<PendingDeleteRecord>(view, PendingDeleteKey(id));
  const auto at = first_.find(id);
  if (at == first_.end()) return std::nullopt;
  return at->second;
}

absl::Status PendingDeletes::Put(const kv::View& view, InodeId id,
                                 const PendingDeleteRecord& record, RowWriter* rows) {
  JFS_ASSIGN_OR_RETURN(const std::optional<Row> old, Find(view, id));
  const uint64_t hash =
      rows->Replace(PendingDeleteKey(id), old.has_value() ? old->hash : 0, EncodeRecord(record));
  if (id < end_) first_[id] = {record, hash};
  if (first_.size() > window_) end_ = first_.extract(std::prev(first_.end())).key();
  return absl::OkStatus();
}

absl::Status PendingDeletes::Remove(const kv::View& view, InodeId id, RowWriter* rows) {
  JFS_ASSIGN_OR_RETURN(const std::optional<Row> old, Find(view, id));
  CHECK(old.has_value()) << "inode " << id << " is not being deleted";
  rows->Remove(PendingDeleteKey(id), old->hash);
  first_.erase(id);
  return Refill(view);
}

}  // namespace jfs::ns
