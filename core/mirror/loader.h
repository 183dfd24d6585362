#ifndef CORE_MIRROR_LOADER_H_
#define CORE_MIRROR_LOADER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/event.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/destination.h"
#include "core/mirror/fence.h"
#include "core/mirror/io.h"
#include "core/mirror/journal.h"

// The leader's part in a recovery. The loader seals a mirror, and reads it in chunks up to the
// position where it was sealed (docs/internals/formats/mirror.md). First come the rows below the
// journal, then the changes in the journal after the checkpoint. So a key may come several times;
// the last value counts.
namespace jfs::mirror {

inline constexpr char kUnsecuredMaster[] =
    "the original cluster requires Kerberos, and this master would serve its data to everybody. "
    "Configure Kerberos, or set hadoop.security.authentication=simple to accept that";

struct LoadLimits {
  // Only for a mirror in a bucket. A clone loads a living mirror, and writes nothing. Once it is
  // loaded, its loader goes on reading the fence, and fails when retention has passed it.
  RecoveryTarget target;
  bool clone = false;
  bool refuses_secured = false;  // it would serve the data of a secured cluster to everybody
  uint32_t tables_at_once = 4, slots_at_once = 32;  // are read ahead

  // The loader reads the fence every `look_interval`, and seals it after it has not changed for
  // `quiet_time`. If two reads are more than a third of `quiet_time` apart, the wait starts again.
  Duration quiet_time = 30 * kSecond;
  Duration look_interval = 3 * kSecond;
  uint64_t chunk_bytes = 256 << 10;  // of keys and values in one chunk
  uint32_t chunk_rows = 4096;
  // How many chunks may be given out before the replicated cursor shows that they are loaded.
  uint32_t chunks_ahead = 8;
  // Of the data table: how many pages may be under way or wait, and the rows in one of them.
  uint32_t pages_at_once = 8;
  uint32_t page_rows = 5000;
  // The memory for rows that are sorted together (data_reader.h). A window ends with the page that
  // exceeds it. There are two windows at a time.
  uint64_t window_bytes = 32 << 20;
  // Proposals may be lost. Something that was given out to be replicated is given out again after
  // this time without progress.
  Duration give_again = 10 * kSecond;
  uint64_t max_run_bytes = kMaxRunBytes;  // of an unpacked journal run
  Duration retry_first = kSecond;
  Duration retry_longest = 30 * kSecond;
  Duration call_deadline = 30 * kSecond;
};

struct LoadedRow {
  std::string key;
  std::optional<std::string> value;  // unset: delete the row
  friend bool operator==(const LoadedRow&, const LoadedRow&) = default;
};

// A piece of the mirror. Apply it only if the replicated cursor is `from`, and then set the cursor
// to `to`. Only the loader needs to understand the bytes of a cursor. It is empty at the beginning,
// and Loader::kEnd after the last chunk.
struct Chunk {
  std::string from, to;
  std::vector<LoadedRow> rows;
};

struct LoadOutput {
  std::vector<Call> calls;
  std::vector<Event> events;
  // The fence of the sealed mirror. Replicate it before anything is loaded. Its CopyEnd is that
  // of LoadLimits::target. For a clone, its state is kOpen.
  std::optional<Fence> sealed;
  std::vector<Chunk> chunks;  // to be proposed in this order
  // Why the recovery has failed for good: there is no mirror, the mirror is corrupt, or another
  // cluster has claimed it meanwhile. Set in every output from then on. An instance that cannot be
  // reached is not a failure.
  std::optional<std::string> failed;
  Micros next_deadline = kNever;
};

enum class LoadPhase : uint8_t {
  kLooking,  // reads the fence
  kWaiting,  // waits for a living writer to stop
  kSealing,
  kLoadingData,
  kLoadingJournal,
  kLoaded,  // the cursor is at the end
  kFailed,
};

struct LoadStatus {
  LoadPhase phase = LoadPhase::kLooking;
  std::string waiting_for;     // kWaiting: the cluster that still writes the mirror
  bool waits_for_log = false;  // kWaiting: the journal is the log of that cluster
  std::string problem;         // of the last call that failed
  std::string failure;         // kFailed: LoadOutput::failed
  uint64_t rows = 0;           // given out by this loader
};

class Loader {
 public:
  static constexpr char kEnd[] = "end";

  // `cluster`: this cluster's id as text, for messages. `sealed`: the fence that an earlier leader
  // of this recovery has replicated, if any. Only the parts
  // that a recovery replicates matter.
  Loader(const Destination& destination, LoadLimits limits, std::string cluster,
         std::optional<Fence> sealed, PlantedBugs bugs);
  ~Loader();
  Loader(const Loader&) = delete;
  Loader& operator=(const Loader&) = delete;

  // Performs one step. Call it when calls have ended, the cursor has moved, or the deadline has
  // passed. `cursor` is the replicated cursor. `sealed_replicated`: the fence from
  // LoadOutput::sealed, or from the constructor, has been applied. REQUIRES: when the loader was
  // created, all proposals of earlier leaders were applied or lost.
  //
  // After everything is read, the loader reads the fence once more, and only then gives out the
  // last chunk. The fence must be as it was sealed. This proves that no cluster has written to the
  // mirror meanwhile.
  [[nodiscard]] LoadOutput Step(Micros now, const std::string& cursor, bool sealed_replicated,
                                std::span<const CallEnded> ended);
  LoadStatus status() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_LOADER_H_
