#include "cli/common/shown_size.h"

#include <iterator>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"

namespace jfs::cli {

std::string ShownSize(uint64_t bytes) {
  constexpr const char* kUnits[] = {"B", "KB", "MB", "GB", "TB", "PB", "EB"};
  size_t unit = 0;
  double size = static_cast<double>(bytes);
  for (; size >= 1024 && unit + 1 < std::size(kUnits); ++unit) size /= 1024;
  return unit == 0 ? absl::StrFormat("%uB", bytes) : absl::StrFormat("%.2f%s", size, kUnits[unit]);
}

std::string Counted(uint64_t count, std::string_view noun) {
  if (count == 1) return Concat("1 ", noun);
  if (noun.ends_with('y')) return Concat(count, " ", noun.substr(0, noun.size() - 1), "ies");
  return Concat(count, " ", noun, "s");
}

}  // namespace jfs::cli
