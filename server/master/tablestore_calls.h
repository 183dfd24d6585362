#ifndef SERVER_MASTER_TABLESTORE_CALLS_H_
#define SERVER_MASTER_TABLESTORE_CALLS_H_

#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "os/notified_queue.h"
#include "server/master/config/mirror_config.h"
#include "storage/tablestore/client.h"

namespace jfs::master {

// Executes the node's calls to Tablestore, and gives the answers to the loop thread. If Tablestore
// is not configured, every call is refused, and the error names the missing keys. A cluster that
// leaves recovery mode must claim its mirror even if it keeps none, so there may be calls.
class TablestoreCalls {
 public:
  // Returns InvalidArgument, and names the setting, if Tablestore cannot be called with this
  // configuration. Does not connect.
  static absl::StatusOr<std::unique_ptr<TablestoreCalls>> Create(const MirrorConfig& config);
  // Ends the calls under way. They get no answers.
  ~TablestoreCalls() = default;
  TablestoreCalls(const TablestoreCalls&) = delete;
  TablestoreCalls& operator=(const TablestoreCalls&) = delete;

  // Begins a call. Called by the loop thread.
  void Start(node::CallMirror call);
  // Returns the answers since the last call. Each call gets exactly one. Never blocks. Called by
  // the loop thread.
  std::vector<node::MirrorAnswered> Take() { return answers_.Take(); }
  // Returns a descriptor for epoll, which is readable when Take has answers.
  int event_fd() const { return answers_.event_fd(); }

  // Returns nothing if Tablestore is not configured.
  std::optional<tablestore::ClientStats> stats() const;

 private:
  TablestoreCalls() = default;

  os::NotifiedQueue<node::MirrorAnswered> answers_;
  std::unique_ptr<tablestore::Client>
      client_;  // the last member, because its thread uses the queue
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_TABLESTORE_CALLS_H_
