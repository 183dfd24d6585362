#ifndef SIM_OPERATOR_TIER_CALL_MASTERS_H_
#define SIM_OPERATOR_TIER_CALL_MASTERS_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/net/master_selector.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/cluster/process.h"

namespace jfs::sim {

// How long a client may wait for a frozen master. The pipeline that waits for a data server's call
// must have time left for another one.
inline constexpr Duration kLongestSilence = 20 * kSecond;

struct ClientCall {
  MasterGroup::Planner plan;
  ns::CallId id;
  Duration timeout;
  bool declares_retries;  // as Hadoop's client does, so that followers forward them
  ns::Caller caller = MasterGroup::Superuser();
  net::MasterList* list = nullptr;  // learns what the masters announce
  ns::NamespaceId ns = 1;
};

// One attempt of a call at one address.
struct CallAttempt {
  const Process* master = nullptr;                          // null: the connection was refused
  std::shared_ptr<blocks::BlockManager> manager = nullptr;  // that has planned it
  std::shared_ptr<ReplySlot> slot = std::make_shared<ReplySlot>();
};
using Dialer =
    absl::FunctionRef<absl::StatusOr<CallAttempt>(const net::HostPort&, bool declared_retry)>;

// Returns the addresses of a site's first three masters. The port is the id of the master.
std::vector<net::HostPort> AddressesAt(const std::string& site);

// Returns the set of masters that this one announces. REQUIRES: it runs, at this site.
net::MasterSet AnnouncementOf(const Process& master, const std::string& site);

// Drives `selector` as rpc::IpcClient does, until the call has a response or times out. Throws a
// Violation if it clings to a frozen master.
absl::StatusOr<MasterGroup::Answer> CallMasters(World* world, net::MasterSelector* selector,
                                                const ClientCall& call, Dialer dial);

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_CALL_MASTERS_H_
