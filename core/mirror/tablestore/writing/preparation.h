#ifndef CORE_MIRROR_TABLESTORE_WRITING_PREPARATION_H_
#define CORE_MIRROR_TABLESTORE_WRITING_PREPARATION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/mirror/tablestore/rows/guarded_write.h"
#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"

namespace jfs::mirror {

// Prepares an instance of Tablestore before anything is written to a mirror in it. Creates missing
// tables, and refuses tables with other columns. Tries out in a partition of its own how rows can
// be written atomically. One call at a time.
//
// Requests that arrive late do no harm. A late CreateTable finds an existing table. The rows of a
// trial are in a partition that only this trial reads.
class Preparation {
 public:
  enum class Result : uint8_t {
    kReady,    // how() says how rows are written together
    kFailed,   // a call has failed, see problem(): start again later
    kRefused,  // this instance cannot hold the mirror, see problem()
  };

  // `copy`: the one to be written. `may_create`: create missing tables; otherwise a missing table
  // means that the mirror is gone. `trial` and `number` together name the trial, and must be
  // unique.
  Preparation(uint64_t copy, bool may_create, std::string trial, uint64_t number);

  // These work as in GuardedWrite.
  ots::Request Start();
  std::optional<ots::Request> Ended(const ots::Outcome& outcome);
  // Returns whether the call returned last may be repeated if its outcome is unknown.
  bool repeatable() const;
  std::optional<Result> result() const { return result_; }
  AtomicWrites how() const { return how_; }
  const std::string& problem() const { return problem_; }

 private:
  enum class Stage : uint8_t {
    kList,
    kDescribe,
    kCreate,
    kTryBatch,
    kReadBatch,
    kCleanUp,
    kTryTransaction,
    kAbort,
  };

  std::optional<ots::Request> Finish(Result result, std::string problem);
  std::optional<ots::Request> Listed(const std::string& body);
  // Checks or creates the next table. After the last one, begins the trial.
  std::optional<ots::Request> NextTable();
  std::optional<ots::Request> Described(const ots::Outcome& outcome);
  std::optional<ots::Request> BatchTried(const ots::Outcome& outcome);
  std::optional<ots::Request> BatchRead(const ots::Outcome& outcome);
  ots::Request TryTransaction();
  ots::PrimaryKey TrialKey(bool held_back) const;

  const bool may_create_;
  const std::string trial_;
  const uint64_t number_;
  Stage stage_ = Stage::kList;
  const std::vector<ots::TableDefinition> tables_;
  std::vector<std::string> existing_;
  size_t next_table_ = 0;
  AtomicWrites how_ = AtomicWrites::kBatch;
  std::optional<Result> result_;
  std::string problem_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_PREPARATION_H_
