#include <algorithm>
#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class TypoActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // No client waits for the replies.
    const node::CallHandle unanswered(UINT64_MAX);
    Process& leader = cluster.masters.AwaitLeader();
    if (!cluster.masters.has_journal())
      leader.Take(node::ChangeMasters{unanswered, DrawWrongChange(leader, dice)});
    // The port of a namespace that does not exist has the id 0.
    const ns::Caller caller{.user = "hdfs", .superuser = true};
    leader.Take(node::ClientCommand{unanswered, {0, caller, {}, ns::Mkdirs{"/wrong-port"}}});
    leader.Take(node::ClientRead{unanswered, {0, caller, ns::GetFileInfo{"/"}}});
    Sleep(kSecond / 4);
    if (!absl::IsNotFound(
            cluster.Manager()->Drain("typo", true, cluster.site.world->now()).status()))
      Violate("procedure", "the drain of a server that does not exist is not refused");

    if (cluster.List("/").contains("wrong-port"))
      Violate("files", "a call on the port of no namespace takes effect");
    const raft::Configuration now =
        cluster.masters.AwaitLeader().status().raft.membership.configuration;
    bool changed = std::ranges::any_of(now.removed, [&](const raft::Server& server) {
      return server.node != cluster.masters.retired();
    });
    for (const raft::Server& server : now.servers) {
      changed |= server.transition == raft::Transition::kLeaves ||
                 server.address != Cluster::AddressOf(server.node);
    }
    if (changed) Violate("procedure", "a wrong change of the masters is not refused");
  }

 private:
  static raft::ChangeRequest DrawWrongChange(const Process& leader, Dice* dice) {
    const raft::Membership& membership = leader.status().raft.membership;
    raft::ChangeRequest request{.revision = membership.configuration.revision};
    for (const auto& member : membership.members)
      request.initial_addresses.push_back(Cluster::AddressOf(member.node));
    const auto typo = [](int n) { return raft::Address{Concat("typo:", n), Concat("typo:1", n)}; };
    switch (dice->Between(0, 6)) {
      case 0:
        request.revision += 100;
        request.add = {typo(1)};
        break;
      case 1:
        request.remove = {NodeId(99)};
        break;
      case 2:
        request.remove = {leader.id(), leader.id()};
        break;
      case 3:
        for (const auto& member : membership.members) request.remove.push_back(member.node);
        break;
      case 4:
        request.add = {{"typo:1", Cluster::AddressOf(leader.id()).client}};
        break;
      case 5:
        request.add = {{"typo:1", std::string(dice->Between(0, 1) * 400, 'x')}};
        break;
      default:
        for (int n = 0; n < 20; ++n) request.add.push_back(typo(n));
    }
    return request;
  }
};

}  // namespace

std::unique_ptr<Actor> MakeTypoActor() { return std::make_unique<TypoActor>(); }

}  // namespace jfs::sim
