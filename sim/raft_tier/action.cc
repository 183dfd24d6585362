#include "sim/raft_tier/action.h"

#include <algorithm>
#include <array>
#include <variant>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/raft_tier/setup.h"

namespace jfs::sim::raft_tier {
namespace {

constexpr uint64_t kLargestNumber = 10'000;

constexpr std::array<std::string_view, kVerbs> kVerbNames = {
    "receive", "write",     "tick",      "wait",    "propose",      "read",
    "apply",   "flush",     "read-log",  "install", "end-snapshot", "ask-for-state",
    "start",   "transfer",  "free-disk", "change",  "drop",         "duplicate",
    "crash",   "fill-disk", "lose-disk", "rot",     "lose-state",   "leader-gone"};

constexpr std::array<std::string_view, std::variant_size_v<raft::Body> + 2> kMessageNames = {
    "hello",     "vote-request",    "vote-reply",  "append",           "append-reply",
    "heartbeat", "heartbeat-reply", "timeout-now", "pre-vote-request", "pre-vote-reply"};

bool NamesOther(Verb verb) {
  return NamesMessage(verb) || verb == Verb::kReadLog || verb == Verb::kInstall ||
         verb == Verb::kEndSnapshot || verb == Verb::kTransfer;
}

template <typename Enum>
absl::StatusOr<Enum> ParseName(const std::string& word, std::span<const std::string_view> names) {
  const auto found = std::find(names.begin(), names.end(), word);
  if (found != names.end()) return static_cast<Enum>(found - names.begin());
  std::string all;
  for (const std::string_view name : names) all += Concat(" ", name);
  return absl::InvalidArgumentError(Concat("'", word, "' is none of:", all));
}

absl::StatusOr<NodeId> ParseMaster(const std::string& word) {
  for (NodeId node(1); node.value <= kMostMasters; ++node) {
    if (word == Concat("n", node.value)) return node;
  }
  return absl::InvalidArgumentError(Concat("'", word, "' is no master: n1 to n", kMostMasters));
}

}  // namespace

MessageKind KindOf(const raft::Message& message) {
  const auto* request = std::get_if<raft::VoteRequest>(&message.body);
  if (request != nullptr && request->pre_vote) return MessageKind::kPreVoteRequest;
  const auto* reply = std::get_if<raft::VoteReply>(&message.body);
  if (reply != nullptr && reply->pre_vote) return MessageKind::kPreVoteReply;
  return static_cast<MessageKind>(message.body.index());
}

std::string_view NameOf(Verb verb) { return kVerbNames[static_cast<size_t>(verb)]; }

std::string FormatAction(const Action& action) {
  std::string text = Concat("n", action.node.value, " ", NameOf(action.verb));
  if (NamesMessage(action.verb)) {
    text += Concat(" ", kMessageNames[static_cast<size_t>(action.message)]);
  }
  if (NamesOther(action.verb)) text += Concat(" n", action.other.value);
  if (action.number != 0) text += Concat(" ", action.number);
  return text;
}

absl::StatusOr<Action> ParseAction(std::string_view line) {
  const std::vector<std::string> words = absl::StrSplit(ToAbsl(line), ' ', absl::SkipEmpty());
  size_t taken = 0;
  const auto take = [&] { return taken < words.size() ? words[taken++] : ""; };
  Action action;
  JFS_ASSIGN_OR_RETURN(action.node, ParseMaster(take()));
  JFS_ASSIGN_OR_RETURN(action.verb, ParseName<Verb>(take(), kVerbNames));
  if (NamesMessage(action.verb)) {
    JFS_ASSIGN_OR_RETURN(action.message, ParseName<MessageKind>(take(), kMessageNames));
  }
  if (NamesOther(action.verb)) {
    JFS_ASSIGN_OR_RETURN(action.other, ParseMaster(take()));
  }
  const std::string number = take();
  if (number.empty()) return action;
  if (!absl::SimpleAtoi(number, &action.number) || action.number > kLargestNumber) {
    return absl::InvalidArgumentError(Concat("'", number, "' is no number up to ", kLargestNumber));
  }
  if (taken == words.size()) return action;
  return absl::InvalidArgumentError(Concat("'", take(), "' is a word too many"));
}

}  // namespace jfs::sim::raft_tier
