#ifndef SIM_WORKLOAD_CLIENT_H_
#define SIM_WORKLOAD_CLIENT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "sim/cluster/call_source.h"
#include "sim/cluster/cluster.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// One client with one call at a time, like Hadoop's client with several NameNodes. It follows the
// hint of a standby or goes to the next master. If it does not know the result of a call, it
// repeats it with the same call id. After some time it gives up.
class Client {
 public:
  // If the client is `needed`, as the operator is, the shrinker leaves none of its calls out.
  Client(World* world, Probes* probes, Cluster* cluster, bool needed, int number,
         std::unique_ptr<CallSource> source);

  // From now on it sends most reads to any master, with the position that it has seen.
  void ReadFromFollowers() { reads_from_followers_ = true; }
  // This client has worked with an earlier cluster, as `before`.
  void GoOnFrom(const Client& before) { seen_ = before.seen_; }

  // Starts the client, also again after Stop.
  void Start();
  // Starts no new call. The present one is finished or given up.
  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }
  bool idle() const { return !busy_; }

  uint64_t acknowledged() const { return acknowledged_; }
  uint64_t writes_acknowledged() const { return writes_acknowledged_; }

 private:
  void Begin();
  void Try();
  void Answer(uint64_t attempt, const node::ClientReply* reply);
  void TimeOut(uint64_t attempt);
  void TryLater(NodeId where, bool fail_over);
  void Finish(const node::ClientReply* reply);
  void End(const ns::Reply* reply);
  NodeId Next(NodeId after) const;
  Duration Draw(uint64_t what, Duration low, Duration high) const;

  World* world_;
  Probes* probes_;
  Cluster* cluster_;
  bool needed_;
  int number_;
  std::unique_ptr<CallSource> source_;

  bool stopped_ = false;
  bool busy_ = false;
  uint64_t calls_ = 0;
  uint64_t attempts_ = 0;  // of all calls
  Call call_;
  uint64_t floor_ = 0;
  Micros began_;
  NodeId target_;
  bool reads_from_followers_ = false;
  ns::Position seen_;  // the greatest one in any answer
  // Set while a read may go to a follower: where the other calls go.
  std::optional<NodeId> leader_;
  uint64_t acknowledged_ = 0, writes_acknowledged_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_CLIENT_H_
