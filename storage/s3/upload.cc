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
  std::atomic<bool> lost = false;  // the store does not know the parts any more

  std::mutex mutex;
  std::condition_variable changed;
  // All below is guarded by mutex.
  std::vector<Part> parts;
  size_t busy = 0;
  absl::Status failure;  // of a part, since somebody last looked

  absl::Status TakeFailure() { return std::exchange(failure, absl::OkStatus()); }

  // Has no deadline, because each call for a part ends unless it makes progress.
  template <typename Condition>
  void Await(const Deadline& deadline, std::unique_lock<std::mutex>& lock, Condition condition) {
    while (!changed.wait_for(lock, std::chrono::milliseconds(200), condition)) {
      lock.unlock();
      if (deadline.while_waiting) deadline.while_waiting();
      lock.lock();
    }
  }
};

S3Upload::S3Upload(S3Client* client, os::ThreadPool* threads, std::string name,
                   const blocks::LocalFile& file)
    : client_(client),
      threads_(threads),
      name_(std::move(name)),
      state_(std::make_shared<State>(file.fd)) {}

void S3Upload::Abort() {
  state_->cancelled = true;
  if (upload_id_.empty() || may_be_object_) return;
  threads_->Run([client = client_, state = state_, name = name_,
                 request = s3::AbortUpload(client_->place(), name_, upload_id_)] {
    {
      // A part that arrives later would stay in the store.
      std::unique_lock<std::mutex> lock(state->mutex);
      state->changed.wait(lock, [&] { return state->busy == 0; });
    }
    // If this fails, the parts stay until AbortOldUploads finds them.
    client->Call({.request = request, .what = Concat("abort the upload of ", name)},
                 {.until = net::EventLoop::Now() + kAbortDeadline});
  });
}

absl::Status S3Upload::Advance(uint64_t bytes) {
  const uint64_t whole_parts = bytes - bytes % kPartBytes;
  if (whole_parts == 0) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(CheckOpen());
  return SendParts(whole_parts, kMaxBusyWhileWriting);
}

absl::Status S3Upload::Complete(uint64_t bytes, uint32_t crc32c) {
  JFS_RETURN_IF_ERROR(CheckOpen());
  if (upload_id_.empty() && bytes <= kPartBytes) {
    return client_
        ->Call({.request = s3::PutObject(client_->place(), name_),
                .what = Concat("write ", name_),
                .file = {.fd = state_->file.get(), .offset = 0, .bytes = bytes},
                .crc32c = crc32c},
               deadline())
        .status;
  }
  JFS_RETURN_IF_ERROR(FinishParts(bytes));
  const absl::Status joined = JoinParts(bytes, crc32c);
  if (joined.ok() || !state_->lost) return joined;
  // Perhaps a rule of the bucket has removed the parts. So send all of them again.
  JFS_RETURN_IF_ERROR(FinishParts(bytes));
  return JoinParts(bytes, crc32c);
}

absl::Status S3Upload::Begin() {
  if (!upload_id_.empty()) {
    const bool old = net::EventLoop::Now() - began_ > client_->options().upload_lifetime;
    if (!old && !state_->lost) return absl::OkStatus();
    Abort();
    state_ = std::make_shared<State>(state_->file.get());
    upload_id_.clear();
    may_be_object_ = false;
    JFS_RETURN_IF_ERROR(CheckOpen());
  }
  began_ = net::EventLoop::Now();
  const S3Answer begun = client_->Call({.request = s3::CreateUpload(client_->place(), name_),
                                        .what = Concat("begin to write ", name_)},
                                       deadline());
  JFS_RETURN_IF_ERROR(begun.status);
  const absl::StatusOr<std::string> id = s3::ParseUploadId(begun.http.body);
  // Not DataLoss, which would blame the local file.
  if (!id.ok()) return absl::UnavailableError(id.status().message());
  upload_id_ = *id;
  return absl::OkStatus();
}

