#include "storage/s3/upload.h"

#include <fcntl.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/s3/answer.h"
#include "core/s3/request.h"
#include "net/event_loop.h"
#include "net/socket.h"

namespace jfs::storage {
namespace {

// Advance waits for the store if so many parts are on their way.
constexpr size_t kMaxBusyWhileWriting = 2;
// Somebody waits for the end of the upload, so send a little more at a time.
constexpr size_t kMaxBusyAtEnd = 4;
constexpr Duration kAbortDeadline = 10 * kSecond;

struct Part {
  enum class State : uint8_t { kMissing, kBusy, kStored };
  State state = State::kMissing;
  uint64_t bytes = 0;
  std::string etag;
  uint32_t crc32c = 0;  // of what the store has
};

}  // namespace

struct S3Upload::State {
  explicit State(int fd) : file(fcntl(fd, F_DUPFD_CLOEXEC, 0)) {}

  // A descriptor of its own, because a part can be on its way for a moment after the upload was
  // destroyed.
  const os::UniqueFd file;
  std::atomic<bool> cancelled = false;

  std::mutex mutex;
  std::condition_variable changed;
  // All below is guarded by mutex.
  std::vector<Part> parts;
  size_t busy = 0;
  absl::Status failure;  // of a part, since somebody last looked

  absl::Status TakeFailure() { return std::exchange(failure, absl::OkStatus()); }

