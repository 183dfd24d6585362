#ifndef CLI_COMMON_POSITION_TEXT_H_
#define CLI_COMMON_POSITION_TEXT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Positions as people read and write them: "lineage:sequence", for example 1:96412. As a number, a
// position has its lineage in the upper 16 bits (core/ns/reply.h).
namespace jfs::cli {

inline constexpr int kSequenceBits = 48;

std::string FormatPosition(uint64_t position);
// Parses a position. Returns nothing if `text` is not one.
std::optional<uint64_t> ParsePosition(std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_COMMON_POSITION_TEXT_H_
