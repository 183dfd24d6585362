#ifndef CLI_FS_TEXT_HUMAN_SIZE_H_
#define CLI_FS_TEXT_HUMAN_SIZE_H_

#include <cstdint>
#include <string>

namespace jfs::cli {

// Returns a size as -h shows it: "512", "1.5 K", "2 G". Halves are rounded up. Negative sizes begin
// with '-'.
std::string HumanSize(int64_t size);
// Returns the number itself, or HumanSize.
std::string FormatSize(int64_t size, bool human);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_HUMAN_SIZE_H_
