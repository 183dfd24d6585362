#include "server/master/rpc/write_shares.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

namespace jfs::master {

uint64_t WeightOf(const ns::Operation& operation) {
  static constexpr uint64_t kUsualRows = 8, kRowsPerUnit = 2, kBytesPerUnit = 1024;
  const uint64_t extra = std::visit(
      []<typename Op>(const Op& op) {
        // It moves the rows of up to 10,000 blocks, and can be repeated at no cost.
        if (std::is_same_v<Op, ns::Concat>) return kWriteShare;
        uint64_t rows = 0, bytes = 0;
        if constexpr (requires { op.path; }) {
          // Each name can be a new directory.
          rows = static_cast<uint64_t>(std::ranges::count(op.path, '/'));
          bytes = op.path.size();
        }
        if constexpr (std::is_same_v<Op, ns::ImportFile>) {
          rows += std::min(op.length / std::max<uint64_t>(op.block_size, 1), kWriteShare << 8);
        } else if constexpr (std::is_same_v<Op, ns::SetXAttr>) {
          bytes += op.xattr.name.name.size() + op.xattr.value.size();
        } else if constexpr (requires { op.source; }) {
          bytes += op.source.size() + op.target.size();
        }
        return (rows - std::min(rows, kUsualRows)) / kRowsPerUnit + bytes / kBytesPerUnit;
      },
      operation);
  return std::min(1 + extra, kWriteShare);
}

void WriteShares::Add(node::ClientCommand command, std::vector<node::Input>* inputs) {
  Shares::value_type* const user = &*shares_.try_emplace(command.command.caller.user).first;
  if (user->second.weight < kWriteShare) return Pass(user, std::move(command), inputs);
  user->second.waiting.push_back(std::move(command));
}

void WriteShares::Pass(Shares::value_type* user, node::ClientCommand command,
                       std::vector<node::Input>* inputs) {
  const uint64_t weight = WeightOf(command.command.operation);
  user->second.weight += weight;
  in_flight_.emplace(command.call.value, InFlight{user, weight});
  inputs->push_back(std::move(command));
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
