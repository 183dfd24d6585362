#ifndef SERVER_MASTER_RPC_CLIENT_SERVICE_H_
#define SERVER_MASTER_RPC_CLIENT_SERVICE_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/node_hash_map.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/jindo/translate.h"
#include "server/master/auth/access_policy.h"
#include "server/master/auth/caller_gate.h"
#include "server/master/protocol/translate.h"
#include "server/master/rpc/observer_clients.h"
#include "server/master/rpc/recent_blocks.h"

// Connects the clients' calls with the node. It decides what a call is and finds the groups of its
// caller. Then it passes commands and reads to the node, and turns the node's replies into answers.
// Lives on the loop's thread.
namespace jfs::master {

struct CallerGroups {
  std::vector<std::string> groups;  // the first is the primary one
  bool superuser = false;
};

// Knows the groups of users, as this master sees them.
class CallerResolver {
 public:
  virtual ~CallerResolver() = default;
  // Returns what is known now, or null: then call Resolve. The result is valid until the next call
  // of either function.
  virtual const CallerGroups* Find(const std::string& user) = 0;
  // Looks up `user`, and later calls `done` on the loop's thread. Then Find has an answer, or still
  // returns null if the groups cannot be found out now.
  virtual void Resolve(const std::string& user, std::function<void()> done) = 0;
  // Forgets what it learned, so that changes of the system's groups take effect at once.
  virtual void Refresh() {}
};

// The part of the daemon that the service needs.
class ServiceHost {
 public:
  virtual ~ServiceHost() = default;
  // Pass a command or a read to the node in this turn, in order. Each is answered exactly once,
  // through ClientService::OnReply.
  virtual void Submit(node::ClientCommand command) = 0;
  virtual void Submit(node::ClientRead read) = 0;
  // Renews the leases of `holders`, because a client says that they are alive. Returns true if an
  // answer will come through OnReply, as for a read. Returns false if there is nothing to renew;
  // then a master that leads answers at once.
  virtual bool RenewLeases(node::CallHandle, ns::NamespaceId,
                           const std::vector<std::string>& /*holders*/) {
    return false;
  }

  // Reports a call for superusers that was denied, or that does not go to the node. The operation
  // is null if the call has none. The login may be null, too.
  virtual void AuditAdministration(const ns::Caller&, const rpc::Login*,
                                   std::string_view /*method*/, const ns::Operation*,
                                   bool /*allowed*/) {}
  // Reads the configuration again, and calls ClientService::set_policy. The caller is shown an
  // error.
  virtual absl::Status ReloadPolicy() { return absl::OkStatus(); }

  // Returns the namespace that belongs to a port of the IPC server.
  virtual ns::NamespaceId NamespaceOf(uint32_t listener) = 0;
  // Returns true if this master leads and is ready, as far as it knows.
  virtual bool Serving() = 0;
  virtual protocol::LocalState Local(ns::NamespaceId ns) = 0;
  // Returns how to refuse reads while the leader recovers its namespaces from a mirror. Otherwise
  // returns nothing.
  virtual std::optional<ns::Reply> Recovering() { return std::nullopt; }

  virtual Micros Now() = 0;
  virtual WallMillis WallTime() = 0;
  // Return the namespaces and the volumes in the state of this master.
  virtual std::vector<std::string> NamespaceNames() = 0;
  virtual std::vector<ns::VolumeInfo> Volumes() = 0;

  virtual void MetaStatus(::jfs::jindo::MetaStatusResponseProto* out) = 0;
  virtual void StateHash(ns::NamespaceId ns, ::jfs::jindo::StateHashResponseProto* out) = 0;
  // Hands leadership to the master at `address`, or to the best one if it is empty. The caller is
  // shown an error.
  virtual absl::Status TransferLeadership(const std::string& address) = 0;
  // Returns the command that begins a back-fill of the mirror. The caller is shown an error.
  virtual absl::StatusOr<ns::BeginBackfill> PlanBackfill() = 0;
  // Fills in one page of the mirrored rows. REQUIRES: Serving(). The caller is shown an error.
  virtual absl::Status MirroredRows(const ::jfs::jindo::MirroredRowsRequestProto& in,
                                    ::jfs::jindo::MirroredRowsResponseProto* out) = 0;
  // Counts a page of the objects that wait to be deleted. REQUIRES: Serving(). The caller is shown
  // an error.
  virtual absl::Status CountDeadObjects(const ::jfs::jindo::CountDeadObjectsRequestProto& in,
                                        ::jfs::jindo::CountDeadObjectsResponseProto* out) = 0;

