#ifndef CLI_COMMON_SHOWN_SIZE_H_
#define CLI_COMMON_SHOWN_SIZE_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace jfs::cli {

// Returns a number of bytes as JindoFS prints it: "250.38GB".
std::string ShownSize(uint64_t bytes);

// Returns "1 file", "2 files" or "2 directories".
std::string Counted(uint64_t count, std::string_view noun);

}  // namespace jfs::cli

#endif  // CLI_COMMON_SHOWN_SIZE_H_
