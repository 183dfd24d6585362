#ifndef CLI_FS_TEXT_COMMAND_ARGUMENTS_H_
#define CLI_FS_TEXT_COMMAND_ARGUMENTS_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/result.h"

// How the commands of Hadoop's shell read their arguments. This differs from getopt. A switch is a
// whole word (-skipTrash), and switches come before all other words. Each command has its own rules
// for missing arguments. No library for command lines can express this.
namespace jfs::cli {

using Arguments = std::vector<std::string>;

class ArgumentFormat {
 public:
  static constexpr size_t kAny = ~size_t{0};

  // From `least` to `most` words must remain after the switches.
  ArgumentFormat(size_t least, size_t most, std::set<std::string> switches)
      : least_(least), most_(most), switches_(std::move(switches)) {}
  // Adds a switch that takes the next word as its value. The word is not taken if it is a switch
  // itself, or if it is the last word that the command needs.
  ArgumentFormat& WithValue(std::string name);
  // Keeps unknown words with '-' as arguments.
  ArgumentFormat& LetUnknownPass();

  // Removes the switches from *arguments. "--" ends them. Can be called again for the remaining
  // words.
  Result<void> Parse(Arguments* arguments);

  bool Has(const std::string& name) const { return found_.contains(name); }
  const std::set<std::string>& found() const { return found_; }
  // Returns nothing if the switch was not given, and an empty text if it had no value.
  std::optional<std::string> ValueOf(const std::string& name) const;

 private:
  size_t least_, most_;
  std::set<std::string> switches_, valued_, found_;
  std::map<std::string, std::string> values_;
  bool unknown_pass_ = false;
};

// Removes a switch from any place before "--". Only some commands allow this. Returns true if it
// was there.
bool TakeSwitch(std::string_view name, Arguments* arguments);
// Does the same for a switch and the word after it. Misuse if that word is missing.
Result<std::optional<std::string>> TakeSwitchWithValue(std::string_view name, Arguments* arguments);

// Parse numbers like Java's Long.parseLong and Short.parseShort, with the same error messages.
Result<int64_t> ParseJavaLong(std::string_view text);
Result<int64_t> ParseJavaShort(std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_COMMAND_ARGUMENTS_H_
