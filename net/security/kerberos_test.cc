// Both sides of the mechanism, with a real KDC.

#include "net/security/kerberos.h"

#include <cstdlib>
#include <memory>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/testing/held_port.h"

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

namespace jfs::security {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr Protections kAll = kAuthentication | kIntegrity | kPrivacy;

class KerberosTest : public testing::Test {
 protected:
  static std::string Home() { return testing::TempDir() + "/realm"; }
  static void RunKdc(const std::string& verb, const std::string& rest = "") {
    const std::string line = Concat("net/security/testing/kdc.sh ", verb, " ", Home(), " ", rest);
    ASSERT_EQ(std::system(line.c_str()), 0) << line;
  }
  static void SetUpTestSuite() {
    setenv("KRB5_CONFIG", (Home() + "/krb5.conf").c_str(), 1);
    setenv("KRB5RCACHEDIR", Home().c_str(), 1);
    setenv("KRB5CCNAME", (Home() + "/no-tickets").c_str(), 1);
    const uint16_t port = net::HeldPort().where().port;
    RunKdc("start", Concat(port, " nn/m1 other/m1 alice bob"));
  }
  static void TearDownTestSuite() { RunKdc("stop"); }

  static Keytab KeytabOf(const std::string& name) {
    return {name + "@JFS.TEST", Concat(Home(), "/", name.substr(0, name.find('/')), ".keytab")};
  }
  void Begin(Protections wanted, Protections offered, const std::string& user = "alice",
             const std::string& server = "nn/m1") {
    client_ = StartKerberos({server + "@JFS.TEST", wanted, KeytabOf(user)})("m1");
    server_ = AcceptKerberos(KeytabOf("nn/m1"), offered);
  }
  absl::Status Authenticate() {
    std::string token;
    while (!server_->done()) {
      JFS_ASSIGN_OR_RETURN(token, client_->Step(token));
      JFS_ASSIGN_OR_RETURN(token, server_->Step(token));
    }
    return absl::OkStatus();
  }

  std::unique_ptr<SaslExchange> client_, server_;
};

TEST_F(KerberosTest, BothSidesProveTheirNamesAndTakeTheStrongestProtection) {
  for (const Protection wanted : {kAuthentication, kIntegrity, kPrivacy}) {
    Begin(wanted | kAuthentication, kAll);
    ASSERT_EQ(Authenticate(), absl::OkStatus());
    EXPECT_TRUE(client_->done());
    EXPECT_EQ(server_->peer(), "alice@JFS.TEST");
    EXPECT_EQ(server_->protection(), wanted);
    EXPECT_EQ(client_->protection(), wanted);
  }
  EXPECT_EQ(FindDefaultRealm(), "JFS.TEST");
}

TEST_F(KerberosTest, NoCommonProtectionIsNoAuth) {
  Begin(kAuthentication, kPrivacy);
  EXPECT_THAT(MessageOf(Authenticate()), HasSubstr("authentication here, and privacy there"));
}

TEST_F(KerberosTest, PrivacyHidesTheBytes) {
  Begin(kPrivacy, kAll);
  ASSERT_EQ(Authenticate(), absl::OkStatus());
  const std::string token = *client_->Wrap("/secret/path");
  EXPECT_THAT(token, Not(HasSubstr("secret")));
  EXPECT_EQ(*server_->Unwrap(token), "/secret/path");
  EXPECT_EQ(*client_->Unwrap(*server_->Wrap("done")), "done");
}

TEST_F(KerberosTest, ChangedRepeatedMissingAndReflectedTokensAreRefused) {
  for (const Protection protection : {kIntegrity, kPrivacy}) {
    Begin(protection, kAll);
    ASSERT_EQ(Authenticate(), absl::OkStatus());
    const std::string first = *client_->Wrap("first");
    std::string changed = first;
    changed[changed.size() / 2] ^= 1;
    EXPECT_FALSE(server_->Unwrap(changed).ok());
    EXPECT_FALSE(client_->Unwrap(first).ok());
    EXPECT_TRUE(server_->Unwrap(first).ok());
    EXPECT_FALSE(server_->Unwrap(first).ok());
    ASSERT_TRUE(client_->Wrap("lost").ok());
    EXPECT_FALSE(server_->Unwrap(*client_->Wrap("third")).ok());
  }
}

TEST_F(KerberosTest, AAuthCannotBePlayedAgain) {
  Begin(kAll, kAll);
  const std::string ticket = *client_->Step("");
  EXPECT_TRUE(server_->Step(ticket).ok());
  EXPECT_THAT(MessageOf(AcceptKerberos(KeytabOf("nn/m1"), kAll)->Step(ticket).status()),
              HasSubstr("replay"));
}

TEST_F(KerberosTest, TicketsForOthersAndRubbishAreRefused) {
  Begin(kAll, kAll, "alice", "other/m1");
  EXPECT_THAT(MessageOf(Authenticate()), HasSubstr("the ticket is refused"));
  for (const char* const rubbish : {"", "no ticket"}) {
    EXPECT_FALSE(AcceptKerberos(KeytabOf("nn/m1"), kAll)->Step(rubbish).ok());
  }
}

TEST_F(KerberosTest, ANewKeyNeedsNoRestart) {
  Begin(kAll, kAll);
  ASSERT_EQ(Authenticate(), absl::OkStatus());
  RunKdc("rekey", "nn/m1");
  // Alice has a ticket for the old key. Bob gets one for the new key.
  for (const char* const user : {"alice", "bob"}) {
    Begin(kAll, kAll, user);
    EXPECT_EQ(Authenticate(), absl::OkStatus()) << user;
  }
}

TEST_F(KerberosTest, ErrorsSayWhatIsMissing) {
  EXPECT_EQ(CheckKeytab(KeytabOf("nn/m1")), absl::OkStatus());
  {
#ifdef __SANITIZE_ADDRESS__
    // MIT Kerberos 1.20.1 loses a copy of the principal if the keytab does not have it.
    const __lsan::ScopedDisabler leaks_of_the_library;
#endif
    const absl::Status missing = CheckKeytab(KeytabOf("nn/m2"));
    EXPECT_THAT(MessageOf(missing), HasSubstr("cannot be nn/m2@JFS.TEST"));
  }
  EXPECT_THAT(MessageOf(FindOwnPrincipal().status()), HasSubstr("run kinit"));
  Begin(kAll, kAll, "alice", "nobody/m1");
  EXPECT_THAT(MessageOf(Authenticate()), HasSubstr("not found in Kerberos database"));
}

}  // namespace
}  // namespace jfs::security
