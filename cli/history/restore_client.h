#ifndef CLI_HISTORY_RESTORE_CLIENT_H_
#define CLI_HISTORY_RESTORE_CLIENT_H_

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/restore/client.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/rpc/ipc_client.h"

namespace jfs::cli {

// Restores into a real cluster. It connects with its first call.
class RestoreClient final : public restore::Client {
 public:
  // The options call as `user`. The old files were in the namespace `old_ns`.
  RestoreClient(rpc::IpcClient::Options options, std::string user, ns::NamespaceId old_ns)
      : ipc_(std::move(options)), user_(std::move(user)), old_ns_(old_ns) {}

  // Refreshes the list of servers that read old objects. Only superusers may do that.
  absl::Status FindDataServers();

  std::string user() const override { return user_; }
  absl::Status Apply(const restore::Change& change) override;
  absl::StatusOr<std::optional<restore::Inode>> Find(const std::string& path) override;
  absl::StatusOr<std::vector<ns::XAttr>> ListXAttrs(const std::string& path) override;
  absl::StatusOr<restore::Zone> FindZone(const std::string& path) override;
  absl::StatusOr<std::vector<std::string>> ListSnapshotRoots() override;
  absl::StatusOr<std::optional<ns::Block>> FindCapture(ns::BlockId block) override;
  absl::Status Copy(const restore::FileCopy& copy) override;

 private:
  rpc::IpcClient ipc_;
  client::IpcChannel channel_{&ipc_};
  client::FileSystem fs_{&channel_};
  const std::string user_;
  const ns::NamespaceId old_ns_;
  ::hadoop::hdfs::GetDatanodeReportResponseProto servers_;
  std::chrono::steady_clock::time_point servers_expire_;
};

}  // namespace jfs::cli

#endif  // CLI_HISTORY_RESTORE_CLIENT_H_
