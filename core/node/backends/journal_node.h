#ifndef CORE_NODE_BACKENDS_JOURNAL_NODE_H_
#define CORE_NODE_BACKENDS_JOURNAL_NODE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/base/random.h"
#include "core/base/time.h"
#include "core/kv/held_store.h"
#include "core/mirror/tablestore/reading/follower.h"
#include "core/mirror/tablestore/reading/table_reader.h"
#include "core/node/io.h"
#include "core/node/node.h"
#include "core/node/raft/raft_node.h"
#include "core/node/snapshot_sender.h"
#include "core/ns/recovery/journal_replayer.h"

namespace jfs::node {

// How a state is loaded from the mirror, because there is none, or because it is too old.
struct StateLoading {
  bool cleared = false;
  std::string cleared_to;  // there are no rows before this key
  // The journal has everything after this sequence, and the data table what was before.
  uint64_t begins = 0;
  std::optional<mirror::TableReader> table;
  // When the table was read to its end, and how far the journal went after that. The table lacks
  // what has changed meanwhile, so the state is complete only there.
  std::optional<Micros> table_read_at;
  std::optional<uint64_t> ends;
};

// One master of a cluster whose log is the journal of its mirror in Tablestore. The masters do not
// talk to each other. Any number of them can come and go.
//
// One master leads, and writes the journal. The others follow it, and keep the same state. A leader
// has a lease: it must change the fence of the journal again and again. When it has not done so for
// the time of the lease, another master takes the fence. From then on, nothing that the earlier
// leader writes counts.
//
// The leader is the RaftNode of a cluster of one. Its replies wait until the journal has what they
// tell, and so do the changes of its state (HeldStore). So no disk ever has more than the journal,
// and a leader that loses its place goes on as a follower.
//
// With MirrorConfig::recovery, the masters also go on with the mirror of another backend. Each one
// recovers from it as a RaftNode does. The first that claims the mirror makes its journal a log.
class JournalNode final : public Node {
 public:
  // This row marks a state that is being loaded or recovered, and cannot be used.
  static constexpr std::string_view kLoadingKey = std::string_view("\0loading", 8);

  // See MakeNode. `config.raft` does not matter, and nothing is logged. REQUIRES: config.journal is
  // set.
  JournalNode(Config config, kv::StateStore* store, Micros now, uint64_t seed);

  Output Start(Micros now) override;
  Output Step(Micros now, WallMillis wall, std::span<const Input> inputs) override;
  bool LeaseValid(Micros now) const override;
  bool serving() const override;
  // Returns null while this master follows.
  const ns::Namespace* state() const override {
    return leader_ == nullptr ? nullptr : leader_->state();
  }
  const raft::Entry* entry(raft::LogIndex index) const override {
    return leader_ == nullptr ? nullptr : leader_->entry(index);
  }
  const kv::View& rows() const override;
  // While this master follows, these have only its position, and what is wrong.
  void ReadStatus(NodeStatus* out) const override;
  MirrorStatus mirror_status() const override;

 private:
  // After the first attempt to lead or to follow that has failed.
  static constexpr Duration kPause = kSecond;

  enum class CallKind : uint8_t { kWrite, kRead };
  // Who has asked for a job: each time as leader or follower has a number.
  struct Job {
    uint64_t role = 0;
    JobToken token;
  };

  void Take(const Input& input, std::vector<Input>* inputs);
  JobToken Ask(JobToken token);
  // Returns the token that the present role has given to a job, if it has asked for it.
  std::optional<JobToken> Asked(JobToken token);
  void Fail(absl::Status status);
  // Answers a call without the namespace, and adds what is wrong.
  void Refuse(CallHandle call, ClientReply::Outcome outcome);
  void MaybeFlush();

  // Following and loading.
  absl::Status BeginFollowing();
  absl::Status Follow(const std::vector<Input>& inputs);
  absl::Status ApplyRuns(const std::vector<mirror::JournalRun>& runs);
  void Ask(std::vector<mirror::Call> calls, uint64_t reader);
  // Decides what to do when there is no leader to follow.
  absl::Status ActWithoutLeader();
  // Says why this master cannot go on, and looks again later.
  absl::Status AwaitOperator(std::string why);
  void BeginLoading(const std::string& why);
  // Removes some of the old state. Returns whether there is nothing left.
  absl::StatusOr<bool> ClearState();
  absl::Status Load(std::span<const mirror::CallEnded> ended);

  // Leading.
  absl::Status BeginLeading();
  Config MakeLeaderConfig(const mirror::LeaseBid& bid) const;
  // Returns when a leader stops waiting for Tablestore.
  Micros StepDownDeadline() const;
  // Carries out what the leader wants.
  absl::Status Lead(Output output);
  // Notes for which sequence of the journal the latest changes of the state wait.
  absl::Status NumberChanges();
  // Returns why the recovery will never end, or an empty text.
  std::string WhyRecoveryIsOver() const;
  void Pass(Output output);
  void PassReply(ClientReply reply);
  absl::Status StepDown(const std::string& why);

  Config config_;
  const mirror::FollowLimits limits_;
  kv::StateStore* const store_;
  Random random_;
  Micros now_;
  WallMillis wall_;
  Output out_;
  std::string problem_;

  // A state that was not made durable for long would be too old after a crash.
  Micros flushed_at_;
  uint64_t written_ = 0;  // batches since then

  uint64_t role_ = 0;
  JobTokens tokens_;
  std::map<JobToken, Job> jobs_;

  // As follower.
  std::optional<ns::JournalReplayer> replayer_;
  std::optional<mirror::Follower> follower_;
  Micros next_attempt_;       // to lead, or to follow after all
  Duration pause_ = kPause;   // after the next attempt that fails
  uint64_t last_holder_ = 0;  // of the fence, as far as this master knows
  bool awaits_operator_ = false;
  std::string said_;  // last, about loading or waiting
  std::optional<StateLoading> loading_;
  // Why the last recovery has failed, and when the next one may begin.
  std::string recovery_failure_;
  Micros next_recovery_;

  // As leader.
  std::unique_ptr<kv::HeldStore> held_;
  std::unique_ptr<RaftNode> leader_;
  std::map<CallHandle, CallKind> calls_;  // without an answer
  uint64_t holder_ = 0;                   // see mirror::Fence
  bool recovers_ = false;                 // and has not claimed the mirror yet
  std::optional<Micros> tries_since_;     // to take the fence
  std::optional<Micros> renewed_at_;      // the lease
  std::optional<Micros> gives_up_since_;
  bool lease_returned_ = false;  // the fence may say at any moment that it is vacant

  bool draining_ = false;
  bool disk_low_ = false;
};

}  // namespace jfs::node

#endif  // CORE_NODE_BACKENDS_JOURNAL_NODE_H_
