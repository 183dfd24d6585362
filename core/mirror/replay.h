#ifndef CORE_MIRROR_REPLAY_H_
#define CORE_MIRROR_REPLAY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/mirror/chunk_builder.h"
#include "core/mirror/fence.h"
#include "core/mirror/loader.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

// In the journal, after all rows below it.
struct JournalPlace {
  // Where the store has the current run.
  uint64_t run = 0;
  // Every mutation up to sequence `done` is loaded. `chain` is the chain over the outbox rows up to
  // there. Earlier leaders have verified it from the checkpoint on, so it is not computed again.
  uint64_t done = 0;
  uint64_t chain = 0;
  // How many changes of the outbox row after `done` are loaded already.
  uint64_t changes = 0;

  std::string Encode() const;
  static std::optional<JournalPlace> Decode(std::string_view cursor);
  friend bool operator==(const JournalPlace&, const JournalPlace&) = default;
};

// Replays the journal from a place to the fence's last sequence. It checks each outbox row against
// the previous one, and cuts the new values of the rows into chunks. All errors are DataLoss.
class Replay {
 public:
  struct Run {
    std::string name;               // for messages
    std::vector<std::string> rows;  // encoded
    uint64_t last = 0;              // the sequence with which they must end
    uint64_t next = 0;              // JournalPlace::run after this run
  };

  Replay(const LoadLimits& limits, const Fence& sealed, const JournalPlace& from, PlantedBugs bugs);

  // Returns whether Take has nothing to give without the run at place().
  bool needs_run() const;
  // REQUIRES: needs_run().
  absl::Status Add(Run run);
  // Returns the next complete chunk, if the runs so far suffice for one.
  absl::StatusOr<std::optional<Chunk>> Take();

  // Returns whether everything up to the fence's last sequence was verified and taken.
  bool finished() const { return finished_ && builder_.ready() == 0; }
  const JournalPlace& place() const { return place_; }

 private:
  absl::Status NextOutboxRow();
  // Checks an outbox row against what came before and, at the end, against the fence.
  absl::Status Verify(std::string_view bytes, const outbox::OutboxRow& row) const;
  absl::Status Finish();
  void GiveOutChanges();

  const Fence sealed_;
  const PlantedBugs bugs_;

  Run run_;
  size_t next_row_ = 0;                       // of `run_`
  std::optional<outbox::OutboxRow> current_;  // being given out
  uint64_t current_chain_ = 0;                // after it
  JournalPlace place_;
  ChunkBuilder builder_;
  bool finished_ = false;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_REPLAY_H_
