// Tests masters whose log is in Tablestore, with the mock's engine, in virtual time.

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/node/backends/factory.h"
#include "core/node/startup/applied_row.h"
#include "tests/mirror/virtual_service.h"

namespace jfs::node {
namespace {

// Some masters. Each has a disk that outlives its process.
class JournalCluster {
 public:
  explicit JournalCluster(size_t masters, uint64_t seed = 1)
      : service_({}, seed), random_(seed), masters_(masters) {
    for (size_t i = 0; i < masters; ++i) Start(i);
  }

  void Start(size_t i) {
    Master& master = masters_[i];
    ++master.run;
    Config config;
    config.raft.self = NodeId(i + 1);
    config.namespaces = {"test"};
    config.journal = mirror::FollowLimits{};
    master.node = MakeNode(config, master.store.get(), service_.now(), random_.Next());
    Perform(i, master.node->Start(service_.now()));
  }
  void StartIfDown(size_t i) {
    if (masters_[i].node == nullptr) Start(i);
  }
  void Kill(size_t i) {
    masters_[i].node.reset();
    masters_[i].inbox.clear();
  }
  void Wipe(size_t i) {
    Kill(i);
    *masters_[i].store = kv::MemoryStore();
  }
  // The process stands still for a while. What comes meanwhile waits.
  void Pause(size_t i, Duration duration) { masters_[i].paused_until = service_.now() + duration; }

  // Returns the first master that says it leads. One that has just woken up may say so, too.
  std::optional<size_t> Leader() const {
    for (size_t i = 0; i < masters_.size(); ++i) {
      const Master& master = masters_[i];
      const bool awake = master.node != nullptr && master.paused_until <= service_.now();
      if (awake && master.node->serving()) return i;
    }
    return std::nullopt;
  }
  // Waits for a leader. Returns how long that took.
  Duration AwaitLeader() {
    const Micros begun = service_.now();
    while (!Leader().has_value() && service_.now() < begun + 60 * kSecond) Run(50 * kMillisecond);
    EXPECT_TRUE(Leader().has_value()) << "no leader within a minute: " << Story();
    return service_.now() - begun;
  }

  void Drain(size_t i) { masters_[i].inbox.push_back(node::Drain{}); }
  void FillDisk(size_t i) { masters_[i].inbox.push_back(DiskSpace{true}); }
  bool drained(size_t i) const { return masters_[i].drained; }
  // Waits until another master leads. Returns how long that took.
  Duration AwaitAnother(size_t than) {
    const Micros begun = service_.now();
    while (Leader().value_or(than) == than && service_.now() < begun + 60 * kSecond) {
      Run(10 * kMillisecond);
    }
    return service_.now() - begun;
  }

  void Run(Duration duration) {
    const Micros end = service_.now() + duration;
    while (service_.now() < end) {
      for (size_t i = 0; i < masters_.size(); ++i) Iterate(i);
      Micros next = end;
      for (const Master& master : masters_) {
        if (master.node == nullptr) continue;
        const Micros due = master.inbox.empty() ? master.deadline : service_.now();
        next = std::min(next, std::max(due, master.paused_until));
      }
      service_.RunOne(std::max(next, service_.now() + 1));
    }
  }

  CallHandle Send(size_t i, ns::Operation operation, ns::CallId id = {}) {
    ++last_call_;
    ClientCommand command{.call = last_call_};
    command.command.caller = {"root", {"supergroup"}, true, ""};
    command.command.call = std::move(id);
    command.command.operation = std::move(operation);
    return Deliver(i, command);
  }
  CallHandle Ask(size_t i, ns::Query query) {
    ++last_call_;
    ClientRead read{.call = last_call_};
    read.request.caller = {"root", {"supergroup"}, true, ""};
    read.request.query = std::move(query);
    return Deliver(i, read);
  }
  std::optional<ClientReply> Reply(CallHandle call) const {
    const auto found = replies_.find(call);
    if (found == replies_.end()) return std::nullopt;
    return found->second;
  }
  ClientReply Await(CallHandle call) {
    for (int i = 0; i < 200 && !Reply(call).has_value(); ++i) Run(50 * kMillisecond);
    EXPECT_TRUE(Reply(call).has_value()) << "no answer";
    return Reply(call).value_or(ClientReply());
  }
  // Asks the present leader until it answers.
  ns::Reply Call(const ns::Operation& operation) {
    while (true) {
      AwaitLeader();
      const ClientReply reply = Await(Send(*Leader(), operation));
      if (reply.outcome == ClientReply::Outcome::kReply) return reply.reply;
      Run(100 * kMillisecond);
    }
  }
  bool Exists(const std::string& path) {
    while (true) {
      AwaitLeader();
      const ClientReply reply = Await(Ask(*Leader(), ns::GetFileInfo{path}));
      if (reply.outcome == ClientReply::Outcome::kReply) {
        return std::holds_alternative<ns::FileStatus>(reply.reply.value);
      }
      Run(100 * kMillisecond);
    }
  }

