#include "storage/mirror/mirror_client.h"

#include <sys/stat.h>

#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <random>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/layout.h"
#include "storage/mirror/bucket_mirror_store.h"
#include "storage/mirror/directory_mirror_store.h"

namespace jfs::storage {
namespace {

absl::StatusOr<DirectoryIdentity> IdentifyDirectory(MirrorStore* store, const std::string& path,
                                                    bool create) {
  using Answer = mirror::ObjectOutcome::Kind;
  const std::string name = "mirror/id";
  mirror::ObjectOutcome read = store->Execute(mirror::ReadObject(name));
  if (read.kind == Answer::kMissing) {
    if (!create) return DirectoryIdentity{.site = path};
    std::random_device random;
    const mirror::ObjectOutcome created = store->Execute(
        mirror::CreateObject(name, absl::StrFormat("%08x%08x\n", random(), random())));
    if (created.kind == Answer::kFailed) return absl::UnavailableError(created.problem);
    read = store->Execute(mirror::ReadObject(name));
  }
  JFS_RETURN_IF_ERROR(mirror::StatusOfRead(name, read));
  // A copy has the same id, but other inodes, whose numbers all clients of a share see alike. The
  // file's alone would not do, because a copy can consist of hard links.
  struct stat folder, file;
  const std::string file_path = Concat(path, "/", name);
  if (stat((path + "/mirror").c_str(), &folder) != 0 || stat(file_path.c_str(), &file) != 0)
    return absl::ErrnoToStatus(errno, "cannot stat " + file_path);
  return DirectoryIdentity{std::move(read.body), Concat(folder.st_ino, "/", file.st_ino)};
}

}  // namespace

struct MirrorClient::Shared {
  std::unique_ptr<MirrorStore> store;
  std::string directory;  // empty for a bucket
  std::mutex mutex;       // guards the rest, and is held during callbacks
  bool closed = false;
  std::condition_variable closing;
  MirrorRequestCounts counts;
};

MirrorClient::MirrorClient(std::shared_ptr<Shared> shared)
    : shared_(std::move(shared)),
      threads_({.name = "mirror", .max_threads = 32, .stop_timeout = 2 * kSecond}) {}

absl::StatusOr<std::unique_ptr<MirrorClient>> MirrorClient::Create(const S3Options& options) {
  constexpr std::string_view kFile = "file://";
  auto shared = std::make_shared<Shared>();
  if (options.address.uri.starts_with(kFile)) {
    shared->directory = options.address.uri.substr(kFile.size());
    shared->store = std::make_unique<DirectoryMirrorStore>(shared->directory);
  } else {
    JFS_ASSIGN_OR_RETURN(shared->store, BucketMirrorStore::Open(options));
  }
  return std::unique_ptr<MirrorClient>(new MirrorClient(std::move(shared)));
}

MirrorClient::~MirrorClient() {
  shared_->store->Cancel();
  const std::lock_guard<std::mutex> lock(shared_->mutex);
  shared_->closed = true;
  shared_->closing.notify_all();
}

void MirrorClient::Call(mirror::ObjectRequest request, Done done) {
  threads_.Run([shared = shared_, request = std::move(request), done = std::move(done)] {
    using Kind = mirror::ObjectRequest::Kind;
    mirror::ObjectOutcome outcome = shared->store->Execute(request);
    const std::lock_guard<std::mutex> lock(shared->mutex);
    shared->counts.creates += request.kind == Kind::kCreate;
    shared->counts.reads += request.kind == Kind::kRead;
    shared->counts.lists += request.kind == Kind::kList;
    shared->counts.deletes += request.kind == Kind::kDelete;
    shared->counts.failed += outcome.kind == mirror::ObjectOutcome::Kind::kFailed;
    if (!shared->closed) done(std::move(outcome));
  });
}

std::vector<mirror::ObjectOutcome> MirrorClient::CallAndWait(
    const std::vector<mirror::ObjectRequest>& requests) {
  std::vector<mirror::ObjectOutcome> outcomes(requests.size());
  size_t left = requests.size();
  std::condition_variable ended;
  for (size_t i = 0; i < requests.size(); ++i) {
    Call(requests[i], [&, i](mirror::ObjectOutcome outcome) {
      outcomes[i] = std::move(outcome);
      if (--left == 0) ended.notify_one();
    });
  }
  std::unique_lock<std::mutex> lock(shared_->mutex);
  ended.wait(lock, [&] { return left == 0; });
  return outcomes;
}

void MirrorClient::Identify(bool create,
                            std::function<void(absl::StatusOr<DirectoryIdentity>)> done) {
  threads_.Run([shared = shared_, create, done = std::move(done)] {
    while (true) {
      const auto identity = IdentifyDirectory(shared->store.get(), shared->directory, create);
      std::unique_lock<std::mutex> lock(shared->mutex);
      if (!shared->closed) done(identity);
      if (identity.ok() ||
          shared->closing.wait_for(lock, std::chrono::seconds(1), [&] { return shared->closed; }))
        return;
    }
  });
}

MirrorRequestCounts MirrorClient::counts() const {
  const std::lock_guard<std::mutex> lock(shared_->mutex);
  return shared_->counts;
}

}  // namespace jfs::storage
