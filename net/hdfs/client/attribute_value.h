#ifndef NET_HDFS_CLIENT_ATTRIBUTE_VALUE_H_
#define NET_HDFS_CLIENT_ATTRIBUTE_VALUE_H_

#include <optional>
#include <string>
#include <string_view>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// Extended attributes as text: names like "user.origin", values like "text", 0x6869 or 0saGk=.
namespace jfs::client {

enum class ValueEncoding : uint8_t { kText, kHex, kBase64 };

// Parses "text", "hex" or "base64", in any case.
std::optional<ValueEncoding> ParseValueEncoding(std::string_view text);

// Returns the bytes of a typed value. The value is text with or without double quotes, 0x and
// hexadecimal digits, or 0s and base64. Characters that are not base64 are ignored. Fails if the
// text after 0x is not hexadecimal.
Result<std::string> DecodeAttributeValue(std::string_view text);
std::string EncodeAttributeValue(std::string_view bytes, ValueEncoding encoding);

// Parses a name. Its namespace can be in any case. Misuse if the namespace is unknown, or if
// nothing follows it.
Result<ExtendedAttribute> ParseAttributeName(std::string_view text);
std::string FormatAttributeName(const ExtendedAttribute& attribute);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_ATTRIBUTE_VALUE_H_
