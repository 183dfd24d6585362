#ifndef SERVER_DAEMON_SETTINGS_H_
#define SERVER_DAEMON_SETTINGS_H_

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "server/daemon/key_table.h"

// Configuration files of `key=value` lines.
namespace jfs::daemon {

// A setting and its place, as a text for messages: "conf/namespace.cfg:12" or "command line".
struct Setting {
  std::string value;
  std::string source;
  bool blank_in_front = false;    // of the value, in its file
  std::string derived_from = {};  // the key of the cluster that the operator has written, if any
};
using Settings = std::map<std::string, Setting, std::less<>>;

// Returns the whole text of a configuration file. NotFound if there is none, InvalidArgument if it
// is too large, Unavailable for other errors, for example if it is a directory.
absl::StatusOr<std::string> ReadConfigFile(const std::string& path);

// Reads `key=value` lines. '#' begins a comment line. Blanks around key and value are ignored. The
// value may contain '='. These are errors: a line without '=', a key that is set twice, and an
// unknown key (the message names the nearest known one). Errors do not repeat the text of a wrong
// line: it may be a secret, and errors are written to logs.
// Keys that only the other server has are skipped.
//
// From its first line like `[bigboot]` on, a file has the rules of JindoFS
// (docs/start/jindofs-files.md). Then unknown keys are left out, unless they look mistyped.
// `left_out` gets those of the program's own sections, without their values.
absl::StatusOr<Settings> ParseFile(std::string_view file_name, std::string_view content,
                                   const KeyTable& keys, Settings* left_out = nullptr);

// Returns `text` without the blanks around it.
std::string_view Trim(std::string_view text);

// Returns the parts between separators, without the blanks around them. An empty text is one empty
// part. The parts are copies, so that a caller may iterate over those of a temporary string.
std::vector<std::string> Split(std::string_view text, char separator);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_SETTINGS_H_
