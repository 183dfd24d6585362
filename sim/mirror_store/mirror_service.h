#ifndef SIM_MIRROR_STORE_MIRROR_SERVICE_H_
#define SIM_MIRROR_STORE_MIRROR_SERVICE_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "core/mirror/io.h"
#include "sim/mirror_store/mirror_bucket.h"
#include "sim/tablestore/mirror_image.h"
#include "sim/tablestore/tablestore.h"

namespace jfs::sim {

// Where the clusters of a run keep their mirror: Tablestore or a bucket. The functions are as in
// Tablestore.
class MirrorService {
 public:
  using Done = absl::AnyInvocable<void(mirror::StoreOutcome) &&>;

  MirrorService(World* world, Probes* probes, const TablestoreOptions& options, bool in_bucket);

  void Call(DecisionKey process, uint64_t number, mirror::StoreRequest request,
            const ots::CallOptions& options, Tablestore::AskCaller caller, Done done);
  void WatchFence(Tablestore::FenceWatcher watcher);
  std::optional<mirror::Fence> MirrorFence();
  // Returns the newest state of the mirror, or that of an earlier slot. See ReadMirror.
  MirrorImage Read(const mirror::Fence* slot = nullptr);

  // One of them is null.
  Tablestore* tablestore() { return tablestore_.get(); }
  MirrorBucket* bucket() { return bucket_.get(); }

 private:
  std::unique_ptr<Tablestore> tablestore_;
  std::unique_ptr<MirrorBucket> bucket_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_STORE_MIRROR_SERVICE_H_
