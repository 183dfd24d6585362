#include "core/node/write_weight.h"

#include <algorithm>
#include <variant>

namespace jfs::node {

uint64_t WeightOf(const ns::Operation& operation) {
  static constexpr uint64_t kUsualRows = 8, kRowsPerUnit = 2, kBytesPerUnit = 1024;
  const uint64_t extra = std::visit(
      []<typename Op>(const Op& op) {
        if (Op::kInfo.weight == ns::Weight::kWholeShare) return kWriteShare;
        ns::Work work;
        if constexpr (Op::kInfo.weight == ns::Weight::kByFields) work = op.EstimateWork();
        work.rows = std::min(work.rows, kWriteShare << 8);  // no sum overflows
        if constexpr (requires { op.path; }) {
          // Each name can be a new directory.
          work.rows += static_cast<uint64_t>(std::ranges::count(op.path, '/'));
          work.bytes += op.path.size();
        }
        return (work.rows - std::min(work.rows, kUsualRows)) / kRowsPerUnit +
               work.bytes / kBytesPerUnit;
      },
      operation);
  return std::min(1 + extra, kWriteShare);
}

}  // namespace jfs::node
