#include "core/ns/rows/snapshot_rows.h"

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/hash.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kSnapshotRowVersion = 1;
// Every row that can be saved begins with a prefix and an inode id, which need no escaping.
constexpr size_t kPlainKeyBytes = 9;

std::string KeyOfPair(Prefix prefix, uint64_t first, uint64_t second) {
  std::string key = PrefixOf(prefix, first);
  Encoder(&key).U64(second);
  return key;
}

template <typename Archive, typename R>
void SnapshotRowFields(Archive a, R& record) {
  using T = std::remove_const_t<R>;
  if constexpr (std::is_same_v<T, SnapshotHeader>) {
    a.Number(record.next);
    a.Number(record.index_rows);
    a.Number(record.captures);
    a.Number(record.stored_captures);
    a.Number(record.table_rows);
  } else if constexpr (std::is_same_v<T, SnapshotRootRecord>) {
    a.Number(record.schedule.every_seconds);
    a.Number(record.schedule.keep);
    Wall(a, record.due);
    Wall(a, record.taken);
  } else if constexpr (std::is_same_v<T, SnapshotRecord>) {
    if constexpr (!std::is_const_v<R>) record.status.type = FileType::kDirectory;
    StatusFields(a, record.status);
    a.Choice(record.status.policy, StoragePolicy::kLast);
    a.Number(record.next_inode);
    a.Flag(record.scheduled);
    a.Number(record.unstored);
    a.Number(record.sequence);
    a.Flag(record.deleted);
    a.Text(record.cursor);
  } else if constexpr (std::is_same_v<T, KeptRow>) {
    SnapshotSetFields(a, record.snapshot_set);
    SnapshotUsageFields(a, record.usage);
    a.Text(record.value);
  } else if constexpr (std::is_same_v<T, KeptExtent>) {
    a.Number(record.file_id);
    ObjectFields(a, record.object);
  } else {
    CaptureFields(a, record);
  }
}

template <typename R>
std::string EncodeSnapshotRow(const R& record) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  out.U8(kSnapshotRowVersion);
  SnapshotRowFields(Out(&out), record);
  return bytes;
}

template <typename R>
bool DecodeSnapshotRow(std::string_view bytes, R* record) {
  *record = R();
  Decoder in(bytes);
  if (in.U8() != kSnapshotRowVersion) return false;
  SnapshotRowFields(In(&in), *record);
  return in.Done();
}

}  // namespace

std::string SnapshotKey(InodeId root, SnapshotId id) {
  return KeyOfPair(Prefix::kSnapshot, root, id);
}

bool ParseSnapshotKey(std::string_view key, InodeId* root, SnapshotId* id) {
  Decoder in(key);
  if (in.U8() != static_cast<uint8_t>(Prefix::kSnapshot)) return false;
  *root = in.U64();
  *id = in.U64();
  return in.Done() && (*root != 0 || *id == 0);
}

std::string SavedRowKey(std::string_view original, SnapshotId first) {
  std::string key = PrefixOf(Prefix::kSavedRow);
  key.reserve(original.size() + 16);
  size_t done = 0;
  for (size_t zero = original.find('\0', kPlainKeyBytes); zero != std::string_view::npos;
       zero = original.find('\0', done)) {
    key.append(original.substr(done, zero + 1 - done)).push_back('\1');
    done = zero + 1;
  }
  key.append(original.substr(done));
  // The bound of a scan can be shorter than any key.
  if (original.size() < kPlainKeyBytes) return key;
  key.append(2, '\0');
  Encoder(&key).U64(~first);
  return key;
}

bool ParseSavedRowKey(std::string_view key, std::string* original, SnapshotId* first) {
  Decoder in(key);
  if (in.U8() != static_cast<uint8_t>(Prefix::kSavedRow)) return false;
  *original = in.Raw(kPlainKeyBytes);
  while (in.ok()) {
    const uint8_t byte = in.U8();
    const uint8_t escape = byte == 0 ? in.U8() : 1;
    if (escape == 0) break;
    if (escape != 1) return false;
    original->push_back(static_cast<char>(byte));
  }
  *first = ~in.U64();
  return in.Done() && *first != kAfterOldestSaved;
}

std::string KeptExtentKey(BlockId block, uint64_t stamp) {
  return KeyOfPair(Prefix::kKeptExtent, block, stamp);
}

std::string CaptureKey(bool stored, BlockId block, SnapshotId snapshot) {
  return KeyOfPair(stored ? Prefix::kStoredCapture : Prefix::kCapture, block, ~snapshot);
}

BlockId BlockOfKeptKey(std::string_view key) { return Decoder(key.substr(1)).U64(); }

std::string KeptNamesKey(const SnapshotSet& snapshot_set) {
  std::string key = PrefixOf(Prefix::kKeptNames);
  Encoder out(&key);
  SnapshotSetFields(Out(&out), snapshot_set);
  return key;
}

std::string KeptIndexKey(const SnapshotRange& range, std::string_view kept_key) {
  std::string key = KeyOfPair(Prefix::kKeptIndex, range.root, range.last);
  Encoder(&key).U64(range.first);
  if (kept_key.empty()) return key;
  // The rows of one inode stay together.
  std::string owner(kept_key.substr(0, 1 + kPlainKeyBytes));
  owner.resize(1 + kPlainKeyBytes);
  key.append(owner);
  Encoder(&key).U64(Hash64(kept_key));
  key.append(kept_key);
  return key;
}

bool ParseKeptIndexKey(std::string_view key, SnapshotRange* range, std::string_view* kept_key) {
  Decoder in(key);
  if (in.U8() != static_cast<uint8_t>(Prefix::kKeptIndex)) return false;
  range->root = in.U64();
  range->last = in.U64();
  range->first = in.U64();
  if (!in.ok()) return false;
  in.Raw(kKeptIndexHeadBytes - (key.size() - in.rest().size()));
  *kept_key = in.rest();
  return in.ok() && !kept_key->empty();
}

std::string EncodeRecord(const SnapshotHeader& record) { return EncodeSnapshotRow(record); }
std::string EncodeRecord(const SnapshotRootRecord& record) { return EncodeSnapshotRow(record); }
std::string EncodeRecord(const SnapshotRecord& record) { return EncodeSnapshotRow(record); }
std::string EncodeRecord(const KeptRow& record) { return EncodeSnapshotRow(record); }
std::string EncodeRecord(const KeptExtent& record) { return EncodeSnapshotRow(record); }
std::string EncodeRecord(const Capture& record) { return EncodeSnapshotRow(record); }

bool DecodeRecord(std::string_view bytes, SnapshotHeader* record) {
  return DecodeSnapshotRow(bytes, record);
}

bool DecodeRecord(std::string_view bytes, SnapshotRootRecord* record) {
  return DecodeSnapshotRow(bytes, record);
}

bool DecodeRecord(std::string_view bytes, SnapshotRecord* record) {
  return DecodeSnapshotRow(bytes, record);
}

bool DecodeRecord(std::string_view bytes, KeptRow* record) {
  return DecodeSnapshotRow(bytes, record) && !record->snapshot_set.empty();
}

bool DecodeRecord(std::string_view bytes, KeptExtent* record) {
  return DecodeSnapshotRow(bytes, record);
}

bool DecodeRecord(std::string_view bytes, Capture* record) {
  return DecodeSnapshotRow(bytes, record);
}

}  // namespace jfs::ns
