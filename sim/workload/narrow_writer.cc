#include "sim/workload/narrow_writer.h"

#include <string>

#include "core/base/random.h"

namespace jfs::sim {
namespace {

constexpr const char* kNarrowFiles[] = {"/narrow/f0", "/narrow/f1"};

ns::Operation DrawNarrowOperation(Random& random, const std::string& holder) {
  const uint64_t file = random.Below(2);
  const std::string path = kNarrowFiles[file];
  switch (random.Below(12)) {
    case 0:
    case 1: {
      ns::Create create;
      create.path = path;
      create.client_name = holder;
      create.block_size = uint64_t{1} << 20;
      if (random.Chance(1, 2)) create.flags |= ns::Create::kOverwrite;
      return create;
    }
    case 2:
      return ns::Complete{path, holder};
    case 3:
    case 4: {
      ns::AclEntry entry;
      entry.type = random.Chance(1, 2) ? ns::AclType::kUser : ns::AclType::kGroup;
      entry.name = entry.type == ns::AclType::kUser ? "alice" : "staff";
      entry.permission = static_cast<uint8_t>(random.Below(8));
      return ns::ModifyAclEntries{path, {entry}};
    }
    case 5:
    case 6:
      // With an ACL, the middle digit is its mask.
      return ns::SetPermission{path, static_cast<uint16_t>(0600 + random.Below(0100))};
    case 7: {
      ns::SetXAttr set;
      set.path = path;
      set.xattr = {{ns::XAttrNamespace::kUser, "x"}, std::string(random.Below(3), 'v')};
      // Too large for a command.
      if (random.Chance(1, 20)) set.xattr.value = std::string(9000, 'v');
      return set;
    }
    case 8:
      if (random.Chance(1, 3)) return ns::Delete{.path = "/narrow", .recursive = true};
      return ns::Rename2{.source = path, .target = kNarrowFiles[1 - file], .overwrite = true};
    default:
      return ns::Append{.path = path, .client_name = holder};
  }
}

}  // namespace

Call NarrowWriter::Make(uint64_t call) {
  Random random(world_->Draw(Stream::kWorkload, DecisionKey::Of(3200, number_, call)));
  const std::string holder = "narrow-" + std::to_string(number_ / 2);
  if (random.Chance(1, 10)) return Renewal{{holder}};
  ns::Command command;
  command.operation = DrawNarrowOperation(random, holder);
  command.caller = {.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
  if (std::holds_alternative<ns::Append>(command.operation) && random.Chance(2, 3)) {
    command.caller = {.user = "alice", .groups = {"staff", "writers"}};
  }
  return command;
}

}  // namespace jfs::sim
