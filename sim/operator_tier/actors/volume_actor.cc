#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// The masters' port for the second namespace.
class SecondPort final : public MasterGroup {
 public:
  static constexpr ns::NamespaceId kNamespace = 2;

  explicit SecondPort(Deployment* masters) : masters_(masters) {}

  absl::StatusOr<Answer> Ask(Planner plan) override {
    return masters_->AskAs(Superuser(), masters_->NextCallId(), plan, kNamespace);
  }
  void Heartbeat(const blocks::DataServerInfo& server) override { masters_->Heartbeat(server); }
  void Leave(const std::string& server) override { masters_->Leave(server); }
  void Start() override { masters_->Start(); }
  void Watch(Watcher watcher) override { masters_->Watch(std::move(watcher)); }
  const ns::Namespace& state() const override { return masters_->state(); }
  const kv::MemoryStore::Map& rows() const override { return masters_->rows(); }
  ns::Reply Query(ns::Query query) const override { return masters_->Query(std::move(query)); }

  std::vector<ns::FileStatus> ListRoot() {
    return Read<ns::Listing>(ns::GetListing{"/", ""}).value().entries;
  }

 private:
  Deployment* const masters_;
};

class VolumeActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    if (cluster.site.second_store == nullptr) return;
    SecondPort port(&cluster.masters);
    FileClient client(&cluster.site, "second");
    client.UseNamespace(SecondPort::kNamespace, &port);
    // A way back may have brought deleted files back. Each has its path as contents.
    for (const ns::FileStatus& file : port.ListRoot()) {
      const std::string path = "/" + file.name;
      if (!cluster.faults.Retry([&] { return client.Read(path).value_or("") == path; }))
        Violate("files", path + " has lost its bytes in the second volume");
      if (dice->Percent(50)) client.Delete(path).IgnoreError();
    }
    const std::string path = Concat("/second-", cluster.site.world->now().value);
    cluster.Put(&client, path, path);
    if (!Has(*cluster.site.second_store, path) || Has(*cluster.site.store, path))
      Violate("files", path + " is in the store of another namespace");
  }

  void Finish(const Production& cluster) override {
    if (cluster.site.second_store == nullptr) return;
    SecondPort port(&cluster.masters);
    for (const ns::FileStatus& file : port.ListRoot())
      port.Do<ns::Truth>(ns::Delete{"/" + file.name}).IgnoreError();
  }

 private:
  static bool Has(const BlockStore& store, const std::string& bytes) {
    return std::ranges::any_of(store.objects(),
                               [&](const auto& one) { return one.second.starts_with(bytes); });
  }
};

}  // namespace

std::unique_ptr<Actor> MakeVolumeActor() { return std::make_unique<VolumeActor>(); }

}  // namespace jfs::sim