  mirror::VirtualService& service() { return service_; }
  const Node& node(size_t i) const { return *masters_[i].node; }
  const kv::MemoryStore& store(size_t i) const { return *masters_[i].store; }
  std::string Story() const {
    std::string text;
    for (const std::string& event : events_) text += "\n  " + event;
    return text;
  }

 private:
  struct Master {
    std::unique_ptr<kv::MemoryStore> store = std::make_unique<kv::MemoryStore>();
    std::unique_ptr<Node> node;
    uint64_t run = 0;
    std::vector<Input> inbox;
    Micros deadline;
    Micros paused_until;
    bool drained = false;
  };

  CallHandle Deliver(size_t i, Input input) {
    if (masters_[i].node != nullptr) masters_[i].inbox.push_back(std::move(input));
    return last_call_;
  }

  void Iterate(size_t i) {
    Master& master = masters_[i];
    if (master.node == nullptr || service_.now() < master.paused_until) return;
    if (master.inbox.empty() && service_.now() < master.deadline) return;
    const std::vector<Input> inbox = std::exchange(master.inbox, {});
    const WallMillis wall(1'500'000'000'000 + service_.now().value / 1000);
    Perform(i, master.node->Step(service_.now(), wall, inbox));
  }

  void Perform(size_t i, Output out) {
    Master& master = masters_[i];
    for (const Event& event : out.events) {
      events_.push_back(std::to_string(service_.now().value / 1000) + " ms, master " +
                        std::to_string(i + 1) + ": " + event.text);
    }
    ASSERT_TRUE(out.fatal.ok()) << "master " << i + 1 << ": " << out.fatal << Story();
    EXPECT_TRUE(out.send.empty() && out.disk.empty());
    master.deadline = out.next_deadline;
    master.drained = master.drained || out.drained;
    for (CallMirror& call : out.mirror) {
      service_.Call(std::get<ots::Request>(call.request), call.options,
                    [this, i, run = master.run, token = call.token](ots::Outcome outcome) {
                      Master& to = masters_[i];
                      if (to.node == nullptr || to.run != run) return;
                      to.inbox.push_back(MirrorAnswered{token, std::move(outcome)});
                    });
    }
    for (ClientReply& reply : out.replies) {
      if (reply.by_lease && !master.node->LeaseValid(service_.now())) {
        reply.outcome = ClientReply::Outcome::kNotReady;
      }
      EXPECT_TRUE(replies_.emplace(reply.call, reply).second) << "answered twice";
    }
    for (const Job& job : out.jobs) {
      if (const auto* flush = std::get_if<FlushState>(&job)) {
        const std::optional<AppliedRow> row = *ReadAppliedRow(*master.store);
        master.inbox.push_back(StateFlushed{flush->token, {}, row ? row->at : raft::EntryId()});
      }
    }
  }

  mirror::VirtualService service_;
  Random random_;
  std::vector<Master> masters_;
  CallHandle last_call_;
  std::map<CallHandle, ClientReply> replies_;
  std::vector<std::string> events_;
};

TEST(JournalMasterTest, OneLeadsAndTheOthersKnowEverything) {
  JournalCluster cluster(3);
  cluster.AwaitLeader();
  EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = "/a"}).code, ns::Code::kOk);
  EXPECT_TRUE(cluster.Exists("/a"));
  cluster.Run(5 * kSecond);
  for (int time = 1; time <= 4; ++time) {
    const size_t before = *cluster.Leader();
    cluster.Kill(before);
    EXPECT_LT(cluster.AwaitLeader(), 5 * kSecond);
    EXPECT_NE(*cluster.Leader(), before);
    EXPECT_TRUE(cluster.Exists("/a")) << cluster.Story();
    const std::string path = "/" + std::to_string(time);
    EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = path}).code, ns::Code::kOk);
    // It comes back with its disk, or with an empty one.
    if (time % 2 == 0) cluster.Wipe(before);
    cluster.Start(before);
    cluster.Run(3 * kSecond);
    EXPECT_TRUE(cluster.Exists(path));
  }
}