  // Begin, read and end a backup of this master's state, whether it leads or not. `who` names the
  // caller in messages. The caller is shown errors.
  virtual absl::Status BeginBackup(const ::jfs::jindo::BeginBackupRequestProto& in,
                                   const std::string& who,
                                   ::jfs::jindo::BeginBackupResponseProto* out) = 0;
  // Calls `done` once, now or later.
  virtual void ReadBackup(const ::jfs::jindo::ReadBackupRequestProto& in,
                          std::function<void(absl::StatusOr<std::string> data)> done) = 0;
  virtual void EndBackup(const ::jfs::jindo::EndBackupRequestProto& in) = 0;
};

class ClientService : public rpc::CallHandler {
 public:
  struct MethodStats {
    uint64_t calls = 0, errors = 0;
  };

  // All pointers must outlive the service. Call set_server before the first call arrives.
  ClientService(protocol::ServiceFacts facts, CallerResolver* callers, ServiceHost* host,
                const CallerGate::Options& gate = {});
  ~ClientService() override;
  void set_server(rpc::IpcPorts* server) { server_ = server; }
  void set_policy(const AccessPolicy::Options& options) {
    policy_ = AccessPolicy(options, &policy_);
  }
  protocol::ServiceFacts& facts() { return facts_; }
  const protocol::ServiceFacts& facts() const { return facts_; }

  void OnCall(const rpc::IncomingCall& call) override;

  // Returns the login behind the command or read that the host is just being given, or null.
  const rpc::Login* submitter() const { return submitter_; }

  // Looks up the password of a delegation token, and calls `done` once, now or later. The errors
  // are those of LoginService::find_password.
  using TakePassword = std::function<void(absl::StatusOr<std::string>)>;
  void FindPassword(const std::string& identifier, TakePassword done);

  // Takes the reply to a command or read that was submitted. Reads depend on the leader lease. The
  // host has checked it, and has turned the reply into kNotReady if the lease has run out.
  void OnReply(const node::ClientReply& reply);

  // Submits the next operations of imports, which can have thousands. The host calls this once in
  // each turn, before the node gets its inputs. Returns whether more wait for the next turn.
  bool SubmitImports();
  static constexpr size_t kImportedPerTurn = 256;
  // A short command makes a row for each block of its file, and one log entry is applied in one
  // turn. So imports wait while this many blocks are under way, not counting the first of a file.
  static constexpr uint64_t kImportedBlocksAtOnce = 4096;
  bool imports_can_go_on() const {
    return !imports_.empty() && imported_blocks_ < kImportedBlocksAtOnce;
  }

  size_t pending() const { return pending_.size(); }
  // Limits for calls that wait for the groups of a user. Further callers are told to try again
  // later.
  static constexpr size_t kMaxParkedBytes = 64 << 20;
  static constexpr size_t kMaxParkedCalls = 10'000;
  // By method name. Names that are not served are counted as "(unknown)".
  const std::map<std::string, MethodStats, std::less<>>& stats() const { return stats_; }

 private:
  // Collects the replies to the operations of importBatch, or to the reads of one call.
  struct Batch {
    rpc::IpcHandle handle = 0;
    std::optional<protocol::Plan> plan;  // of the reads
    std::vector<node::ClientReply> replies;
    size_t missing = 0;
    MethodStats* stats = nullptr;
  };
  // A call of importBatch whose operations are not all submitted.
  struct Import {
    std::shared_ptr<Batch> batch;  // has a place for the reply to each submitted one
    ns::Command common;            // what all its commands share
    std::vector<net::jindo::BatchOperation> operations;
    std::shared_ptr<const rpc::Login> login;
  };
  struct Pending {
    rpc::IpcHandle handle = 0;
    protocol::Plan plan;           // its action has gone to the node
    std::shared_ptr<Batch> batch;  // set if this is a part of a batch
    size_t place = 0;              // in the batch
    uint64_t imported_blocks = 0;
    MethodStats* stats = nullptr;
    std::unique_ptr<blocks::MasterRequest> of_data_server = nullptr;  // set for such a call
  };
  // A call and what is needed to handle it later, while the caller's groups are looked up.
  struct Request {
    rpc::IpcHandle handle = 0;
    uint32_t listener = 0;
    rpc::IpcCall call;
    std::string user, address;
    std::string gateway;  // the address of the connection, if it is not `address`
    std::shared_ptr<const rpc::Login> login;
  };

