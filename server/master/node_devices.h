#ifndef SERVER_MASTER_NODE_DEVICES_H_
#define SERVER_MASTER_NODE_DEVICES_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "net/event_loop.h"
#include "os/notified_queue.h"
#include "server/master/admin/mirror_calls.h"
#include "server/master/config/config.h"
#include "storage/log/log_disk.h"
#include "storage/meta_directory.h"
#include "storage/state/failed_store.h"
#include "storage/state/job_runner.h"
#include "storage/state/state_directory.h"

namespace jfs::master {

// What does the I/O of a node, mostly on other threads: the log, the state store with its jobs, and
// the mirror's store. Their results come back as inputs. Lives on the loop's thread.
class NodeDevices : private net::Flushable {
 public:
  // Opens log and state, which may take long. Results are appended to `inputs` while the loop runs.
  // Both pointers must outlive the devices.
  static absl::StatusOr<std::unique_ptr<NodeDevices>> Open(const Config& config,
                                                           const storage::MetaDirectory& meta,
                                                           net::EventLoop* loop,
                                                           std::vector<node::Input>* inputs);
  ~NodeDevices() override;

  // The writes start at the end of this loop iteration, once the messages to the peers have left.
  // REQUIRES: at most one call in an iteration.
  void StartWrites(std::vector<log::DiskRequest> requests);
  uint64_t logged_bytes() const { return logged_bytes_; }  // since the start
  // Counts writes to the log that took more than 300 ms. Only one at a time is timed.
  uint64_t slow_writes() const { return slow_writes_; }

  // If the state is corrupt, all functions of the store return that error.
  kv::StateStore* store();
  // Makes each start verify the whole state, until that succeeds. It blocks.
  void DistrustState() { state_->Distrust().IgnoreError(); }
  const storage::LogDisk& log_disk() const { return *log_disk_; }
  storage::JobRunner& jobs() { return *jobs_; }
  MirrorCalls& mirror() { return *mirror_; }

 private:
  class QueueReader;

  explicit NodeDevices(net::EventLoop* loop);
  absl::Status WatchQueues(std::vector<node::Input>* inputs);
  void OnFlush() override;

  net::EventLoop* const loop_;
  std::unique_ptr<storage::LogDisk> log_disk_;
  os::NotifiedQueue<node::StoreFailed> state_errors_;  // used by the threads of state_
  std::unique_ptr<storage::StateDirectory> state_;
  std::unique_ptr<storage::FailedStore> failed_state_;
  std::unique_ptr<storage::JobRunner> jobs_;
  std::unique_ptr<MirrorCalls> mirror_;
  std::vector<std::unique_ptr<QueueReader>> readers_;
  std::vector<log::DiskRequest> disk_requests_;  // of this loop iteration
  uint64_t logged_bytes_ = 0, slow_writes_ = 0;
  std::optional<log::DiskToken> timed_;
  Micros timed_since_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_NODE_DEVICES_H_
