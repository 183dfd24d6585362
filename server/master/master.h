#ifndef SERVER_MASTER_MASTER_H_
#define SERVER_MASTER_MASTER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/node/io.h"
#include "core/node/node.h"
#include "core/node/perform.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/http/status_server.h"
#include "net/peer/peer_transport.h"
#include "net/resolver.h"
#include "os/notified_queue.h"
#include "server/daemon/program.h"
#include "server/master/admin/backups.h"
#include "server/master/audit/audit_log.h"
#include "server/master/commit_delay.h"
#include "server/master/config/config.h"
#include "server/master/password_desk.h"
#include "server/master/processor_watch.h"
#include "server/master/rpc/client_service.h"
#include "server/master/status/last_hour.h"
#include "server/master/status/mirror_status.h"
#include "server/master/status/turn_times.h"
#include "server/master/status/write_times.h"
#include "server/master/tablestore_calls.h"
#include "server/master/trash/trash_emptier.h"
#include "server/master/user_groups.h"
#include "storage/free_space.h"
#include "storage/log/log_disk.h"
#include "storage/meta_directory.h"
#include "storage/state/failed_store.h"
#include "storage/state/job_runner.h"
#include "storage/state/state_directory.h"

// One master as a process: the pure node between real sockets and real disks. All of it lives on
// the loop's thread, except what storage and resolver do on theirs.
namespace jfs::master {

class Master : public daemon::Daemon,
               public ServiceHost,
               public net::PeerTransport::Receiver,
               private net::Flushable {
 public:
  // Opens the meta directory and all ports; the node begins to read its log when the loop runs.
  // Errors name the setting or the file, and the way out. `loop` outlives the master.
  static absl::StatusOr<std::unique_ptr<Master>> Create(const Config& config, net::EventLoop* loop);
  ~Master() override;

  // Daemon. Drain hands leadership over, then stops the loop. A second call stops it at once.
  void Drain() override;
  absl::Status fatal() const override { return fatal_; }
  void Reload() override { ReloadPolicy().IgnoreError(); }

  // net::PeerTransport::Receiver
  void OnPayload(const node::PeerHello& hello, SharedBytes payload) override;
  // net::ServiceHost
  void Submit(node::ClientCommand command) override;
  void Submit(node::ClientRead read) override;
  bool RenewLeases(node::CallHandle call, ns::NamespaceId ns,
                   const std::vector<std::string>& holders) override;
  void AuditAdministration(const ns::Caller& caller, const rpc::Login* login,
                           std::string_view method, const ns::Operation* operation,
                           bool allowed) override;
  absl::Status ReloadPolicy() override;
  ns::NamespaceId NamespaceOf(uint32_t listener) override;
  bool Serving() override;
  protocol::LocalState Local(ns::NamespaceId ns) override;
  Micros Now() override { return net::EventLoop::Now(); }
  WallMillis WallTime() override;
  std::vector<std::string> NamespaceNames() override;
  std::vector<ns::VolumeInfo> Volumes() override;
  void MetaStatus(::jfs::jindo::MetaStatusResponseProto* out) override;
  void StateHash(ns::NamespaceId ns, ::jfs::jindo::StateHashResponseProto* out) override;
  absl::Status TransferLeadership(const std::string& address) override;
  absl::StatusOr<ns::BeginBackfill> PlanBackfill() override;
  std::optional<ns::Reply> Recovering() override;
  absl::Status MirroredRows(const ::jfs::jindo::MirroredRowsRequestProto& in,
                            ::jfs::jindo::MirroredRowsResponseProto* out) override;
  absl::Status CountDeadObjects(const ::jfs::jindo::CountDeadObjectsRequestProto& in,
                                ::jfs::jindo::CountDeadObjectsResponseProto* out) override;
  absl::Status BeginBackup(const ::jfs::jindo::BeginBackupRequestProto& in, const std::string& who,
                           ::jfs::jindo::BeginBackupResponseProto* out) override;
  void ReadBackup(const ::jfs::jindo::ReadBackupRequestProto& in,
                  std::function<void(absl::StatusOr<std::string>)> done) override;
  void EndBackup(const ::jfs::jindo::EndBackupRequestProto& in) override;

 private:
  class QueueReader;

  Master(const Config& config, net::EventLoop* loop);
  // net::Flushable
  void OnFlush() override;

  absl::Status Open();
  absl::Status OpenPorts();
  node::Config NodeConfig() const;
  void EndTurn();
  void Perform(node::Output output);
  // What node::Perform calls.
  friend void node::Perform<Master>(node::Output output, Master* driver);
  void Report(const std::vector<Event>& events);
  void Fail(absl::Status fatal);
  void Send(node::SendPayload send);
  void StartWrites(std::vector<log::DiskRequest> requests);
  void StartJobs(std::vector<node::Job> jobs);
  void Call(node::CallTablestore call);
  bool running() const { return fatal_.ok(); }
  void Answer(std::vector<node::ClientReply> replies);
  void EndDrained();
  void WakeAt(Micros deadline);

  void TakeDiskCompletions();
  void TakeJobResults();
  void TakeTablestoreAnswers();
  void WatchFreeSpace();
  void LookAtFreeSpace();
  void OpenBackups();
  absl::Status ReadyForBackup() const;
  void WatchDataServers();
  void WatchProcessors();
  void WatchTrash();
  void CallForTrash(std::optional<TrashEmptier::Call> call);
  void AnswerTrash(const node::ClientReply& reply);
  void PublishStatus();
  void AcceptPlace(const node::NodeStatus& status);
  MirrorFacts Mirror() const;
  // As of what this master has applied. REQUIRES: there is a state.
  bool InSafeMode(ns::NamespaceId ns) const;
  std::optional<ns::Namespace::Totals> TotalsOf(ns::NamespaceId ns) const;
  void UpdateIdentity();
  void UpdateVolumes();

  const Config config_;
  net::EventLoop* const loop_;
  std::unique_ptr<storage::MetaDirectory> meta_;
  std::unique_ptr<storage::LogDisk> log_disk_;
  os::NotifiedQueue<node::StoreFailed> state_errors_;  // used by the threads of state_
  std::unique_ptr<storage::StateDirectory> state_;
  std::unique_ptr<storage::FailedStore> failed_state_;  // for the node, if the state is damaged
  std::unique_ptr<storage::JobRunner> jobs_;
  std::unique_ptr<Backups> backups_;
  std::unique_ptr<TablestoreCalls> tablestore_;
  std::unique_ptr<node::Node> node_;
  std::unique_ptr<AuditLog> audit_;  // null if it is off
  std::unique_ptr<net::Resolver> resolver_;
  std::unique_ptr<UserGroups> callers_;
  std::unique_ptr<net::PeerTransport> peers_;  // null with one master
  std::unique_ptr<ClientService> service_;
  std::shared_ptr<PasswordDesk> passwords_;
  std::unique_ptr<rpc::IpcPorts> ipc_server_;
  std::unique_ptr<net::StatusServer> status_server_;
  std::vector<std::unique_ptr<QueueReader>> readers_;
  storage::FreeSpaceWatcher free_space_;
  std::optional<uint64_t> free_bytes_;  // at the last look
  uint64_t logged_since_look_ = 0;      // bytes given to the log since the free space was looked at

  std::vector<node::Input> inputs_;              // of this turn
  std::vector<log::DiskRequest> disk_requests_;  // of this turn
  ProcessorWatch processors_;
  std::optional<TrashEmptier> trash_;
  ns::Caller trash_caller_;
  // The last call for the trash. The handles of clients are far below.
  node::CallHandle trash_call_{uint64_t{1} << 63};
  bool trash_asks_time_ = false;
  CommitDelay delay_;
  net::EventLoop::TimerId delay_timer_;
  bool started_ = false;
  Micros deadline_;
  net::EventLoop::TimerId timer_;
  bool identified_ = false;
  bool identity_final_ = false;
  bool recovered_names_checked_ = false;
  ClusterId cluster_;
  bool draining_ = false;
  absl::Status fatal_;
  TurnTimes turns_;
  WriteTimes writes_;
  LastHour last_hour_;
  Pace loading_;    // rows of a recovery
  Pace mirroring_;  // sequences in the mirror
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_MASTER_H_
