#ifndef CORE_NS_TABLES_EVENT_LOG_H_
#define CORE_NS_TABLES_EVENT_LOG_H_

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/kv/view.h"
#include "core/ns/api/file_event.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// Consecutive events of one log entry. The key has the position of the last one.
struct EventRow {
  // No event lies between this packed position and the first of `events`.
  uint64_t previous = 0;
  uint64_t offset = 0;  // CountersRecord::event_bytes before this row
  uint64_t log_time_millis = 0;
  std::vector<FileEvent> events = {};  // not empty, and all with the same time
};

std::string EncodeRecord(const EventRow& row);
bool DecodeRecord(std::string_view bytes, EventRow* row);

// Answers ListEvents, without the offset. A status is a read error or a corrupt row.
absl::StatusOr<EventPage> ReadEvents(const kv::View& view, const CountersRecord& counters,
                                     NamespaceId ns, const ListEvents& query, PlantedBugs bugs);

// Records the recent changes of the tree for inotify. Its rows are replicated, but not mirrored.
// Each names its predecessor, so a reader notices any that is missing.
class EventLog {
 public:
  // Adds an event of the present command.
  void Add(FileEvent&& event);

  // Ends the command. If it was a mutation, its events get the position of *counters. Otherwise
  // nothing has happened, and they are dropped.
  void EndCommand(bool mutation, CountersRecord* counters, RowWriter* rows);

  // Writes the events so far. Call it at the end of each log entry.
  void Flush(CountersRecord* counters, RowWriter* rows);

  // Tells readers that the events up to the present position are unknown.
  void Restart(CountersRecord* counters, RowWriter* rows);

  // Removes some of the oldest rows, if they exceed a limit. A status is as for ReadEvents.
  absl::Status Trim(const kv::View& view, const CountersRecord& counters, uint64_t max_bytes,
                    uint64_t max_millis, RowWriter* rows);

  // Returns false only if there are no rows.
  bool may_have_rows() const { return !oldest_.empty() || unread_; }

 private:
  struct Oldest {
    std::string key;
    uint64_t hash = 0, offset = 0, log_time_millis = 0;
  };

  absl::Status ReadAhead(const kv::View& view);

  EventRow row_;
  size_t ended_ = 0;                            // events in row_ that have their position
  uint64_t row_bytes_ = 0, command_bytes_ = 0;  // as they are in memory
  std::deque<Oldest> oldest_;
  std::string read_through_;  // the last key that was in oldest_
  bool unread_ = true;        // rows may follow it
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_EVENT_LOG_H_
