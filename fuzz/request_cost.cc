// Fails if a request of ClientProtocol costs more than its bounds. The input is the name of the
// method, a space, and the request.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "tests/cost/cost_meter.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static auto* const meter = new jfs::cost::CostMeter();
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const size_t space = input.find(' ');
  if (space == std::string_view::npos) return 0;
  const std::string_view method = input.substr(0, space), request = input.substr(space + 1);
  const std::string excess = jfs::cost::FindExcess(method, meter->Measure(method, request));
  CHECK(excess.empty()) << method << " costs " << excess;
  return 0;
}
