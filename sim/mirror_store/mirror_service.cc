#include "sim/mirror_store/mirror_service.h"

#include <utility>
#include <variant>
#include <vector>

#include "core/mirror/bucket/bucket_inspector.h"

namespace jfs::sim {

MirrorService::MirrorService(World* world, Probes* probes, const TablestoreOptions& options,
                             bool in_bucket)
    : tablestore_(in_bucket ? nullptr : std::make_unique<Tablestore>(world, probes, options)),
      bucket_(in_bucket ? std::make_unique<MirrorBucket>(world, probes, options) : nullptr) {}

void MirrorService::Call(DecisionKey process, uint64_t number, mirror::StoreRequest request,
                         const ots::CallOptions& options, Tablestore::AskCaller caller, Done done) {
  if (bucket_ != nullptr) {
    return bucket_->Call(process, number, std::get<mirror::ObjectRequest>(std::move(request)),
                         std::move(caller), std::move(done));
  }
  tablestore_->Call(process, number, std::get<ots::Request>(std::move(request)), options,
                    std::move(caller), std::move(done));
}

void MirrorService::WatchFence(Tablestore::FenceWatcher watcher) {
  if (bucket_ != nullptr) return bucket_->WatchFence(std::move(watcher));
  tablestore_->WatchFence(std::move(watcher));
}

std::optional<mirror::Fence> MirrorService::MirrorFence() {
  if (bucket_ == nullptr) return tablestore_->MirrorFence();
  if (bucket_->slots().empty()) return std::nullopt;
  return bucket_->slots().rbegin()->second.fence;
}

MirrorImage MirrorService::Read(const mirror::Fence* slot) {
  if (bucket_ == nullptr) return ReadMirror(tablestore_.get());
  mirror::BucketInspector inspector([this](const std::vector<mirror::ObjectRequest>& requests) {
    std::vector<mirror::ObjectOutcome> outcomes;
    outcomes.reserve(requests.size());
    for (const mirror::ObjectRequest& request : requests)
      outcomes.push_back(bucket_->Look(request));
    return outcomes;
  });
  return ReadMirror(&inspector, slot != nullptr ? *slot : inspector.ReadFence());
}

}  // namespace jfs::sim
