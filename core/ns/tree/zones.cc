#include "core/ns/tree/zones.h"

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/xattr_rules.h"

namespace jfs::ns {

absl::StatusOr<ZoneAt> FindZone(const kv::View& view, const Directory* directory) {
  for (const Directory* at = directory; at != nullptr; at = at->parent) {
    if (at->features_or_null == nullptr || at->features().xattr_count == 0 || at->is_no_zone)
      continue;
    JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> row,
                         ReadXAttr(view, at->id, ZoneXAttrName()));
    if (auto key = row ? ParseZoneKey(row->value) : std::nullopt)
      return ZoneAt{at, *std::move(key)};
    at->is_no_zone = true;
  }
  return ZoneAt();
}

absl::StatusOr<ZoneAt> FindZone(const State& state, const kv::View& view, const Resolved& at) {
  JFS_ASSIGN_OR_RETURN(ZoneAt zone, FindZone(at.view(view), at.directory()));
  if (zone.root != nullptr || !at.snapshot) return zone;
  // A directory with snapshots cannot leave its zone.
  return FindZone(view, state.tree.FindCached(at.snapshot->root())->parent);
}

absl::StatusOr<std::optional<Edek>> ReadEdek(const kv::View& view, const FileRecord& file) {
  if (file.xattr_count == 0) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> row,
                       ReadXAttr(view, file.id, EdekXAttrName()));
  return row ? ParseEdek(row->value) : std::nullopt;
}

absl::Status DescribeEncryption(const kv::View& view, const ZoneAt& zone, const FileRecord& file,
                                bool raw, FileStatus* status) {
  status->in_zone = zone.root != nullptr;
  if (!status->in_zone || raw) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::optional<Edek> edek, ReadEdek(view, file));
  if (edek.has_value()) status->encryption = EncodeEncryptionInfo(zone.key, *edek);
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Reply>> OpenEncryption(const State& state, const kv::View& view,
                                                    const Resolved& at, FileStatus* status) {
  const FileRecord& file = at.file->record.file;
  JFS_ASSIGN_OR_RETURN(const ZoneAt zone, FindZone(state, view, at));
  JFS_RETURN_IF_ERROR(DescribeEncryption(at.view(view), zone, file, at.raw, status));
  if (status->in_zone || at.raw) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(const std::optional<Edek> edek, ReadEdek(at.view(view), file));
  if (!edek.has_value()) return std::nullopt;
  return Refuse(Code::kOutsideZone, {at.path.text()});
}

absl::StatusOr<std::optional<Reply>> CheckNewEdek(Transaction* tx, const ZoneAt& zone,
                                                  const std::optional<NewEdek>& key,
                                                  const Path& path) {
  if (key.has_value() && key->key_name == zone.key.name && ParseEdek(EncodeEdek(key->edek))) {
    JFS_ASSIGN_OR_RETURN(const auto row, ReadReencryption(tx->view(), zone.root->id));
    // An EDEK from before a re-encryption could keep an old version in use after its end.
    if (key->after >= row.record.began) return std::nullopt;
  }
  return Refuse(Code::kKeyNeeded, {zone.key.name, path.text()});
}

absl::StatusOr<std::optional<Reply>> CheckSameZone(Transaction* tx, const Resolved& source,
                                                   const Resolved& target) {
  JFS_ASSIGN_OR_RETURN(const ZoneAt from, FindZone(tx->view(), source.parent()));
  JFS_ASSIGN_OR_RETURN(const ZoneAt to,
                       FindZone(tx->view(), target.directories[target.ancestor_depth()]));
  if (from.root == to.root || tx->state().IsMigrating(source.parent())) return std::nullopt;
  const std::string& path = source.path.text();
  if (to.root == nullptr) return Refuse(Code::kZoneBorder, {path, "from an encryption zone"});
  if (from.root == nullptr) return Refuse(Code::kZoneBorder, {path, "into an encryption zone"});
  return Refuse(Code::kZoneBorder,
                {path, absl::StrCat("from encryption zone ", tx->tree().PathOf(from.root),
                                    " to encryption zone ", tx->tree().PathOf(to.root))});
}

std::optional<Reply> CheckKeyXAttr(const Resolved& at, const XAttr& xattr, std::string_view old) {
  const auto refuse = [&](const char* why) {
    return Refuse(Code::kUnfitKey, {PrefixedName(xattr.name), at.path.text(), why});
  };
  if (xattr.name == ZoneXAttrName()) {
    const std::optional<ZoneKey> before = ParseZoneKey(old), after = ParseZoneKey(xattr.value);
    if (!after || !at.is_directory()) return refuse("it takes a valid key and a directory");
    if (before && before != after) return refuse("the zone has another key");
  } else if (xattr.name == EdekXAttrName()) {
    const std::optional<Edek> before = ParseEdek(old), after = ParseEdek(xattr.value);
    if (!after || !at.is_file()) return refuse("it takes a valid EDEK and a file");
    // A re-encryption keeps the IV. distcp copies the EDEKs also of files that it has skipped.
    const FileRecord& file = at.file->record.file;
    if (before && before->iv != after->iv && (file.open || file.length > 0))
      return refuse("its contents are encrypted with another key. Copy the whole file");
  }
  return std::nullopt;
}

absl::StatusOr<Hashed<Reencryption>> ReadReencryption(const kv::View& view, InodeId zone) {
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<Reencryption>(view, ZoneRowKey(zone)));
  return std::move(row).value_or(Hashed<Reencryption>());
}

void WriteReencryption(Transaction* tx, InodeId zone, const Hashed<Reencryption>& row) {
  tx->rows().Replace(ZoneRowKey(zone), row.hash, EncodeRecord(row.record));
  tx->MarkChanged();
}

}  // namespace jfs::ns
