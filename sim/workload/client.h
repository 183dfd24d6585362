#ifndef SIM_WORKLOAD_CLIENT_H_
#define SIM_WORKLOAD_CLIENT_H_

#include <cstdint>
#include <deque>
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
  // If the client is `needed`, as the operator is, its calls are not part of the schedule.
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
  bool replays() const { return !needed_ && world_->director().planned() != nullptr; }
  void Begin();
  void Try();
  void Answer(uint64_t attempt, const node::ClientReply* reply);
  void TimeOut(uint64_t attempt);
  void TryLater(NodeId where, bool fail_over);
  void Finish(const node::ClientReply* reply);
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
  std::deque<uint64_t> due_;  // in a replay
  uint64_t calls_ = 0;        // the number of the last call
  size_t recorded_ = 0;       // its handle in the schedule
  uint64_t tries_ = 0;        // of that call
  uint64_t attempts_ = 0;     // changes whenever an answer or a timer becomes obsolete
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
