#ifndef OS_SYSTEM_NAMES_H_
#define OS_SYSTEM_NAMES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

// The names that the operating system has for this machine and its users. Any thread may call these
// functions.
namespace jfs::os {

// Returns this machine's host name, or "localhost" if it has none.
std::string MachineName();

// Returns the name of the user that runs this process, or its number if it has no name.
std::string ProcessUser();

// Returns the groups of a user according to the system, the primary one first. Returns none for an
// unknown user, and an error if the name service has failed. Blocks until the name service answers.
absl::StatusOr<std::vector<std::string>> SystemGroups(const std::string& user);

}  // namespace jfs::os

#endif  // OS_SYSTEM_NAMES_H_
