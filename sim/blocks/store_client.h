#ifndef SIM_BLOCKS_STORE_CLIENT_H_
#define SIM_BLOCKS_STORE_CLIENT_H_

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/blocks/object_store.h"
#include "sim/block_store/block_store.h"
#include "sim/blocks/staging_disk.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// A block store of the kind kMap, as the threads of one data server use it.
class StoreClient final : public blocks::ObjectStore {
 public:
  // Uploads come from `disk`. `before_call` runs before each request.
  StoreClient(World* world, BlockStore* store, const StagingDisk* disk, DecisionKey who,
              std::function<void()> before_call)
      : store_(store),
        disk_(disk),
        dice_(world, who),
        before_call_(std::move(before_call)),
        error_rate_{world->Chance(Stream::kNemesis, who, {1, 6}) ? 10u : 1u, 60} {}

  std::unique_ptr<Upload> StartUpload(const std::string& name,
                                      const blocks::LocalFile& file) override;
  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::Status Read(const std::string& name, uint64_t offset, uint64_t length, char* to) override;
  absl::StatusOr<uint64_t> SizeOf(const std::string& name) override;
  absl::Status Probe(const std::string& name) override { return SizeOf(name).status(); }
  std::vector<absl::Status> Delete(std::span<const std::string> names) override;
  absl::Status List(const std::string& prefix,
                    absl::FunctionRef<void(const std::string&, uint64_t)> found) override;
  bool IsAt(std::string_view uri) const override { return uri == store_->uri(); }

 private:
  class FileUpload;
  // Makes a request, and repeats it a few times while its outcome is unknown.
  absl::Status Call(const std::function<void(BlockStore::Done)>& request);
  absl::Status Reach();

  BlockStore* const store_;
  const StagingDisk* const disk_;
  Dice dice_;
  const std::function<void()> before_call_;
  const Ratio error_rate_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_STORE_CLIENT_H_
