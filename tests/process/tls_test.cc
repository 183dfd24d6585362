// TLS between masters: the way there, and what a peer without the key gets.
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/testing/key_files.h"
#include "os/testing/temporary_directory.h"
#include "tests/process/master_process.h"
#include "tests/process/secured_cluster.h"

namespace jfs {
namespace {

using testing::HasSubstr;
using testing::Not;

class TlsTest : public testing::Test {
 protected:
  std::string WriteKey(char letter) {
    return "--namespace.peer.secret-file=" +
           files_.Write(std::string(1, letter), std::string(64, letter));
  }
  std::vector<std::string> Certify(size_t master) {
    const net::TlsFiles files = files_.Certify("IP:" + SecuredCluster::HostOf(master));
    return {"--namespace.peer.certificate-file=" + files.certificate,
            "--namespace.peer.key-file=" + files.key,
            "--namespace.peer.ca-file=" + files.authority};
  }
  // Waits until the status of the first master has `text`, or no longer has it.
  bool WaitForStatus(const std::string& text, bool wanted) {
    return Eventually([&] {
      const std::string page = cluster_.FetchStatus(0);
      return !page.empty() && (page.find(text) != std::string::npos) == wanted;
    });
  }
  // Puts an empty master with `flags` at the address of the third one. It must get nothing.
  void ExpectKeptOut(const std::vector<std::string>& flags, const std::string& logged) {
    cluster_.Wipe(2);
    cluster_.Start(2, flags);
    EXPECT_TRUE(cluster_.master(0).WaitForLog(logged)) << cluster_.master(0).log();
    EXPECT_EQ(client_.Mkdirs("/meanwhile"), "");
    EXPECT_THAT(cluster_.master(2).log(), Not(HasSubstr("connected to master")));
    EXPECT_THAT(cluster_.master(0).log(), Not(HasSubstr("another disk")));
  }

  const os::TemporaryDirectory directory_;
  net::KeyFiles files_;
  SecuredCluster cluster_{directory_.path()};
  TestClient client_{cluster_.flags().rpc_ports};
};

TEST_F(TlsTest, IsSwitchedOnOneMasterAtATime) {
  const std::string key = WriteKey('a');
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  for (const std::string mode : {"accept", "only"}) {
    for (size_t i = 0; i < 3; ++i) {
      SCOPED_TRACE(Concat(mode, " on master ", i + 1));
      cluster_.Start(i, {key, "--namespace.peer.tls=" + mode});
      ASSERT_TRUE(cluster_.WaitUntilWhole()) << cluster_.master(i).log();
      ASSERT_EQ(client_.Mkdirs(Concat("/", mode, i)), "");
      const bool mixed = mode == "accept" && i < 2;
      EXPECT_TRUE(WaitForStatus("Master 3 is connected without TLS", mixed));
    }
  }
  EXPECT_TRUE(cluster_.master(2).WaitForLog(" with TLS"));
  EXPECT_TRUE(client_.Exists("/accept0"));
}

TEST_F(TlsTest, APeerWithoutTheKeyGetsNothing) {
  const std::string key = WriteKey('a');
  cluster_.StartAll({key});
  ASSERT_TRUE(cluster_.WaitUntilWhole());
  ExpectKeptOut({}, "it does not use TLS, and namespace.peer.tls is only");
  ExpectKeptOut({WriteKey('b')}, "both masters need the same key");
  cluster_.Start(2, {key});
  EXPECT_TRUE(cluster_.WaitUntilWhole());
}

TEST_F(TlsTest, ACertificateIsGoodForOneMasterOnly) {
  for (size_t i = 0; i < 3; ++i) cluster_.Start(i, Certify(i));
  ASSERT_TRUE(cluster_.WaitUntilWhole()) << cluster_.master(0).log();
  ExpectKeptOut(Certify(1), "its certificate is not for 127.0.0.13");
}

TEST_F(TlsTest, AWrongKeyFileIsAWrongConfiguration) {
  cluster_.Start(0, {"--namespace.peer.secret-file=" + files_.Write("short", "hunter2")});
  EXPECT_EQ(cluster_.master(0).WaitForEnd(), 2);
  EXPECT_THAT(cluster_.master(0).log(), HasSubstr("make one with: openssl rand -hex 32"));
}

}  // namespace
}  // namespace jfs
