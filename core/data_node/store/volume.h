#ifndef CORE_DATA_NODE_STORE_VOLUME_H_
#define CORE_DATA_NODE_STORE_VOLUME_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

#include "core/blocks/env.h"
#include "core/blocks/heartbeat.h"
#include "core/blocks/object_format.h"
#include "core/blocks/object_store.h"
#include "core/blocks/ownership.h"
#include "core/blocks/slow_watch.h"
#include "core/data_node/store/cluster_markers.h"
#include "core/data_node/store/master_link.h"
#include "core/ns/api/reply.h"

namespace jfs::blocks {

// The block store of a namespace, as a data server is configured.
struct StoreConfig {
  std::string namespace_name;
  std::string uri;
  std::shared_ptr<ObjectStore> store;
  bool cached = false;  // its requests are slow, so clients read through the cache
  // Tries again while `store` is null.
  std::function<absl::StatusOr<std::shared_ptr<ObjectStore>>()> open = nullptr;
};

// Each volume has this object from the beginning. A store without it is another one than that of
// the volume, or has lost everything.
std::string VolumeMarkerName(const std::string& volume_id);

// A volume in its store: its health, and who owns it. Any thread may call any function.
class Volume {
 public:
  Volume(Env* env, MasterLink* masters, const ns::VolumeInfo& info, StoreConfig config);

  uint32_t number() const { return number_; }
  const std::string& id() const { return id_; }
  const StoreConfig& config() const { return config_; }
  ObjectStore& store() const { return *config_.store; }
  std::string NameOf(const ObjectId& object) const { return ObjectName(id_, object); }

  // As ObjectStore::Read and SizeOf, but a pending object comes from the masters. `object_bytes` is
  // the size that it should have.
  absl::Status ReadObject(const ObjectId& id, uint64_t object_bytes, uint64_t offset,
                          std::string* to) const;
  absl::StatusOr<uint64_t> SizeOfObject(const ObjectId& id, uint64_t object_bytes) const;

  VolumeStatus status() const;
  // Returns what is wrong with the store, or an empty text.
  std::string problem() const;
  // Returns whether reads or uploads keep taking long.
  bool slow() const;
  // Returns whether the store works, but keeps failing for one of its objects.
  bool has_unreadable_object() const;
  // Repeats a read that has failed, to find that out. Call it about once a second.
  void RecheckFailedRead();
  // Takes the result of an upload that has reached the store.
  void NoteUpload(const absl::Status& result);
  void NoteUploadTime(uint64_t bytes, Micros began) { NoteTime(&uploads_, bytes, began); }
  void NoteFailedRead();
  // Returns whether the cluster owns the volume, and nothing has failed since the last Refresh.
  bool IsCalm() const;
  // Returns whether the cluster owns the volume, and its last write has worked.
  bool IsWritableOwner() const;

  // Checks that the store works, and reads the owner markers. One thread at a time may call these.
  void Refresh();
  // Finds the cluster's role. Unless `in_doubt`, it inherits the volume if the cluster may, and
  // writes its cluster marker. `list` is the answer of `master_state`.
  void Follow(const MasterState& master_state, const ns::VolumeList& list, bool in_doubt);
  // Returns what the markers say of any cluster, as of the last Refresh.
  StoreRole RoleByMarkers(const Owner& cluster) const { return RoleOf(cluster, owners_); }
  // Makes the cluster the owner, unless another marker has been added after the first `markers`.
  absl::Status Claim(const MasterState& master_state, const ns::VolumeList& list, uint32_t markers);

  // The store remembers a recent state of each cluster, even if all its disks are rolled back. It
  // has several after a crash, or if copies of the disks run. A failed write shows in status().
  absl::StatusOr<std::vector<ObservedPosition>> ReadObservedPositions(const Owner& self) const;
  void WriteObservedPosition(const Owner& self, const ObservedPosition& reached,
                             const std::vector<ObservedPosition>& replaced);

  // Calls ObjectStore::AbortAbandonedUploads, and logs the result.
  void AbortAbandonedUploads();

 private:
  // Calls `ask_store`. Returns the object if the store lacks it and the masters have it, and an
  // empty text after a success.
  absl::StatusOr<std::string> AskStoreOrMasters(const ObjectId& id, uint64_t object_bytes,
                                                absl::FunctionRef<absl::Status()> ask_store) const;
  absl::Status ReadOwners();
  void NoteTime(SlowWatch* watch, uint64_t bytes, Micros began) const;
  absl::Status AddOwner(const Owner& self);
  void ProbeWrites();
  StoreRole FindRole(const MasterState& master_state, const ns::VolumeList& list, bool in_doubt);
  // Takes over the promises of other clusters, and then the volume.
  absl::Status TakeOver(const MasterState& master_state, const ns::VolumeList& list,
                        const std::vector<StoredClusterMarker>& cluster_markers);
  std::string OwnerMarkerName(size_t number) const;

  Env* const env_;
  MasterLink* const masters_;
  const uint32_t number_;
  const std::string id_;
  const StoreConfig config_;
  Micros next_probe_;
  std::vector<Owner> owners_;       // see RoleOf; only for Refresh, Follow and Claim
  ClusterMarkers cluster_markers_;  // likewise
  // Likewise: who has taken over the promises, and how many owners there were then.
  std::optional<std::pair<Owner, size_t>> promised_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  absl::Status read_error_, write_error_;
  bool read_failed_ = false;
  mutable SlowWatch reads_, uploads_;
  mutable std::set<std::string> failed_objects_;  // some of them
  absl::Status object_error_;                     // if one has failed again
  Micros next_recheck_;
  StoreRole role_ = StoreRole::kUnknown;
  uint32_t claims_ = 0;
  ns::Position marker_position_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_VOLUME_H_
