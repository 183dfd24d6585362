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

// Holds back the uploads of pending objects, which are the only blocks that come from memory.
class StallingStore final : public blocks::ObjectStore {
 public:
  StallingStore(World* world, const BlockStore* store, std::shared_ptr<blocks::ObjectStore> client)
      : world_(world), store_(store), client_(std::move(client)) {}

  absl::Status Put(const std::string& name, std::string_view bytes) override {
    while (world_->now() < store_->stalled_until() && blocks::VerifyObject(bytes).has_value())
      Sleep(store_->stalled_until() - world_->now());
    return client_->Put(name, bytes);
  }

  std::unique_ptr<Upload> StartUpload(const std::string& name,
                                      const blocks::LocalFile& file) override {
    return client_->StartUpload(name, file);
  }
  absl::Status Read(const std::string& name, uint64_t offset, uint64_t length, char* to) override {
    return client_->Read(name, offset, length, to);
  }
  absl::StatusOr<uint64_t> SizeOf(const std::string& name) override {
    return client_->SizeOf(name);
  }
  absl::Status Probe(const std::string& name) override { return client_->Probe(name); }
  std::vector<absl::Status> Delete(std::span<const std::string> names) override {
    return client_->Delete(names);
  }
  absl::Status List(const std::string& prefix,
                    absl::FunctionRef<void(const std::string&, uint64_t)> found) override {
    return client_->List(prefix, found);
  }
  absl::StatusOr<uint64_t> AbortAbandonedUploads(const std::string& prefix) override {
    return client_->AbortAbandonedUploads(prefix);
  }
  bool IsAt(std::string_view uri) const override { return client_->IsAt(uri); }

 private:
  World* const world_;
  const BlockStore* const store_;
  const std::shared_ptr<blocks::ObjectStore> client_;
};

std::shared_ptr<blocks::ObjectStore> MakeClient(World* world, BlockStore* store,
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

}  // namespace

std::shared_ptr<blocks::ObjectStore> ConnectStore(World* world, BlockStore* store,
                                                  const StagingDisk* disk, Threads* threads,
                                                  DecisionKey who,
                                                  std::function<void()> before_call) {
  return std::make_shared<StallingStore>(
      world, store, MakeClient(world, store, disk, threads, who, std::move(before_call)));
}

}  // namespace jfs::sim