TEST(JournalMasterTest, AMasterThatEndsGivesItsPlaceAwayAtOnce) {
  JournalCluster cluster(2);
  cluster.AwaitLeader();
  EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = "/a"}).code, ns::Code::kOk);
  cluster.Run(3 * kSecond);
  const size_t first = *cluster.Leader();
  const CallHandle last = cluster.Send(first, ns::Mkdirs{.path = "/b"});
  cluster.Drain(first);
  EXPECT_LT(cluster.AwaitAnother(first), 2 * kSecond) << cluster.Story();
  EXPECT_TRUE(cluster.drained(first));
  EXPECT_EQ(cluster.Await(last).outcome, ClientReply::Outcome::kReply);
  EXPECT_TRUE(cluster.Exists("/b"));
}

TEST(JournalMasterTest, ALeaderWhoseDiskFillsUpGivesItsPlaceAway) {
  JournalCluster cluster(2);
  cluster.AwaitLeader();
  cluster.Run(3 * kSecond);
  const size_t first = *cluster.Leader();
  cluster.FillDisk(first);
  EXPECT_LT(cluster.AwaitAnother(first), 2 * kSecond) << cluster.Story();
  EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = "/a"}).code, ns::Code::kOk);
}

TEST(JournalMasterTest, AMasterThatWakesUpAnswersNothingOld) {
  JournalCluster cluster(2);
  cluster.AwaitLeader();
  EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = "/a"}).code, ns::Code::kOk);
  cluster.Run(3 * kSecond);
  const size_t first = *cluster.Leader();
  cluster.Pause(first, 10 * kSecond);
  const CallHandle old = cluster.Ask(first, ns::GetFileInfo{"/a"});
  EXPECT_EQ(cluster.Call(ns::Delete{"/a", true}).code, ns::Code::kOk);
  EXPECT_NE(cluster.Leader(), first);
  EXPECT_NE(cluster.Await(old).outcome, ClientReply::Outcome::kReply) << cluster.Story();
}

TEST(JournalMasterTest, AnotherMasterGoesOnWheneverTheFirstOneDies) {
  for (Duration life = 0; life < kSecond; life += life / 10 + kMillisecond) {
    JournalCluster cluster(1);
    cluster.Run(life);
    cluster.Wipe(0);
    cluster.Start(0);
    cluster.AwaitLeader();
    ASSERT_FALSE(HasFailure()) << "it died after " << life << " us";
  }
}

TEST(JournalMasterTest, WithoutTablestoreClientsHearWhyAndAreSentOn) {
  JournalCluster cluster(1);
  EXPECT_EQ(cluster.Call(ns::Mkdirs{.path = "/a"}).code, ns::Code::kOk);
  cluster.service().faults().Add({.kind = ots_mock::FaultKind::kThrottle});
  EXPECT_EQ(cluster.Await(cluster.Send(0, ns::Mkdirs{.path = "/b"})).outcome,
            ClientReply::Outcome::kNotMirrored);
  cluster.Run(40 * kSecond);
  const ClientReply reply = cluster.Await(cluster.Ask(0, ns::GetFileInfo{"/a"}));
  EXPECT_EQ(reply.outcome, ClientReply::Outcome::kNotLeader);
  EXPECT_EQ(reply.reply.arguments.size(), 1u) << cluster.Story();
}

TEST(JournalMasterTest, AStateMayTakeLongToOpen) {
  JournalCluster cluster(1);
  while (cluster.node(0).state() == nullptr) cluster.Run(100);
  cluster.Pause(0, 20 * kSecond);
  cluster.AwaitLeader();
  EXPECT_EQ(cluster.Story().find("stepping down"), std::string::npos) << cluster.Story();
}

TEST(JournalMasterTest, ALeaderKnowsThatItsDiskWasLowBefore) {
  JournalCluster cluster(2);
  cluster.AwaitLeader();
  cluster.Run(5 * kSecond);
  const size_t next = 1 - *cluster.Leader();
  cluster.FillDisk(next);
  cluster.Kill(1 - next);
  cluster.AwaitLeader();
  EXPECT_EQ(cluster.Await(cluster.Send(next, ns::Mkdirs{.path = "/a"})).outcome,
            ClientReply::Outcome::kDiskLow);
}

TEST(JournalMasterTest, AMasterEndsAlsoWithoutTablestore) {
  JournalCluster cluster(1);
  cluster.AwaitLeader();
  cluster.service().faults().Add({.kind = ots_mock::FaultKind::kThrottle});
  cluster.Drain(0);
  cluster.Run(4 * kSecond);
  EXPECT_TRUE(cluster.drained(0));
}

