#ifndef SERVER_MASTER_STATUS_LAST_HOUR_H_
#define SERVER_MASTER_STATUS_LAST_HOUR_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "net/http/plot.h"
#include "server/master/latency/write_times.h"

namespace jfs::master {

// The plots of the status page. They are only in memory, and take about 50 KiB.
class LastHour {
 public:
  // What has no value is not known, or does not exist.
  struct Sample {
    uint64_t commands = 0;  // applied since the start
    std::optional<double> mirror_lag, file_bytes, free_on_data_servers, free_on_master;
  };

  LastHour();
  // Call this about once a second. The first call only sets the beginning.
  void Note(Micros now, const Sample& sample, WriteTimes* writes);
  // They never change: a new point makes new plots.
  const std::shared_ptr<const std::vector<net::Plot>>& plots() const { return plots_; }

 private:
  std::shared_ptr<const std::vector<net::Plot>> plots_;
  // Of the step that has not ended yet:
  std::optional<Micros> began_;
  uint64_t commands_before_ = 0;
  std::optional<double> highest_lag_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_LAST_HOUR_H_
