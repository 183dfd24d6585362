#ifndef CLI_FS_TEXT_TIMESTAMP_H_
#define CLI_FS_TEXT_TIMESTAMP_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Times as the shell reads them, in this machine's time zone. As in Java, fields that
// are too large carry over, such as a month 13. Everything after the last digit is ignored.
namespace jfs::cli {

// Parses the time of -touch -t, yyyyMMdd:HHmmss. Returns milliseconds since 1970.
std::optional<int64_t> ParseTouchTime(std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_TIMESTAMP_H_
