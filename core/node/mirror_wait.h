#ifndef CORE_NODE_MIRROR_WAIT_H_
#define CORE_NODE_MIRROR_WAIT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/node/io.h"

namespace jfs::node {

// Holds replies until the mirror has the state that they reveal (MirrorConfig::wait), so that the
// loss of all masters loses nothing that a client has seen. This includes the replies to reads.
//
// If the mirror is late, clients are asked to retry. A retried write gets its cached reply, which
// is held again.
class MirrorWait {
 public:
  explicit MirrorWait(PlantedBugs bugs) : bugs_(bugs) {}

  // The mirror is late if it has not reached the state of so long ago, and then until it has all
  // calls that were admitted.
  static constexpr Duration kTimeout = 5 * kSecond;

  // The answer to this call does not wait: it is about the mirror itself.
  void Exempt(CallHandle call) { exempt_.insert(call); }

  struct Progress {
    bool leads = false;     // if not, nothing can wait here: all must be tried again
    uint64_t last = 0;      // the sequence of the state
    uint64_t mirrored = 0;  // the mirror has everything up to this sequence
    std::string problem;    // why it does not have more, or empty
    // The journal is the log. Then a remembered answer waits for `last`, too: it also tells a
    // writer that this master has heard of it, which counts only if this master still leads.
    bool is_log = false;
  };
  // Ends a step: keeps back the answers in `out` that are newer than the mirror, and adds those
  // that may leave now.
  void EndStep(Micros now, const Progress& progress, Output* out);

  // Returns whether new calls should be refused.
  bool late() const { return late_; }
  // Returns the refusal of a call while late().
  ClientReply Refusal(CallHandle call) const;
  size_t waiting() const { return held_.size(); }
  Micros next_deadline() const;

 private:
  const PlantedBugs bugs_;
  std::multimap<uint64_t, ClientReply> held_;  // by the sequence that they wait for
  std::set<CallHandle> exempt_;
  // The mirror was behind this sequence at this time, or the state was here.
  uint64_t mark_ = 0;
  Micros marked_at_;
  bool behind_ = false;
  bool late_ = false;
  bool draining_ = false;  // it stays late until it has reached `mark_`
  std::string problem_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_MIRROR_WAIT_H_
