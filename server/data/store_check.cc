#include "server/data/store_check.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <functional>
#include <memory>
#include <random>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "os/posix.h"
#include "os/unique_fd.h"
#include "server/data/stores.h"
#include "storage/s3/s3_store.h"

namespace jfs::data_server {
namespace {

// The requests of a check, on two objects in a folder with a random name.
class StoreTrial {
 public:
  StoreTrial(blocks::ObjectStore* store, std::ostream& out) : store_(store), out_(out) {}

  // Listing comes first: it needs the endpoint, the credentials and the bucket, and nothing else.
  bool Reach() {
    return Step("list", [&] { return Lists({}); });
  }

  bool TryTheRest() {
    bool ok = Step("missing object", [&] { return IsMissing(small_); });
    if (!Step("write", [&] { return store_->Put(small_, content_.substr(0, kSmallBytes)); })) {
      return false;
    }
    ok &= Step("read a range", [&] { return Reads(small_, 10); });
    ok &= Step("list after write", [&] { return Lists({small_}); });
    ok &= Step("multipart upload", [&] { return UploadsLarge(); });
    ok &= Step("delete", [&] { return Deletes(); });
    (void)Step(
        "list uploads", [&] { return store_->AbortAbandonedUploads(folder_).status(); }, "warning");
    return ok;
  }

 private:
  static constexpr size_t kSmallBytes = 1000, kRangeBytes = 100;

  static std::string RandomBytes(size_t count) {
    std::minstd_rand random(std::random_device{}());
    std::string bytes(count, '\0');
    for (char& byte : bytes) byte = static_cast<char>(random());
    return bytes;
  }

  bool Step(const char* name, const std::function<absl::Status()>& step,
            const char* failure = "FAILED") {
    out_ << absl::StrFormat("  %-18s", name) << std::flush;
    const Micros start = net::EventLoop::Now();
    const absl::Status done = step();
    if (done.ok()) {
      out_ << "ok, " << (net::EventLoop::Now() - start) / kMillisecond << " ms" << std::endl;
    } else {
      out_ << failure << ": " << done.message() << std::endl;
    }
    return done.ok();
  }

  absl::Status Lists(const std::vector<std::string>& want) {
    std::vector<std::string> found;
    JFS_RETURN_IF_ERROR(
        store_->List(folder_, [&](const std::string& name, uint64_t) { found.push_back(name); }));
    if (found == want) return absl::OkStatus();
    return absl::DataLossError(Concat("the list of ", folder_, " has ", found.size(),
                                      " objects instead of ", want.size(),
                                      ". The store must be strongly consistent"));
  }

  absl::Status IsMissing(const std::string& name) {
    const absl::Status found = store_->SizeOf(name).status();
    if (absl::IsNotFound(found)) return absl::OkStatus();
    JFS_RETURN_IF_ERROR(found);
    return absl::DataLossError(
        Concat("the store finds ", name, ", which does not exist. It must be strongly consistent"));
  }

  absl::Status Reads(const std::string& name, size_t offset) {
    std::string bytes(kRangeBytes, '\0');
    JFS_RETURN_IF_ERROR(store_->Read(name, offset, bytes.size(), bytes.data()));
    if (bytes == content_.substr(offset, bytes.size())) return absl::OkStatus();
    return absl::DataLossError(Concat("the store returns other bytes of ", name, " than it got"));
  }

  absl::Status UploadsLarge() {
    const os::UniqueFd file(memfd_create("check", MFD_CLOEXEC));
    if (write(file.get(), content_.data(), content_.size()) < std::ssize(content_)) {
      return absl::InternalError(Concat("cannot make a file in memory: ", os::ErrnoText(errno)));
    }
    JFS_RETURN_IF_ERROR(
        store_->StartUpload(large_, {file.get(), Concat("/proc/self/fd/", file.get())})
            ->Complete(content_.size(), Crc32c(content_)));
    return Reads(large_, s3::kPartBytes - kRangeBytes / 2);
  }

  absl::Status Deletes() {
    for (const absl::Status& deleted : store_->Delete(std::vector{small_, large_})) {
      JFS_RETURN_IF_ERROR(deleted);
    }
    JFS_RETURN_IF_ERROR(IsMissing(small_));
    return IsMissing(large_);
  }

  blocks::ObjectStore* const store_;
  std::ostream& out_;
  const std::string folder_ = Concat("check/", std::random_device()(), "_");
  const std::string small_ = folder_ + "small", large_ = folder_ + "large";
  const std::string content_ = RandomBytes(s3::kPartBytes + kSmallBytes);
};

absl::StatusOr<bool> CheckDirectoryStore(const daemon::StoreSettings& config, std::ostream& out) {
  JFS_ASSIGN_OR_RETURN(const std::shared_ptr<blocks::ObjectStore> store, OpenStore(config));
  StoreTrial trial(store.get(), out);
  return trial.Reach() && trial.TryTheRest();
}

absl::StatusOr<bool> CheckBucketStore(const daemon::StoreSettings& config, std::ostream& out) {
  storage::S3Options options = BucketOptions(config);
  options.credentials.log = nullptr;
  // Somebody waits. This is still enough for the credential chain to reach its end.
  options.calls.retry_time = 8 * kSecond;
  JFS_ASSIGN_OR_RETURN(const auto store, storage::OpenBucket(options));
  const s3::Place& place = store->client().place();
  out << "  " << place.scheme << "://" << place.host << place.bucket_path << ", region "
      << place.region << (config.proxy.empty() ? "" : ", through the proxy") << "\n";
  StoreTrial trial(store.get(), out);
  const bool reached = trial.Reach();
  if (const std::string source = store->client().env()->CredentialSource(); !source.empty()) {
    out << absl::StrFormat("  %-18sfrom %s\n", "credentials", source);
  }
  if (!reached && place.host.ends_with(".amazonaws.com")) {
    out << "  If the bucket is not at Amazon, set oss.endpoint.\n";
  } else if (!reached && place.bucket_path.empty()) {
    out << "  The bucket is part of the host name. If the store expects it in the path, set "
           "oss.addressing=path.\n";
  }
  return reached && trial.TryTheRest();
}

}  // namespace

absl::Status CheckStores(const std::vector<daemon::StoreSettings>& namespaces, std::ostream& out) {
  std::vector<std::string> failed;
  for (const daemon::StoreSettings& config : namespaces) {
    out << "namespace " << config.name << ": " << config.uri << "\n";
    const absl::StatusOr<bool> works =
        config.is_bucket() ? CheckBucketStore(config, out) : CheckDirectoryStore(config, out);
    if (!works.ok()) out << "  FAILED: " << works.status().message() << "\n";
    if (!works.value_or(false)) failed.push_back(config.name);
  }
  out.flush();
  if (failed.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("the block store cannot be used for: ", absl::StrJoin(failed, ", ")));
}

}  // namespace jfs::data_server
