#ifndef SERVER_MASTER_RPC_TESTING_CLIENT_SERVICE_TESTING_H_
#define SERVER_MASTER_RPC_TESTING_CLIENT_SERVICE_TESTING_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "net/event_loop.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "server/master/rpc/client_service.h"

// A ClientService with real connections. The test plays the node behind it.
namespace jfs::master {

using rpc::IpcClient;

// The daemon. The test plays its node.
class Host : public ServiceHost, public CallerResolver {
 public:
  void Submit(node::ClientCommand command) override { commands.push_back(std::move(command)); }
  void Submit(node::ClientRead read) override { reads.push_back(std::move(read)); }
  ns::NamespaceId NamespaceOf(uint32_t listener) override { return listener + 10; }
  bool Serving() override { return serving; }
  protocol::LocalState Local(ns::NamespaceId) override {
    return {.role = serving ? protocol::LocalState::Role::kLeader
                            : protocol::LocalState::Role::kFollower,
            .used = 77,
            .missing_blocks = 1,
            .corrupt_blocks = 2,
            .incomplete_blocks = 3,
            .safe_mode = true,
            .observes = observes};
  }
  Micros Now() override { return now; }
  WallMillis WallTime() override { return WallMillis(1'700'000'000'000); }
  std::vector<std::string> NamespaceNames() override { return {"test"}; }
  std::vector<ns::VolumeInfo> Volumes() override { return volumes; }
  void MetaStatus(::jfs::jindo::MetaStatusResponseProto* out) override {
    out->set_answeredby(2);
    auto* master = out->add_masters();
    master->set_node(2);
    master->set_address("emr-header-2:8103");
    master->set_role("LEADER");
  }
  void StateHash(ns::NamespaceId, ::jfs::jindo::StateHashResponseProto* out) override {
    out->set_appliedindex(1);
    out->set_appliedterm(2);
    out->set_statehash(3);
    out->set_position(4);
    out->set_directories(5);
    out->set_files(6);
    out->set_bytes(7);
  }
  absl::Status TransferLeadership(const std::string& address) override {
    transferred_to = address;
    return address == "bad:1" ? absl::NotFoundError("bad:1 is no master") : absl::OkStatus();
  }
  absl::StatusOr<ns::BeginBackfill> PlanBackfill() override {
    if (!keeps_mirror) return absl::FailedPreconditionError("no mirror is configured");
    return ns::BeginBackfill{.outbox_bytes = 12345, .replaces = {}};
  }
  absl::Status MirroredRows(const ::jfs::jindo::MirroredRowsRequestProto& in,
                            ::jfs::jindo::MirroredRowsResponseProto* out) override {
    out->set_position(ns::Position::Of(1, 9).packed);
    auto* row = out->add_rows();
    row->set_key(in.startafter() + "k");
    row->set_valuehash(1);
    row->set_valuebytes(2);
    out->set_more(false);
    return absl::OkStatus();
  }
  absl::Status CountDeadObjects(const ::jfs::jindo::CountDeadObjectsRequestProto& in,
                                ::jfs::jindo::CountDeadObjectsResponseProto* out) override {
    out->set_objects(in.startafter().size());
    out->set_bytes(7);
    out->set_oldest(::jfs::jindo::CountDeadObjectsResponseProto::IS_DUE);
    return absl::OkStatus();
  }
  absl::Status BeginBackup(const ::jfs::jindo::BeginBackupRequestProto& in, const std::string& who,
                           ::jfs::jindo::BeginBackupResponseProto* out) override {
    if (in.backup() == 0) return absl::FailedPreconditionError("somebody else takes one");
    backup_of = who;
    out->mutable_content()->set_cluster(1);
    out->mutable_content()->set_index(2);
    out->mutable_content()->set_term(3);
    out->mutable_content()->set_position(4);
    return absl::OkStatus();
  }
  void ReadBackup(const ::jfs::jindo::ReadBackupRequestProto&,
                  std::function<void(absl::StatusOr<std::string>)> done) override {
    backup_reads.push_back(std::move(done));
  }
  void EndBackup(const ::jfs::jindo::EndBackupRequestProto&) override { backup_of = ""; }
  std::optional<ns::Reply> Recovering() override { return recovering; }
  const CallerGroups* Find(const std::string& user) override {
    if (user == "slow" && !slow_known) return nullptr;
    groups = {.groups = {user + "-group"}, .superuser = user == "root"};
    return &groups;
  }
  void Resolve(const std::string&, std::function<void()> done) override {
    waiting.push_back(std::move(done));
  }
  void Refresh() override { ++refreshes; }
  bool RenewLeases(node::CallHandle call, ns::NamespaceId,
                   const std::vector<std::string>& holders) override {
    if (takes_renewals) renewals.emplace_back(call, holders);
    return takes_renewals;
  }

