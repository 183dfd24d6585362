#ifndef CORE_NODE_TESTING_PARTS_H_
#define CORE_NODE_TESTING_PARTS_H_

#include <utility>
#include <variant>
#include <vector>

#include "core/base/check.h"
#include "core/kv/memory_store.h"
#include "core/node/raft/applier.h"
#include "core/node/raft/step_context.h"
#include "core/node/snapshot_wire.h"
#include "core/ns/api/codec.h"

// For tests of the parts of a RaftNode, without Raft.
namespace jfs::node {

// Master 1 of 3.
inline Config FirstOfThree() {
  Config config;
  config.raft.self = NodeId(1);
  config.raft.initial_members = {NodeId(1), NodeId(2), NodeId(3)};
  return config;
}

// A step of master 1 in term 1, under `leader`.
inline StepContext StepUnder(NodeId leader, Output* out) {
  const bool leads = leader == NodeId(1);
  return {.now = Micros(kSecond),
          .wall = WallMillis(1000),
          .raft = {.role = leads ? raft::Role::kLeader : raft::Role::kFollower,
                   .term = raft::Term(1),
                   .leader = leader,
                   .ready = leads},
          .out = out};
}

// Returns the payloads of type T that `out` sends.
template <typename T>
std::vector<T> SentOf(const Output& out) {
  std::vector<T> sent;
  for (const SendPayload& send : out.send) {
    const absl::StatusOr<PeerBody> body = DecodePeerPayload(send.payload);
    CHECK(body.ok()) << body.status();
    if (const T* one = std::get_if<T>(&*body)) sent.push_back(*one);
  }
  return sent;
}

// An empty state, and a log of term 1 in which every entry is committed at once.
struct AppliedLog {
  AppliedLog() {
    CHECK(applier.Open().ok());
    CHECK(applier.Start({}, {}).ok());
  }

  void Commit(raft::EntryKind kind, SharedBytes payload = {}) {
    const raft::LogIndex index(entries.size() + 1);
    entries.push_back({raft::Term(1), index, kind, std::move(payload)});
    applier.Commit({index, index + 1});
  }
  void Commit(ns::Operation operation) {
    const ns::Command command{.caller = config.self, .operation = std::move(operation)};
    Commit(raft::EntryKind::kCommand,
           SharedBytes(ns::EncodeCommandBatch({.wall = WallMillis(1000), .commands = {command}})));
  }
  absl::Status Apply() {
    return applier.ApplyCommitted([&](raft::LogIndex index) { return &entries[index.value - 1]; },
                                  {}, &calls, &out);
  }
  void Run(ns::Operation operation) {
    Commit(std::move(operation));
    CHECK(Apply().ok());
  }

  Config config = FirstOfThree();
  kv::MemoryStore store;
  Applier applier{config, &store};
  Calls calls{{}, config.self};
  std::vector<raft::Entry> entries;
  Output out;
};

}  // namespace jfs::node

#endif  // CORE_NODE_TESTING_PARTS_H_
