// Tests what a leader does about a mirror, with a real namespace and the mock's engine.
#include "core/node/mirror_coordinator.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/kv/memory_store.h"
#include "core/kv/overlay.h"
#include "core/node/calls.h"
#include "core/ns/namespace.h"
#include "tests/mirror/virtual_service.h"
#include "tests/mirror/written_mirror.h"

namespace jfs::node {
namespace {

// A single leader. Its proposals are applied at once.
class LoneLeader {
 public:
  LoneLeader(const MirrorConfig& config, mirror::VirtualService* service)
      : config_(config),
        service_(service),
        calls_(BatchLimits{}, {.user = "hdfs", .superuser = true}),
        duty_(config_, NodeId(1), {NodeId(1)}, &tokens_, PlantedBugs()) {
    auto opened = ns::Namespace::Open(store_, PlantedBugs());
    EXPECT_TRUE(opened.ok()) << opened.status();
    namespace_ = *std::move(opened);
  }

  ns::RecoveryState recovery() const { return namespace_->recovery().state; }

  // Performs an iteration. Returns the number of requests to Tablestore.
  size_t Iterate() {
    const MirrorCoordinator::Context context{.now = service_->now(),
                                             .term = raft::Term(1),
                                             .cluster = ClusterId{77},
                                             .state = namespace_.get(),
                                             .store = &store_};
    Output out;
    const absl::StatusOr<bool> decided = duty_.Step(context, &calls_, &out);
    EXPECT_TRUE(decided.ok()) << decided.status();
    for (const Event& event : out.events) said.push_back(event.text);
    for (const CallMirror& call : out.mirror) {
      service_->Call(std::get<ots::Request>(call.request), call.options,
                     [this, token = call.token](ots::Outcome outcome) {
                       duty_.OnAnswer({token, std::move(outcome)}, Micros());
                     });
    }
    while (calls_.waiting()) {
      const Calls::Proposal proposal = calls_.NextProposal(WallMillis(0), 0);
      if (!drops_proposals) Apply(proposal.payload);
    }
    return out.mirror.size();
  }
  Micros due() const { return duty_.next_deadline(); }
  void RunFor(Duration duration) {
    const Micros end = service_->now() + duration;
    while (service_->now() < end) {
      Iterate();
      service_->RunOne(std::min(due(), end));
    }
  }
  const ns::Namespace& state() const { return *namespace_; }
  // Makes a mutation.
  void MakeNamespace(std::string name) { calls_.AddInternal(ns::CreateNamespace{std::move(name)}); }

  // Proposals are dropped, as during a transfer of leadership or with a full disk.
  bool drops_proposals = false;
  std::vector<std::string> said;

 private:
  void Apply(const SharedBytes& payload) {
    kv::WriteBatch batch;
    std::vector<ns::Reply> replies;
    ++index_;
    const kv::Overlay view(&store_, &batch);
    const absl::Status applied = namespace_->Apply(view, index_, payload.view(), &batch, &replies);
    ASSERT_TRUE(applied.ok()) << applied;
    const absl::Status written = store_.Write(batch);
    ASSERT_TRUE(written.ok()) << written;
  }

  const MirrorConfig config_;
  mirror::VirtualService* const service_;
  kv::MemoryStore store_;
  std::unique_ptr<ns::Namespace> namespace_;
  uint64_t index_ = 0;
  Calls calls_;
  JobTokens tokens_;
  MirrorCoordinator duty_;
};

// The loader must continue at once after the seal is replicated, and not wait for `give_again`.
TEST(MirrorCoordinator, LoadsAsSoonAsTheSealIsReplicated) {
  mirror::VirtualService service;
  mirror::History history(1);
  history.GrowMany(20);
  mirror::WriteMirror(history, {}, &service);
  MirrorConfig config{.recovery = true, .instance = "i", .endpoint = "http://e"};
  config.load_limits.quiet_time = kSecond;
  config.load_limits.look_interval = kSecond / 10;
  LoneLeader leader(config, &service);
  for (int step = 0; step < 1000 && leader.recovery() == ns::RecoveryState::kNone; ++step) {
    leader.Iterate();
    service.RunOne(leader.due());
  }
  ASSERT_EQ(leader.recovery(), ns::RecoveryState::kLoading);
  EXPECT_GT(leader.Iterate(), 0u) << "asks for the first page in the next step";
}

TEST(MirrorCoordinator, ProgressThatWasDroppedIsReportedAgain) {
  mirror::VirtualService service;
  LoneLeader leader({.upload = true, .instance = "i", .endpoint = "http://e"}, &service);
  leader.RunFor(5 * kSecond);
  ASSERT_EQ(leader.state().mirror().record.state, ns::MirrorState::kOn);
  leader.MakeNamespace("test");
  leader.Iterate();
  ASSERT_EQ(leader.state().position().sequence(), 1u);
  leader.drops_proposals = true;
  leader.RunFor(3 * kSecond);
  ASSERT_EQ(leader.state().mirror().record.mirrored, 0u);
  leader.drops_proposals = false;
  leader.RunFor(10 * kSecond);
  EXPECT_EQ(leader.state().mirror().record.mirrored, 1u);
}

TEST(MirrorCoordinator, AnOverflowOfTheOutboxBeginsABackfill) {
  mirror::VirtualService service;
  LoneLeader leader({.upload = true, .instance = "i", .endpoint = "http://e", .outbox_bytes = 1000},
                    &service);
  leader.RunFor(5 * kSecond);
  // The outbox overflows in one step.
  for (int i = 0; i < 100; ++i) leader.MakeNamespace("n" + std::to_string(i));
  leader.RunFor(60 * kSecond);
  EXPECT_NE(leader.state().mirror().record.begins, 0u);
}

TEST(MirrorCoordinator, AFailureThatWasDroppedIsReportedAgain) {
  mirror::VirtualService service;
  mirror::History history(3, 2000);
  history.Grow(800);
  mirror::WriteMirror(history, {.applied_runs = 0, .part_bytes = 1'000'000}, &service);
  MirrorConfig config{.recovery = true, .instance = "i", .endpoint = "http://e"};
  config.load_limits.quiet_time = kSecond;
  config.load_limits.look_interval = kSecond / 10;
  config.load_limits.max_run_bytes = 5000;
  LoneLeader leader(config, &service);
  for (int step = 0; step < 1000 && leader.recovery() == ns::RecoveryState::kNone; ++step) {
    leader.Iterate();
    service.RunOne(leader.due());
  }
  ASSERT_EQ(leader.recovery(), ns::RecoveryState::kLoading);
  leader.drops_proposals = true;
  leader.RunFor(10 * kSecond);
  ASSERT_EQ(leader.recovery(), ns::RecoveryState::kLoading);
  leader.drops_proposals = false;
  leader.RunFor(10 * kSecond);
  EXPECT_EQ(leader.recovery(), ns::RecoveryState::kFailed);
}

}  // namespace
}  // namespace jfs::node