absl::Status S3Upload::SendParts(uint64_t bytes, size_t max_busy) {
  if (bytes > s3::kMaxParts * kPartBytes) {
    return absl::ResourceExhaustedError(
        Concat("cannot write ", name_, ": a store with S3 takes at most ", s3::kMaxParts,
               " parts of ", kPartBytes, " bytes. Use smaller blocks"));
  }
  JFS_RETURN_IF_ERROR(Begin());
  State& state = *state_;
  std::unique_lock<std::mutex> lock(state.mutex);
  for (size_t i = 0; i * kPartBytes < bytes; ++i) {
    const FilePart file{.fd = state.file.get(),
                        .offset = i * kPartBytes,
                        .bytes = std::min(kPartBytes, bytes - i * kPartBytes)};
    if (i == state.parts.size()) state.parts.emplace_back();
    const Part& part = state.parts[i];
    if (part.state != Part::State::kMissing && part.bytes == file.bytes) continue;
    state.Await(deadline(), lock,
                [&] { return state.busy < max_busy && part.state != Part::State::kBusy; });
    // If the store does not take the parts before this one, it will not take this one either.
    JFS_RETURN_IF_ERROR(state.TakeFailure());
    state.parts[i] = {.state = Part::State::kBusy, .bytes = file.bytes};
    ++state.busy;
    StartPart(i, file);
  }
  return state.TakeFailure();
}

void S3Upload::StartPart(size_t index, const FilePart& file) {
  S3Call call{.request = s3::PutPart(client_->place(), name_, upload_id_, index + 1),
              .what = Concat("write part ", index + 1, " of ", name_),
              .file = file,
              .queued = net::EventLoop::Now()};
  threads_->Run([client = client_, state = state_, index, call = std::move(call)] {
    S3Answer answer = client->Call(call, {.cancelled = &state->cancelled});
    if (answer.status.ok() && answer.http.etag.empty()) {
      answer.status = absl::UnavailableError(
          Concat("cannot ", call.what, ": the answer has no ETag, so this is no store with S3"));
    }
    const std::lock_guard<std::mutex> lock(state->mutex);
    Part& part = state->parts[index];
    part.state = answer.status.ok() ? Part::State::kStored : Part::State::kMissing;
    part.etag = answer.http.etag;
    part.crc32c = answer.crc32c;
    --state->busy;
    if (answer.error.code == "NoSuchUpload") state->lost = true;
    state->failure.Update(answer.status);
    state->changed.notify_all();
  });
}

absl::Status S3Upload::CheckOpen() const {
  if (state_->file.valid()) return absl::OkStatus();
  return absl::UnavailableError(
      Concat("cannot write ", name_, ": this server has too many open files"));
}

absl::Status S3Upload::FinishParts(uint64_t bytes) {
  absl::Status failure;
  // Try twice, because a part that Advance began may just have run out of time.
  for (int attempt = 0; attempt < 2; ++attempt) {
    failure = SendParts(bytes, kMaxBusyAtEnd);
    if (upload_id_.empty()) break;
    std::unique_lock<std::mutex> lock(state_->mutex);
    state_->Await(deadline(), lock, [&] { return state_->busy == 0; });
    failure.Update(state_->TakeFailure());
    if (failure.ok()) break;
  }
  return failure;
}

absl::Status S3Upload::JoinParts(uint64_t bytes, uint32_t crc32c) {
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
  const S3Answer joined =
      client_->Call({.request = s3::CompleteUpload(client_->place(), name_, upload_id_, etags),
                     .what = Concat("finish writing ", name_)},
                    deadline());
  if (joined.status.ok()) return absl::OkStatus();
  // An earlier attempt, whose answer was lost, may have made the object. Stores then say that they
  // do not know the upload. So look after every error.
  const absl::StatusOr<uint64_t> size = client_->SizeOf(name_, deadline());
  if (size.ok() && *size == bytes) return absl::OkStatus();
  state_->lost = joined.error.code == "NoSuchUpload" || joined.error.code == "InvalidPart";
  return joined.status;
}

}  // namespace jfs::storage
