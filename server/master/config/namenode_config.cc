#include "server/master/config/namenode_config.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/net/comma_list.h"
#include "core/ns/api/path.h"
#include "core/ns/tree/reserved_path.h"
#include "net/hdfs/storage_policies.h"
#include "storage/kms/kms_protocol.h"

namespace jfs::master {
namespace {

using Paths = std::vector<std::string>;
struct KeyField {
  std::string_view key;
  std::variant<bool*, uint32_t*, uint64_t*, Paths*> field;
};

absl::Status ReadField(const daemon::ConfigReader& reader, std::string_view key, bool* out) {
  return reader.Bool(key, out);
}

template <typename Number>
absl::Status ReadField(const daemon::ConfigReader& reader, std::string_view key, Number* out) {
  uint64_t number = 0;
  JFS_RETURN_IF_ERROR(reader.Number(key, &number));
  *out = static_cast<Number>(number);
  return absl::OkStatus();
}

// A NameNode skips an invalid path, which then has no protection.
absl::Status ReadField(const daemon::ConfigReader& reader, std::string_view key, Paths* out) {
  constexpr size_t kMaxListBytes = 256 << 10;
  const std::string list = reader.Text(key);
  if (list.size() > kMaxListBytes) return reader.Error(key, "is longer than 256 KiB");
  std::set<std::string> paths;
  for (const std::string& text : net::SplitAtCommas(list)) {
    const std::optional<ns::Path> path = ns::Path::Parse(text);
    if (!path.has_value() || !ns::IsValidNewPath(path->text()) || ns::IsReserved(*path))
      return reader.Error(key,
                          Concat("'", text, "' is not a plain absolute path, such as /user/hive"));
    paths.insert(path->text());
  }
  out->assign(paths.begin(), paths.end());
  return absl::OkStatus();
}

absl::Status ReadFields(const daemon::ConfigReader& reader, const std::vector<KeyField>& fields) {
  for (const KeyField& one : fields) {
    JFS_RETURN_IF_ERROR(
        std::visit([&](auto* out) { return ReadField(reader, one.key, out); }, one.field));
  }
  return absl::OkStatus();
}

std::vector<KeyField> LimitFields(ns::SetLimits* out) {
  return {{"namespace.retry-cache.bytes", &out->retry_cache_bytes},
          {"dfs.namenode.fs-limits.min-block-size", &out->min_block_size},
          {"dfs.namenode.fs-limits.max-blocks-per-file", &out->max_blocks_per_file},
          {"dfs.namenode.fs-limits.max-directory-items", &out->max_directory_items},
          {"dfs.namenode.fs-limits.max-xattrs-per-inode", &out->site.max_xattrs},
          {"dfs.namenode.fs-limits.max-xattr-size", &out->site.max_xattr_bytes},
          {"dfs.namenode.snapshot.max.limit", &out->max_snapshots},
          {"namespace.inotify.bytes", &out->event_bytes},
          {"dfs.namenode.max.objects", &out->site.max_objects},
          {"dfs.namenode.accesstime.precision", &out->access_time_precision_millis},
          {"dfs.namenode.replication.min", &out->min_replication},
          {"fs.protected.directories", &out->site.protected_directories},
          {"dfs.protected.subdirectories.enable", &out->site.protects_subdirectories},
          {"dfs.permissions.enabled", &out->site.checks_permissions},
          {"dfs.permissions.allow.owner.set.quota", &out->site.owners_set_quotas}};
}

}  // namespace

absl::StatusOr<ns::SetLimits> ReadLimits(const daemon::ConfigReader& reader) {
  ns::SetLimits out;
  JFS_RETURN_IF_ERROR(ReadFields(reader, LimitFields(&out)));
  return out;
}

bool IsLimitKey(std::string_view key) {
  ns::SetLimits unused;
  return std::ranges::count(LimitFields(&unused), key, &KeyField::key) > 0;
}

absl::StatusOr<net::NameNodeOptions> ReadNameNodeOptions(const daemon::ConfigReader& reader) {
  constexpr char kDefaultPolicy[] = "dfs.storage.default.policy";
  net::NameNodeOptions out;
  JFS_RETURN_IF_ERROR(ReadFields(
      reader, {{"dfs.ls.limit", &out.listing_limit},
               {"dfs.namenode.list.openfiles.num.responses", &out.open_files_limit},
               {"dfs.batched.ls.limit", &out.batched_paths},
               {"dfs.namenode.replication.min", &out.min_replication},
               {"dfs.client.block.write.replace-datanode-on-failure.min-replication",
                &out.clients_min_replication},
               {"dfs.namenode.acls.enabled", &out.acls},
               {"dfs.namenode.snapshot.trashroot.enabled", &out.snapshot_trash},
               {"dfs.namenode.xattrs.enabled", &out.xattrs},
               {"dfs.storage.policy.enabled", &out.storage_policies},
               {"dfs.namenode.posix.acl.inheritance.enabled", &out.posix_acl_inheritance}}));
  const net::StoragePolicyInfo* const policy = net::FindStoragePolicy(reader.Text(kDefaultPolicy));
  if (policy == nullptr)
    return reader.Error(kDefaultPolicy, "is no storage policy, such as HOT or WARM");
  out.default_policy = static_cast<ns::StoragePolicy>(policy->id);
  constexpr char kProvider[] = "hadoop.security.key.provider.path";
  out.key_provider = reader.Text(kProvider);
  out.kms_ca_file = reader.Text("namespace.kms.ca-file");
  if (const auto servers = storage::ParseKmsUri(out.key_provider);
      !servers.ok() && !out.key_provider.empty())
    return reader.Error(kProvider, MessageOf(servers.status()));
  return out;
}

}  // namespace jfs::master
