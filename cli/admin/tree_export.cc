#include "cli/admin/tree_export.h"

#include <limits>
#include <memory>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include <nlohmann/json.hpp>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/permission.h"

namespace jfs::cli {
namespace {

using VisitInode = absl::FunctionRef<absl::Status(const ExportedInode&)>;

// A directory whose entries are being visited.
struct OpenDirectory {
  ns::InodeId id = 0;
  size_t path_bytes = 0;
  std::unique_ptr<kv::Iterator> entries;
};

absl::StatusOr<ns::DirectoryRecord> ReadDirectory(const kv::View& rows, ns::InodeId id,
                                                  ns::InodeId parent) {
  const std::string key = ns::DirectoryKey(id);
  std::string value;
  bool found = false;
  JFS_RETURN_IF_ERROR(rows.Get(key, &value, &found));
  ns::DirectoryRecord record;
  // With the right parent, a walk cannot go in a circle.
  if (!found || !ns::DecodeRecord(value, &record) || record.parent != parent) {
    return ns::CorruptRow(key);
  }
  return record;
}

ns::Attributes AttributesOf(const ExportedInode& inode) {
  if (inode.file != nullptr) return ns::AttributesOf(*inode.file);
  const ns::DirectoryRecord& directory = *inode.directory;
  return {directory.owner, directory.group, directory.mode, true, directory.features.acl};
}

std::string FormatAclEntry(const ns::AclEntry& entry) {
  static constexpr const char* kTypes[] = {"user", "group", "mask", "other"};
  const std::string others = ns::ModeText({.owner = {}, .group = {}, .mode = entry.permission});
  return Concat(entry.scope == ns::AclScope::kDefault ? "default:" : "",
                kTypes[static_cast<size_t>(entry.type)], ":", entry.name, ":", others.substr(7));
}

// Hadoop's viewer quotes as for CSV, and then hides line feeds. It leaves its own delimiter alone,
// so that a name can shift the columns. We quote that, too.
std::string QuoteColumn(std::string_view text, std::string_view delimiter) {
  if (text.find_first_of(",\"\r\n") == text.npos && text.find(delimiter) == text.npos) {
    return std::string(text);
  }
  const std::string inside =
      absl::StrReplaceAll(ToAbsl(text), {{"\"", "\"\""}, {"\r\n", "%x0D%x0A"}, {"\n", "%x0A"}});
  return Concat("\"", inside, "\"");
}

}  // namespace

absl::Status VisitTree(const kv::View& rows, ns::InodeId root, VisitInode visit) {
  std::string path;
  std::vector<OpenDirectory> open;
  const auto enter = [&](ns::InodeId id, ns::InodeId parent) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const ns::DirectoryRecord record, ReadDirectory(rows, id, parent));
    const std::string prefix = ns::EntriesOf(id);
    open.push_back({id, path.size(), rows.Scan(prefix, ns::EndOf(prefix))});
    return visit(
        {.path = path.empty() ? std::string_view("/") : path, .id = id, .directory = &record});
  };
  JFS_RETURN_IF_ERROR(enter(root, 0));
  while (!open.empty()) {
    kv::Iterator* const it = open.back().entries.get();
    if (!it->Valid()) {
      JFS_RETURN_IF_ERROR(it->status());
      open.pop_back();
      continue;
    }
    ns::InodeId parent = 0;
    std::string_view name;
    ns::EntryRecord entry;
    if (!ns::ParseEntryKey(it->key(), &parent, &name) || !ns::DecodeRecord(it->value(), &entry)) {
      return ns::CorruptRow(it->key());
    }
    path.resize(open.back().path_bytes);
    path.append("/").append(name);
    it->Next();
    JFS_RETURN_IF_ERROR(entry.type == ns::FileType::kDirectory
                            ? enter(entry.directory, parent)
                            : visit({.path = path, .id = entry.file.id, .file = &entry.file}));
  }
  return absl::OkStatus();
}

std::string FormatJsonLine(const ExportedInode& inode) {
  const ns::Attributes attributes = AttributesOf(inode);
  const ns::FileRecord* const file = inode.file;
  nlohmann::ordered_json out;
  out["path"] = inode.path;
  out["type"] = file != nullptr ? "FILE" : "DIRECTORY";
  out["fileId"] = inode.id;
  out["owner"] = attributes.owner;
  out["group"] = attributes.group;
  out["permission"] = absl::StrFormat("%o", attributes.mode);
  out["modificationTime"] = (file != nullptr ? file->mtime : inode.directory->mtime).value;
  out["accessTime"] = (file != nullptr ? file->atime : inode.directory->atime).value;
  if (file != nullptr) {
    out["length"] = file->length;
    out["replication"] = file->replication;
    out["blockSize"] = file->block_size;
    out["blocks"] = file->block_count;
    if (file->open) out["writer"] = file->holder;
  } else {
    const ns::DirectoryFeatures& features = inode.directory->features;
    if (features.name_quota >= 0) out["quota"] = features.name_quota;
    if (features.space_quota >= 0) out["spaceQuota"] = features.space_quota;
  }
  const ns::StoragePolicy policy =
      file != nullptr ? file->policy : inode.directory->features.policy;
  if (policy != ns::StoragePolicy::kNone) out["storagePolicy"] = static_cast<int>(policy);
  for (const ns::AclEntry& entry : attributes.acl) out["acl"].push_back(FormatAclEntry(entry));
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string FormatDelimitedHeader(std::string_view delimiter) {
  static constexpr const char* kColumns[] = {
      "Path",        "Replication", "ModificationTime", "AccessTime", "PreferredBlockSize",
      "BlocksCount", "FileSize",    "NSQUOTA",          "DSQUOTA",    "Permission",
      "UserName",    "GroupName"};
  return absl::StrJoin(kColumns, ToAbsl(delimiter));
}

std::string FormatDelimitedLine(const ExportedInode& inode, std::string_view delimiter,
                                absl::TimeZone zone) {
  const auto date = [&](WallMillis time) {
    const absl::Time moment = absl::FromUnixMillis(static_cast<int64_t>(time.value));
    return absl::FormatTime("%Y-%m-%d %H:%M", moment, zone);
  };
  std::string out = QuoteColumn(inode.path, delimiter);
  const auto add = [&](const auto&... columns) { ((out += Concat(delimiter, columns)), ...); };
  if (const ns::FileRecord* const file = inode.file) {
    add(file->replication, date(file->mtime), date(file->atime), file->block_size,
        file->block_count, file->length, 0, 0);
  } else {
    const ns::DirectoryFeatures& features = inode.directory->features;
    // The root of HDFS always has a quota.
    const bool unlimited = inode.directory->parent == 0 && features.name_quota < 0;
    add(0, date(inode.directory->mtime), date(WallMillis()), 0, 0, 0,
        unlimited ? std::numeric_limits<int64_t>::max() : features.name_quota,
        features.space_quota);
  }
  const ns::Attributes attributes = AttributesOf(inode);
  add(ns::ModeText(attributes) + (attributes.acl.empty() ? "" : "+"),
      QuoteColumn(attributes.owner, delimiter), QuoteColumn(attributes.group, delimiter));
  return out;
}

}  // namespace jfs::cli
