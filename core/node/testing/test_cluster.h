#ifndef CORE_NODE_TESTING_TEST_CLUSTER_H_
#define CORE_NODE_TESTING_TEST_CLUSTER_H_

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/crc32c.h"
#include "core/base/overload.h"
#include "core/kv/memory_store.h"
#include "core/log/testing/memory_disk.h"
#include "core/node/backends/factory.h"
#include "core/node/node.h"
#include "core/node/snapshot_wire.h"
#include "core/node/startup/applied_row.h"
#include "core/node/startup/founding.h"

// A few masters on devices that never fail. Only processes die here; the simulator tests all other
// faults.
namespace jfs::node {

inline constexpr uint64_t kSegmentBytes = 64 << 10;

// One master's machine: the disk and the state outlive the node.
struct Machine {
  log::MemoryDisk disk{512};
  std::unique_ptr<kv::MemoryStore> store = std::make_unique<kv::MemoryStore>();
  kv::MemoryStore::Map durable;                 // the state at its last flush
  std::map<uint64_t, std::string> checkpoints;  // one file each: the rows, encoded
  std::map<std::string, std::string> staged;
  std::vector<SnapshotFile> staged_files;
  std::unique_ptr<Node> node;
  std::vector<Input> inbox;
  absl::Status ended;               // by itself
  bool cold_block_corrupt = false;  // which only a checkpoint reads
  bool distrusted = false;
  uint64_t clock_ahead = 0;                     // milliseconds
  uint64_t feature_level = ns::kNewestVersion;  // that its hellos name
  Micros deadline;
  uint64_t steps = 0;
};

inline std::string EncodeRows(const kv::MemoryStore::Map& rows) {
  std::string out;
  Encoder encoder(&out);
  for (const auto& [key, value] : rows) {
    encoder.Bytes(key);
    encoder.Bytes(value);
  }
  return out;
}

inline kv::MemoryStore::Map DecodeRows(std::string_view bytes) {
  kv::MemoryStore::Map rows;
  Decoder decoder(bytes);
  while (!decoder.rest().empty()) {
    const std::string key(decoder.Bytes());
    rows[key] = std::string(decoder.Bytes());
  }
  CHECK(decoder.ok());
  return rows;
}

// Some masters in one thread, with a clock of their own.
class Cluster {
 public:
  explicit Cluster(size_t masters, uint32_t apply_entries_per_step = 256,
                   Duration spare_append_interval = 0, uint64_t version = ns::kNewestVersion)
      : machines_(masters),
        apply_entries_per_step_(apply_entries_per_step),
        spare_append_interval_(spare_append_interval),
        version_(version) {
    for (size_t i = 0; i < masters; ++i) Start(i);
  }

  void Start(size_t i) {
    Machine& machine = machines_[i];
    Config config;
    config.raft.self = NodeId(i + 1);
    for (size_t n = 1; n <= machines_.size(); ++n) {
      config.raft.initial_members.push_back(NodeId(n));
    }
    config.log = LogOptions(i);
    config.flush_after_log_bytes = 2 * kSegmentBytes;
    config.raft.snapshot_pin_bytes = kSegmentBytes;
    config.raft.trailing_bytes = kSegmentBytes / 2;
    config.raft.spare_append_interval = spare_append_interval_;
    config.snapshot_chunk_bytes = 1000;
    config.apply_entries_per_step = apply_entries_per_step_;
    config.file_leases = {.soft = 60 * kSecond, .hard = 300 * kSecond};
    config.namespaces = namespaces;
    config.limits.version = version_;
    config.max_log_bytes = max_log_bytes;
    machine.node = MakeNode(config, machine.store.get(), now_, starts_);
    machine.inbox.clear();
    machine.ended = absl::OkStatus();
    Perform(i, machine.node->Start(now_));
  }

  // Kills the process. Disk requests under way are lost.
  void Kill(size_t i) {
    machines_[i].node.reset();
    machines_[i].disk.Crash({});
  }

  // Kills the process, and replaces its disk by an empty one.
  void Wipe(size_t i) {
    Kill(i);
    machines_[i].disk.files().clear();
    *machines_[i].store = kv::MemoryStore();
  }

  // Prepares the disk of a master that does not run for a new cluster.
  absl::StatusOr<Founding> Found(size_t i) {
    Machine& machine = machines_[i];
    absl::StatusOr<std::optional<AppliedRow>> state = ReadAppliedRow(*machine.store);
    CHECK(state.ok()) << state.status();
    Founder founder(LogOptions(i), *state, {.caller = Config().self, .skip = 7});
    Founder::Output out = founder.Start();
    while (!out.finished) {
      machine.disk.Submit(std::move(out.disk));
      out = founder.Step(machine.disk.CompleteOne(0));
    }
    machine.disk.Crash({});
    if (!out.status.ok()) return out.status;
    return founder.founding();
  }

