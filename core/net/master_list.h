#ifndef CORE_NET_MASTER_LIST_H_
#define CORE_NET_MASTER_LIST_H_

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/net/host_port.h"

namespace jfs::net {

// The client addresses of a cluster whose set of masters was changed. Masters announce them to
// clients (docs/internals/formats/jindo-protocol.md, "Announcements").
struct MasterSet {
  uint64_t cluster = 0;
  uint64_t revision = 0;  // 0: nothing is announced
  std::vector<HostPort> members = {};
  std::vector<HostPort> removed = {};  // the latest ones

  std::string Encode() const;
  // Takes any text. Returns nothing unless it has a revision and a member.
  static std::optional<MasterSet> Decode(std::string_view text);
  friend bool operator==(const MasterSet&, const MasterSet&) = default;
};

// The masters as one process knows them: the configured addresses, and the newest announcement.
// Thread-safe.
class MasterList {
 public:
  explicit MasterList(std::vector<HostPort> configured) : configured_(std::move(configured)) {}

  // Takes a newer set of the known cluster. A set of another cluster, as after a restore, counts
  // only if its sender has `served` a call. That includes the empty set of a cluster that announces
  // nothing, which leaves the configured addresses.
  void Learn(MasterSet set, bool served);
  MasterSet learned() const;
  // Takes the set of the block store's owner, even over a higher revision, which a copy of its
  // disks may have reached. The members stay among the addresses, like removed ones, until the next
  // call. So a rehearsal cannot make a data server forget production.
  void Confirm(MasterSet set);
  MasterSet confirmed() const;
  // Returns learned(), with the confirmed members added.
  MasterSet remembered() const;
  // Returns learned().revision. It takes no lock.
  uint64_t revision() const { return revision_; }

  const std::vector<HostPort>& configured() const { return configured_; }

  void NoteLeader(const HostPort& address);
  // Returns what was noted last, unless it has been removed or is avoided.
  std::optional<HostPort> leader() const;
  // Treats exactly these addresses like removed ones, because another cluster leads there.
  void Avoid(std::vector<HostPort> addresses);
  // Returns where to look for the leader: where it was last, the learned members, and the other
  // configured addresses. Those that were removed come only `with_removed`. Never empty, unless
  // nothing is configured.
  std::vector<HostPort> addresses(bool with_removed = false) const;

 private:
  const std::vector<HostPort> configured_;
  mutable std::mutex mutex_;  // guards the next four
  MasterSet learned_, confirmed_;
  std::vector<HostPort> avoided_;
  std::optional<HostPort> leader_;
  std::atomic<uint64_t> revision_ = 0;
};

// Returns "host:port,host:port", as ParseAddresses takes it.
std::string JoinAddresses(const std::vector<HostPort>& addresses);

}  // namespace jfs::net

#endif  // CORE_NET_MASTER_LIST_H_
