#include "core/data_node/pipeline/seek_run.h"

#include <algorithm>
#include <utility>

#include "core/base/status_macros.h"
#include "core/data_node/store/segment_fetcher.h"

namespace jfs::blocks {
namespace {

// This part of a full readahead window is a packet. The first step has half of one.
constexpr uint64_t kStepsInWindow = 128;
// The second step reaches this part: a store takes hardly longer for it than for a packet.
constexpr uint64_t kCheapRunsInWindow = 32;
// Neither a scan nor a run in another file suggests more than this part.
constexpr uint64_t kWeakGuessesInWindow = 8;
// A client needs time to read and parse the first half of a run before it can hang up.
constexpr Duration kFirstPause = 4 * kMillisecond;
constexpr Duration kLeastGrace = kMillisecond, kMostGrace = 20 * kMillisecond;

}  // namespace

absl::Status SeekRun::CheckClient(Duration grace) {
  if (!client_->AwaitHangUp(grace)) return absl::OkStatus();
  return absl::UnavailableError("the client has closed the connection");
}

absl::Status SeekRun::Advance(uint64_t at, uint64_t limit) {
  if (scan_from_ == 0) return absl::OkStatus();
  // The client's next seek may arrive before its hang-up is noticed.
  const uint64_t run = std::min(at - std::min(first_, at), context_.options.cache.readahead_bytes);
  if (run != noted_) {
    noted_ = run;
    context_.fetcher->NoteRun(file_id_, run);
    context_.fetcher->NoteRun(client_->id(), run);
  }
  if (is_scan_ || at < next_check_ || at >= limit) return absl::OkStatus();
  next_check_ = at + (limit - first_) / 8;
  // Without such pauses, the buffers of the socket would take all, and no guess would ever shrink.
  return CheckClient(std::exchange(pause_, kLeastGrace));
}

uint64_t SeekRun::Guess() const {
  const uint64_t window = context_.options.cache.readahead_bytes;
  const uint64_t in_file = context_.fetcher->FindRun(file_id_);
  if (in_file != 0 && in_file < window) return in_file;
  // A query reads the same columns in each of its files.
  return std::min(in_file != 0 ? in_file : context_.fetcher->FindRun(client_->id()),
                  window / kWeakGuessesInWindow);
}

absl::StatusOr<uint64_t> SeekRun::Extend(uint64_t at, Duration store_latency) {
  const CacheOptions& options = context_.options.cache;
  const uint64_t taken = at - std::min(first_, at);
  const uint64_t step = std::max(options.readahead_bytes / kStepsInWindow, options.page_bytes);
  // A client that outlasts a guess has often just not got to its next seek yet.
  const Duration grace = store_latency / (guessed_ ? 2 : 8);
  const uint64_t grown = std::exchange(guessed_, false) ? taken + taken / 4 : 2 * taken;
  uint64_t run =
      taken < step / 2 ? step / 2 : std::max(grown, options.readahead_bytes / kCheapRunsInWindow);
  if (scan_from_ == 0) {
    client_->LimitBuffering();
    const uint64_t last = Guess();
    guessed_ = last > taken;
    if (guessed_) run = last;
    scan_from_ = std::max(2 * last, options.readahead_bytes / 4);
  }
  // A client that has its bytes needs a moment to read them. One that wants more pays for that.
  if (taken > 0) JFS_RETURN_IF_ERROR(CheckClient(std::clamp(grace, kLeastGrace, kMostGrace)));
  pause_ =
      guessed_ && run >= options.readahead_bytes / kCheapRunsInWindow ? kFirstPause : kLeastGrace;
  next_check_ = std::max(at + step / 2, first_ + run / 2);
  is_scan_ = taken >= scan_from_;
  return is_scan_ ? UINT64_MAX : first_ + run;
}

}  // namespace jfs::blocks
