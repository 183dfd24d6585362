#ifndef SIM_RAFT_TIER_ACTION_H_
#define SIM_RAFT_TIER_ACTION_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/base/identity.h"
#include "core/raft/message.h"

namespace jfs::sim::raft_tier {

// The alternatives of raft::Body in their order, and then the two of a pre-vote.
enum class MessageKind : uint8_t {
  kHello,
  kVoteRequest,
  kVoteReply,
  kAppend,
  kAppendReply,
  kHeartbeat,
  kHeartbeatReply,
  kTimeoutNow,
  kPreVoteRequest,
  kPreVoteReply,
};
MessageKind KindOf(const raft::Message& message);

// What can happen to the master `node` of an Action.
enum class Verb : uint8_t {
  kReceive,      // gets a message from `other`
  kWrite,        // its disk ends the oldest write
  kTick,         // time goes on to its next deadline, and it looks at its timers
  kWait,         // time goes on by `number` milliseconds, for all masters
  kPropose,      // gets 1 + `number` commands
  kRead,         // gets a read: by lease if `number` is 0, else by a round
  kApply,        // applies what is committed
  kFlush,        // makes its state durable
  kReadLog,      // has read entries for `other` from its disk
  kInstall,      // its snapshot replaces the state of `other`
  kEndSnapshot,  // hears whether `other` has installed the snapshot
  kAskForState,  // tells its leader that it has no state
  kStart,
  kTransfer,  // is asked to hand its leadership to `other`
  kFreeDisk,  // hears that there is space again
  // Is asked to change the set of masters: to remove those with a bit in `number` % 128, and to add
  // `number` / 128 % 4 spares, as learners if `number` has bit 9. With 0 it is asked to abort.
  kChange,
  // Faults.
  kDrop,       // a message from `other` is lost
  kDuplicate,  // gets a message from `other`, which also stays under way
  kCrash,      // `number` of its unfinished writes still reach the disk
  kFillDisk,   // hears that space is low
  kLoseDisk,
  kRot,  // crashes, and its log loses the vote and the last `number` entries
  kLoseState,
  kLeaderGone,  // hears that the process of its leader has ended, whether or not it has
};
inline constexpr size_t kVerbs = static_cast<size_t>(Verb::kLeaderGone) + 1;
constexpr bool IsFault(Verb verb) { return verb >= Verb::kDrop; }
constexpr bool NamesMessage(Verb verb) {
  return verb == Verb::kReceive || verb == Verb::kDrop || verb == Verb::kDuplicate;
}
std::string_view NameOf(Verb verb);

// One event of a run. A message is named by its link, its kind, and the `number` of newer ones of
// that kind on the link. That name stays valid when earlier actions are left out.
struct Action {
  Verb verb = Verb::kWait;
  NodeId node;
  NodeId other;
  MessageKind message = MessageKind::kHello;
  uint64_t number = 0;
  friend bool operator==(const Action&, const Action&) = default;
};

// For example "n2 receive append n1". A number follows unless it is 0.
std::string FormatAction(const Action& action);
// InvalidArgument, with the word that is wrong.
absl::StatusOr<Action> ParseAction(std::string_view line);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_ACTION_H_
