#include "core/node/write_weight.h"

#include <algorithm>
#include <type_traits>
#include <variant>

namespace jfs::node {

uint64_t WeightOf(const ns::Operation& operation) {
  static constexpr uint64_t kUsualRows = 8, kRowsPerUnit = 2, kBytesPerUnit = 1024;
  const uint64_t extra = std::visit(
      []<typename Op>(const Op& op) {
        // It moves the rows of up to 10,000 blocks, and can be repeated at no cost.
        if (std::is_same_v<Op, ns::Concat>) return kWriteShare;
        // It looks at all open files with synced bytes.
        if (std::is_same_v<Op, ns::CreateSnapshot>) return kWriteShare;
        uint64_t rows = 0, bytes = 0;
        if constexpr (requires { op.path; }) {
          // Each name can be a new directory.
          rows = static_cast<uint64_t>(std::ranges::count(op.path, '/'));
          bytes = op.path.size();
        }
        if constexpr (std::is_same_v<Op, ns::ImportFile>) {
          rows += std::min(op.length / std::max<uint64_t>(op.block_size, 1), kWriteShare << 8);
        } else if constexpr (std::is_same_v<Op, ns::SetXAttr>) {
          bytes += op.xattr.name.name.size() + op.xattr.value.size();
        } else if constexpr (requires { op.source; }) {
          bytes += op.source.size() + op.target.size();
        }
        return (rows - std::min(rows, kUsualRows)) / kRowsPerUnit + bytes / kBytesPerUnit;
      },
      operation);
  return std::min(1 + extra, kWriteShare);
}

}  // namespace jfs::node
