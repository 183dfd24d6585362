#ifndef CORE_MIRROR_TABLESTORE_ROWS_GUARDED_WRITE_H_
#define CORE_MIRROR_TABLESTORE_ROWS_GUARDED_WRITE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/mirror/io.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// How rows under one partition key are written together.
enum class AtomicWrites : uint8_t {
  kBatch,        // one BatchWriteRow, executed completely or not at all
  kTransaction,  // a local transaction: start, write, commit
};

// Writes rows of the journal table under one condition, either all or none. This takes one request
// or a few, one at a time. Pure.
class GuardedWrite {
 public:
  enum class Result : uint8_t {
    kDone,     // all rows are written
    kRefused,  // no row is or will be written: the condition does not hold
    kUnknown,  // not known, or it may still happen: read the fence
    kFailed,   // no row is or will be written, for another reason: see problem()
  };

  GuardedWrite(AtomicWrites how, std::vector<ots::RowChange> rows, Duration deadline);

  // Start returns the first call. Ended returns the next call, or nothing when result() is set.
  // problem() is a text for people.
  std::optional<ots::Request> Start();
  std::optional<ots::Request> Ended(const ots::Outcome& outcome);
  std::optional<Result> result() const { return result_; }
  const std::string& problem() const { return problem_; }
  // Returns whether the service wrote only some of the rows, although it had to write all or none.
  // Then the result is kUnknown, and the journal may be corrupt.
  bool torn() const { return torn_; }
  // Returns the options of the call that was returned last.
  ots::CallOptions options() const;

 private:
  enum class Stage : uint8_t { kStart, kWrite, kCommit, kAbort };

  ots::Request WriteRows() const;
  std::optional<ots::Request> Finish(Result result, std::string problem);
  std::optional<ots::Request> Abort(Result result, std::string problem);

  const AtomicWrites how_;
  const std::vector<ots::RowChange> rows_;
  const Duration deadline_;
  Stage stage_ = Stage::kStart;
  std::string transaction_;
  std::optional<Result> result_;
  std::optional<Result> after_abort_;
  std::string problem_;
  bool torn_ = false;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_GUARDED_WRITE_H_
