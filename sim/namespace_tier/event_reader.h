#ifndef SIM_NAMESPACE_TIER_EVENT_READER_H_
#define SIM_NAMESPACE_TIER_EVENT_READER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"

#include "core/ns/api/reply.h"
#include "sim/model/tree.h"

namespace jfs::sim {

// Builds a tree from the events of inotify alone.
class EventReader {
 public:
  // Reads all new events. Throws a Violation unless its tree then has the names, owners, modes and
  // closed lengths of `real`, or it was told of a gap and `may_miss`.
  void CatchUp(absl::FunctionRef<ns::EventPage(uint64_t from)> read, const model::Tree& real,
               bool may_miss);

 private:
  struct Inode {
    std::string owner, group;
    std::optional<uint16_t> mode;    // no event tells it after a change of the ACL
    std::optional<uint64_t> length;  // unset while the file is open
  };
  using Inodes = std::map<std::string, Inode>;  // by path, with a slash at the end

  static void Flatten(const std::string& path, const model::Node& node, Inodes* out);
  void Apply(const ns::FileEvent& event);

  Inodes inodes_;
  uint64_t next_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_EVENT_READER_H_
