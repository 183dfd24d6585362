#include "net/hdfs/client/java_text.h"

#include <locale.h>
#include <utf8.h>
#include <wctype.h>

#include <algorithm>
#include <iterator>
#include <numeric>

namespace jfs::client {
namespace {

constexpr char32_t kReplacement = 0xfffd;

// For the properties of characters. Independent of the locale of the program.
locale_t Unicode() {
  static const locale_t locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  return locale;
}

// Returns true for characters that only affect the layout (category Cf). iswprint calls them
// printable.
bool IsFormatCharacter(char32_t c) {
  struct Range {
    char32_t first, last;
  };
  constexpr Range kRanges[] = {{0xad, 0xad},       {0x600, 0x605},     {0x61c, 0x61c},
                               {0x6dd, 0x6dd},     {0x70f, 0x70f},     {0x890, 0x891},
                               {0x8e2, 0x8e2},     {0x180e, 0x180e},   {0x200b, 0x200f},
                               {0x202a, 0x202e},   {0x2060, 0x2064},   {0x2066, 0x206f},
                               {0xfeff, 0xfeff},   {0xfff9, 0xfffb},   {0x110bd, 0x110bd},
                               {0x110cd, 0x110cd}, {0x13430, 0x1343f}, {0x1bca0, 0x1bca3},
                               {0x1d173, 0x1d17a}, {0xe0001, 0xe0001}, {0xe0020, 0xe007f}};
  return std::any_of(std::begin(kRanges), std::end(kRanges),
                     [c](const Range& range) { return range.first <= c && c <= range.last; });
}

bool IsPrivate(char32_t c) { return (c >= 0xe000 && c <= 0xf8ff) || c >= 0xf0000; }

}  // namespace

std::u32string DecodeUtf8(std::string_view text) {
  std::u32string out;
  for (auto at = text.begin(); at != text.end();) {
    const auto bad = utf8::find_invalid(at, text.end());
    utf8::unchecked::utf8to32(at, bad, std::back_inserter(out));
    if (bad == text.end()) break;
    out += kReplacement;
    at = bad + 1;
  }
  return out;
}

void AppendUtf8(char32_t c, std::string* out) {
  utf8::unchecked::append(c, std::back_inserter(*out));
}

std::u16string ToUtf16(std::string_view text) { return utf8::utf8to16(ValidUtf8(text)); }

size_t JavaLength(std::string_view text) { return ToUtf16(text).size(); }

std::string PadRight(std::string_view text, size_t width) {
  std::string out(text);
  if (const size_t length = JavaLength(text); length < width) out.append(width - length, ' ');
  return out;
}

std::string PadLeft(std::string_view text, size_t width) {
  std::string out;
  if (const size_t length = JavaLength(text); length < width) out.append(width - length, ' ');
  return out.append(text);
}

std::string ToLower(std::string_view text) {
  std::string out;
  for (const char32_t c : DecodeUtf8(text)) {
    AppendUtf8(static_cast<char32_t>(towlower_l(static_cast<wint_t>(c), Unicode())), &out);
  }
  return out;
}

std::string ToUpperAscii(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return out;
}

std::string WithoutUnprintable(std::string_view text) {
  std::string out;
  for (const char32_t c : DecodeUtf8(text)) {
    // of lines; neither control nor format characters
    const bool separator = c == 0x2028 || c == 0x2029;
    const bool printable = separator || (iswprint_l(static_cast<wint_t>(c), Unicode()) != 0 &&
                                         !IsFormatCharacter(c) && !IsPrivate(c));
    AppendUtf8(printable ? c : U'?', &out);
  }
  return out;
}

std::string ValidUtf8(std::string_view bytes) {
  std::string out;
  for (const char32_t c : DecodeUtf8(bytes)) AppendUtf8(c, &out);
  return out;
}

std::vector<size_t> HashMapOrder(const std::vector<std::string>& keys) {
  // java.util.HashMap has a power of two of buckets, at least 16. It is filled up to three
  // quarters. Within a bucket, entries are in the order of insertion, and growing keeps that order.
  size_t buckets = 16;
  while (keys.size() * 4 > buckets * 3) buckets *= 2;
  std::vector<size_t> bucket(keys.size());
  for (size_t i = 0; i < keys.size(); ++i) {
    uint32_t hash = 0;
    for (const char16_t c : ToUtf16(keys[i])) hash = hash * 31 + c;
    bucket[i] = (hash ^ hash >> 16) & (buckets - 1);
  }
  std::vector<size_t> order(keys.size());
  std::iota(order.begin(), order.end(), size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](size_t a, size_t b) { return bucket[a] < bucket[b]; });
  return order;
}

}  // namespace jfs::client
