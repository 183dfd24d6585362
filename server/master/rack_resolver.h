#ifndef SERVER_MASTER_RACK_RESOLVER_H_
#define SERVER_MASTER_RACK_RESOLVER_H_

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/event_loop.h"
#include "net/log_limit.h"
#include "net/lookup_threads.h"
#include "server/master/config/config.h"

namespace jfs::master {

// Maps hosts to racks with Hadoop's topology script or table. Lookups run in the background, so no
// call waits for one. Lives on the loop's thread.
class RackResolver {
 public:
  // After this time a rack is still used, but looked up again.
  static constexpr Duration kFresh = 300 * kSecond, kRetry = 10 * kSecond;
  static constexpr size_t kMaxHosts = 100'000;

  // `loop` must outlive this object.
  RackResolver(net::EventLoop* loop, TopologyConfig config)
      : config_(std::move(config)), threads_(loop) {}

  // Returns the rack of a numeric address, or blocks::kDefaultRack if it has none, or is not known
  // yet. The table may also list the host by `name`.
  std::string Find(const std::string& address, const std::string& name = "");

 private:
  struct Host {
    std::string name, rack;
    Micros due;  // of the next lookup
    bool queued = false;
  };

  void LookUpNext();
  void Learn(const std::vector<std::string>& keys,
             const absl::StatusOr<std::vector<std::string>>& racks);

  const TopologyConfig config_;
  std::map<std::string, Host> hosts_;  // by address; for further names, by "ADDRESS NAME"
  std::deque<std::string> queue_;
  bool busy_ = false;
  net::LogLimit log_limit_{60 * kSecond};
  net::LookupThreads threads_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RACK_RESOLVER_H_
