#include "sim/oracle/same_rows.h"

#include "absl/strings/str_cat.h"

#include "core/ns/rows/keys.h"

namespace jfs::sim {

std::string FindDifference(const kv::MemoryStore::Map& expected,
                           const kv::MemoryStore::Map& found) {
  for (const auto& [key, value] : expected) {
    const auto at = found.find(key);
    if (at == found.end()) return absl::StrCat("row ", ns::KeyText(key), " is missing");
    if (at->second != value) return absl::StrCat("row ", ns::KeyText(key), " differs");
  }
  for (const auto& [key, value] : found) {
    if (!expected.contains(key))
      return absl::StrCat("row ", ns::KeyText(key), " should not be there");
  }
  return "";
}

}  // namespace jfs::sim
