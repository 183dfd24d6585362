#include "net/security/ldap_connection.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/socket.h"
#include "net/testing/held_port.h"
#include "os/testing/thread_shortage.h"

// tests/compat/test_ldap.py has the cases that need a directory.
namespace jfs::security {
namespace {

TEST(LdapConnectionTest, FailsWithoutAThread) {
  const net::HeldPort port;
  const auto listener = net::Listen(port.where(), /*backlog=*/1);
  ASSERT_TRUE(listener.ok());
  const ThreadShortage shortage;
  const auto connection =
      LdapConnection::Open({.url = Concat("ldap://127.0.0.1:", port.where().port)});
  EXPECT_THAT(connection.status().ToString(),
              testing::HasSubstr("UNAVAILABLE: cannot bind: no thread can be started"));
}

}  // namespace
}  // namespace jfs::security
