#ifndef CLI_FS_TEXT_PERMISSION_MODE_H_
#define CLI_FS_TEXT_PERMISSION_MODE_H_

#include <cstdint>
#include <optional>
#include <string_view>

namespace jfs::cli {

// A change of a mode, in Hadoop's grammar for chmod. It has 3 octal digits, or 4 if the first is 0
// or 1 for the sticky bit. Or it has parts like u+rwX, go-w, a=r, +t, separated by commas. If
// several parts name the same class, the last one counts. There is no set-user-id. Unlike in Unix,
// no umask is applied if no class is named.
class PermissionChange {
 public:
  // Parses a mode. Returns nothing if the text is not one.
  static std::optional<PermissionChange> Parse(std::string_view text);
  // Returns the bits that new files and directories lose. The text has the form of
  // fs.permissions.umask-mode. Octal digits name the bits to remove. Parts like u=rwx,g=rx,o= name
  // the bits to keep.
  static std::optional<uint32_t> ParseUmask(std::string_view text);
  // Returns the changed mode. `mode` has the bits 01777. X means x for directories, and for files
  // that somebody may execute already.
  uint32_t ApplyTo(uint32_t mode, bool directory) const;

 private:
  static constexpr uint32_t kExecuteIfAny = 8;  // X, beside the bits 4, 2, 1
  struct Part {
    char operation = '+';  // + - =
    uint32_t bits = 0;
  };
  static std::optional<PermissionChange> ParseParts(std::string_view text, bool letters_wanted);
  static uint32_t Apply(const Part& part, uint32_t bits, bool may_execute);
  Part user_, group_, other_, sticky_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_PERMISSION_MODE_H_
