#include "core/data_node/replicas/server_identity.h"

#include <charconv>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/block_token.h"
#include "core/blocks/ownership.h"

namespace jfs::blocks {
namespace {

constexpr char kIdFile[] = "server-id", kClusterFile[] = "cluster-id";
constexpr size_t kIdDigits = 32;

absl::StatusOr<std::string> ReadServerId(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(std::string id, ReadSmallFile(disk, kIdFile));
  if (id.size() == kIdDigits) return id;
  return absl::DataLossError(
      Concat(disk->path(), "/", kIdFile, " is corrupt: it should have 32 hexadecimal digits"));
}

absl::StatusOr<uint64_t> ReadClusterId(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const std::string name, ReadSmallFile(disk, kClusterFile));
  const std::string digits = name.substr(name.find('-') + 1);
  uint64_t cluster = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), cluster, 16);
  if (name == ClusterName(cluster) + "\n") return cluster;
  return absl::DataLossError(
      Concat(disk->path(), "/", kClusterFile,
             " is corrupt: it should have the id of the cluster, as `nameraft status` shows it"));
}

// Returns an empty value only if no disk can have one.
template <typename Id>
absl::StatusOr<Id> ReadFirst(const std::vector<Disk*>& disks, absl::StatusOr<Id> (*read)(Disk*)) {
  absl::Status failure;
  for (Disk* const disk : disks) {
    absl::StatusOr<Id> id = read(disk);
    if (id.ok()) return id;
    if (!absl::IsNotFound(id.status())) failure.Update(id.status());
  }
  JFS_RETURN_IF_ERROR(failure);
  return Id();
}

}  // namespace

absl::StatusOr<ServerIdentity> LoadIdentity(Env* env, const std::vector<Disk*>& disks) {
  ServerIdentity identity;
  JFS_ASSIGN_OR_RETURN(identity.id, ReadFirst(disks, ReadServerId));
  JFS_ASSIGN_OR_RETURN(identity.cluster, ReadFirst(disks, ReadClusterId));
  for (Disk* const disk : disks) {
    const absl::Status own = HasClusterId(disk, identity.cluster).status();
    if (absl::IsFailedPrecondition(own)) return own;
    // An empty mount point cannot be told from a new disk. A missing directory is a failed one.
    if (!identity.id.empty() && absl::IsNotFound(ReadServerId(disk).status()) &&
        disk->List("").ok()) {
      env->Log(Env::Severity::kWarning,
               Concat(disk->path(), " has no ", kIdFile,
                      ", and is used as a new disk. If it had replicas, stop this server and "
                      "check that it is mounted"));
    }
  }
  if (!identity.id.empty()) return identity;
  identity.id = absl::BytesToHexString(env->RandomId());
  absl::Status written;
  for (Disk* const disk : disks) {
    written = WriteServerId(disk, identity.id);
    if (written.ok()) return identity;
  }
  return written;
}

absl::StatusOr<bool> HasClusterId(Disk* disk, uint64_t cluster) {
  const absl::StatusOr<uint64_t> found = ReadClusterId(disk);
  if (absl::IsNotFound(found.status()) || absl::IsDataLoss(found.status())) return false;
  if (!found.ok()) return absl::UnavailableError(found.status().message());
  if (*found == cluster) return true;
  return absl::FailedPreconditionError(
      Concat(disk->path(), " belongs to cluster ", ClusterName(*found), ", but this server to ",
             ClusterName(cluster), ": empty it, or remove it from storage.temp-data-dirs"));
}

absl::Status WriteServerId(Disk* disk, const std::string& id) {
  return ReplaceFile(disk, kIdFile, id);
}

absl::Status WriteClusterId(Disk* disk, uint64_t cluster) {
  return ReplaceFile(disk, kClusterFile, ClusterName(cluster) + "\n");
}

absl::Status RemoveClusterId(Disk* disk) { return disk->Remove(kClusterFile); }

}  // namespace jfs::blocks