  void Cut(size_t i, bool cut) { cut_[i] = cut; }
  // From now on a master may end by itself.
  void LetEnd() { may_end_ = true; }

  // Lets `time` pass, then performs one step of one master.
  void StepOnce(size_t i, Duration time) {
    now_ = now_ + time;
    Iterate(i);
  }

  // Performs steps of all masters for `time`. The clock advances when no master has anything to do.
  void Run(Duration time) {
    const Micros end = now_ + time;
    for (;;) {
      bool busy = false;
      for (size_t i = 0; i < machines_.size(); ++i) busy = Iterate(i) || busy;
      if (busy) continue;
      Micros next = end;
      for (const Machine& machine : machines_) {
        if (machine.node != nullptr) next = std::min(next, machine.deadline);
      }
      if (next >= end) break;
      now_ = std::max(next, now_ + 1);
    }
    now_ = end;
  }

  std::optional<size_t> Leader() const {
    for (size_t i = 0; i < machines_.size(); ++i) {
      if (machines_[i].node != nullptr && machines_[i].node->status().serving) return i;
    }
    return std::nullopt;
  }

  size_t AwaitLeader() {
    for (int i = 0; i < 100; ++i) {
      if (const std::optional<size_t> leader = Leader(); leader.has_value()) return *leader;
      Run(100 * kMillisecond);
    }
    std::string story;
    for (const std::string& event : events_) story += "\n  " + event;
    for (const Machine& machine : machines_) {
      if (machine.node == nullptr) continue;
      const NodeStatus status = machine.node->status();
      story += "\n  role " + std::to_string(static_cast<int>(status.raft.role)) + " term " +
               std::to_string(status.raft.term.value) + " commit " +
               std::to_string(status.raft.commit.value) + " applied " +
               std::to_string(status.raft.applied.value) + " durable " +
               std::to_string(status.raft.durable.value) + " phase " +
               std::to_string(static_cast<int>(status.phase)) + " ready " +
               std::to_string(status.raft.ready);
    }
    CHECK(false) << "no leader within 10 s" << story;
    return 0;
  }

  CallHandle Send(size_t i, ns::Operation operation, const std::string& user = "root") {
    ++last_call_;
    ClientCommand command{.call = last_call_};
    command.command.caller = {.user = user, .superuser = user == "root"};
    command.command.operation = std::move(operation);
    machines_[i].inbox.push_back(std::move(command));
    return last_call_;
  }
  CallHandle Ask(size_t i, ns::Query query, ns::Position seen = {},
                 const std::string& user = "root") {
    ++last_call_;
    ClientRead read{.call = last_call_, .seen = seen};
    read.request.caller = {.user = user, .superuser = user == "root"};
    read.request.query = std::move(query);
    machines_[i].inbox.push_back(std::move(read));
    return last_call_;
  }
  ClientReply Renew(size_t i, std::vector<std::string> holders) {
    ++last_call_;
    machines_[i].inbox.push_back(RenewLeases{last_call_, std::move(holders)});
    return Await(last_call_);
  }
  ClientReply Call(size_t i, ns::Operation operation) {
    return Await(Send(i, std::move(operation)));
  }
  ClientReply Read(size_t i, ns::Query query) { return Await(Ask(i, std::move(query))); }
  bool IsAnswered(CallHandle call) const { return replies_.contains(call); }
  ClientReply Await(CallHandle call) {
    for (int n = 0; n < 100 && !replies_.contains(call); ++n) Run(10 * kMillisecond);
    CHECK(replies_.contains(call)) << "no answer";
    return replies_.at(call);
  }

  // The namespaces in the configuration of masters that are started from now on.
  std::vector<std::string> namespaces = {"test"};
  uint64_t max_log_bytes = UINT64_MAX;  // likewise
  // From now on no master hears the clocks of the others.
  bool lose_clocks = false;
  // From now on this master gets heartbeats, but no entries and no snapshot.
  std::optional<size_t> starved;

  Machine& machine(size_t i) { return machines_[i]; }
  Node& node(size_t i) { return *machines_[i].node; }
  const std::vector<std::string>& events() const { return events_; }

 private:
  log::Options LogOptions(size_t i) {
    log::Options options;
    options.identity = {NodeId(i + 1), Incarnation(100 + i + 10 * ++starts_)};
    options.segment_bytes = kSegmentBytes;
    options.block_bytes = 512;
    return options;
  }

  static bool IsClockReading(const SharedBytes& payload) {
    const auto decoded = DecodePeerPayload(payload);
    return decoded.ok() && std::holds_alternative<ClockReading>(*decoded);
  }

