#include "core/ns/rows/mirror_record.h"

#include <algorithm>
#include <memory>

#include "core/base/codec.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kMirrorVersion = 1;
// Only the mirror of a backfill has this version, so that older software can open other stores.
constexpr uint8_t kFilledVersion = 2;
// The same for the journal of a whole cluster.
constexpr uint8_t kWholeVersion = 3;
// The same for the mirror of an earlier cluster.
constexpr uint8_t kForeignVersion = 4;
// The same for a mirror with a floor.
constexpr uint8_t kFloorVersion = 5;

// Returns whether keys with this prefix go on with the id of an inode.
bool BeginsWithInode(Prefix prefix) {
  switch (prefix) {
    case Prefix::kBlock:
    case Prefix::kDirectory:
    case Prefix::kEntry:
    case Prefix::kFilePlace:
    case Prefix::kOpenFile:
    case Prefix::kPendingDelete:
    case Prefix::kXAttr:
    case Prefix::kMigration:
    case Prefix::kZone:
      return true;
    case Prefix::kDeadObject:
    case Prefix::kFault:
    case Prefix::kHold:
    case Prefix::kMeta:
    case Prefix::kNamespace:
    case Prefix::kOutbox:
    case Prefix::kRetry:
    case Prefix::kToken:
    case Prefix::kKeptNames:
    case Prefix::kCapture:
    case Prefix::kKeptIndex:
    case Prefix::kKeptExtent:
    case Prefix::kSavedRow:
    case Prefix::kStoredCapture:
    case Prefix::kSnapshot:
    case Prefix::kEvents:
    case Prefix::kVolume:
      return false;
  }
  return false;
}

uint8_t VersionOfMirror(const MirrorRecord& record) {
  if (record.floor.has_value()) return kFloorVersion;
  if (record.whole) return kWholeVersion;
  if (record.foreign) return kForeignVersion;
  return record.begins != 0 ? kFilledVersion : kMirrorVersion;
}

}  // namespace

std::string EncodeRecord(const MirrorRecord& record) {
  std::string bytes;
  Encoder out(&bytes);
  const uint8_t version = VersionOfMirror(record);
  out.U8(version);
  out.U8(static_cast<uint8_t>(record.state));
  out.Varint(record.cap_bytes);
  out.Varint(record.mirrored);
  out.Varint(record.last);
  out.U64(record.chain);
  if (version != kMirrorVersion) {
    out.Varint(record.begins);
    out.Varint(record.new_inodes);
    out.Varint(record.before);
    out.Bytes(record.replaces);
  }
  if (version == kFloorVersion) out.Varint(*record.floor);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, MirrorRecord* record) {
  Decoder in(bytes);
  const uint8_t version = in.U8();
  record->whole = version == kWholeVersion;
  record->foreign = version == kForeignVersion;
  const bool filled = version >= kFilledVersion && version <= kFloorVersion;
  if (version != kMirrorVersion && !filled) in.Fail();
  const uint8_t state = in.U8();
  if (state > static_cast<uint8_t>(filled ? MirrorState::kFilling : MirrorState::kStale)) in.Fail();
  record->state = static_cast<MirrorState>(state);
  record->cap_bytes = in.Varint();
  record->mirrored = in.Varint();
  record->last = in.Varint();
  record->chain = in.U64();
  if (filled) {
    record->begins = in.Varint();
    record->new_inodes = in.Varint();
    record->before = in.Varint();
    record->replaces = in.Bytes();
    if (record->begins == 0 && version == kFilledVersion) in.Fail();
  }
  record->floor = version == kFloorVersion ? std::optional(in.Varint()) : std::nullopt;
  if (record->foreign && record->state != MirrorState::kStale) in.Fail();
  return in.Done();
}

bool IsMirrored(std::string_view key) {
  if (key.empty()) return false;
  switch (static_cast<Prefix>(key[0])) {
    case Prefix::kBlock:
    case Prefix::kDeadObject:
    case Prefix::kFault:
    case Prefix::kHold:
    case Prefix::kDirectory:
    case Prefix::kEntry:
    case Prefix::kNamespace:
    case Prefix::kOpenFile:
    case Prefix::kPendingDelete:
    case Prefix::kKeptNames:
    case Prefix::kCapture:
    case Prefix::kKeptIndex:
    case Prefix::kKeptExtent:
    case Prefix::kSavedRow:
    case Prefix::kStoredCapture:
    case Prefix::kSnapshot:
    case Prefix::kVolume:
    case Prefix::kXAttr:
    case Prefix::kMigration:
    case Prefix::kZone:
      return true;
    // Recovery derives this row from the entries.
    case Prefix::kFilePlace:
    case Prefix::kMeta:
    case Prefix::kOutbox:
    case Prefix::kRetry:
    case Prefix::kEvents:
    case Prefix::kToken:
      return false;
  }
  return false;
}

bool IsCarriedOn(std::string_view key) {
  if (key.empty()) return false;
  const auto kind = static_cast<Prefix>(key[0]);
  if (kind == Prefix::kFilePlace || kind == Prefix::kRetry || kind == Prefix::kEvents) return true;
  return key == MetaKey(MetaRow::kSchema) || key == MetaKey(MetaRow::kCounters) ||
         key == MetaKey(MetaRow::kLimits) || key == MetaKey(MetaRow::kAuthority);
}

absl::Status VisitMirroredRows(
    const kv::View& store, const std::string& after, InodeId before,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) {
  // The first possible key after `after`.
  const std::string from = after.empty() ? std::string() : after + '\0';
  // Read each kind of row by itself. Some kinds are not mirrored, and reading them would take long.
  for (char kind = 'a'; kind <= 'z'; ++kind) {
    const std::string prefix(1, kind);
    if (!IsMirrored(prefix)) continue;
    const bool ends_early = before != 0 && BeginsWithInode(static_cast<Prefix>(kind));
    const std::string end =
        ends_early ? PrefixOf(static_cast<Prefix>(kind), before) : EndOf(prefix);
    if (from >= end) continue;
    const std::unique_ptr<kv::Iterator> row = store.Scan(std::max(from, prefix), end);
    for (; row->Valid(); row->Next()) {
      if (!visit(row->key(), row->value())) return absl::OkStatus();
    }
    JFS_RETURN_IF_ERROR(row->status());
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
