#include "server/master/node_devices.h"

#include <sys/epoll.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/backends/journal_node.h"
#include "os/posix.h"
#include "server/master/config/storage_options.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

bool ShareDisk(const std::string& one, const std::string& other) {
  struct stat first, second;
  return stat(one.c_str(), &first) == 0 && stat(other.c_str(), &second) == 0 &&
         first.st_dev == second.st_dev;
}

void LogMirrorSettings(const MirrorConfig& mirror, const std::string& meta_dir) {
  // A writer of a mirror that has nothing to write shows itself three times in this.
  constexpr Duration kSafeSealAfter = 30 * kSecond;
  if (mirror.bucket.has_value()) {
    spdlog::info(Concat(mirror.bucket->uri, mirror.upload  ? ": the mirror is kept there"
                                            : mirror.clone ? ": to be cloned"
                                                           : ": to be recovered from"));
    if (mirror.upload && ShareDisk(mirror.bucket->directory(), meta_dir)) {
      spdlog::warn(
          "namespace.mirror.uri is on the same file system as namespace.meta-dir, so the mirror "
          "would be lost with that disk");
    }
  } else if (mirror.on()) {
    spdlog::info(Concat("Tablestore instance ", mirror.instance, " at ", mirror.endpoint, ": ",
                        mirror.upload ? "the mirror is kept there" : "to be recovered from"));
  }
  if (mirror.recovery && !mirror.clone && mirror.seal_after < kSafeSealAfter) {
    spdlog::warn(Concat(mirror.bucket ? kMirrorPrefix : "namespace.ots.", "seal-after-ms is ",
                        mirror.seal_after / kMillisecond,
                        ": a cluster that lives and has nothing to write could be cut off from its "
                        "mirror by this recovery"));
  }
}

// With the backend ots no leader sends a snapshot, so a corrupt state makes room for one from
// Tablestore. It is kept, because it may be the last copy of something, but only one at a time.
absl::StatusOr<std::unique_ptr<storage::StateDirectory>> OpenReloadableState(
    const storage::StateDirectoryOptions& options, const std::string& path) {
  const std::string aside = path + ".corrupt";
  JFS_ASSIGN_OR_RETURN(auto state, storage::StateDirectory::Open(options, path));
  if (const absl::Status corruption = state->corruption(); !corruption.ok()) {
    state.reset();
    if (std::rename(path.c_str(), aside.c_str()) != 0) {
      const absl::Status failure = os::ErrnoStatus(errno, "move it to", aside);
      return absl::DataLossError(Concat(MessageOf(corruption), "; ", MessageOf(failure),
                                        ". Check the disk, and remove that directory"));
    }
    spdlog::error(Concat(MessageOf(corruption), ". The state was moved to ", aside,
                         ": remove that once this master has loaded a new one"));
    JFS_RETURN_IF_ERROR(os::MakeDirectory(path));
    JFS_ASSIGN_OR_RETURN(state, storage::StateDirectory::Open(options, path));
    JFS_RETURN_IF_ERROR(state->corruption());
  }
  // An empty state would begin a new namespace if the tables were gone, too. A crash can lose the
  // mark, so every start checks it.
  std::error_code ignored;
  if (std::filesystem::exists(aside, ignored) && !state->store()->Scan("", "")->Valid()) {
    kv::WriteBatch batch;
    batch.Put(node::JournalNode::kLoadingKey, "");
    JFS_RETURN_IF_ERROR(state->store()->Write(batch));
  }
  return state;
}

}  // namespace

// Calls `take` when the descriptor of a device's queue becomes readable.
class NodeDevices::QueueReader : public net::Pollable {
 public:
  QueueReader(net::EventLoop* loop, int fd, std::function<void()> take)
      : loop_(loop), fd_(fd), take_(std::move(take)) {}
  ~QueueReader() override { loop_->Remove(fd_); }
  absl::Status Watch() { return loop_->Add(fd_, EPOLLIN, this); }
  void OnReady(uint32_t) override { take_(); }

