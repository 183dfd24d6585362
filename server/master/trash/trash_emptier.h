#ifndef SERVER_MASTER_TRASH_TRASH_EMPTIER_H_
#define SERVER_MASTER_TRASH_TRASH_EMPTIER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/time/time.h"

#include "core/base/event.h"
#include "core/ns/reply.h"
#include "core/ns/request.h"

namespace jfs::master {

// Empties the trash of all users, as a NameNode does. Clients move deleted files to
// /user/NAME/.Trash/Current. A *round* deletes the checkpoints in each trash that are old enough,
// and renames Current to a new checkpoint.
//
// This is a pure state machine. It makes one call at a time, like a client. It keeps nothing that
// another leader would need: a round that is cut short is begun again.
class TrashEmptier {
 public:
  struct Options {
    absl::Duration keep;            // a checkpoint is deleted once it is older
    absl::Duration round_interval;  // rounds begin at its multiples since 1970
    absl::TimeZone zone;            // of the names of checkpoints
    uint32_t page_entries = 1000;
  };

  // Asks for the time that the masters agree on. Answer with OnTime.
  struct AskTime {};
  struct Call {
    ns::NamespaceId ns = 0;
    // Make the others as a superuser, and answer with OnReply.
    std::variant<AskTime, ns::Query, ns::Operation> request;
  };

  // The first round is due at the next multiple of the interval. REQUIRES: both durations are
  // positive.
  TrashEmptier(Options options, absl::Time now);

  // In the functions below, `now` is the time by this master's clock.

  // Begins a round if one is due, and returns its first call. Call this now and then, while this
  // master serves.
  std::optional<Call> Tick(absl::Time now, const std::vector<ns::NamespaceId>& namespaces);
  // These take the answer to the last call, and return the next call, if there is one.
  std::optional<Call> OnTime(absl::Time now, absl::Time agreed);
  std::optional<Call> OnReply(absl::Time now, const ns::Reply& reply);
  // The masters are short of disk space, and have refused the last call. They still delete.
  std::optional<Call> OnNoSpace(absl::Time now);
  // The last call got no answer from the namespace. The round ends, and is tried again soon.
  void OnFailure(absl::Time now);

  // Returns what has happened since the last call, for the log.
  std::vector<Event> TakeEvents();

 private:
  struct Step {
    enum class Kind : uint8_t { kAskTime, kListUsers, kListTrash, kDelete, kCheckpoint };
    Kind kind = Kind::kAskTime;
    ns::NamespaceId ns = 0;
    std::string path = {};
    std::string after = {};  // where a listing goes on
    uint32_t attempt = 0;    // to find a free name for a checkpoint
  };

  absl::Time FindNextRound(absl::Time now) const;
  std::optional<Call> CallNext(absl::Time now);
  void TakeListing(const Step& step, const ns::Listing& listing);
  void TakeRefusal(Step step, const ns::Reply& reply);

  const Options options_;
  absl::Time due_;
  absl::Time agreed_;        // at the beginning of this round; it decides what is old
  std::vector<Step> steps_;  // the last one is under way; empty: there is no round
  uint64_t deleted_ = 0, made_ = 0, refused_ = 0;  // in this round
  std::vector<Event> events_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_TRASH_TRASH_EMPTIER_H_
