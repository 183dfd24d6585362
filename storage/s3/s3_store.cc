#include "storage/s3/s3_store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <random>
#include <string>
#include <thread>
#include <utility>

#include "absl/strings/ascii.h"

#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/thread_monitor.h"
#include "os/thread.h"
#include "os/thread_pool.h"
#include "os/unique_fd.h"
#include "os/wall_clock.h"

namespace jfs::storage {
namespace {

constexpr Duration kFarewell = 5 * kSecond;

class SystemEnv final : public s3::Env {
 public:
  SystemEnv(const S3Options& options, const s3::Place& place)
      : jitter_(options.jitter),
        wall_clock_(options.wall_clock),
        http_(options.route, options.stall_timeout),
        credentials_(options.credentials,
                     options.address.uri.starts_with("oss://") ? Cloud::kAlibaba : Cloud::kAmazon,
                     place.region, options.route),
        uploaders_({.name = "s3-upload",
                    .max_threads = static_cast<size_t>(options.upload_threads),
                    .drain = true}) {}
  ~SystemEnv() override { http_.EndBy(net::EventLoop::Now() + kFarewell); }

  Micros Now() override { return net::EventLoop::Now(); }
  WallMillis WallNow() override {
    return wall_clock_ ? WallMillis(static_cast<uint64_t>(wall_clock_())) : os::WallNow();
  }
  uint64_t RandomNumber() override { return jitter_ ? jitter_() : std::random_device()(); }
  void Sleep(Duration time) override {
    std::this_thread::sleep_for(std::chrono::microseconds(time));
  }

  std::unique_ptr<Monitor> NewMonitor() override { return net::NewThreadMonitor(); }
  void RunInBackground(std::function<void()> task) override { uploaders_.Run(std::move(task)); }
  void RunInParallel(size_t count, size_t threads, absl::FunctionRef<void(size_t)> task) override {
    // Not the threads of the uploads, because writers wait for those.
    os::RunInParallel(count, threads, [task](size_t job, size_t) { task(job); }, [] {});
  }

  std::shared_ptr<const int> Duplicate(int fd) override {
    const int copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
    if (copy < 0) return nullptr;
    const auto owner = std::make_shared<std::pair<int, os::UniqueFd>>(copy, os::UniqueFd(copy));
    return {owner, &owner->first};
  }
  size_t ReadFile(int fd, uint64_t offset, std::span<char> to) override {
    const ssize_t got = pread(fd, to.data(), to.size(), static_cast<off_t>(offset));
    return got < 0 ? 0 : static_cast<size_t>(got);
  }

  absl::StatusOr<s3::Credentials> GetCredentials() override {
    return credentials_.Get(/*timeout=*/kSecond);
  }
  bool RefreshCredentials() override { return credentials_.Rejected(); }
  std::string CredentialSource() const override { return credentials_.source(); }

  absl::StatusOr<HttpAnswer> Exchange(const OutgoingRequest& request, const Deadline& deadline,
                                      Duration* moving) override {
    return http_.Exchange(request, deadline, moving);
  }
  bool MayGoOn(const Deadline& deadline, Micros when) const override {
    return http_.MayGoOn(deadline, when);
  }

 private:
  const std::function<uint64_t()> jitter_;
  const std::function<int64_t()> wall_clock_;
  HttpClient http_;
  CredentialCache credentials_;
  os::ThreadPool uploaders_;  // last, because they use the rest
};

}  // namespace

absl::StatusOr<std::unique_ptr<s3::Store>> OpenBucket(const S3Options& options) {
  if (options.credentials.is_fixed())
    JFS_RETURN_IF_ERROR(CheckCredentials(options.credentials.fixed));
  if (!std::ranges::all_of(options.address.region, &absl::ascii_isgraph)) {
    return absl::InvalidArgumentError(
        "the region has a character that is not allowed in an HTTP header");
  }
  if (options.upload_threads < 1)
    return absl::InvalidArgumentError("upload_threads must be at least 1");
  JFS_ASSIGN_OR_RETURN(const s3::Place place, s3::FindPlace(options.address));
  return std::make_unique<s3::Store>(std::make_unique<SystemEnv>(options, place), options.calls,
                                     place);
}

}  // namespace jfs::storage
