#include "sim/raft_tier/setup.h"

#include <initializer_list>
#include <vector>

#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/raft/formation.h"

namespace jfs::sim::raft_tier {
namespace {

// What Raft charges for an entry with a short command.
constexpr uint64_t kEntryBytes = 70;

constexpr Setting kSettings[] = {
    {"masters", &Setup::masters, 1, kMostMasters},
    {"unformed", &Setup::unformed, 0, 1},
    {"instant-disks", &Setup::instant_disks, 0, 1},
    {"uneven-clocks", &Setup::uneven_clocks, 0, 1},
    {"rumors", &Setup::rumors, 0, 1},
    {"codec", &Setup::codec, 0, 1},
    {"timeless", &Setup::timeless, 0, 1},
    {"link-messages", &Setup::link_messages, 1, 1000},
    {"buggify", &Setup::buggify, 0, UINT64_MAX},
    {"spare-millis", &Setup::spare_millis, 0, 1000},
    {"append-entries", &Setup::append_entries, 1, 1000},
    {"cached-entries", &Setup::cached_entries, 0, 1000},
    {"trailing-entries", &Setup::trailing_entries, 0, 1000},
    {"waiting-entries", &Setup::waiting_entries, 1, 1000},
    {"in-flight-messages", &Setup::in_flight_messages, 1, 1000},
    {"changes", &Setup::changes, 0, 1},
    {"spares", &Setup::spares, 0, kMostMasters - 1},
    {"joining", &Setup::joining, 0, kMostMasters - 1},
    {"leaving", &Setup::leaving, 0, kMostMasters},
};

}  // namespace

std::span<const Setting> ListSettings() { return kSettings; }

Setup DrawSetup(uint64_t seed) {
  Random random(Mix64(~seed));
  const auto one_of = [&](std::initializer_list<uint64_t> values) {
    return values.begin()[random.Below(values.size())];
  };
  Setup setup;
  setup.masters = random.Chance(1, 100) ? 1 : one_of({3, 5});
  setup.unformed = random.Chance(1, 16);
  setup.instant_disks = random.Chance(1, 3);
  setup.uneven_clocks = random.Chance(1, 3);
  setup.codec = random.Chance(1, 64);
  setup.buggify = random.Chance(1, 2) ? random.Between(1, 9999) : 0;
  setup.spare_millis = one_of({0, 0, 30});
  setup.append_entries = one_of({1, 2, 100});
  setup.cached_entries = one_of({0, 100});
  setup.trailing_entries = one_of({0, 2, 100});
  setup.waiting_entries = one_of({2, 100, 100});
  setup.in_flight_messages = one_of({1, 8});
  setup.rumors = Mix64(seed + 1) % 3 == 0;
  setup.changes = random.Chance(1, 3);
  if (!setup.changes) return setup;
  setup.masters = one_of({1, 2, 3, 3, 3, 4});
  setup.spares = one_of({0, 1, 1, 2, 2, 3});
  if (random.Chance(2, 3)) {
    setup.joining = random.Between(0, setup.spares);
    setup.leaving = random.Between(0, setup.masters);
  }
  return setup;
}

raft::Address AddressOf(NodeId node) { return {Concat("n", node.value), Concat("c", node.value)}; }

raft::Membership FirstMembership(const Setup& setup) {
  if (setup.unformed) return {};
  const uint64_t count = std::min(setup.masters + setup.joining, setup.peers());
  std::vector<raft::Member> members;
  raft::Configuration begun = {.revision = 1, .last_node = NodeId(count)};
  for (NodeId node(1); node.value <= count; ++node) {
    members.push_back({node, Incarnation(node.value)});
    using raft::Transition;
    const bool joins = node.value > setup.masters;
    const bool leaves = node.value <= std::min(setup.leaving, count - 1);
    begun.servers.push_back({node, !joins,
                             joins    ? Transition::kJoinsAsVoter
                             : leaves ? Transition::kLeaves
                                      : Transition::kNone,
                             AddressOf(node)});
  }
  raft::Membership membership = raft::MakeRecord(members);
  if (begun.changing()) membership.Reconfigure(begun);
  return membership;
}

Duration ElectionTimeoutOf(const Setup& setup, NodeId node) {
  return setup.rumors || (setup.uneven_clocks && node == NodeId(1)) ? kSecond : raft::kLeasePromise;
}

raft::Config MakeConfig(const Setup& setup, const Subject& subject, raft::Member self) {
  raft::Config config;
  config.self = self.node;
  config.incarnation = self.incarnation;
  for (NodeId node(1); node.value <= setup.masters; ++node) config.initial_members.push_back(node);
  config.joins = self.node.value > setup.masters;
  config.address = AddressOf(self.node).peer;
  config.election_timeout = ElectionTimeoutOf(setup, self.node);
  config.unanswered_heartbeats = setup.timeless ? UINT32_MAX : 2;
  if (setup.timeless) config.alive_within = config.slow_disk = kNever.value / 2;
  config.spare_append_interval = setup.spare_millis * kMillisecond;
  config.append_bytes = setup.append_entries * kEntryBytes;
  config.cached_bytes = setup.cached_entries * kEntryBytes;
  config.trailing_bytes = setup.trailing_entries * kEntryBytes;
  config.uncommitted_bytes = config.unapplied_bytes = config.unstable_bytes =
      setup.waiting_entries * kEntryBytes;
  config.in_flight_messages = setup.in_flight_messages;
  config.buggify = Buggify(setup.buggify);
  config.bugs = subject.bugs;
  config.check_invariants = subject.core_checks;
  return config;
}

}  // namespace jfs::sim::raft_tier