 private:
  net::EventLoop* const loop_;
  const int fd_;
  const std::function<void()> take_;
};

NodeDevices::NodeDevices(net::EventLoop* loop) : loop_(loop) {}

NodeDevices::~NodeDevices() { loop_->CancelFlush(this); }

absl::StatusOr<std::unique_ptr<NodeDevices>> NodeDevices::Open(const Config& config,
                                                               const storage::MetaDirectory& meta,
                                                               net::EventLoop* loop,
                                                               std::vector<node::Input>* inputs) {
  std::unique_ptr<NodeDevices> self(new NodeDevices(loop));
  JFS_ASSIGN_OR_RETURN(self->log_disk_, storage::LogDisk::Open({.directory = meta.log_path(),
                                                                .writer = LogWriter(config)}));
  spdlog::info(Concat("log in ", meta.log_path(), ": ", self->log_disk_->description()));

  storage::StateDirectoryOptions options = StateOptions(config);
  options.state.on_background_error = [errors = &self->state_errors_](absl::Status status) {
    errors->Push(node::StoreFailed{std::move(status)});
  };
  JFS_ASSIGN_OR_RETURN(self->state_,
                       config.backend == Backend::kOts
                           ? OpenReloadableState(options, meta.state_path())
                           : storage::StateDirectory::Open(std::move(options), meta.state_path()));
  self->failed_state_ = std::make_unique<storage::FailedStore>(self->state_->corruption());
  self->jobs_ =
      std::make_unique<storage::JobRunner>(self->state_.get(), storage::JobRunner::Options());
  JFS_ASSIGN_OR_RETURN(self->mirror_, MirrorCalls::Create(config.mirror));
  if (config.mirror.bucket.has_value() && !config.mirror.bucket->is_bucket())
    self->mirror_->Identify(/*create=*/config.mirror.upload);
  LogMirrorSettings(config.mirror, config.meta_dir);
  JFS_RETURN_IF_ERROR(self->WatchQueues(inputs));
  return self;
}

absl::Status NodeDevices::WatchQueues(std::vector<node::Input>* inputs) {
  const auto watch = [this](int fd, std::function<void()> take) {
    return readers_.emplace_back(std::make_unique<QueueReader>(loop_, fd, std::move(take)))
        ->Watch();
  };
  const auto forward = [&](auto* queue) {
    return watch(queue->event_fd(), [queue, inputs] {
      for (auto& result : queue->Take()) inputs->push_back(std::move(result));
    });
  };
  JFS_RETURN_IF_ERROR(watch(log_disk_->event_fd(), [this, inputs] {
    for (log::DiskCompletion& completion : log_disk_->Take()) {
      if (completion.token == timed_) {
        timed_.reset();
        if (net::EventLoop::Now() - timed_since_ > 300 * kMillisecond) ++slow_writes_;
      }
      inputs->push_back(node::DiskDone{std::move(completion)});
    }
  }));
  JFS_RETURN_IF_ERROR(forward(jobs_.get()));
  JFS_RETURN_IF_ERROR(forward(&state_errors_));
  return forward(mirror_.get());
}

kv::StateStore* NodeDevices::store() {
  if (state_->store() == nullptr) return failed_state_.get();
  return state_->store();
}

void NodeDevices::StartWrites(std::vector<log::DiskRequest> requests) {
  CHECK(disk_requests_.empty()) << "a step carries out one output";
  for (const log::DiskRequest& request : requests) {
    const auto* write = std::get_if<log::WriteFile>(&request.action);
    if (write == nullptr) continue;
    logged_bytes_ += write->data.size();
    if (timed_.has_value()) continue;
    timed_ = request.token;
    timed_since_ = net::EventLoop::Now();
  }
  disk_requests_ = std::move(requests);
  loop_->FlushThisIteration(this);
}

void NodeDevices::OnFlush() { log_disk_->Start(std::exchange(disk_requests_, {})); }

}  // namespace jfs::master
