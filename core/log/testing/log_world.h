#ifndef CORE_LOG_TESTING_LOG_WORLD_H_
#define CORE_LOG_TESTING_LOG_WORLD_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/log/log.h"
#include "core/log/testing/memory_disk.h"
#include "core/log/testing/oracle.h"

namespace jfs::log {

// One log on one disk in memory, checked by an oracle. The crash and rot tests are written with
// these functions.
class LogWorld {
 public:
  explicit LogWorld(Options options) : options_(options), disk_(options.block_bytes) {}

  // Returns options that are small enough to try every case: segments of 4 KiB in blocks of
  // 512 bytes.
  static Options TinyOptions();

  // Runs a recovery to its end, and lets the oracle check the result. Returns what is wrong, or an
  // empty string.
  std::string Recover();
  // Starts a recovery and lets `steps` requests complete. Returns true if it is over by then. It is
  // then checked as in Recover, and `wrong` says what is wrong.
  bool RecoverFor(uint64_t steps, std::string* wrong);
  // Recovers a copy of the disk, and changes nothing here.
  RecoveredLog Peek(absl::Status* status) const;

  // Appends `batch` to the log. Sets its token.
  void Append(Batch batch);
  // Appends `count` entries of `bytes` bytes, and a hard state that names the token.
  void AppendEntries(uint64_t count, size_t bytes);
  void Truncate(uint64_t from, uint64_t count, size_t bytes);
  void Reset(EntryId to);
  void Compact(uint64_t through);
  void Idle();
  void ReadAll();

  // Completes request number `i` of those under way.
  void Complete(size_t i = 0);
  // Gives the log a completion that the test has made.
  void Deliver(const DiskCompletion& completion);
  void CompleteAll();
  void CompleteAtRandom(Random& random);
  // Ends the process. The test decides what happens to the requests under way.
  void Kill();

  // Writes three segments with batches, and one that is made ahead, all of it durable. Then calls
  // Kill. REQUIRES: recovered, TinyOptions.
  void FillSegmentsAndKill();

  // Does one random thing: append, truncate, reset, compact, idle, read or complete a request.
  void RandomStep(Random& random);

  MemoryDisk& disk() { return disk_; }
  LogOracle& oracle() { return oracle_; }
  Options& options() { return options_; }
  Log* log() { return log_.get(); }
  const RecoveredLog& recovered() const { return recovered_; }
  // Returns a text for each read that gave wrong entries or met corruption.
  const std::vector<std::string>& read_errors() const { return read_errors_; }

 private:
  void Take(LogOutput out);
  std::string Finish(const RecoveryOutput& out);

  Options options_;
  MemoryDisk disk_;
  LogOracle oracle_;
  std::unique_ptr<Recovery> recovery_;
  RecoveryOutput recovery_output_;
  RecoveredLog recovered_;
  std::unique_ptr<Log> log_;
  uint64_t next_token_ = 1;
  uint64_t term_ = 1;
  std::vector<std::string> read_errors_;
};

}  // namespace jfs::log

#endif  // CORE_LOG_TESTING_LOG_WORLD_H_