  template <typename Condition>
  bool WaitUntil(Micros until, std::unique_lock<std::mutex>& lock, Condition condition) {
    const Micros now = net::EventLoop::Now();
    return changed.wait_for(lock, std::chrono::microseconds(until > now ? until - now : 0),
                            condition);
  }
};

S3Upload::S3Upload(S3Client* client, os::ThreadPool* threads, std::string name,
                   const blocks::LocalFile& file)
    : client_(client),
      threads_(threads),
      name_(std::move(name)),
      state_(std::make_shared<State>(file.fd)) {}

S3Upload::~S3Upload() {
  state_->cancelled = true;
  if (upload_id_.empty() || may_be_object_) return;
  threads_->Run([client = client_, state = state_, name = name_,
                 request = s3::AbortUpload(client_->place(), name_, upload_id_)] {
    {
      // A part that arrives later would stay in the store.
      std::unique_lock<std::mutex> lock(state->mutex);
      state->changed.wait(lock, [&] { return state->busy == 0; });
    }
    // If this fails, the parts stay until the bucket's rules remove them.
    client->Call({.request = request, .what = Concat("abort the upload of ", name)},
                 {.until = net::EventLoop::Now() + kAbortDeadline});
  });
}

absl::Status S3Upload::Advance(uint64_t bytes) {
  const uint64_t whole_parts = bytes - bytes % kPartBytes;
  if (whole_parts == 0) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(CheckOpen());
  return SendParts(whole_parts, kMaxBusyWhileWriting, {.until = client_->CallExpiry()});
}

absl::Status S3Upload::Complete(uint64_t bytes, uint32_t crc32c) {
  JFS_RETURN_IF_ERROR(CheckOpen());
  const Deadline deadline{.until = client_->CallExpiry()};
  if (upload_id_.empty() && bytes <= kPartBytes) {
    return client_
        ->Call({.request = s3::PutObject(client_->place(), name_),
                .what = Concat("write ", name_),
                .file = {.fd = state_->file.get(), .offset = 0, .bytes = bytes},
                .crc32c = crc32c},
               deadline)
        .status;
  }
  JFS_RETURN_IF_ERROR(FinishParts(bytes, deadline));
  const absl::Status joined = JoinParts(bytes, crc32c, deadline);
  if (joined.ok() || !upload_id_.empty()) return joined;
  // The store has lost the parts, perhaps by a rule of the bucket. So send all of them again.
  JFS_RETURN_IF_ERROR(FinishParts(bytes, deadline));
  return JoinParts(bytes, crc32c, deadline);
}

absl::Status S3Upload::SendParts(uint64_t bytes, size_t max_busy, const Deadline& deadline) {
  if (bytes > s3::kMaxParts * kPartBytes) {
    return absl::ResourceExhaustedError(
        Concat("cannot write ", name_, ": a store with S3 takes at most ", s3::kMaxParts,
               " parts of ", kPartBytes, " bytes. Use smaller blocks"));
  }
  if (upload_id_.empty()) {
    const S3Answer begun = client_->Call({.request = s3::CreateUpload(client_->place(), name_),
                                          .what = Concat("begin to write ", name_)},
                                         deadline);
    JFS_RETURN_IF_ERROR(begun.status);
    const absl::StatusOr<std::string> id = s3::ParseUploadId(begun.http.body);
    // Not DataLoss, which would blame the local file.
    if (!id.ok()) return absl::UnavailableError(id.status().message());
    upload_id_ = *id;
  }
  State& state = *state_;
  std::unique_lock<std::mutex> lock(state.mutex);
  for (size_t i = 0; i * kPartBytes < bytes; ++i) {
    const FilePart file{.fd = state.file.get(),
                        .offset = i * kPartBytes,
                        .bytes = std::min(kPartBytes, bytes - i * kPartBytes)};
    if (i == state.parts.size()) state.parts.emplace_back();
    const Part& part = state.parts[i];
    if (part.state != Part::State::kMissing && part.bytes == file.bytes) continue;
    if (!state.WaitUntil(deadline.until, lock, [&] {
          return state.busy < max_busy && part.state != Part::State::kBusy;
        })) {
      return TooSlow();
    }
    // If the store does not take the parts before this one, it will not take this one either.
    JFS_RETURN_IF_ERROR(state.TakeFailure());
    state.parts[i] = {.state = Part::State::kBusy, .bytes = file.bytes};
    ++state.busy;
    threads_->Run([client = client_, state = state_, i, until = deadline.until,
                   call = S3Call{.request = s3::PutPart(client_->place(), name_, upload_id_, i + 1),
                                 .what = Concat("write part ", i + 1, " of ", name_),
                                 .file = file}] {
      S3Answer answer = client->Call(call, {.until = until, .cancelled = &state->cancelled});
      if (answer.status.ok() && answer.http.etag.empty()) {
        answer.status = absl::UnavailableError(
            Concat("cannot ", call.what, ": the answer has no ETag, so this is no store with S3"));
      }
      const std::lock_guard<std::mutex> lock(state->mutex);
      Part& part = state->parts[i];
      part.state = answer.status.ok() ? Part::State::kStored : Part::State::kMissing;
      part.etag = answer.http.etag;
      part.crc32c = answer.crc32c;
      --state->busy;
      state->failure.Update(answer.status);
      state->changed.notify_all();
    });
  }
  return state.TakeFailure();
}

absl::Status S3Upload::CheckOpen() const {
  if (state_->file.valid()) return absl::OkStatus();
  return absl::UnavailableError(
      Concat("cannot write ", name_, ": this server has too many open files"));
}

absl::Status S3Upload::TooSlow() const {
  return absl::DeadlineExceededError(
      Concat("cannot write ", name_, ": the store at ", client_->place().host, " is too slow"));
}

absl::Status S3Upload::FinishParts(uint64_t bytes, const Deadline& deadline) {
  absl::Status failure;
  // Try twice, because a part that Advance began may just have run out of time.
  for (int attempt = 0; attempt < 2; ++attempt) {
    failure = SendParts(bytes, kMaxBusyAtEnd, deadline);
    std::unique_lock<std::mutex> lock(state_->mutex);
    if (!state_->WaitUntil(deadline.until, lock, [&] { return state_->busy == 0; })) {
      return TooSlow();
    }
    failure.Update(state_->TakeFailure());
    if (failure.ok()) break;
  }
  return failure;
}

absl::Status S3Upload::JoinParts(uint64_t bytes, uint32_t crc32c, const Deadline& deadline) {
  std::vector<std::string> etags;
  uint32_t stored_crc32c = 0;
  {
    const std::lock_guard<std::mutex> lock(state_->mutex);
    for (const Part& part : state_->parts) {
      etags.push_back(part.etag);
      stored_crc32c = JoinCrc32c(stored_crc32c, part.crc32c, part.bytes);
    }
  }
  if (stored_crc32c != crc32c) return S3Client::CorruptFile(Concat("write ", name_));
  may_be_object_ = true;
  // Leave some time to look at the result.
  const Micros now = net::EventLoop::Now();
  const Duration left = deadline.until > now ? deadline.until - now : 0;
  const S3Answer joined =
      client_->Call({.request = s3::CompleteUpload(client_->place(), name_, upload_id_, etags),
                     .what = Concat("finish writing ", name_)},
                    {.until = now + left / 5 * 4});
  if (joined.status.ok()) return absl::OkStatus();
  // An earlier attempt, whose answer was lost, may have made the object. Stores then say that they
  // do not know the upload. So look after every error.
  const absl::StatusOr<uint64_t> size = client_->SizeOf(name_, deadline);
  if (size.ok() && *size == bytes) return absl::OkStatus();
  if (joined.error.code == "NoSuchUpload" || joined.error.code == "InvalidPart") {
    const std::lock_guard<std::mutex> lock(state_->mutex);
    state_->parts.clear();
    upload_id_.clear();
    may_be_object_ = false;
  }
  return joined.status;
}

}  // namespace jfs::storage
