#include "core/data_node/store/cluster_markers.h"

#include "core/base/status_macros.h"

namespace jfs::blocks {

absl::StatusOr<std::vector<StoredClusterMarker>> ClusterMarkers::Read() const {
  std::vector<StoredClusterMarker> cluster_markers;
  JFS_RETURN_IF_ERROR(store_->List(folder_, [&](const std::string& name, uint64_t) {
    if (const auto cluster_marker = ParseClusterMarkerName(name.substr(folder_.size())))
      cluster_markers.push_back(*cluster_marker);
  }));
  return cluster_markers;
}

absl::Status ClusterMarkers::Post(const StoredClusterMarker& cluster_marker, size_t owners) {
  if (posted_.has_value() && posted_->author == cluster_marker.author &&
      posted_->terms == cluster_marker.terms && owners_ == owners) {
    return absl::OkStatus();
  }
  posted_.reset();
  JFS_ASSIGN_OR_RETURN(std::vector<StoredClusterMarker> own, Read());
  std::erase_if(
      own, [&](const StoredClusterMarker& one) { return one.author != cluster_marker.author; });
  const StoredClusterMarker* const newest = FindClusterMarker(own, cluster_marker.author.branch);
  if ((newest == nullptr ? ns::ClusterMarker() : newest->terms) != cluster_marker.terms) {
    if (newest != nullptr && newest->version >= cluster_marker.version) {
      return absl::AbortedError("another data server has heard of a later state");
    }
    JFS_RETURN_IF_ERROR(store_->Put(folder_ + ClusterMarkerName(cluster_marker), "charter"));
    Remove(own);
  }
  posted_ = cluster_marker;
  owners_ = owners;
  return absl::OkStatus();
}

void ClusterMarkers::Remove(const std::vector<StoredClusterMarker>& cluster_markers) const {
  std::vector<std::string> names;
  names.reserve(cluster_markers.size());
  for (const StoredClusterMarker& cluster_marker : cluster_markers)
    names.push_back(folder_ + ClusterMarkerName(cluster_marker));
  if (!names.empty()) (void)store_->Delete(names);
}

}  // namespace jfs::blocks
