#ifndef SERVER_MASTER_RPC_TESTING_RPC_TESTING_H_
#define SERVER_MASTER_RPC_TESTING_RPC_TESTING_H_

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"

#include "net/event_loop.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/jindo/translate.h"
#include "server/master/rpc/rpc_router.h"
#include "server/master/rpc/testing/fake_node.h"

// The services of a master with real connections. The test plays the node behind them.
namespace jfs::master {

using rpc::IpcClient;

// Knows every user but "slow" at once.
class FakeResolver : public CallerResolver {
 public:
  const CallerGroups* Find(const std::string& user) override {
    if (user == "slow" && !slow_known) return nullptr;
    groups = {.groups = {user + "-group"}, .superuser = user == "root"};
    return &groups;
  }
  void Resolve(const std::string&, std::function<void()> done) override {
    waiting.push_back(std::move(done));
  }
  bool Remembers(const std::string& user) const override { return user == "idle"; }
  void Refresh() override { ++refreshes; }

  bool slow_known = false;
  int refreshes = 0;
  CallerGroups groups;
  std::vector<std::function<void()>> waiting;
};

// The services, connected as in a master.
struct TestServices {
  TestServices(FakeNode* node, FakeResolver* resolver, const HostPolicy::Options& hosts = {})
      : authorizer(hosts),
        waiter(resolver, &authorizer.hosts()),
        namenode(node, &facts, &waiter, [] { return absl::OkStatus(); }),
        admin(&config, node, &facts, &namenode, &DescribeOneMaster),
        backups([this](Backups::Work work) { backup_work.push_back(std::move(work)); },
                [](const absl::Status& corruption) { ADD_FAILURE() << corruption; }),
        backup_service(node, &backups, [this] { return backup_conditions; }),
        data_servers(node, &facts),
        imports(node),
        router({&namenode, &admin, &backup_service, &data_servers, &imports}, &waiter, &authorizer,
               nullptr) {}

  static void DescribeOneMaster(::jfs::jindo::MetaStatusResponseProto* out) {
    out->set_answeredby(2);
    auto* master = out->add_masters();
    master->set_node(2);
    master->set_address("emr-header-2:8103");
    master->set_role("LEADER");
  }

  Config config;
  protocol::ServiceFacts facts;
  std::deque<Backups::Work> backup_work;
  BackupService::Conditions backup_conditions = {.in_cluster = true};
  Authorizer authorizer;
  GroupWaiter waiter;
  NameNodeService namenode;
  AdminService admin;
  Backups backups;
  BackupService backup_service;
  DataServerService data_servers;
  ImportQueue imports;
  RpcRouter router;
};

class RpcTest : public testing::Test {
 protected:
  static constexpr char kVolumeId[] = "0123456789abcdef";

  RpcTest() : services_(&node_, &resolver_), server_(loop_.get(), &services_.router, {}) {
    services_.router.set_server(&server_);
    loop_->AtIterationEnd([this] { services_.imports.SubmitNext(); });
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
    EXPECT_TRUE(node_.commands.empty());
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
  static ::hadoop::hdfs::AppendRequestProto AppendRequest(const std::string& path) {
    ::hadoop::hdfs::AppendRequestProto out;
    out.set_src(path);
    out.set_clientname("c");
    return out;
  }

  // Delivers a heartbeat of the data server "a".
  void Heartbeat(Micros when) {
    const blocks::DataServerInfo server{.id = "a", .address = "a", .host_name = "a"};
    EXPECT_TRUE(services_.facts.block_manager.OnHeartbeat(server, when).ok());
  }
  // Adds that server as one that has fallen silent, but does not count as dead yet.
  void AddSilentServer() {
    const Micros now = net::EventLoop::Now();
    Heartbeat(now - blocks::DataServerRegistry::kSilence);
    services_.facts.block_manager.servers().Expire(now);
  }

  static ::jfs::jindo::ReportDataServerRequestProto Report(const std::string& id) {
    ::jfs::jindo::ReportDataServerRequestProto in;
    in.set_id(id);
    in.set_hostname("host-" + id);
    in.set_featurelevel(ns::kNewestVersion);
    in.set_dataport(8105);
    in.set_ipcport(8106);
    in.set_httpport(8107);
    in.set_capacity(30);
    in.set_used(10);
    in.set_remaining(20);
    in.set_cluster(0);
    return in;
  }
  template <typename Request>
  IpcClient::Result Call(const std::string& user, std::string_view method, const Request& request) {
    auto client = Client(user);
    client->Submit(rpc::kJindoProtocol, method, request);
    EXPECT_TRUE(Result(client.get()));
    return std::exchange(results_, {}).at(0);
  }
  bool FailsOver(std::string_view method, const google::protobuf::MessageLite& request) {
    auto client = Client("root");
    client->Submit(rpc::kJindoProtocol, method, request);
    Until(client.get(), [&] { return client->failovers() > 0 || !results_.empty(); });
    return std::exchange(results_, {}).empty() && client->failovers() > 0;
  }
  // Returns the id of the cluster.
  uint64_t AddVolume() {
    node_.world.Run(ns::OpenVolume{"s3://b/", kVolumeId});
    services_.facts.block_manager.SetVolumes(node_.state()->volumes());
    return services_.facts.block_manager.cluster();
  }
  void ReportVolume(const std::string& id, const blocks::VolumeStatus& volume) {
    ::jfs::jindo::ReportDataServerRequestProto report;
    net::jindo::FillHeartbeat({.id = id,
                               .host_name = "host",
                               .data_port = static_cast<uint16_t>(8000 + id[0]),
                               .ipc_port = 1,
                               .cluster = services_.facts.block_manager.cluster(),
                               .volumes = {volume}},
                              &report);
    report.set_featurelevel(ns::kNewestVersion);
    EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  }
  blocks::Tasks TasksOf(const std::string& server) {
    blocks::BlockManager& manager = services_.facts.block_manager;
    return std::get<blocks::Tasks>(manager
                                       .Respond({manager.cluster(), blocks::Poll{.server = server}},
                                                {.value = ns::BlockRecoveries{}},
                                                net::EventLoop::Now())
                                       .value);
  }
  // Gives the next command this reply, and returns it when the client has its result.
  template <typename Operation>
  Operation AwaitCommand(IpcClient* client, const ns::Reply& reply) {
    EXPECT_TRUE(Until(client, [&] { return !node_.commands.empty(); }));
    const node::ClientCommand command = std::exchange(node_.commands, {}).at(0);
    node_.Reply({.call = command.call, .reply = reply});
    EXPECT_TRUE(Result(client));
    return std::get<Operation>(command.command.operation);
  }
  // Answers the next read, and returns it.
  template <typename Query>
  Query AnswerRead(IpcClient* client, ns::Value value) {
    EXPECT_TRUE(Until(client, [&] { return !node_.reads.empty(); }));
    const node::ClientRead read = std::exchange(node_.reads, {}).at(0);
    node_.Reply({.call = read.call, .reply = {.value = std::move(value)}});
    return std::get<Query>(read.request.query);
  }

  std::unique_ptr<net::EventLoop> loop_ = std::move(*net::EventLoop::Create());
  FakeNode node_;
  FakeResolver resolver_;
  TestServices services_;
  rpc::IpcServer server_;
  std::vector<IpcClient::Result> results_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_TESTING_RPC_TESTING_H_
