#include "sim/workload/snapshot_user.h"

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"

#include "core/base/random.h"

namespace jfs::sim {
namespace {

std::string DrawSnapshotRoot(Random& random, uint64_t roots) {
  return absl::StrCat("/snap/", random.Below(roots));
}

std::string DrawSnapshotName(Random& random) { return absl::StrCat("s", random.Below(3)); }

std::string DrawPathBelow(std::string path, Random& random) {
  for (uint64_t left = random.Between(1, 2); left > 0; --left)
    absl::StrAppend(&path, "/n", random.Below(3));
  return path;
}

ns::Query DrawSnapshotQuery(Random& random) {
  const std::string root = DrawSnapshotRoot(random, 2), name = DrawSnapshotName(random);
  const std::string snapshot = absl::StrCat(root, "/.snapshot/", name);
  switch (random.Below(5)) {
    case 0:
      return ns::GetListing{snapshot, "", 1000, true};
    case 1:
      return ns::GetContentSummary{snapshot};
    case 2:
      return ns::GetLocatedFileInfo{DrawPathBelow(snapshot, random)};
    default:
      // In one slice, so that one moment explains the answer.
      return ns::DiffSnapshots{
          root, name, random.Chance(1, 2) ? "" : DrawSnapshotName(random), "", UINT32_MAX, true};
  }
}

ns::Operation DrawSnapshotOperation(Random& random) {
  const uint64_t kind = random.Below(20);
  const std::string root = DrawSnapshotRoot(random, 2), name = DrawSnapshotName(random);
  const std::string path = DrawPathBelow(DrawSnapshotRoot(random, 3), random);
  if (kind < 2) return ns::AllowSnapshots{root};
  if (kind < 5) return ns::CreateSnapshot{root, name};
  if (kind < 7) return ns::DeleteSnapshot{root, name};
  // Each change of the schedule takes one snapshot.
  if (kind < 8) return ns::ScheduleSnapshots{root, {UINT32_MAX, random.Chance(1, 2) ? 1u : 2u}};
  if (kind < 13)
    return ns::ImportFile{.path = path, .block_size = 1 << 20, .length = random.Below(11) << 20};
  if (kind < 16) return ns::Rename{path, DrawPathBelow(DrawSnapshotRoot(random, 3), random)};
  if (kind < 17) return ns::SetXAttr{path, {{ns::XAttrNamespace::kUser, "x"}, name}};
  return ns::Delete{path, true};
}

}  // namespace

Call SnapshotUser::Make(uint64_t call) {
  Random random(world_->Draw(Stream::kWorkload, DecisionKey::Of(3317, number_, call)));
  const ns::Caller caller{"hdfs", {"supergroup"}, true, ""};
  if (random.Chance(1, 3))
    return ns::ReadRequest{.caller = caller, .query = DrawSnapshotQuery(random)};
  return ns::Command{.caller = caller, .call = {}, .operation = DrawSnapshotOperation(random)};
}

}  // namespace jfs::sim
