#ifndef SIM_MIRROR_TIER_LOADING_CLUSTER_H_
#define SIM_MIRROR_TIER_LOADING_CLUSTER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/kv/memory_store.h"
#include "core/mirror/loader.h"
#include "sim/mirror_tier/mirror_process.h"

namespace jfs::sim {

// A cluster in recovery mode, whose leaders run the mirror::Loader. What they propose is committed
// a little later, or lost.
class LoadingCluster final : public MirrorCluster {
 public:
  LoadingCluster(MirrorSite* site, std::string name, mirror::RecoveryTarget target = {},
                 bool clone = false);
  ~LoadingCluster() override;

  void Elect() override;
  MirrorProcess& leader() override;

  const mirror::LoadLimits& limits() const { return limits_; }
  // These return what is committed.
  const std::string& name() const { return name_; }
  const std::optional<mirror::Fence>& sealed() const { return sealed_; }
  const kv::MemoryStore::Map& rows() const { return rows_; }
  bool loaded() const { return cursor_ == mirror::Loader::kEnd; }
  const std::optional<std::string>& failure() const { return failure_; }

 private:
  class Leader;

  void Apply(const mirror::LoadOutput& proposals);

  MirrorSite* const site_;
  const std::string name_;
  mirror::LoadLimits limits_;
  std::optional<mirror::Fence> sealed_;
  std::string cursor_;
  kv::MemoryStore::Map rows_;
  std::optional<std::string> failure_;
  std::vector<std::unique_ptr<Leader>> leaders_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_LOADING_CLUSTER_H_
