#include "net/testing/held_port.h"

#include <errno.h>
#include <sys/socket.h>

#include "gtest/gtest.h"

namespace jfs::net {
namespace {

int Dial(const Endpoint& there) {
  const os::UniqueFd fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const auto* address = reinterpret_cast<const sockaddr*>(&there.address);
  return connect(fd.get(), address, there.size) == 0 ? 0 : errno;
}

// A process that asks for any port gets one that can be bound. The held port cannot be bound.
TEST(HeldPort, IsTakenForWhoDoesNotNameItAsAListener) {
  const HeldPort held;
  const Endpoint there = *ResolveNumeric(held.where());
  const os::UniqueFd fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  EXPECT_NE(bind(fd.get(), reinterpret_cast<const sockaddr*>(&there.address), there.size), 0);
  EXPECT_EQ(errno, EADDRINUSE);
}

TEST(HeldPort, RefusesConnectionsUntilSomebodyListens) {
  const HeldPort held;
  const Endpoint there = *ResolveNumeric(held.where());
  EXPECT_EQ(Dial(there), ECONNREFUSED);
  absl::StatusOr<os::UniqueFd> listener = Listen(held.where(), 1);
  ASSERT_TRUE(listener.ok()) << listener.status();
  EXPECT_EQ(Dial(there), 0);
  // A second listener at the same port fails, as at any port.
  EXPECT_FALSE(Listen(held.where(), 1).ok());
  listener->Reset();
  EXPECT_TRUE(Listen(held.where(), 1).ok());
}

}  // namespace
}  // namespace jfs::net
