#include "os/system_names.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::os {
namespace {

TEST(SystemGroups, RootIsInRootAndUnknownUsersAreInNothing) {
  const absl::StatusOr<std::vector<std::string>> root = SystemGroups("root");
  ASSERT_TRUE(root.ok()) << root.status();
  ASSERT_FALSE(root->empty());
  EXPECT_EQ(root->front(), "root");
  const absl::StatusOr<std::vector<std::string>> unknown = SystemGroups("no such user here");
  ASSERT_TRUE(unknown.ok()) << unknown.status();
  EXPECT_TRUE(unknown->empty());
}

TEST(SystemNames, ThisProcessHasAUserOnAMachine) {
  EXPECT_FALSE(ProcessUser().empty());
  EXPECT_FALSE(MachineName().empty());
}

}  // namespace
}  // namespace jfs::os
