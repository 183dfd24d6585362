#ifndef CORE_NET_COMMA_LIST_H_
#define CORE_NET_COMMA_LIST_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::net {

// Returns the entries of a list such as "a, b,,c". It drops blanks around them, and empty ones.
inline std::vector<std::string> SplitAtCommas(std::string_view text) {
  std::vector<std::string> out = absl::StrSplit(ToAbsl(text), ',', absl::SkipWhitespace());
  for (std::string& entry : out) absl::StripAsciiWhitespace(&entry);
  return out;
}

}  // namespace jfs::net

#endif  // CORE_NET_COMMA_LIST_H_
