#include <algorithm>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class CaptureActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    const Micros began = cluster.site.world->now();
    const std::string root = Concat("/shared-", began.value);
    cluster.MakeSnapshottable(root);
    cluster.Require(ns::Mkdirs{root + "/mallory"});
    for (uint64_t left = std::min(LimitOf(Knob::kCaptures), 48u); left > 0; --left)
      ReportFalseBytes(cluster, Concat(root, "/mallory/", left));

    // These are opened last, so an order by age would leave them out.
    FileClient client(&cluster.site, root);
    const std::string bytes = BlockContent(began.value, root, 0, dice->Between(32, 2000));
    const std::string stored = bytes.substr(0, bytes.size() / 2);
    const std::string log = root + "/mallory/log";
    const bool written = client.Sync(log, stored).ok() && client.Close(log).ok() &&
                         client.Sync(log, bytes.substr(stored.size())).ok() &&
                         client.Sync(root + "/victim", bytes).ok() && client.ReportLengths().ok();
    cluster.Call(ns::SetOwner{log, "mallory", {}});
    const std::string snapshot =
        std::get<ns::NewSnapshot>(cluster.Require(ns::CreateSnapshot{root, "only"})).path;
    if (written) {
      if (client.Read(snapshot + "/mallory/log").value_or(bytes) != bytes)
        Violate("files", "a file beyond the limit on captures has other bytes");
      const bool has_stored =
          client.Read(snapshot + "/mallory/log", stored.size()).value_or("") == stored;
      const bool has_victim = client.Read(snapshot + "/victim").value_or("") == bytes;
      if (!(has_stored && has_victim) && !cluster.faults.Excuses(began))
        Violate("files", "one user's false lengths keep real bytes out of a snapshot");
    }
    if (cluster.DescribeSnapshot(root).durable)
      Violate("files", "a snapshot with bytes that were never sent is called durable");
    cluster.DeleteSnapshots(root);
    cluster.Require(ns::Delete{root, true});
  }

 private:
  static void ReportFalseBytes(const Production& cluster, const std::string& path) {
    const ns::Create create{.path = path, .client_name = "mallory"};
    const ns::InodeId file = std::get<ns::FileStatus>(cluster.Require(create)).id;
    cluster.Require(ns::SetOwner{path, "mallory", {}});
    cluster.Require(ns::AddBlock{path, "mallory", file, {}, 1, "nowhere"});
    cluster.Require(ns::Fsync{path, "mallory", file, 100});
  }
};

}  // namespace

std::unique_ptr<Actor> MakeCaptureActor() { return std::make_unique<CaptureActor>(); }

}  // namespace jfs::sim
