// Makes the attempts of docs/operating/security.md against our own masters.
#include <poll.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/blocks/master_protocol.h"
#include "core/node/peer_wire.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/testing/raw_client.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/peer/connect_from.h"
#include "os/testing/temporary_directory.h"
#include "tests/process/master_process.h"
#include "tests/process/secured_cluster.h"

namespace jfs {
namespace {

namespace hdfs = ::hadoop::hdfs;
using rpc::kClientProtocol;
using rpc::kJindoProtocol;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr int kTimeoutMillis = 30'000;
constexpr char kDone[] = "done";
constexpr const char* kUntrusted = SecuredCluster::kUntrusted;

class UnauthenticatedClientsTest : public testing::Test {
 protected:
  // Makes a call from the address `from`, under the name of the masters' own user. Returns kDone,
  // or the message of the error.
  std::string Call(const std::string& from, const char* protocol, const char* method,
                   const std::string& request = "") {
    const passwd* const user = getpwuid(geteuid());
    std::string bytes = rpc::EncodeHello(rpc::kAuthNone);
    rpc::AppendContext(rpc::kRawClientId, user != nullptr ? user->pw_name : Concat(geteuid()),
                       protocol, &bytes);
    rpc::AppendCall({.call_id = ++calls_, .retry_count = 0, .client_id = rpc::kRawClientId},
                    protocol, 1, method, request, &bytes);
    std::string outcome = "no leader";
    size_t attempt = 0;
    Eventually([&] {
      rpc::RawClient client(cluster_.flags().rpc_ports[attempt++ % 3], from);
      client.Send(bytes);
      Eventually([&] {
        client.Receive();
        return client.closed || !client.responses.empty();
      });
      if (client.responses.empty()) return false;
      const std::optional<rpc::IpcError>& error = client.responses[0].error;
      outcome = error.has_value() ? error->message : kDone;
      return !error.has_value() || !error->exception_class.starts_with("org.apache.hadoop.ipc.");
    });
    return outcome;
  }

  // Returns the hello of the third master to the first one. Anybody can make it.
  node::PeerHello MakeHello() const {
    std::string masters;
    for (size_t i = 0; i < 3; ++i) {
      masters += Concat(SecuredCluster::HostOf(i), ":", cluster_.flags().peer_ports[i], ",");
    }
    return {.from = NodeId(3),
            .to = NodeId(1),
            .incarnation = Incarnation(77),
            .configuration_hash = Hash64(masters)};
  }

  // Sends `hello` to the first master. Returns whether it has answered with a single byte or more.
  bool IsAnswered(const std::string& from, const node::PeerHello& hello) const {
    const absl::StatusOr<os::UniqueFd> fd = net::StartConnectFrom(
        from, *net::ResolveNumeric({SecuredCluster::HostOf(0), cluster_.flags().peer_ports[0]}));
    pollfd waits = {.fd = fd->get(), .events = POLLOUT};
    EXPECT_EQ(poll(&waits, 1, kTimeoutMillis), 1);
    const std::string bytes = node::EncodeFrame(node::EncodeHello(hello));
    send(fd->get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    waits.events = POLLIN;
    EXPECT_EQ(poll(&waits, 1, kTimeoutMillis), 1);
    char first = 0;
    return recv(fd->get(), &first, 1, 0) > 0;
  }

  static std::string EncodeSetOwner(const std::string& path, const std::string& owner) {
    hdfs::SetOwnerRequestProto request;
    request.set_src(path);
    request.set_username(owner);
    return request.SerializeAsString();
  }
  static std::string EncodeDelete(const std::string& path) {
    hdfs::DeleteRequestProto request;
    request.set_src(path);
    request.set_recursive(true);
    return request.SerializeAsString();
  }

  const os::TemporaryDirectory directory_;
  SecuredCluster cluster_{directory_.path()};
  int32_t calls_ = 0;
};

TEST_F(UnauthenticatedClientsTest, TheNameOfASuperuserIsNotEnough) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  TestClient administrator(cluster_.flags().rpc_ports);
  ASSERT_EQ(administrator.Mkdirs("/alice/work"), "");
  ASSERT_EQ(administrator.Mkdirs("/own"), "");
  ASSERT_EQ(Call(SecuredCluster::kAdministrator, kClientProtocol, "setOwner",
                 EncodeSetOwner("/alice", "alice")),
            kDone);

  const auto refused = HasSubstr(
      "is no superuser from 127.0.0.66. To allow that, add the address to "
      "namespace.superuser.hosts");
  EXPECT_THAT(Call(kUntrusted, kClientProtocol, "setOwner", EncodeSetOwner("/own", "eve")),
              refused);
  EXPECT_THAT(Call(kUntrusted, kClientProtocol, "delete", EncodeDelete("/alice/work")), refused);
  hdfs::SetSafeModeRequestProto safe_mode;
  safe_mode.set_action(hdfs::SAFEMODE_ENTER);
  EXPECT_THAT(Call(kUntrusted, kClientProtocol, "setSafeMode", safe_mode.SerializeAsString()),
              refused);
  for (const char* method : {"transferLeadership", "disableMirror", "backfillMirror", "stateHash",
                             "mirroredRows", "beginBackup", "renameNamespace"}) {
    EXPECT_THAT(Call(kUntrusted, kJindoProtocol, method), refused) << method;
  }
  EXPECT_TRUE(administrator.Exists("/alice/work"));
  // It is still the owner of its own files.
  EXPECT_EQ(Call(kUntrusted, kClientProtocol, "delete", EncodeDelete("/own")), kDone);

