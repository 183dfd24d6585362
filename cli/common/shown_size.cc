#include "cli/common/shown_size.h"

#include <iterator>

#include "absl/strings/str_format.h"

namespace jfs::cli {

std::string ShownSize(uint64_t bytes) {
  constexpr const char* kUnits[] = {"B", "KB", "MB", "GB", "TB", "PB", "EB"};
  size_t unit = 0;
  double size = static_cast<double>(bytes);
  for (; size >= 1024 && unit + 1 < std::size(kUnits); ++unit) size /= 1024;
  return unit == 0 ? absl::StrFormat("%uB", bytes) : absl::StrFormat("%.2f%s", size, kUnits[unit]);
}

}  // namespace jfs::cli
