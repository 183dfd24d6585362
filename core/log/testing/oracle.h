#ifndef CORE_LOG_TESTING_ORACLE_H_
#define CORE_LOG_TESTING_ORACLE_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/log/log.h"

namespace jfs::log {

// Knows what a log was given and what it has acknowledged, and checks what a recovery reports. It
// is slow and simple: it keeps the whole contents after every batch.
class LogOracle {
 public:
  // Records that `batch` was given to the log.
  void Submitted(const Batch& batch);
  void Acknowledged(uint64_t token);
  void Compacted(EntryId base);

  // Returns what is wrong with the result of a recovery, or an empty string.
  //
  // Without corruption, it must have exactly the contents after some batch: the last acknowledged
  // one or a later one. With corruption, it must have the contents after some batch, or a beginning
  // of them, and a hard state that was once submitted.
  std::string Check(const RecoveredLog& recovered) const;
  // Continues from this result. REQUIRES: Check found nothing wrong with it. Batches that it does
  // not include never happened.
  void Accept(const RecoveredLog& recovered);

  // Returns true if the recovered contents include everything that was acknowledged.
  bool HoldsAcknowledged(const RecoveredLog& recovered) const;
  uint64_t acknowledged() const { return acknowledged_; }
  uint64_t next_index() const { return states_.back().next_index; }
  uint64_t base_index() const { return compacted_.rbegin()->first; }
  uint64_t term_of(uint64_t index) const;

 private:
  struct State {
    uint64_t token = 0;
    std::string hard_state;
    EntryId reset;  // the last one; there are no entries up to it
    std::map<uint64_t, LogEntry> entries;
    uint64_t next_index = 1;
  };

  // Returns true if the recovered contents are those of `state`. If `shortened`, a beginning of
  // them is enough.
  bool Matches(const State& state, const RecoveredLog& recovered, bool shortened) const;
  const State* Find(const RecoveredLog& recovered, uint64_t least, bool shortened) const;

  // States before the last Accept. Rot can take the log back to one of them.
  std::vector<State> history_;
  std::vector<State> states_ = std::vector<State>(1);
  uint64_t acknowledged_ = 0;                          // index into states_
  std::map<uint64_t, uint64_t> compacted_ = {{0, 0}};  // bases named since: index to term
  std::map<uint64_t, uint64_t> ever_compacted_ = {{0, 0}};
};

}  // namespace jfs::log

#endif  // CORE_LOG_TESTING_ORACLE_H_
