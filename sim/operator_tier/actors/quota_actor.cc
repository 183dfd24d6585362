#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class QuotaActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    cluster.masters.AbandonModel();  // it does not charge what snapshots keep
    const std::string directory = Concat(kActorHome, "/limited", ++turns_);
    const auto quota = static_cast<int64_t>(dice->Between(2, 5));
    cluster.MakeSnapshottable(directory);
    cluster.Require(ns::SetQuota{directory, quota});
    // The directory counts, and each version of the file.
    int64_t names = 1;
    while (Replace(cluster, directory + "/result", dice) == ns::Code::kOk) {
      if (++names > quota) Violate("quota", "snapshots keep more files than the quota allows");
      cluster.Require(ns::CreateSnapshot{directory, Concat(names)});
    }
    if (names < quota) Violate("quota", "a file is refused within the quota");
  }

 private:
  static ns::Code Replace(const Production& cluster, const std::string& path, Dice* dice) {
    if (dice->Percent(30)) cluster.Require(ns::Delete{path});
    ns::Create create{
        .path = path, .client_name = "job", .flags = ns::Create::kCreate | ns::Create::kOverwrite};
    if (dice->Percent(50)) return cluster.Call(create).code;
    create.path = "/staging/result";
    cluster.Require(create);
    return cluster.Call(ns::Rename2{.source = create.path, .target = path, .overwrite = true}).code;
  }

  uint64_t turns_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeQuotaActor() { return std::make_unique<QuotaActor>(); }

}  // namespace jfs::sim
