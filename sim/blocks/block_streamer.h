#ifndef SIM_BLOCKS_BLOCK_STREAMER_H_
#define SIM_BLOCKS_BLOCK_STREAMER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "sim/blocks/data_server.h"
#include "sim/blocks/pipe.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// Writes one block, as Hadoop's DataStreamer does: if a server fails, it asks for a replacement,
// gets a new generation stamp, and sends again what was not acknowledged. With `fan_out` it writes
// to each server by itself, and gives up at the first error, as HBase does.
//
// Violates if an acknowledgement blames a server that no fault has struck, or if such a server
// closes the connection of a finished block first.
class BlockStreamer {
 public:
  struct Job {
    std::string holder;
    std::string stream = {};  // for the oracle; see NameAppender
    ns::InodeId file = 0;
    ns::Block block;
    blocks::BlockToken token;
    std::vector<std::string> servers;
    bool appends = false;
    bool fan_out = false;
    uint64_t bytes = 0;  // that the block is to have
    bool ends = true;    // it sends the last packet
    // If set, it writes slowly until this is false, and gives up only where Java does by default.
    std::function<bool()> keeps_open = nullptr;
  };

  // Servers that fail are added to *excluded.
  BlockStreamer(Site* site, Dice* dice, Job job, std::set<std::string>* excluded);

  // Aborted: a new block could not be begun, and has to be abandoned.
  absl::Status Run();
  // With its acknowledged bytes, and its newest stamp.
  const ns::Block& block() const { return job_.block; }

 private:
  // These set `bad_` when they fail.
  bool Connect(blocks::WriteStage stage, uint64_t new_stamp);
  bool AppendAsGo();
  bool Stream();
  bool Idle();
  bool Exchange(const std::vector<blocks::Packet>& packets);
  bool CheckAck(const absl::StatusOr<blocks::Ack>& ack, int64_t sequence);
  // Returns whether its block was deleted or recovered. Any server may then fail it.
  bool HasLostBlock() const;
  // Skips heartbeats.
  absl::StatusOr<blocks::Ack> AwaitPacketAck(Pipe* pipe);
  blocks::Packet NextPacket(uint64_t* offset, std::string* bytes);

  // Fails if the masters refuse, or if no server is left.
  absl::Status Recover(blocks::WriteStage stage);
  void CheckVisibleLength();
  void SendLateHeartbeat();
  absl::Status Replace();
  // Returns the id of a server, or an empty one.
  absl::StatusOr<std::string> AskForReplacement(const std::set<std::string>& failed);
  blocks::WriteOperation OperationOf(blocks::WriteStage stage, uint64_t new_stamp) const;
  Duration timeout() const;

  // These violate unless the server refuses.
  void ForgeOperation();
  void SkipBytes();

  Site* const site_;
  Dice* const dice_;
  Job job_;
  std::set<std::string>* const excluded_;
  const uint64_t base_;  // bytes that the block had
  uint64_t sent_;
  bool closing_ = false;  // the last packet was sent
  int64_t sequence_ = 0;
  std::string bad_;
  bool bad_restarts_ = false;

  std::vector<std::string> joined_;  // replacements that the masters do not know yet
  std::vector<std::unique_ptr<Pipe>> pipes_;
  Micros connected_;
  ContentOracle::Tick since_ = 0;  // the same moment
  uint64_t heartbeats_ = 0;        // since then
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_BLOCK_STREAMER_H_
