#ifndef CLI_FS_TEXT_STATUS_FORMAT_H_
#define CLI_FS_TEXT_STATUS_FORMAT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "net/hdfs/client/file_system.h"

// Text about one file or directory. Times are in this machine's time zone.
namespace jfs::cli {

// Returns "rwxr-xr-x". With the sticky bit the last letter is 't', or 'T' if others may not
// execute.
std::string FormatMode(uint32_t mode);
// Returns "2024-01-31 23:59" in this machine's time zone, as `hadoop fs -ls` does.
std::string FormatMinutes(uint64_t millis);
// Returns "2024-01-31 23:59:58" in UTC, as `hadoop fs -stat` does.
std::string FormatSeconds(uint64_t millis);

// Formats the output of -stat:
//   %a %A  mode              %b  bytes        %F  type          %g  group
//   %n     name              %o  block size   %r  replication   %u  owner
//   %x %y  access and modification time as dates; %X %Y in milliseconds
// Other letters stand for themselves. A % at the end is dropped.
std::string FormatStat(std::string_view format, const client::FileStatus& status,
                       std::string_view name);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_STATUS_FORMAT_H_
