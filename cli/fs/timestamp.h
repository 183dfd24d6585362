#ifndef CLI_FS_TIMESTAMP_H_
#define CLI_FS_TIMESTAMP_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Times as the shell writes and reads them, in this machine's time zone. As in Java, fields that
// are too large carry over, such as a month 13. Everything after the last digit is ignored.
namespace jfs::cli {

// Parses the time of -touch -t, yyyyMMdd:HHmmss. Returns milliseconds since 1970.
std::optional<int64_t> ParseTouchTime(std::string_view text);

// Returns the name of a checkpoint in the trash: yyMMddHHmmss.
std::string CheckpointName(uint64_t millis);
// Parses such a name, also the old form yyMMddHHmm. A year with two digits lies between 80 years
// before and 20 years after `now_millis`.
std::optional<int64_t> ParseCheckpointName(std::string_view name, uint64_t now_millis);

}  // namespace jfs::cli

#endif  // CLI_FS_TIMESTAMP_H_
