#ifndef CORE_DATA_NODE_MAINTENANCE_CAPTURE_UPLOADER_H_
#define CORE_DATA_NODE_MAINTENANCE_CAPTURE_UPLOADER_H_

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/data_node/context/context.h"
#include "core/ns/api/reply.h"

namespace jfs::blocks {

// Brings the bytes that snapshots have of open files into the block store (ns::Capture), while
// their writers go on. The servers of a pipeline try it one after the other. For one thread.
class CaptureUploader {
 public:
  // `server` is the id of this one.
  CaptureUploader(const Context& context, std::string server)
      : context_(context), server_(std::move(server)) {}

  // Stores the captures whose turn has come. A server that `maintains` a volume also searches the
  // store for those that no replica seems to have.
  absl::Status Step(bool maintains);

 private:
  struct Attempts {
    Micros first_seen, next;
  };
  using Waiting = std::map<std::pair<ns::BlockId, ns::SnapshotId>, Attempts>;
  struct Job {
    ns::BlockId block = 0;
    ns::SnapshotId snapshot = 0;
    bool searches = false;
  };

  // Adds the capture to *listed, and returns a job if it is due.
  std::optional<Job> Plan(const ns::Capture& capture, bool maintains, Waiting* listed) const;
  absl::Status StoreAll(const std::vector<Job>& jobs) const;
  absl::Status Store(const Job& job) const;

  const Context& context_;
  const std::string server_;
  Waiting waiting_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_CAPTURE_UPLOADER_H_
