#ifndef SIM_MIRROR_STORE_MIRROR_BUCKET_H_
#define SIM_MIRROR_STORE_MIRROR_BUCKET_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/mirror/object_io.h"
#include "sim/tablestore/tablestore.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

class RealMirrorStore;

// The bucket that holds a mirror, as storage::MirrorClient shows it. Its requests suffer the faults
// of Tablestore's, at the same rates.
class MirrorBucket {
 public:
  using Done = absl::AnyInvocable<void(mirror::ObjectOutcome) &&>;
  // What the store does with the condition of a create. A racy one checks it before the body is
  // there.
  enum class Condition : uint8_t { kHonored, kRacy, kIgnored };
  struct Object {
    std::string body;
    WallMillis modified;
    bool late = false;  // it has landed after its sender gave up, or had been deleted before
  };
  struct Slot {
    mirror::Fence fence;
    Micros created;
  };

  MirrorBucket(World* world, Probes* probes, const TablestoreOptions& options);
  ~MirrorBucket();

  // Let a RealMirrorStore execute all requests. Then objects() is only a record, and the condition
  // and the clock cannot be changed. REQUIRES: there are no objects.
  void UseDirectory();
  void UseS3();
  bool is_directory() const { return is_directory_; }

  // These are as in Tablestore.
  void Call(DecisionKey process, uint64_t number, mirror::ObjectRequest request,
            Tablestore::AskCaller caller, Done done);
  void WatchFence(Tablestore::FenceWatcher watcher) { watchers_.push_back(std::move(watcher)); }
  mirror::ObjectOutcome Look(const mirror::ObjectRequest& request) const;

  // Returns the first slot that ever had each revision, also the deleted ones.
  const std::map<uint64_t, Slot>& slots() const { return slots_; }
  // Returns one of the slots whose state the newest one promises, or null. `draw` is a random
  // number.
  const mirror::Fence* ChooseRetained(uint64_t draw) const;
  std::map<std::string, Object>& objects() { return objects_; }
  void set_condition(Condition condition) { condition_ = condition; }
  // A full bucket has room only for what is deleted from then on. REQUIRES: it has no real store.
  void SetFull(bool full) { room_ = full ? std::optional<uint64_t>(0) : std::nullopt; }
  void StepClock(Duration forward) { clock_ahead_ += forward; }

 private:
  // Notes that the object was created, or with null deleted.
  void Record(const std::string& name, const std::string* body, bool late);
  void Create(const mirror::ObjectRequest& request, bool late, Done done);
  void Execute(const mirror::ObjectRequest& request, bool late, Done done);

  World* const world_;
  Probes* const probes_;
  const TablestoreOptions options_;
  std::map<std::string, Object> objects_;
  std::set<std::string> deleted_;
  std::map<uint64_t, Slot> slots_;
  std::vector<Tablestore::FenceWatcher> watchers_;
  Condition condition_ = Condition::kHonored;
  Duration clock_ahead_ = 0;
  bool is_directory_ = false;
  std::optional<uint64_t> room_;     // in bytes; unset: no limit
  std::set<std::string> sent_late_;  // to the real store
  std::unique_ptr<RealMirrorStore> real_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_STORE_MIRROR_BUCKET_H_
