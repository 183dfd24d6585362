#ifndef CORE_NODE_FILE_LEASES_H_
#define CORE_NODE_FILE_LEASES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/ns/namespace.h"

// Remembers when each writer of an open file was last heard from. Only the leader has this memory,
// and loses it together with the leadership. It decides by its own monotonic clock whether a lease
// has expired. The decision travels in a command that names the lease. Apply only checks that the
// lease is still the same.
namespace jfs::node {

struct FileLeaseLimits {
  // This long after the last renewal, another client may take a file over.
  Duration soft = 60 * kSecond;
  // This long after the last renewal, the master closes the files itself.
  Duration hard = 20 * 60 * kSecond;
  // How many files are being released at a time, which bounds the rows of a log entry.
  uint64_t release_files = 500;
};

class FileLeases {
 public:
  explicit FileLeases(FileLeaseLimits limits, PlantedBugs bugs = {})
      : limits_(limits), bugs_(bugs) {}

  // Begins a term of leadership. The renewals at the previous leader are not known, so all leases
  // count as renewed now.
  void Begin(Micros now);

  // Renews the lease of a holder. Returns false and renews nothing while the release of the lease,
  // or a takeover, is proposed and undecided: it may still be applied. If that takeover fails, the
  // lease counts as renewed. A name without a lease is not remembered.
  bool Renew(const std::string& holder, Micros now);
  // Does the same for a call that may open a file. It also remembers a name without a lease for a
  // while: the last kMaxOpeners such names, each of at most kMaxNameBytes. Clients with longer
  // names are refused before this call.
  bool RenewOpener(const std::string& holder, Micros now);

  // Returns the lease's id if it is past its soft limit, 0 otherwise. The caller puts the id into
  // the command with number `call` (Calls::next_number). Until that command is decided, Renew
  // fails. A holder that tries to renew meanwhile is alive, and from then on the result is 0.
  ns::LeaseId Check(const ns::Namespace::LeaseInfo& lease, uint64_t call, Micros now);
  // Returns false if no lease at all can be past its soft limit. Cheap.
  bool AnyPastSoftLimit(Micros now) const { return now >= next_soft_; }

  // Returns the leases whose release must be proposed now: they are past the hard limit, and were
  // not proposed within the last few seconds. They have at most `release_files` files. The
  // others wait until these releases are decided. Without `may_release`, none is due.
  // `leases` are all leases of the state; holders of other leases are forgotten. It must reflect
  // all calls up to `decided`, which are refused or applied. The caller must add the result as the
  // calls from `next_call` on.
  std::vector<ns::ReleaseLease> Due(const std::vector<ns::Namespace::LeaseInfo>& leases,
                                    bool may_release, uint64_t decided, uint64_t next_call,
                                    Micros now);
  bool knows_nobody() const { return holders_.empty(); }
  // Returns when to call Due next.
  Micros next_look() const { return next_look_; }

  static constexpr size_t kMaxOpeners = 65536;
  static constexpr size_t kMaxNameBytes = 1024;

 private:
  struct Holder {
    Micros renewed;
    bool has_lease = false;  // as of the last look
    // The lease for which this term has proposed a release, or a call that takes a file over.
    // 0: none.
    ns::LeaseId releasing = 0;
    uint64_t last_call = 0;  // number of the last such call
    Micros propose_again;    // the release, if the lease still exists then
    bool takeover = false;   // only takeovers were proposed, which may be refused
    bool asked = false;      // tried to renew since, so it is alive: no further takeover
  };
  // Returns when the holder was last heard from, or the latest possible time if it is not in
  // holders_.
  Micros RenewedAt(std::string_view holder) const;

  FileLeaseLimits limits_;
  PlantedBugs bugs_;
  // A holder that is not in holders_ counts as heard from at this time. It is the start of the
  // leadership, and later the last call of Due, which has seen all leases of that time, or the last
  // renewal by such a holder.
  Micros all_known_at_;
  std::map<std::string, Holder, std::less<>> holders_;
  std::deque<std::string> openers_;  // had no lease when they called, oldest first
  Micros next_soft_ = kNever;        // no lease is past its soft limit before this time
  Micros next_look_;
  uint64_t last_release_ = 0;  // the number of its call
};

}  // namespace jfs::node

#endif  // CORE_NODE_FILE_LEASES_H_
