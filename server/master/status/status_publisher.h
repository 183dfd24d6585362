#ifndef SERVER_MASTER_STATUS_STATUS_PUBLISHER_H_
#define SERVER_MASTER_STATUS_STATUS_PUBLISHER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "core/base/time.h"
#include "net/http/status_server.h"
#include "server/master/status/last_hour.h"
#include "server/master/status/mirror_status.h"
#include "server/master/status/status_sources.h"

namespace jfs::master {

// Publishes snapshots for the HTTP port, and keeps the history that they need: the plots of the
// last hour, and the pace of the mirror or of a recovery. Lives on the loop's thread.
class StatusPublisher {
 public:
  using Sink = std::function<void(std::shared_ptr<const net::StatusSnapshot>)>;
  explicit StatusPublisher(Sink sink) : sink_(std::move(sink)) {}

  // Returns `facts` with an estimate of `time_left`, if there is one.
  MirrorFacts WithTimeLeft(MirrorFacts facts) const;

  // Call it once a second. It adds `writes`, `plots` and `in_safe_mode` to the sources.
  // `free_bytes` is the space in the meta directory. REQUIRES: sources.mirror is set.
  void Publish(Micros now, StatusSources sources, WriteTimes* writes,
               std::optional<uint64_t> free_bytes);

 private:
  void CheckRecoveredNames(const StatusSources& sources);

  const Sink sink_;
  LastHour last_hour_;
  Pace loading_;    // rows of a recovery
  Pace mirroring_;  // sequences in the mirror
  bool recovered_names_checked_ = false;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_STATUS_PUBLISHER_H_
