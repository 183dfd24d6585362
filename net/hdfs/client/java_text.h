#ifndef NET_HDFS_CLIENT_JAVA_TEXT_H_
#define NET_HDFS_CLIENT_JAVA_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// Text functions that work like Java's, which uses UTF-16. Hadoop's shell aligns columns and sorts
// that way, so equal output needs the same. Bytes that are not UTF-8 become U+FFFD, as in Java's
// decoder.
namespace jfs::client {

std::u32string DecodeUtf8(std::string_view text);
void AppendUtf8(char32_t c, std::string* out);

// Returns a key that sorts like String.compareTo: compare two keys with <.
std::u16string ToUtf16(std::string_view text);
// Returns String.length().
size_t JavaLength(std::string_view text);

// Pad text like "%-10s" and "%10s". Longer text is not cut.
std::string PadRight(std::string_view text, size_t width);
std::string PadLeft(std::string_view text, size_t width);

// ToLower is String.toLowerCase(Locale.ENGLISH). ToUpperAscii changes only ASCII letters.
std::string ToLower(std::string_view text);
std::string ToUpperAscii(std::string_view text);

// Replaces control, format, private and unassigned characters by '?', like ls -q.
std::string WithoutUnprintable(std::string_view text);

// Returns the text that new String(bytes, UTF_8) would print.
std::string ValidUtf8(std::string_view bytes);

// Returns the indices of `keys` in the order of a Java HashMap into which they were put one by one.
// Scripts see this order in -getfattr -d.
std::vector<size_t> HashMapOrder(const std::vector<std::string>& keys);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_JAVA_TEXT_H_
