#ifndef CORE_TRASH_TRASH_EMPTIER_H_
#define CORE_TRASH_TRASH_EMPTIER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/time/time.h"

#include "core/base/event.h"
#include "core/base/planted_bug.h"
#include "core/kv/view.h"
#include "core/node/io.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

namespace jfs::trash {

// Empties the trash of all users, as a NameNode does. Clients move deleted files to
// /user/NAME/.Trash/Current, or to a *shared* trash: DIRECTORY/.Trash/NAME/Current. A *round*
// deletes the checkpoints in each trash that are old enough, and renames Current to a new
// checkpoint.
//
// This is a pure state machine. It makes one call at a time, like a client. It keeps nothing that
// another leader would need: a round that is cut short is begun again.
//
// The cluster time never goes back. If this master's clock is behind it, either may be wrong, so a
// checkpoint gets a name without a date. It is deleted once this object has known it for long
// enough in log time, or renamed like Current once the two agree again.
class TrashEmptier {
 public:
  struct Options {
    absl::Duration keep;            // a checkpoint is deleted once it is older
    absl::Duration round_interval;  // rounds begin at its multiples since 1970
    absl::TimeZone zone;            // of the names of checkpoints
    uint32_t page_entries = 1000;
    // Between this master's clock and the time of the cluster. With a clock that is ahead, a round
    // would delete too early. With one that is behind, the next leader would, because the names
    // are too old.
    absl::Duration most_clock_error = absl::Seconds(30);
    PlantedBugs bugs;
    bool snapshot_trash = false;  // like zones, snapshottable directories have a shared trash
  };

  // To be made as a superuser.
  struct Call {
    ns::NamespaceId ns = 0;
    std::variant<ns::Query, ns::Operation> request;
    bool changes_tree = false;  // the others need no audit line
  };

  // The first round is due at the next multiple of the interval. REQUIRES: both durations are
  // positive.
  TrashEmptier(Options options, absl::Time now);

  // Takes the interval of the cluster, which may be longer than Options::keep.
  void KeepAtLeast(absl::Duration keep) { least_keep_ = keep; }

  // In the functions below, `now` is the time by this master's clock.

  // Begins a round if one is due, and returns its first call. Call this now and then, while this
  // master serves.
  std::optional<Call> Tick(absl::Time now, const std::vector<ns::NamespaceId>& namespaces);
  // Takes the answer to the last call, and returns the next call, if there is one. `rows` is this
  // master's state, or null if it has none. After a failure, the round is tried again soon.
  std::optional<Call> OnReply(absl::Time now, const node::ClientReply& reply, const kv::View* rows);

  // Returns what has happened since the last call, for the log.
  std::vector<Event> TakeEvents();

 private:
  struct Step {
    enum class Kind : uint8_t {
      kAskTime,
      kListUsers,
      kListSnapshottable,
      kListZones,
      kListShared,
      kListTrash,
      kDelete,
      kCheckpoint
    };
    Kind kind = Kind::kAskTime;
    ns::NamespaceId ns = 0;
    std::string path = {};
    std::string after = {};     // where a listing goes on, or the name that becomes a checkpoint
    uint32_t attempt = 0;       // to find a free name for a checkpoint
    ns::InodeId last_zone = 0;  // where their listing goes on
  };

  absl::Time FindNextRound(absl::Time now) const;
  std::optional<Call> CallNext(absl::Time now);
  // Returns false if the round must end.
  bool Take(Step step, const node::ClientReply& reply);
  bool CheckClock(absl::Time now, absl::Time agreed, bool begins);
  void TakeListing(const Step& step, const ns::Listing& listing);
  bool HasExpired(const ns::FileStatus& checkpoint);
  void TakeRefusal(Step step, const ns::Reply& reply);

  const Options options_;
  absl::Duration least_keep_;
  absl::Time due_;
  absl::Time agreed_;          // at the beginning of this round; it decides what is old
  bool clock_behind_ = false;  // in this round
  absl::Time cluster_time_;    // at the last reply
  absl::Duration log_time_;    // likewise
  // The log time at which each checkpoint was first listed, while the clock is behind.
  std::map<ns::InodeId, absl::Duration> listed_, listed_before_;
  std::vector<Step> steps_;  // the last one is under way; empty: there is no round
  uint64_t deleted_ = 0, made_ = 0, refused_ = 0;  // in this round
  std::vector<Event> events_;
};

}  // namespace jfs::trash

#endif  // CORE_TRASH_TRASH_EMPTIER_H_
