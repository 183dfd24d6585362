#include "core/ns/rows/snapshot_rows.h"

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/archive.h"
#include "core/base/hash.h"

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
  OutArchive{&out}(snapshot_set);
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

std::string EncodeRecord(const SnapshotHeader& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}
std::string EncodeRecord(const SnapshotRootRecord& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}
std::string EncodeRecord(const SnapshotRecord& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}
std::string EncodeRecord(const KeptRow& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}
std::string EncodeRecord(const KeptExtent& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}
std::string EncodeRecord(const Capture& record) {
  return EncodeVersioned(kSnapshotRowVersion, record);
}

bool DecodeRecord(std::string_view bytes, SnapshotHeader* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

bool DecodeRecord(std::string_view bytes, SnapshotRootRecord* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

bool DecodeRecord(std::string_view bytes, SnapshotRecord* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

bool DecodeRecord(std::string_view bytes, KeptRow* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

bool DecodeRecord(std::string_view bytes, KeptExtent* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

bool DecodeRecord(std::string_view bytes, Capture* record) {
  return DecodeVersioned(kSnapshotRowVersion, bytes, record);
}

}  // namespace jfs::ns