  bool Iterate(size_t i) {
    Machine& machine = machines_[i];
    if (machine.node == nullptr) return false;
    while (!machine.disk.under_way().empty()) {
      machine.inbox.push_back(DiskDone{machine.disk.CompleteOne(0)});
    }
    if (machine.inbox.empty() && now_ < machine.deadline) return false;
    const std::vector<Input> inbox = std::exchange(machine.inbox, {});
    ++machine.steps;
    const WallMillis wall(now_.value / 1000 + machine.clock_ahead);
    Perform(i, machine.node->Step(now_, wall, inbox));
    return true;
  }

  void Perform(size_t i, Output out) {
    Machine& machine = machines_[i];
    for (const Event& event : out.events) events_.push_back(event.text);
    if (!out.fatal.ok()) {
      ASSERT_TRUE(may_end_) << "master " << i + 1 << ": " << out.fatal;
      machine.ended = out.fatal;
      Kill(i);
      return;
    }
    machine.disk.Submit(std::move(out.disk));
    machine.deadline = out.next_deadline;
    for (SendPayload& send : out.send) {
      const size_t to = send.to.value - 1;
      if (cut_[i] || cut_[to] || machines_[to].node == nullptr) continue;
      if (starved == to && send.lane != Lane::kControl) continue;
      if (lose_clocks && IsClockReading(send.payload)) continue;
      machines_[to].inbox.push_back(
          PeerPayload{NodeId(i + 1), std::move(send.payload), machine.feature_level});
    }
    for (ClientReply& reply : out.replies) {
      EXPECT_TRUE(replies_.emplace(reply.call, reply).second) << "answered twice";
    }
    for (const Job& job : out.jobs) Perform(i, job);
  }

  void Perform(size_t i, const Job& job) {
    Machine& m = machines_[i];
    std::visit(
        Overload{
            [&](const FlushState& j) {
              m.durable = m.store->contents();
              m.inbox.push_back(StateFlushed{j.token, {}, (*ReadAppliedRow(*m.store))->at});
            },
            [&](const TakeCheckpoint& j) {
              if (m.cold_block_corrupt) {
                m.inbox.push_back(
                    CheckpointTaken{j.token, absl::DataLossError("a cold block"), {}, {}});
                return;
              }
              std::string bytes = EncodeRows(m.store->contents());
              const SnapshotFile file{"rows", bytes.size(), Crc32c(bytes)};
              m.checkpoints[j.checkpoint] = std::move(bytes);
              m.inbox.push_back(
                  CheckpointTaken{j.token, {}, (*ReadAppliedRow(*m.store))->at, {file}});
            },
            [&](const ReadCheckpoint& j) {
              m.inbox.push_back(CheckpointRead{
                  j.token, {}, SharedBytes(m.checkpoints[j.checkpoint].substr(j.offset, j.bytes))});
            },
            [&](const DropCheckpoint& j) { m.checkpoints.erase(j.checkpoint); },
            [&](const DistrustState&) { m.distrusted = true; },
            [&](const PrepareStaging& j) {
              m.staged.clear();
              m.staged_files = j.files;
              m.inbox.push_back(
                  StagingPrepared{j.token, {}, std::vector<uint64_t>(j.files.size(), 0)});
            },
            [&](const WriteStaged& j) {
              EXPECT_EQ(m.staged[j.file].size(), j.offset);
              m.staged[j.file] += j.data.view();
              m.inbox.push_back(StagedWritten{j.token, {}});
            },
            [&](const InstallStaged& j) {
              EXPECT_EQ(Crc32c(m.staged["rows"]), m.staged_files[0].crc32c);
              m.store = std::make_unique<kv::MemoryStore>(DecodeRows(m.staged["rows"]));
              m.cold_block_corrupt = false;
              m.inbox.push_back(StagedInstalled{j.token, {}, m.store.get()});
            },
        },
        job);
  }

  std::vector<Machine> machines_;
  const uint32_t apply_entries_per_step_;
  const Duration spare_append_interval_;
  const uint64_t version_;  // that the cluster is created with
  std::map<size_t, bool> cut_;
  bool may_end_ = false;
  Micros now_{1};
  uint64_t starts_ = 0;
  CallHandle last_call_;
  std::map<CallHandle, ClientReply> replies_;
  std::vector<std::string> events_;
};

inline bool Succeeded(const ClientReply& reply) {
  return reply.outcome == ClientReply::Outcome::kReply && reply.reply.code == ns::Code::kOk;
}

}  // namespace jfs::node

#endif  // CORE_NODE_TESTING_TEST_CLUSTER_H_
