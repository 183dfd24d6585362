#include "sim/blocks/connect_store.h"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/directory/store.h"
#include "core/s3/store.h"
#include "sim/block_store/bucket_env.h"
#include "sim/blocks/store_client.h"
#include "sim/file_system/directory_env.h"

namespace jfs::sim {
namespace {

class ServerBucketEnv final : public BucketEnv {
 public:
  ServerBucketEnv(BucketSite* site, const StagingDisk* disk, Threads* threads, DecisionKey who,
                  std::function<void()> before_call)
      : BucketEnv(site, threads, who), disk_(disk), before_call_(std::move(before_call)) {}

  std::shared_ptr<const int> Duplicate(int fd) override {
    files_.push_back(disk_->BytesOf(fd));
    return std::make_shared<int>(static_cast<int>(files_.size() - 1));
  }
  size_t ReadFile(int fd, uint64_t offset, std::span<char> to) override {
    const std::string& bytes = *files_.at(static_cast<size_t>(fd));
    return offset >= bytes.size() ? 0 : bytes.copy(to.data(), to.size(), offset);
  }

 private:
  bool BeginRequest(const s3::OutgoingRequest& request) override {
    // A volume has 256 folders, so only a few lists take time.
    if (request.url.find("list-type") != std::string::npos && !dice().Percent(2)) return false;
    before_call_();
    return true;
  }

  const StagingDisk* const disk_;
  const std::function<void()> before_call_;
  std::vector<std::shared_ptr<const std::string>> files_;  // by duplicate
};

}  // namespace

std::shared_ptr<blocks::ObjectStore> ConnectStore(World* world, BlockStore* store,
                                                  const StagingDisk* disk, Threads* threads,
                                                  DecisionKey who,
                                                  std::function<void()> before_call) {
  if (store->bucket() != nullptr) {
    return std::make_shared<s3::Store>(
        std::make_unique<ServerBucketEnv>(store->bucket(), disk, threads, who,
                                          std::move(before_call)),
        s3::Options{.retry_time = 2 * kSecond,
                    .longest_pause = kSecond,
                    .part_bytes = BlockStore::kPartBytes,
                    .batch_names = 3},
        s3::FindPlace({store->uri(), "https://store", "", s3::Addressing::kHost}).value());
  }
  if (store->files() == nullptr)
    return std::make_shared<StoreClient>(world, store, disk, who, std::move(before_call));
  const auto find_local = [disk](int fd) { return DirectoryEnv::OpenFile{disk->BytesOf(fd)}; };
  auto client = std::make_shared<directory::Store>(
      std::make_unique<DirectoryEnv>(store->files(), who, find_local, std::move(before_call)),
      store->uri().substr(std::string_view("file://").size()), BlockStore::kPartBytes);
  CHECK(client->Start().ok());
  return client;
}

}  // namespace jfs::sim
