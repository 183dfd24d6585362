#include "core/ns/rows/mirror_record.h"

#include <algorithm>
#include <memory>

#include "core/base/archive.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kMirrorVersion = 1;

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

}  // namespace

std::string EncodeRecord(const MirrorRecord& record) {
  return EncodeVersioned(kMirrorVersion, record);
}

bool DecodeRecord(std::string_view bytes, MirrorRecord* record) {
  return DecodeVersioned(kMirrorVersion, bytes, record);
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
