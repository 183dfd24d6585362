#ifndef SERVER_MASTER_RPC_WRITE_SHARES_H_
#define SERVER_MASTER_RPC_WRITE_SHARES_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/node_hash_map.h"

#include "core/node/io.h"
#include "core/node/write_weight.h"

namespace jfs::master {

using node::kWriteShare;

// Keeps each user's commands in flight within kWriteShare. The others wait here, in order.
class WriteShares {
 public:
  // Returns what the present state adds to the weight of a command.
  using ExtraWeight = std::function<uint64_t(const ns::Operation&)>;

  explicit WriteShares(ExtraWeight extra_weight) : extra_weight_(std::move(extra_weight)) {}

  // Appends the command to `inputs`, now or in a later call of OnReply.
  void Add(node::ClientCommand&& command, std::vector<node::Input>* inputs);
  // Call it for every reply of the node.
  void OnReply(node::CallHandle call, std::vector<node::Input>* inputs);
  // Drops those of the commands that wait here, and returns their replies.
  std::vector<node::ClientReply> Cancel(const node::CancelCommands& cancel);

 private:
  struct Share {
    uint64_t weight = 0;  // in flight
    std::deque<node::ClientCommand> waiting;
  };
  using Shares = absl::node_hash_map<std::string, Share>;
  struct InFlight {
    Shares::value_type* user;
    uint64_t weight;
  };

  void Pass(Shares::value_type* user, node::ClientCommand&& command,
            std::vector<node::Input>* inputs);

  const ExtraWeight extra_weight_;
  Shares shares_;                                      // of users with commands in flight
  absl::flat_hash_map<uint64_t, InFlight> in_flight_;  // by call
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_WRITE_SHARES_H_
