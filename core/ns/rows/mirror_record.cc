#include "core/ns/rows/mirror_record.h"

#include <algorithm>
#include <memory>

#include "core/base/archive.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kMirrorVersion = 1;

bool IsCopiedTo(RowKind::CopiedTo place, std::string_view key) {
  const RowKind* const kind = KindOf(key);
  return kind != nullptr && kind->copied_to == place;
}

}  // namespace

std::string EncodeRecord(const MirrorRecord& record) {
  return EncodeVersioned(kMirrorVersion, record);
}

bool DecodeRecord(std::string_view bytes, MirrorRecord* record) {
  return DecodeVersioned(kMirrorVersion, bytes, record);
}

bool IsMirrored(std::string_view key) { return IsCopiedTo(RowKind::CopiedTo::kMirror, key); }

bool IsCarriedOn(std::string_view key) {
  if (IsCopiedTo(RowKind::CopiedTo::kJournal, key)) return true;
  return key == MetaKey(MetaRow::kSchema) || key == MetaKey(MetaRow::kCounters) ||
         key == MetaKey(MetaRow::kLimits) || key == MetaKey(MetaRow::kAuthority);
}

absl::Status VisitMirroredRows(
    const kv::View& store, const std::string& after, InodeId before,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) {
  // The first possible key after `after`.
  const std::string from = after.empty() ? std::string() : after + '\0';
  // Read each kind of row by itself. Some kinds are not mirrored, and reading them would take long.
  for (const RowKind& kind : kRowKinds) {
    if (kind.copied_to != RowKind::CopiedTo::kMirror) continue;
    const std::string prefix = PrefixOf(kind.prefix);
    const bool ends_early = before != 0 && kind.keyed_by == RowKind::KeyedBy::kInode;
    const std::string end = ends_early ? PrefixOf(kind.prefix, before) : EndOf(prefix);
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