  // Waits for the groups of `user`, then calls `go_on` with them. Answers the call itself if the
  // groups cannot be found out, or if too many calls wait already. `bytes` is the memory that the
  // call needs while it waits.
  void Park(rpc::IpcHandle handle, const std::string& user, const std::string& address,
            size_t bytes, MethodStats* stats, std::function<void(const CallerGroups&)> go_on);
  // Returns who calls. Returns nothing if the call is not allowed, and has been answered.
  std::optional<ns::Caller> Admit(const Request& request, const CallerGroups& groups);
  void Handle(Request request, const CallerGroups& groups);
  // Adds to a command about a token what only the service knows. Returns the refusal, if the caller
  // may not make it.
  static std::optional<rpc::IpcError> CompleteTokenCommand(const rpc::Login* login,
                                                           ns::Operation* operation);
  // Adds the user to the name of a lease holder. That name is all that a writer shows, and others
  // can learn it. They must not get a block token by it.
  static void BindLeasesToUser(const std::string& user, protocol::Plan* plan);
  // Returns false if the reply is for something else.
  bool EndPasswordLookup(const node::ClientReply& reply);
  void GrantOldBlock(const Request& request, MethodStats* stats);
  void Dispatch(Request request, ns::Caller caller, protocol::Plan plan, MethodStats* stats);
  void ReadAll(rpc::IpcHandle handle, ns::NamespaceId ns, const ns::Caller& caller,
               ns::Position seen, protocol::Plan plan, MethodStats* stats);
  void AnswerGroups(const Request& request, const std::string& user, MethodStats* stats);
  void HandleJindo(Request request, const ns::Caller& caller);
  // REQUIRES: the method is known, and the caller may call it.
  void HandleSuperuserCall(Request request, const ns::Caller& caller, MethodStats* stats);
  void ReportDataServer(const Request& request, MethodStats* stats);
  void SubmitDataServerCall(const Request& request, const ns::Caller& caller, MethodStats* stats);
  protocol::Answer AnswerDataServer(const blocks::MasterRequest& request, const ns::Reply& reply);
  rpc::IpcError DataServerError(const absl::Status& status);
  void Suspect(rpc::IpcHandle handle, const protocol::SuspectBlocks& reported, MethodStats* stats);
  void HoldObjects(const Request& request, const ns::Caller& caller, MethodStats* stats);
  void ClaimStore(const Request& request, MethodStats* stats);
  void MoveVolume(const Request& request, const ns::Caller& caller, MethodStats* stats);
  void ListBlockFaults(Request request, const ns::Caller& caller, MethodStats* stats);
  void ClusterReport(const Request& request, MethodStats* stats);
  void CountDeadObjects(const Request& request, MethodStats* stats);
  void TransferLeadership(const Request& request, MethodStats* stats);
  void DisableMirror(const Request& request, const ns::Caller& caller, MethodStats* stats);
  void BackfillMirror(const Request& request, const ns::Caller& caller, MethodStats* stats);
  void RenameNamespace(const Request& request, const ns::Caller& caller, MethodStats* stats);
  // Replicates a command of an administrator. `answer` makes the response to its result.
  void Administer(const Request& request, const ns::Caller& caller, ns::Operation operation,
                  decltype(protocol::Plan::answer) answer, MethodStats* stats);
  void MirroredRows(const Request& request, MethodStats* stats);
  // Reports that a call for superusers has succeeded without a command.
  void AuditSuccess(const Request& request);
  void BeginBackup(const Request& request, MethodStats* stats);
  void ReadBackup(const Request& request, MethodStats* stats);
  void EndBackup(const Request& request, MethodStats* stats);
  // Returns the error for calls that only a serving master can answer.
  rpc::IpcError NotServing(protocol::Category category);
  void ImportBatch(const Request& request, const ns::Caller& caller, MethodStats* stats);
  void RefuseImports(const node::ClientReply& refusal);
  void TakeReply(const node::ClientReply& reply);
  void AnswerNode(const Pending& pending, const node::ClientReply& reply);
  // Returns true if the reply does not answer the call yet, and another read is submitted.
  bool ReadNextPage(const Pending& pending, const ns::Reply& reply);
  void AnswerBatch(const Batch& batch);
  void AnswerOperations(const Batch& batch);
  void AnswerReads(const Batch& batch);
  void Respond(rpc::IpcHandle handle, std::optional<int64_t> state_id,
               const protocol::Answer& answer, MethodStats* stats);
  void Succeed(rpc::IpcHandle handle, std::optional<int64_t> state_id, std::string_view response);
  void Refuse(rpc::IpcHandle handle, const rpc::IpcError& error, MethodStats* stats);
  // Forgets a call that is being answered. Returns the hint of the gate for it.
  std::string Forget(rpc::IpcHandle handle);
  node::CallHandle Remember(Pending pending);
  MethodStats* StatsOf(std::string_view method);

  protocol::ServiceFacts facts_;
  CallerResolver* const callers_;
  ServiceHost* const host_;
  rpc::IpcPorts* server_ = nullptr;
  // The elements are large. To move all of them when the table grows would make a turn long.
  absl::node_hash_map<uint64_t, Pending> pending_;
  std::deque<Import> imports_;
  uint64_t imported_blocks_ = 0;  // submitted, and not answered yet
  CallerGate gate_;
  AccessPolicy policy_;
  // Of open calls.
  std::map<rpc::IpcHandle, std::string> hints_;
  absl::flat_hash_map<uint64_t, TakePassword> password_lookups_;
  const rpc::Login* submitter_ = nullptr;
  ObserverClients observer_clients_;
  RecentBlocks recent_blocks_;
  uint64_t next_call_ = 1;
  std::map<std::string, MethodStats, std::less<>> stats_;
  size_t parked_calls_ = 0, parked_bytes_ = 0;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_CLIENT_SERVICE_H_
