#ifndef SERVER_MASTER_RPC_NODE_CLIENT_H_
#define SERVER_MASTER_RPC_NODE_CLIENT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"

#include "core/node/io.h"
#include "core/node/node.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "server/master/protocol/translate.h"

namespace jfs::master {

// Where a command or read comes from. It is used only during the call of Submit.
struct CallContext {
  const rpc::AuthContext* auth = nullptr;  // for the audit log; may be null
  // Once it is set, a command that still waits is cancelled (node::CancelCommands). May be null.
  rpc::ClosedFlag closed = nullptr;
  // The master asks for itself: no audit line and no latency sample.
  bool internal = false;
  // The submitter limits its commands in flight by itself (write_shares.h).
  bool paced = false;
};

// The node as the services of a master see it. NodeDriver implements it, and tests play the node.
// Lives on the loop's thread.
class NodeClient {
 public:
  // Is called once, never inside Submit, and not at all if the master ends first. It may submit
  // again. A read that relied on an expired leader lease arrives as kNotReady.
  using Done = absl::AnyInvocable<void(const node::ClientReply&)>;

  virtual ~NodeClient() = default;

  // The commands of a user reach the node in order. `seen` is as in node::ClientRead.
  virtual void Submit(ns::Command command, CallContext context, Done done) = 0;
  virtual void Submit(ns::ReadRequest read, ns::Position seen, CallContext context, Done done) = 0;
  virtual void RenewLeases(std::vector<std::string> holders, Done done) = 0;
  // Checks that this master will not form another cluster, and opens its peer port. The error says
  // what the operator must do first.
  virtual absl::Status PrepareForPeers() = 0;
  // Fills in request.initial_addresses. REQUIRES: PrepareForPeers has succeeded.
  virtual void ChangeMasters(raft::ChangeRequest request, Done done) = 0;
  // Returns why there is no connection to a master, or an empty text if there is one.
  virtual std::string FindLinkFailure(NodeId peer) const = 0;
  // Gives the node an input that has no reply, with its next step.
  virtual void Deliver(node::Input input) = 0;

  // Returns the namespace that belongs to a client port. Returns 0 if it does not exist yet, to
  // which the node answers that it is not ready.
  virtual ns::NamespaceId NamespaceOf(uint32_t listener) const = 0;
  virtual protocol::LocalState Local(ns::NamespaceId ns) const = 0;
  // Returns how to refuse reads while the leader recovers its namespaces from a mirror.
  virtual std::optional<ns::Reply> Recovering() const = 0;

  // As in node::Node.
  virtual bool serving() const = 0;
  virtual node::NodeStatus status() const = 0;
  virtual const ns::Namespace* state() const = 0;
  virtual const kv::View& rows() const = 0;
};

// Returns the error for a call that only a serving master can answer.
rpc::IpcError NotServingError(const NodeClient& node, protocol::Category category);

// Returns nothing while this master starts, or has an empty state. It may read a row.
std::optional<uint64_t> FindClusterVersion(const NodeClient& node);
enum class UpgradeState : uint8_t { kUnknown, kOpen, kFinalized };
UpgradeState UpgradeStateOf(const NodeClient& node);

bool InSafeMode(const ns::Namespace& state, ns::NamespaceId ns);
// Returns nothing if `state` is null or has no such namespace.
std::optional<ns::Namespace::Totals> TotalsOf(const ns::Namespace* state, ns::NamespaceId ns);

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_NODE_CLIENT_H_
