#ifndef CORE_DATA_NODE_LEADER_CHOOSER_H_
#define CORE_DATA_NODE_LEADER_CHOOSER_H_

#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/data_node/context/context.h"
#include "core/net/master_list.h"

namespace jfs::blocks {

// Masters that are reached at the addresses of a net::MasterList.
class LeaderClient : public Masters {
 public:
  // HDFS clients wait 65 s for the end of a block, and storing it takes a part of that.
  static constexpr Duration kCallTimeout = 30 * kSecond;

  struct Leader {
    net::HostPort address;
    net::MasterSet announced;
  };
  // For MasterSelector::Options::retry_timeout. A replaced cluster with a synchronous mirror asks
  // for retries as long as it cannot reach that mirror, so it can be neither ranked nor waited for.
  static constexpr Duration kRetryTimeout = 5 * kSecond;

  // Returns who has answered the last successful call.
  virtual std::optional<Leader> last_leader() = 0;
  // Returns a client that calls only this address, and neither reads nor changes the list.
  virtual std::unique_ptr<LeaderClient> PinnedTo(const net::HostPort& address,
                                                 Duration timeout) = 0;
};

// The addresses that a data server knows can lead to several clusters: a replaced one whose power
// has returned, or a rehearsal. This keeps the server with the one that Volumes::Examine ranks
// highest.
class LeaderChooser {
 public:
  // `list` is that of `client`. All must outlive this object.
  LeaderChooser(net::MasterList* list, LeaderClient* client, const Context& context)
      : list_(list), client_(client), context_(context), monitor_(context.env->NewMonitor()) {}

  // Starts a task of the context, which must end before this object. It makes no call while one
  // leader announces the same set.
  absl::Status Start();
  // Takes the masters that call themselves leader in heartbeats. Any thread may call this.
  void SetLeaders(std::set<net::HostPort> leaders);

 private:
  absl::Status Choose();
  void ConfirmMasters();
  void Avoid(const std::vector<net::HostPort>& addresses);

  net::MasterList* const list_;
  LeaderClient* const client_;
  const Context& context_;
  std::vector<net::HostPort> avoided_;
  Micros avoided_until_;
  const std::unique_ptr<Monitor> monitor_;  // guards the next one
  std::set<net::HostPort> leaders_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_LEADER_CHOOSER_H_
