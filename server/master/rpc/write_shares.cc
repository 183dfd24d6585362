#include "server/master/rpc/write_shares.h"

#include <algorithm>
#include <utility>

namespace jfs::master {

void WriteShares::Add(node::ClientCommand&& command, std::vector<node::Input>* inputs) {
  Shares::value_type* const user = &*shares_.try_emplace(command.command.caller.user).first;
  if (user->second.weight < kWriteShare) return Pass(user, std::move(command), inputs);
  user->second.waiting.push_back(std::move(command));
}

void WriteShares::Pass(Shares::value_type* user, node::ClientCommand&& command,
                       std::vector<node::Input>* inputs) {
  const ns::Operation& operation = command.command.operation;
  const uint64_t weight = node::WeightOf(operation) + extra_weight_(operation);
  user->second.weight += weight;
  in_flight_.emplace(command.call.value, InFlight{user, weight});
  inputs->emplace_back(std::move(command));
}

void WriteShares::OnReply(node::CallHandle call, std::vector<node::Input>* inputs) {
  const auto done = in_flight_.extract(call.value);
  if (done.empty()) return;
  Shares::value_type* const user = done.mapped().user;
  Share& share = user->second;
  share.weight -= done.mapped().weight;
  for (; !share.waiting.empty() && share.weight < kWriteShare; share.waiting.pop_front()) {
    Pass(user, std::move(share.waiting.front()), inputs);
  }
  if (share.weight == 0) shares_.erase(shares_.find(user->first));
}

std::vector<node::ClientReply> WriteShares::Cancel(const node::CancelCommands& cancel) {
  std::vector<node::ClientReply> replies;
  for (auto& [user, share] : shares_) {
    std::erase_if(share.waiting, [&](const node::ClientCommand& command) {
      if (!cancel.calls.contains(command.call)) return false;
      replies.push_back({.call = command.call, .outcome = node::ClientReply::Outcome::kBusy});
      return true;
    });
  }
  return replies;
}

}  // namespace jfs::master
