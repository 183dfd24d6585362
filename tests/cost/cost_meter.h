#ifndef TESTS_COST_COST_METER_H_
#define TESTS_COST_COST_METER_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/testing/test_world.h"
#include "server/master/protocol/translate.h"

namespace jfs::cost {

// What a request costs a master's main thread in one step. The counts are deterministic, and
// allocations stand in for time.
struct Cost {
  uint64_t rows = 0;  // read or written
  uint64_t allocations = 0;
  uint64_t bytes = 0;  // of all allocations, so an upper bound of the memory
  uint64_t uncached_directories = 0;
};

// Returns what exceeds the bounds of docs/concepts/isolation.md, or an empty text.
std::string FindExcess(std::string_view method, const Cost& cost);

// Runs an ordinary user's requests of ClientProtocol from their bytes to their responses, on a
// namespace that is built to be expensive. No request changes it. There may be one per process.
class CostMeter {
 public:
  CostMeter();

  // Paths that the user owns: directories that are wide, large, sticky and deep, and files with
  // many blocks and large extended attributes.
  static std::vector<std::string> Paths();
  Cost Measure(std::string_view method, std::string_view request);

 private:
  void Execute(const kv::View& view, protocol::Plan plan, Cost* cost);
  ns::Reply Read(const kv::View& view, ns::Query query);

  ns::TestWorld world_;
  protocol::ServiceFacts facts_;
  bool changed_ = false;
};

}  // namespace jfs::cost

#endif  // TESTS_COST_COST_METER_H_
