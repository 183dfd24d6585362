#ifndef CORE_BASE_PERCENT_ENCODING_H_
#define CORE_BASE_PERCENT_ENCODING_H_

#include <string>
#include <string_view>

namespace jfs {

// Replaces each byte by %XX (RFC 3986), except ASCII letters, digits, and those that `keeps`
// accepts.
template <typename Predicate>
std::string PercentEncode(std::string_view text, Predicate keeps) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || keeps(byte)) {
      out += c;
    } else {
      out += {'%', kHex[byte >> 4], kHex[byte & 15]};
    }
  }
  return out;
}

}  // namespace jfs

#endif  // CORE_BASE_PERCENT_ENCODING_H_
