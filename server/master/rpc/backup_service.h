#ifndef SERVER_MASTER_RPC_BACKUP_SERVICE_H_
#define SERVER_MASTER_RPC_BACKUP_SERVICE_H_

#include <functional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

#include "server/master/admin/backups.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"

namespace jfs::master {

// Serves the calls of a client that takes a backup of this master's state, whether it leads or
// not. Lives on the loop's thread.
class BackupService {
 public:
  struct Conditions {
    bool in_cluster = false;  // this master knows the id of its cluster
    bool disk_low = false;
  };

  // Both pointers must outlive the service.
  BackupService(const NodeClient* node, Backups* backups, std::function<Conditions()> conditions)
      : node_(node), backups_(backups), conditions_(std::move(conditions)) {}

  static bool Serves(std::string_view method) {
    return method == "beginBackup" || method == "readBackup" || method == "endBackup";
  }
  // REQUIRES: Serves, and the caller is a superuser.
  void Handle(RpcCall& call);

 private:
  absl::Status CheckReady() const;
  void Begin(RpcCall& call);
  void Read(RpcCall& call);

  const NodeClient* const node_;
  Backups* const backups_;
  const std::function<Conditions()> conditions_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_BACKUP_SERVICE_H_
