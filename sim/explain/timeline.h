#ifndef SIM_EXPLAIN_TIMELINE_H_
#define SIM_EXPLAIN_TIMELINE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace jfs::sim {

// What has happened in a run, for people. Recording it changes nothing in the run.
class Timeline {
 public:
  enum class Kind : uint8_t {
    // Details. Only the newest ones are kept.
    kNote,
    kMessage,  // it arrives
    kDisk,
    kCommit,
    // All of these are kept.
    kFault,
    kCall,  // one of the few in a shrunk run
    kLeads,
    kFollows,  // a master has started, or leads no more
    kDown,
  };

  struct Row {
    Micros at;
    Kind kind = Kind::kNote;
    std::string lane;  // where it happened, for example "n2"; empty: everywhere
    std::string text;
    // Of a message: the sender's lane, and newest() at the time when it left.
    std::string from;
    uint64_t sent = 0;
    uint64_t number = 0;  // set by Add; from 1
  };

  explicit Timeline(size_t most_details) : most_details_(most_details) {}

  void Add(Row row);
  // Returns the number of the last row, or 0.
  uint64_t newest() const { return newest_; }
  // Returns the rows that are kept, oldest first.
  std::vector<Row> ListRows() const;

 private:
  size_t most_details_;
  uint64_t newest_ = 0;
  std::deque<Row> details_;
  std::vector<Row> outline_;
};

// Returns a line of a trace, with its newline.
std::string FormatTraceLine(Micros at, std::string_view who, std::string_view text);

}  // namespace jfs::sim

#endif  // SIM_EXPLAIN_TIMELINE_H_