  ::jfs::jindo::DataServerMessageProto stamps;
  stamps.set_encoded(blocks::EncodeMasterRequest({.call = ns::ReserveStamps{}}));
  const std::string of_data_server = stamps.SerializeAsString();
  EXPECT_THAT(Call(kUntrusted, kJindoProtocol, "reportDataServer"),
              HasSubstr("namespace.data-server.hosts"));
  EXPECT_THAT(Call(kUntrusted, kJindoProtocol, "reserveStamps", of_data_server),
              HasSubstr("namespace.data-server.hosts"));
  EXPECT_EQ(Call(SecuredCluster::kDataServer, kJindoProtocol, "reserveStamps", of_data_server),
            kDone);
  EXPECT_THAT(Call(SecuredCluster::kDataServer, kJindoProtocol, "stateHash"),
              HasSubstr("namespace.superuser.hosts"));
}

TEST_F(UnauthenticatedClientsTest, TheNameOfASuperuserCanBeRefused) {
  cluster_.StartAll({"--namespace.superuser.elsewhere=refused"});
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  TestClient administrator(cluster_.flags().rpc_ports);
  ASSERT_EQ(administrator.Mkdirs("/own"), "");
  EXPECT_THAT(Call(kUntrusted, kClientProtocol, "delete", EncodeDelete("/own")),
              AllOf(HasSubstr("Access denied"), HasSubstr("namespace.superuser.hosts")));
  EXPECT_TRUE(administrator.Exists("/own"));
}

TEST_F(UnauthenticatedClientsTest, ThePortOfTheMastersTellsNothing) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  EXPECT_FALSE(IsAnswered(kUntrusted, MakeHello()));
  EXPECT_TRUE(cluster_.master(0).WaitForLog(
      "from 127.0.0.66 refused. If that is a master, add the address to namespace.peer.hosts"));
  node::PeerHello wrong = MakeHello();
  ++wrong.configuration_hash;
  EXPECT_FALSE(IsAnswered(SecuredCluster::HostOf(2), wrong));
  // So it was the address that kept the client out.
  EXPECT_TRUE(IsAnswered(SecuredCluster::HostOf(2), MakeHello()));
  // Each port listens on its own address only.
  EXPECT_FALSE(net::Connect({"127.0.0.1", cluster_.flags().peer_ports[0]}, 30 * kSecond).ok());
  EXPECT_FALSE(
      net::Connect({SecuredCluster::HostOf(0), cluster_.flags().rpc_ports[0]}, 30 * kSecond).ok());
}

TEST_F(UnauthenticatedClientsTest, AnotherDiskAndASecondProcessAreSeen) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  EXPECT_THAT(cluster_.master(0).log(),
              AllOf(Not(HasSubstr("another disk")), Not(HasSubstr("Two"))));
  cluster_.Wipe(2);
  cluster_.Start(2);
  EXPECT_TRUE(cluster_.master(0).WaitForLog("Master 3 came with another disk, from 127.0.0.13"));
  const auto second = cluster_.StartDouble(2, "127.0.0.20");
  EXPECT_TRUE(cluster_.master(0).WaitForLog("Two processes say that they are master 3"))
      << cluster_.master(0).log() << second->log();
  EXPECT_TRUE(Eventually(
      [&] { return cluster_.FetchStatus(0).find("Two processes") != std::string::npos; }));
}

TEST_F(UnauthenticatedClientsTest, AMasterSaysWhatIsOpenAndHidesItsSecret) {
  cluster_.Start(0, {"--namespace.rpc.bind-host=0.0.0.0", "--namespace.ots.accessSecret=hunter2"});
  constexpr char kOpen[] = "can act as any ordinary user";
  ASSERT_TRUE(cluster_.master(0).WaitForLog(kOpen)) << cluster_.master(0).log();
  EXPECT_TRUE(Eventually([&] { return cluster_.FetchStatus(0).find(kOpen) != std::string::npos; }));
  std::ifstream list(Concat("/proc/", cluster_.master(0).pid(), "/cmdline"));
  const std::string flags(std::istreambuf_iterator<char>(list), {});
  EXPECT_THAT(flags, HasSubstr("accessSecret=xxxxxxx"));
  EXPECT_THAT(cluster_.master(0).log() + cluster_.FetchStatus(0),
              AllOf(HasSubstr("accessSecret is a flag"), Not(HasSubstr("hunter2"))));
}

}  // namespace
}  // namespace jfs
