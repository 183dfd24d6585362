#include "sim/mirror_store/real_mirror_store.h"

#include <span>
#include <utility>

#include "core/directory/mirror_store.h"
#include "core/s3/mirror_store.h"
#include "sim/block_store/bucket_env.h"
#include "sim/file_system/directory_env.h"

namespace jfs::sim {
namespace {

void ExecuteOnThread(Threads* threads, auto* store, const mirror::ObjectRequest& request,
                     RealMirrorStore::Done done) {
  threads->Spawn([store, request, done = std::make_shared<RealMirrorStore::Done>(std::move(done))] {
    std::move (*done)(store->Execute(request));
  });
}

class MirrorInDirectory final : public RealMirrorStore {
 public:
  MirrorInDirectory(World* world, OnChange on_change)
      : files_(world, DecisionKey::Of(6610), {.share = true, .on_change = std::move(on_change)}),
        store_(std::make_unique<DirectoryEnv>(&files_, DecisionKey::Of(6611)), "/mirror"),
        threads_(world) {}

  void Execute(const mirror::ObjectRequest& request, Done done) override {
    ExecuteOnThread(&threads_, &store_, request, std::move(done));
  }

 private:
  FileSystem files_;
  directory::MirrorStore store_;
  Threads threads_;
};

// A mirror uploads no local files.
class MirrorBucketEnv final : public BucketEnv {
 public:
  using BucketEnv::BucketEnv;
  std::shared_ptr<const int> Duplicate(int) override { return nullptr; }
  size_t ReadFile(int, uint64_t, std::span<char>) override { return 0; }

 private:
  bool BeginRequest(const s3::OutgoingRequest&) override { return true; }
};

class MirrorInBucket final : public RealMirrorStore {
 public:
  MirrorInBucket(World* world, OnChange on_change, const std::string& uri)
      : site_{.world = world,
              .fault_rate = {1, 100},
              .bucket = Bucket(0),
              .check = [] {},
              .most_latency_millis = 5},
        env_(&site_, &threads_, DecisionKey::Of(6612, world->now().value)),
        client_(&env_, {.retry_time = s3::MirrorStore::kRetryTime, .batch_names = 3},
                s3::FindPlace({uri, "https://store", "region", s3::Addressing::kHost}).value()),
        store_(&client_, uri, nullptr),
        threads_(world) {
    site_.bucket.is_oss = uri.starts_with("oss:");
    // The host names the bucket, so a path is a slash, the directory and a name.
    site_.bucket.on_change = [this, on_change = std::move(on_change)](const std::string& path,
                                                                      const std::string* body) {
      on_change(path.substr(1 + client_.place().directory.size()), body);
    };
  }

  void Execute(const mirror::ObjectRequest& request, Done done) override {
    ExecuteOnThread(&threads_, &store_, request, std::move(done));
  }

 private:
  BucketSite site_;
  MirrorBucketEnv env_;
  s3::Client client_;
  s3::MirrorStore store_;
  Threads threads_;
};

}  // namespace

std::unique_ptr<RealMirrorStore> RealMirrorStore::InDirectory(World* world, OnChange on_change) {
  return std::make_unique<MirrorInDirectory>(world, std::move(on_change));
}

std::unique_ptr<RealMirrorStore> RealMirrorStore::InBucket(World* world, OnChange on_change) {
  const bool oss = Dice(world, DecisionKey::Of(6613)).Percent(50);
  return std::make_unique<MirrorInBucket>(world, std::move(on_change),
                                          oss ? "oss://bucket/mirror" : "s3://bucket/mirror");
}

}  // namespace jfs::sim
