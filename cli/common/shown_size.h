#ifndef CLI_COMMON_SHOWN_SIZE_H_
#define CLI_COMMON_SHOWN_SIZE_H_

#include <cstdint>
#include <string>

namespace jfs::cli {

// Returns a number of bytes as JindoFS prints it: "250.38GB".
std::string ShownSize(uint64_t bytes);

}  // namespace jfs::cli

#endif  // CLI_COMMON_SHOWN_SIZE_H_
