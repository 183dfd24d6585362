#ifndef TESTS_CONTRACTS_CONTRACT_H_
#define TESTS_CONTRACTS_CONTRACT_H_

#include <poll.h>

#include <functional>
#include <string>
#include <utility>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "os/testing/temporary_directory.h"
#include "sim/world/probes.h"
#include "sim/world/threads.h"
#include "sim/world/world.h"

namespace jfs {

// A suite that runs on production's implementations of an interface, and on the simulator's without
// faults. The parameter names one of them.
class Contract : public testing::TestWithParam<std::string> {
 public:
  static std::string Name(const testing::TestParamInfo<std::string>& info) { return info.param; }

 protected:
  void RunEvents() {
    while (world_.RunNext()) {
    }
  }
  // For interfaces that wait.
  void InFiber(std::function<void()> body) {
    threads_.Spawn(std::move(body));
    RunEvents();
    EXPECT_TRUE(threads_.empty()) << "a call does not end";
    threads_.Kill();
  }
  // Returns the next answer of a real device that has one request.
  static auto Await(auto& device) {
    while (true) {
      pollfd ready = {.fd = device.event_fd(), .events = POLLIN};
      CHECK_EQ(poll(&ready, 1, 60'000), 1) << "no answer for a minute";
      if (auto answers = device.Take(); !answers.empty()) return answers.front();
    }
  }

  os::TemporaryDirectory directory_;
  sim::World world_{/*seed=*/1, sim::FaultSet(), /*trace=*/nullptr};
  sim::Probes probes_;
  sim::Threads threads_{&world_};
};

}  // namespace jfs

#endif  // TESTS_CONTRACTS_CONTRACT_H_
