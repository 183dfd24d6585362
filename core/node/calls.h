#ifndef CORE_NODE_CALLS_H_
#define CORE_NODE_CALLS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/raft/io.h"

namespace jfs::node {

struct BatchLimits {
  uint64_t bytes = 256 << 10;
  uint32_t commands = 1024;
  uint64_t command_bytes = 1 << 20;
};

// Keeps mutating calls from their arrival to their answer. A call waits to be proposed, is
// proposed, or is committed and waits to be applied. Each is answered exactly once.
class Calls {
 public:
  // `self` is the caller of the leader's own commands.
  explicit Calls(BatchLimits limits, ns::Caller self = {})
      : limits_(limits), self_(std::move(self)) {}

  // Adds a client's call. Answers it at once with kTooLarge if it exceeds the limit.
  void Add(const ClientCommand& call, Output* out);
  // Adds a command of the leader itself. It gets no answer.
  void AddInternal(ns::Operation operation, ns::NamespaceId ns = 1);

  // Reserves the next place in the order of calls. Later calls are not proposed until the hold
  // ends, so the state stands still once hold_is_next(). There is one hold at a time.
  void Hold() { hold_ = next_number_++; }
  bool hold_is_next() const { return DecidedBefore(hold_); }
  void EndHold() { hold_ = kNoHold; }
  // Ends the hold, and adds a call in its place. REQUIRES: hold_is_next().
  void AddHeld(const ClientCommand& call, Output* out);

  // Returns whether a call can be proposed.
  bool waiting() const { return !waiting_.empty() && waiting_.front().number < hold_; }
  // Returns whether they should be proposed now. An entry costs every master a write and messages,
  // whatever it holds. So while many calls are uncommitted, new ones wait until they are as many,
  // or until those are decided, which they could not overtake anyway.
  bool batch_ready() const;

  // Calls are numbered from 1, in the order in which they arrive and are proposed.
  // Returns the number of the next call.
  uint64_t next_number() const { return next_number_; }
  // Returns the highest number up to which all calls are refused or applied. A call with an unknown
  // outcome counts as refused, because the leadership that proposed it is over.
  uint64_t decided_through() const;
  bool DecidedBefore(uint64_t number) const { return decided_through() + 1 >= number; }

  // Turns waiting calls, up to the limits, into the payload of one log entry. REQUIRES: waiting().
  struct Proposal {
    raft::ProposalId id;
    SharedBytes payload;
  };
  Proposal NextProposal(WallMillis wall, uint64_t elapsed_millis);

  // Takes the outcome of a proposal. Answers its calls, unless it is committed: then they wait for
  // OnApplied.
  void OnOutcome(const raft::ProposalOutcome& outcome, NodeId leader, Output* out);
  // Answers the calls of the entry `at`, which was applied with one reply for each command.
  // `ownerships` has as many elements, or none.
  void OnApplied(raft::EntryId at, std::vector<ns::Reply> replies, Output* out,
                 ns::Ownerships ownerships = {});
  // Returns whether OnApplied would answer calls.
  bool Awaits(raft::LogIndex index) const { return committed_.contains(index); }
  // Answers the committed calls up to `at` with kUnknown: a snapshot has their effects, not their
  // replies.
  void OnInstalled(raft::EntryId at, Output* out);
  // Answers the calls that have not been proposed yet with kDiskLow, except those that lead to less
  // data.
  void RefuseWithoutRoom(Output* out);
  // Answers those of the calls that have not been proposed yet with kBusy.
  void Cancel(const CancelCommands& cancel, Output* out);
  // Answers all calls that have not been proposed yet with `outcome`.
  void RefuseWaiting(ClientReply::Outcome outcome, NodeId leader, Output* out);

 private:
  struct Waiting {
    uint64_t number = 0;
    CallHandle call;      // CallHandle{}: the leader's own
    std::string encoded;  // the command as the entry will hold it
    bool makes_room = false;
  };
  struct Proposed {
    uint64_t first = 0;  // number of the first call
    std::vector<CallHandle> calls;
  };
  struct Committed {
    raft::Term term;
    Proposed proposed;
  };

  static constexpr uint64_t kNoHold = UINT64_MAX;

  // Returns nothing if the call is too large, and answers it then.
  std::optional<Waiting> Encode(uint64_t number, const ClientCommand& call, Output* out) const;

  BatchLimits limits_;
  ns::Caller self_;
  std::deque<Waiting> waiting_;
  raft::ProposalId last_id_;
  uint64_t next_number_ = 1;
  uint64_t hold_ = kNoHold;
  std::map<raft::ProposalId, Proposed> proposed_;
  uint64_t uncommitted_ = 0;  // the calls in proposed_
  std::map<raft::LogIndex, Committed> committed_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_CALLS_H_