  std::vector<node::ClientCommand> commands;
  std::vector<node::ClientRead> reads;
  std::vector<std::pair<node::CallHandle, std::vector<std::string>>> renewals;
  bool serving = true, observes = true, slow_known = false, takes_renewals = false;
  std::optional<ns::Reply> recovering;
  std::vector<ns::VolumeInfo> volumes;
  int refreshes = 0;
  Micros now{3600 * kSecond};
  bool keeps_mirror = true;
  std::string transferred_to = "nobody";
  std::string backup_of;
  std::vector<std::function<void(absl::StatusOr<std::string>)>> backup_reads;
  CallerGroups groups;
  std::vector<std::function<void()>> waiting;
};

class ClientServiceTest : public testing::Test {
 protected:
  ClientServiceTest() : service_({}, &host_, &host_), server_(loop_.get(), &service_, {}) {
    service_.set_server(&server_);
    loop_->AtTurnEnd([this] { service_.SubmitImports(); });
    EXPECT_TRUE(server_.Listen({.host = "127.0.0.1", .port = 0}, 1).ok());
  }
  std::unique_ptr<IpcClient> Client(const std::string& user) {
    IpcClient::Options options;
    options.addresses = {{.host = "127.0.0.1", .port = server_.port(1)}};
    options.user = user;
    options.backoff_base = kMillisecond;
    options.backoff_max = kMillisecond;
    options.give_up_after = 20 * kSecond;
    return std::make_unique<IpcClient>(options);
  }
  // Runs the loop and the client until `done` returns true.
  bool Until(IpcClient* client, const std::function<bool()>& done) {
    const Micros end = net::EventLoop::Now() + 20 * kSecond;
    while (!done() && net::EventLoop::Now() < end) {
      loop_->RunOnce(kMillisecond);
      client->Poll(0, &results_);
    }
    return done();
  }
  bool Result(IpcClient* client) {
    return Until(client, [&] { return !results_.empty(); });
  }
  // Makes the call as an ordinary user, and expects that it is refused and changes nothing.
  void ExpectSuperusersOnly(const std::string& method,
                            const google::protobuf::MessageLite& request) {
    auto alice = Client("alice");
    alice->Submit(rpc::kJindoProtocol, method, request);
    ASSERT_TRUE(Result(alice.get()));
    EXPECT_EQ(results_[0].error->exception_class,
              "org.apache.hadoop.security.AccessControlException");
    EXPECT_TRUE(host_.commands.empty());
    results_.clear();
  }
  static ns::Reply Done(uint64_t sequence) {
    return {.value = ns::Truth{true}, .position = ns::Position::Of(1, sequence)};
  }
  static ::hadoop::hdfs::MkdirsRequestProto Mkdirs() {
    ::hadoop::hdfs::MkdirsRequestProto out;
    out.set_src("/d");
    out.mutable_masked()->set_perm(0755);
    out.set_createparent(true);
    return out;
  }

  std::unique_ptr<net::EventLoop> loop_ = std::move(*net::EventLoop::Create());
  Host host_;
  ClientService service_;
  rpc::IpcServer server_;
  std::vector<IpcClient::Result> results_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_TESTING_CLIENT_SERVICE_TESTING_H_
