#ifndef SIM_MIRROR_STORE_REAL_MIRROR_STORE_H_
#define SIM_MIRROR_STORE_REAL_MIRROR_STORE_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/functional/any_invocable.h"

#include "core/mirror/object_io.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Runs production's code for the store of a mirror, with a thread for each request.
class RealMirrorStore {
 public:
  using Done = absl::AnyInvocable<void(mirror::ObjectOutcome) &&>;
  // Hears of each object that is created, or with null deleted.
  using OnChange = std::function<void(const std::string& name, const std::string* body)>;

  // directory::MirrorStore on a share of its own.
  static std::unique_ptr<RealMirrorStore> InDirectory(World* world, OnChange on_change);
  // s3::MirrorStore on a bucket of its own, which is Amazon's or OSS, with the faults of BucketEnv.
  static std::unique_ptr<RealMirrorStore> InBucket(World* world, OnChange on_change);

  virtual ~RealMirrorStore() = default;
  virtual void Execute(const mirror::ObjectRequest& request, Done done) = 0;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_STORE_REAL_MIRROR_STORE_H_
