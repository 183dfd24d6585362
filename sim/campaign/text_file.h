#ifndef SIM_CAMPAIGN_TEXT_FILE_H_
#define SIM_CAMPAIGN_TEXT_FILE_H_

#include <cerrno>
#include <fstream>
#include <sstream>
#include <string>

#include "absl/status/statusor.h"

namespace jfs::sim {

// NotFound if there is no such file.
inline absl::StatusOr<std::string> ReadText(const std::string& file) {
  const std::ifstream stream(file);
  if (!stream) return absl::ErrnoToStatus(errno, "cannot read " + file);
  std::ostringstream text;
  text << stream.rdbuf();
  return text.str();
}

inline absl::Status WriteText(const std::string& file, const std::string& text) {
  std::ofstream stream(file);
  stream << text << std::flush;
  return stream ? absl::OkStatus() : absl::ErrnoToStatus(errno, "cannot write " + file);
}

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_TEXT_FILE_H_
