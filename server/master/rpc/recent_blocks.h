#ifndef SERVER_MASTER_RPC_RECENT_BLOCKS_H_
#define SERVER_MASTER_RPC_RECENT_BLOCKS_H_

#include <cstddef>
#include <vector>

#include "core/ns/api/reply.h"

namespace jfs::master {

// The files of the blocks that readers have located lately. Java's reportBadBlocks names a block
// without its token, and the namespace finds a block only through its file.
class RecentBlocks {
 public:
  static constexpr size_t kSlots = 1 << 16;

  void Note(const ns::BlockLocations& file) {
    for (const ns::Block& block : file.blocks) slots_[block.id % kSlots] = {block.id, file.file_id};
  }
  // Returns 0 if the block is unknown, or another one has taken its slot.
  ns::InodeId FileOf(ns::BlockId block) const {
    const Slot& slot = slots_[block % kSlots];
    return slot.block == block ? slot.file : 0;
  }

 private:
  struct Slot {
    ns::BlockId block = 0;
    ns::InodeId file = 0;
  };
  std::vector<Slot> slots_ = std::vector<Slot>(kSlots);
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_RECENT_BLOCKS_H_
