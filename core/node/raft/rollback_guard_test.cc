#include "core/node/raft/rollback_guard.h"

#include <map>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/node/testing/test_cluster.h"

namespace jfs::node {
namespace {

using testing::Contains;
using testing::HasSubstr;

// All three masters are down, and the disks of the first two lack the last changes.
class RollbackGuardTest : public testing::Test {
 protected:
  RollbackGuardTest() {
    cluster_.LetEnd();
    const size_t leader = cluster_.AwaitLeader();
    cluster_.Run(kSecond);
    const std::vector files = {cluster_.machine(0).disk.files(), cluster_.machine(1).disk.files()};
    old_rows_ = cluster_.machine(0).store->contents();
    for (int i = 0; i < 3; ++i) {
      lost_ = cluster_.Call(leader, ns::Mkdirs{.path = Concat("/lost", i)}).reply.position;
      cluster_.Run(kSecond);
    }
    for (size_t i = 0; i < 3; ++i) cluster_.Kill(i);
    for (size_t i = 0; i < 2; ++i) {
      cluster_.machine(i).disk.files() = files[i];
      *cluster_.machine(i).store = kv::MemoryStore(old_rows_);
      cluster_.Start(i);
    }
    leader_ = cluster_.AwaitLeader();
  }
  void Report(ns::Position position) {
    cluster_.machine(leader_).inbox.push_back(PositionSeen{position, "a witness"});
    cluster_.Run(kSecond);
  }
  ns::Code Write() { return cluster_.Call(leader_, ns::Mkdirs{.path = "/new"}).reply.code; }

  Cluster cluster_{3};
  size_t leader_ = 0;
  ns::Position lost_;
  kv::MemoryStore::Map old_rows_;
};

TEST_F(RollbackGuardTest, AWitnessStopsWrites) {
  Report(lost_);
  EXPECT_EQ(Write(), ns::Code::kSafeModeAfterRollback);
  EXPECT_THAT(cluster_.events(), Contains(HasSubstr("a witness has seen changes")));
}

TEST_F(RollbackGuardTest, OtherLineagesAndChangesInFlightAreNoEvidence) {
  Report(ns::Position::Of(lost_.lineage() + 1, lost_.sequence()));
  for (int i = 0; i < 3; ++i) cluster_.Send(leader_, ns::Mkdirs{.path = Concat("/sent", i)});
  Report(lost_);
  EXPECT_EQ(Write(), ns::Code::kOk);
}

TEST_F(RollbackGuardTest, AMasterThatHasThemOnlyInItsLogKeepsItsDisk) {
  *cluster_.machine(2).store = kv::MemoryStore(old_rows_);
  cluster_.Start(2);
  cluster_.Run(10 * kSecond);
  EXPECT_EQ(Write(), ns::Code::kSafeModeAfterRollback);
  EXPECT_THAT(cluster_.machine(2).ended.ToString(), HasSubstr("Keep this disk"));
}

TEST_F(RollbackGuardTest, AMasterWithTheLostChangesStopsWritesAndKeepsItsDisk) {
  // By now the positions prove nothing.
  for (int i = 0; i < 5; ++i) cluster_.Call(leader_, ns::Mkdirs{.path = Concat("/other", i)});
  const kv::MemoryStore::Map rows = cluster_.machine(2).store->contents();
  cluster_.Start(2);
  cluster_.Run(10 * kSecond);
  EXPECT_EQ(Write(), ns::Code::kSafeModeAfterRollback);
  EXPECT_THAT(cluster_.events(), Contains(HasSubstr("master 3 has seen changes")));
  EXPECT_THAT(cluster_.machine(2).ended.ToString(), HasSubstr("Keep this disk"));
  EXPECT_EQ(cluster_.machine(2).store->contents(), rows);
}

}  // namespace
}  // namespace jfs::node
