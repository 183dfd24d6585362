#ifndef CORE_TRASH_CHECKPOINT_NAME_H_
#define CORE_TRASH_CHECKPOINT_NAME_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/time/time.h"

// A checkpoint of the trash has its local time as its name: yyMMddHHmmss. If that name is taken,
// "-1", "-2" and so on follow. Old versions of Hadoop left the seconds out.
namespace jfs::trash {

std::string NameCheckpoint(absl::Time time, absl::TimeZone zone);

// Returns the time of a checkpoint, or nothing if `name` is not that of one. Years are 2000 to
// 2099. When summer time ends, a name can mean two times. This returns the later one.
std::optional<absl::Time> ParseCheckpoint(std::string_view name, absl::TimeZone zone);

}  // namespace jfs::trash

#endif  // CORE_TRASH_CHECKPOINT_NAME_H_
