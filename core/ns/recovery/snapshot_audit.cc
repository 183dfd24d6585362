#include "core/ns/recovery/snapshot_audit.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"

#include "core/base/hash.h"

namespace jfs::ns {
namespace {

bool FitsKeptKey(std::string_view key, const KeptRow& row) {
  const auto prefix = static_cast<Prefix>(key[0]);
  if (prefix == Prefix::kKeptNames) return row.value.empty();
  if (prefix == Prefix::kSavedRow) {
    std::string original;
    SnapshotId first = 0;
    return ParseSavedRowKey(key, &original, &first);
  }
  if (prefix == Prefix::kKeptExtent) {
    KeptExtent extent;
    return DecodeRecord(row.value, &extent) &&
           key == KeptExtentKey(BlockOfKeptKey(key), extent.object.stamp);
  }
  Capture capture;
  return DecodeRecord(row.value, &capture) &&
         key == CaptureKey(capture.stored(), capture.block.id, capture.snapshot);
}

}  // namespace

bool SnapshotAudit::AddTableRow(std::string_view key, std::string_view value) {
  InodeId root = 0;
  SnapshotId id = 0;
  if (!ParseSnapshotKey(key, &root, &id)) return false;
  if (root == 0) return DecodeRecord(value, &stored_);
  ++counted_.table_rows;
  if (id == 0) {
    ++found_.roots;
    SnapshotRootRecord record;
    return DecodeRecord(value, &record);
  }
  SnapshotRecord record;
  if (!DecodeRecord(value, &record)) return false;
  if (!record.deleted) ++found_.snapshots;
  counted_.next = std::max(counted_.next, id + 1);
  return true;
}

bool SnapshotAudit::Add(std::string_view key, std::string_view value) {
  const auto prefix = static_cast<Prefix>(key[0]);
  if (prefix == Prefix::kSnapshot) return AddTableRow(key, value);
  if (prefix == Prefix::kKeptIndex) {
    ++counted_.index_rows;
    unmatched_ += Hash64(key);
    SnapshotRange range;
    std::string_view kept_key;
    return ParseKeptIndexKey(key, &range, &kept_key) && value == kKeptIndexValue;
  }
  KeptRow row;
  if (!DecodeRecord(value, &row)) return false;
  for (const SnapshotRange& range : row.snapshot_set)
    unmatched_ -= Hash64(KeptIndexKey(range, key));
  if (prefix == Prefix::kCapture) ++counted_.captures;
  if (prefix == Prefix::kStoredCapture) ++counted_.stored_captures;
  return FitsKeptKey(key, row);
}

std::string SnapshotAudit::Finish() const {
  if (due_.roots != found_.roots || due_.snapshots != found_.snapshots) {
    return absl::StrCat("there must be ", due_.snapshots, " snapshots of ", due_.roots,
                        " directories, but there are ", found_.snapshots, " of ", found_.roots);
  }
  SnapshotHeader counted = counted_;
  counted.next = std::max(counted.next, stored_.next);
  if (counted != stored_) return "the rows of snapshots are not as many as their header says";
  return unmatched_ == 0 ? "" : "the rows that snapshots keep do not match their index";
}

}  // namespace jfs::ns