// Objects of deleted files stay in the block store until then.
TEST(JournalMasterTest, AnIdleStateLearnsWhatTheJournalHasAndThenRests) {
  JournalCluster cluster(1);
  const uint64_t sequence = cluster.Call(ns::Mkdirs{.path = "/a"}).position.sequence();
  cluster.Run(10 * kSecond);
  EXPECT_GE(cluster.node(0).state()->mirror().record.mirrored, sequence);
  // Log time goes on until the event of that call has expired.
  cluster.Run(cluster.node(0).state()->limits().retry_cache_millis * kMillisecond + 30 * kSecond);
  const ns::MirrorRecord record = cluster.node(0).state()->mirror().record;
  cluster.Run(30 * kSecond);
  EXPECT_EQ(cluster.node(0).state()->mirror().record.last, record.last);
}

// A client that calls until it gets an answer. Each call has an id, so it must count once.
class Client {
 public:
  Client(JournalCluster* cluster, Random* random) : cluster_(*cluster), random_(*random) {}

  // Makes, deletes or looks for a random directory, and checks the answer.
  void Act() {
    const std::string path = "/d" + std::to_string(random_.Below(5));
    const bool exists = there_.contains(path);
    switch (random_.Below(3)) {
      case 0:
        EXPECT_EQ(Change(ns::Mkdirs{.path = path}).code, ns::Code::kOk);
        there_.insert(path);
        break;
      case 1: {
        const ns::Reply reply = Change(ns::Delete{path, true});
        ASSERT_TRUE(std::holds_alternative<ns::Truth>(reply.value));
        EXPECT_EQ(std::get<ns::Truth>(reply.value).value, exists) << path << cluster_.Story();
        there_.erase(path);
        break;
      }
      default:
        EXPECT_EQ(cluster_.Exists(path), exists) << path << cluster_.Story();
    }
  }

 private:
  ns::Reply Change(const ns::Operation& operation) {
    const ns::CallId id{"client", ++last_};
    while (true) {
      cluster_.AwaitLeader();
      const CallHandle call = cluster_.Send(*cluster_.Leader(), operation, id);
      const Micros until = cluster_.service().now() + random_.Between(1, 20) * 500 * kMillisecond;
      while (!cluster_.Reply(call).has_value() && cluster_.service().now() < until) {
        cluster_.Run(20 * kMillisecond);
      }
      const std::optional<ClientReply> reply = cluster_.Reply(call);
      if (reply.has_value() && reply->outcome == ClientReply::Outcome::kReply) return reply->reply;
      cluster_.Run(50 * kMillisecond);
    }
  }

  JournalCluster& cluster_;
  Random& random_;
  int32_t last_ = 0;
  std::set<std::string> there_;
};

// Masters die, lose their disks, all at once too, or stand still. Tablestore is late, and loses
// requests and answers.
TEST(JournalMasterTest, NothingThatWasAnsweredIsEverLost) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    JournalCluster cluster(3, seed);
    using ots_mock::FaultKind;
    for (const FaultKind kind :
         {FaultKind::kThrottle, FaultKind::kDelay, FaultKind::kLateApply, FaultKind::kFailAfter,
          FaultKind::kDropRequest, FaultKind::kDropReply, FaultKind::kPartialBatch}) {
      if (random.Chance(1, 2)) continue;
      cluster.service().faults().Add({.kind = kind,
                                      .percent = static_cast<uint32_t>(random.Between(1, 10)),
                                      .delay = 10 * kMillisecond,
                                      .longest_delay = random.Between(20, 2000) * kMillisecond});
    }
    Client client(&cluster, &random);
    for (int step = 0; step < 150 && !testing::Test::HasFailure(); ++step) {
      client.Act();
      if (random.Chance(4, 5)) continue;
      const size_t victim = random.Below(3);
      switch (random.Below(4)) {
        case 0:
          cluster.Pause(victim, random.Below(10 * kSecond));
          break;
        case 1:
          cluster.Kill(victim);
          break;
        case 2:
          cluster.Wipe(victim);
          break;
        default:
          for (size_t i = 0; i < 3; ++i) cluster.Wipe(i);
      }
      cluster.Run(random.Below(4 * kSecond));
      for (size_t i = 0; i < 3; ++i) cluster.StartIfDown(i);
    }
  }
}

}  // namespace
}  // namespace jfs::node
