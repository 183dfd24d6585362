#ifndef SIM_BLOCKS_CONTENT_READER_H_
#define SIM_BLOCKS_CONTENT_READER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/blocks/data_server.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// A client that reads blocks, also open ones, as Hadoop's DFSInputStream does, on the calling
// thread. Meanwhile their files can be changed or deleted. Violates if it gets too few or wrong
// bytes, or misses bytes that the file still has.
class ContentReader {
 public:
  // `number` is unique in the run. For `grace` after it
  // has located a block, the block must be readable even if it was deleted.
  ContentReader(Site* site, uint64_t number, Duration grace)
      : site_(site),
        number_(number),
        grace_(grace),
        dice_(site->world, DecisionKey::Of(5500, number)) {}

  // `own_files` is as for ContentPath.
  void ReadSomething(uint64_t call, uint64_t own_files);

 private:
  // Returns nothing if the client fails with an error.
  std::optional<uint64_t> AskLength(const std::vector<std::string>& servers, bool growing);
  // Checks at the end of the grace that the located objects still exist. Few reads come so late.
  void WatchObjects() const;
  void Read(const std::string& server, uint64_t bytes);
  void CheckGone(const absl::Status& error, uint64_t bytes) const;

  Site* const site_;
  const uint64_t number_;
  const Duration grace_;
  Dice dice_;
  ContentOracle::Tick start_ = 0;
  Micros started_;  // the same moment
  ns::Block block_;
  blocks::BlockToken token_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CONTENT_READER_H_
