#ifndef TESTS_MIRROR_RECOVERING_CLUSTER_H_
#define TESTS_MIRROR_RECOVERING_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/mirror/loader.h"
#include "core/mirror/tablestore/reading/load_cursor.h"
#include "tests/mirror/virtual_service.h"
#include "tests/mirror/written_mirror.h"

namespace jfs::mirror {

// A cluster in recovery, with the parts that a loader needs: replicated data, a leader with a
// loader, and proposals that take a while or are lost.
class RecoveringCluster {
 public:
  struct Options {
    LoadLimits limits;
    PlantedBugs bugs;
    uint64_t seed = 1;
    uint64_t lost_proposals_percent = 0;
    std::string name = "beef";
  };

  RecoveringCluster(const Options& options, VirtualService* service);

  // Starts a leader with a loader. From now on it reacts to events of the service.
  void Start();
  // Ends the leader and its loader. Each of its proposals is lost or applied. Then another leader
  // starts.
  void ChangeLeader();
  // Calls `watch` after each step, with the number of the step.
  void OnStep(std::function<void(uint64_t)> watch) { watch_ = std::move(watch); }

  // Lets time pass until the load has ended, but not longer than `duration`.
  void RunFor(Duration duration);
  bool ended() const { return failed_.has_value() || cursor_ == Loader::kEnd; }

  // Replicated.
  const std::optional<Fence>& sealed() const { return sealed_; }
  const std::string& cursor() const { return cursor_; }
  const Rows& rows() const { return rows_; }
  const std::optional<std::string>& failed() const { return failed_; }
  Micros sealed_at() const { return sealed_at_; }

  LoadStatus status() const { return loader_->status(); }
  const std::vector<std::string>& notes() const { return notes_; }
  uint64_t steps() const { return steps_; }
  uint64_t chunks_applied() const { return chunks_applied_; }
  uint64_t chunks_refused() const { return chunks_refused_; }

 private:
  void Step();
  void Wake(Micros time);
  void Perform(LoadOutput output);
  void Propose(std::function<void()> apply);
  void Apply(const Chunk& chunk);

  const Options options_;
  VirtualService* const service_;
  Random random_;
  uint64_t term_ = 1;  // events of other terms are ignored
  std::unique_ptr<Loader> loader_;
  std::vector<CallEnded> ended_;
  Micros deadline_ = kNever;
  std::function<void(uint64_t)> watch_;
  uint64_t steps_ = 0;
  uint64_t under_way_ = 0;  // calls of this loader

  std::vector<std::function<void()>> proposals_;  // not applied yet, in order
  std::optional<Fence> sealed_;
  Micros sealed_at_;
  std::string cursor_;
  Rows rows_;
  std::optional<std::string> failed_;
  uint64_t chunks_applied_ = 0, chunks_refused_ = 0;
  std::vector<std::string> notes_;
};

}  // namespace jfs::mirror

#endif  // TESTS_MIRROR_RECOVERING_CLUSTER_H_
