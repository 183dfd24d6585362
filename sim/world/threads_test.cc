#include "sim/world/threads.h"

#include <stdexcept>
#include <string>

#include "gtest/gtest.h"

namespace jfs::sim {
namespace {

class ThreadsTest : public testing::Test {
 protected:
  void RunAll() {
    while (world_.RunNext()) {
    }
  }
  void Note(const std::string& what) { log_ += what + std::to_string(world_.now().value) + " "; }

  World world_{1, FaultSet(), nullptr};
  std::string log_;
  Signal signal_;
  Threads threads_{&world_};
};

TEST_F(ThreadsTest, WaitInVirtualTime) {
  threads_.Spawn([&] {
    Note(signal_.Wait(Micros(100)) ? "woken" : "late");
    Note(signal_.Wait(Micros(200)) ? "woken" : "late");
  });
  threads_.Spawn([&] {
    Sleep(30);
    signal_.Notify();
  });
  RunAll();
  EXPECT_EQ(log_, "woken30 late200 ");
  EXPECT_TRUE(threads_.empty());
}

TEST_F(ThreadsTest, APauseDelaysThem) {
  threads_.Spawn([&] { Note("ran"); });
  threads_.PauseUntil(Micros(70));
  RunAll();
  EXPECT_EQ(log_, "ran70 ");
}

TEST_F(ThreadsTest, AKillUnwindsTheYoungestFirst) {
  for (const char* name : {"old", "young"}) {
    threads_.Spawn([&, name] {
      const std::shared_ptr<void> guard(nullptr, [&](void*) { Note(name); });
      signal_.Wait(kNever);
      Note("never");
    });
  }
  RunAll();
  threads_.Spawn([&] { Note("never"); });
  threads_.Kill();
  RunAll();
  EXPECT_EQ(log_, "young0 old0 ");
}

TEST_F(ThreadsTest, AnExceptionLeavesTheEvent) {
  threads_.Spawn([] { throw std::runtime_error("from a thread"); });
  EXPECT_THROW(RunAll(), std::runtime_error);
}

}  // namespace
}  // namespace jfs::sim
