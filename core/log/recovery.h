#ifndef CORE_LOG_RECOVERY_H_
#define CORE_LOG_RECOVERY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/log/block.h"
#include "core/log/log.h"
#include "core/log/log_start.h"
#include "core/log/request_queue.h"
#include "core/log/verdict.h"

namespace jfs::log {

// Lists the directory, reads every header, scans the segments that are not void from the newest
// back, and decides which batches count. Then it writes the last batches again, unchanged, if no
// watermark covers them.
//
// It writes nothing else. So a recovery can be interrupted and repeated. If it finds rot, the disk
// stays as it is until the caller appends to the log.
class Recovery::Impl {
 public:
  Impl(Options options, EntryId applied);
  RecoveryOutput Start();
  RecoveryOutput Step(const DiskCompletion& completion);

  bool finished_ok() const { return finished_ && status_.ok(); }
  const RecoveredLog& recovered() const { return recovered_; }
  LogStart TakeStart();

 private:
  // A file of the log, and what its first bytes say.
  struct File {
    std::string name;
    uint64_t bytes = 0;
    std::optional<uint64_t> named_epoch;   // of a segment's name
    std::optional<uint64_t> spare_number;  // of a spare's name
    std::optional<SegmentHeader> header;   // whole
    std::string header_error;
    bool header_beyond = false;  // checksum right, but a number is beyond kLargestNumber
    // Kind of block 1, if this file is the segment that its name or header says.
    BlockKind first_block = BlockKind::kAbsent;
    std::string head;  // first bytes, until the identity is known
  };
  // A part of a file that must be written again.
  struct Stretch {
    std::string file;
    uint64_t offset = 0;
    uint64_t end = 0;
  };
  enum class Phase { kList, kHeaders, kScan, kRewriteRead, kRewriteWrite };

  void OnList(const DiskCompletion& completion);
  void OnHeader(const DiskCompletion& completion);
  void OnChunk(const DiskCompletion& completion);
  void OnRewriteRead(const DiskCompletion& completion);

  void ReadNextHeader();
  void ReadNextChunk();
  void BeginScan();
  bool ReachedCut() const;
  void RewriteNext();

  // Classifies the files.
  absl::Status FindIdentity();
  void SortFiles();
  void SortFile(File& file);
  bool BeyondAllNumbers(const File& file);
  void AddToChain(ChainSegment segment, const File& file);
  void DropVoid();
  void AddMissing();
  bool Reusable(const File& file) const;

  // Returns the log's new base if the segments from `first` on are all that the state needs.
  std::optional<EntryId> FindBaseFrom(size_t first) const;
  void SkipSegmentsBefore(size_t first, EntryId base);

  // Builds the result.
  void Check();
  void ForgetUnfinishedStart();
  void ReplayStanding(const Verdict& verdict);
  void TakePositions(const Verdict& verdict);
  void CheckContiguous();
  void SortSegments(const Verdict& verdict);
  void PlanRewrites(const Verdict& verdict);
  void SetCorruption(std::string text);
  const ScannedBatch& At(const StandingBatch& where) const;

  void Finish(absl::Status status);

  Options options_;
  const EntryId applied_;
  std::optional<EntryId> raised_base_;  // if segments were skipped
  RequestQueue requests_;
  Phase phase_ = Phase::kList;
  bool started_ = false;
  bool finished_ = false;
  absl::Status status_;

  std::vector<File> files_;
  size_t current_ = 0;   // file whose header is read, then segment that is scanned, then stretch
  uint64_t offset_ = 0;  // of the next chunk
  bool stops_at_cuts_ = true;
  bool stopped_at_cut_ = false;  // the end of some segment was not read
  Incarnation incarnation_;
  bool had_log_ = false;  // some file shows that there was a log
  std::string beyond_;    // text about a file that was left out for its numbers; empty: none
  std::vector<ChainSegment> chain_;
  std::vector<uint64_t> chain_file_bytes_;
  std::vector<Stretch> rewrites_;

  RecoveredLog recovered_;
  LogStart start_;
};

}  // namespace jfs::log

#endif  // CORE_LOG_RECOVERY_H_
