#ifndef SIM_BLOCKS_CONTENT_WRITER_H_
#define SIM_BLOCKS_CONTENT_WRITER_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "sim/blocks/block_streamer.h"
#include "sim/blocks/data_server.h"
#include "sim/world/dice.h"

namespace jfs::sim {

inline constexpr int kContentWriters = 5;

// Returns the path of a file that may have contents. All clients use the same names, so that files
// are moved, joined, read and deleted. If `own_files` writers have a file each, it is mostly one of
// those.
std::string ContentPath(Dice* dice, uint64_t own_files);

// A client that writes files with contents, on the calling thread. It never renews a lease, and
// often falls silent in the middle of a file.
class ContentWriter {
 public:
  // `number` is unique in the run.
  ContentWriter(Site* site, uint64_t number)
      : site_(site), number_(number), dice_(site->world, DecisionKey::Of(5400, number)) {}

  // Creates, appends to, truncates, joins or recovers one file. With `own_file` it comes back to
  // the same one again and again. Then data servers often have old replicas of its last block.
  void DoSomething(uint64_t call, bool own_file);

  // ---- The steps of a writer. After an error, the file is left as it is. ----

  absl::Status Create(const std::string& path, uint32_t replication);
  absl::Status Append(const std::string& path, bool new_block);
  absl::Status AddBlock();
  // Fills the last block up to `bytes`. Aborted: the block has been abandoned.
  absl::Status Fill(uint64_t bytes, bool ends, bool fan_out);
  void KeepOpenWhile(std::function<bool()> condition) { job_.keeps_open = std::move(condition); }
  // Violates if the masters do not know a block whose end was acknowledged.
  absl::Status Complete();
  const BlockStreamer::Job& job() const { return job_; }

 private:
  absl::Status GrowLikeALog(const std::string& path);
  bool Exists(const std::string& path) const;
  absl::Status WriteFile(const std::string& path, bool appends, bool own_file);
  bool LosesRenewals() const;
  absl::Status AppendAgain();
  absl::Status FillSomehow(bool own_file);
  void StrikePipeline();
  void Begin(const std::string& path);
  absl::Status Reopen(bool new_block);
  void Adopt(const MasterGroup::Answer& answer, const ns::Block& block);
  void CheckStored(const absl::StatusOr<MasterGroup::Answer>& answer) const;

  Site* const site_;
  const uint64_t number_;
  Dice dice_;
  uint64_t files_ = 0;
  bool left_open_ = false;
  std::string path_;
  BlockStreamer::Job job_;
  std::optional<ns::Block> before_, last_;  // the file's last two blocks, as far as they are known
  bool unreachable_ = false;                // the masters gave no address for a server of the block
  bool stored_ = false;                     // the end of the last block was acknowledged
  std::set<std::string> excluded_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CONTENT_WRITER_H_
