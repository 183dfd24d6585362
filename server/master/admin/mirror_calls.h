#ifndef SERVER_MASTER_ADMIN_MIRROR_CALLS_H_
#define SERVER_MASTER_ADMIN_MIRROR_CALLS_H_

#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "os/notified_queue.h"
#include "server/master/config/mirror_config.h"
#include "storage/mirror/mirror_client.h"
#include "storage/tablestore/client.h"

namespace jfs::master {

// Executes the node's calls to the store of the mirror, and gives the answers to the loop thread.
// If none is configured, every call is refused, and the error names the missing keys. A cluster
// that leaves recovery mode must claim its mirror even if it keeps none, so there may be calls.
class MirrorCalls {
 public:
  // Returns InvalidArgument, and names the setting, if the store cannot be called with this
  // configuration. Does not connect.
  static absl::StatusOr<std::unique_ptr<MirrorCalls>> Create(const MirrorConfig& config);
  // Ends the calls under way. They get no answers.
  ~MirrorCalls() = default;
  MirrorCalls(const MirrorCalls&) = delete;
  MirrorCalls& operator=(const MirrorCalls&) = delete;

  // Makes Take return node::MirrorIdentified, until one is OK. A master starts without its mirror,
  // as it does while a bucket is away. REQUIRES: the mirror is in a directory.
  void Identify(bool create);
  // Begins a call. Called by the loop thread.
  void Start(node::CallMirror call);
  // Returns the answers since the last call. Each call gets exactly one. Never blocks. Called by
  // the loop thread.
  std::vector<node::Input> Take() { return answers_.Take(); }
  // Returns a descriptor for epoll, which is readable when Take has answers.
  int event_fd() const { return answers_.event_fd(); }

  // These return nothing if the mirror is not of their kind.
  std::optional<tablestore::ClientStats> tablestore_stats() const;
  std::optional<storage::MirrorRequestCounts> bucket_counts() const;

 private:
  MirrorCalls() = default;

  os::NotifiedQueue<node::Input> answers_;
  // The last members, because their threads use the queue.
  std::unique_ptr<tablestore::Client> client_;
  std::unique_ptr<storage::MirrorClient> bucket_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_MIRROR_CALLS_H_
