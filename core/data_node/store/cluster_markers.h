#ifndef CORE_DATA_NODE_STORE_CLUSTER_MARKERS_H_
#define CORE_DATA_NODE_STORE_CLUSTER_MARKERS_H_

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/blocks/ownership.h"

namespace jfs::blocks {

// The markers of the clusters that use a volume. Errors are those of ObjectStore. One thread at a
// time.
class ClusterMarkers {
 public:
  // `folder` ends with a slash. `store` must outlive this object.
  ClusterMarkers(ObjectStore* store, std::string folder)
      : store_(store), folder_(std::move(folder)) {}

  absl::StatusOr<std::vector<StoredClusterMarker>> Read() const;
  // Replaces the earlier markers of its author. It makes no request if the terms are those of the
  // last call. `owners` is their number so far, because a new owner deletes the markers.
  absl::Status Post(const StoredClusterMarker& cluster_marker, size_t owners);
  // One that stays does no harm: it is outdated, or makes a later owner keep objects longer.
  void Remove(const std::vector<StoredClusterMarker>& cluster_markers) const;

 private:
  ObjectStore* const store_;
  const std::string folder_;
  std::optional<StoredClusterMarker> posted_;
  size_t owners_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_CLUSTER_MARKERS_H_
