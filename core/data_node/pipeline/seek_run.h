#ifndef CORE_DATA_NODE_PIPELINE_SEEK_RUN_H_
#define CORE_DATA_NODE_PIPELINE_SEEK_RUN_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"

namespace jfs::blocks {

// The client of a stream, which has asked for the rest of a block.
class StreamingClient {
 public:
  virtual ~StreamingClient() = default;
  // Returns a hash of its name.
  virtual uint64_t id() const = 0;
  virtual bool has_sought() const = 0;
  // Its reader has missed the cache. From now on, what it has been sent should be what it has read.
  virtual void LimitBuffering() = 0;
  // Waits for it to close the connection, and returns whether it has.
  virtual bool AwaitHangUp(Duration timeout) = 0;
};

// Estimates how far a stream will read after a seek.
//
// It usually wants one column chunk, whose length it does not tell: it asks for the rest of the
// block, and hangs up at its next seek. It gets as much as the last such run in its file took, or
// else its own last one in any file. Beyond that it gets small steps, each only if it is still
// there after the last one, until it has proved to be a scan.
//
// For one thread. Offsets are within one object. The error Unavailable says that the client has
// left.
class SeekRun {
 public:
  // The stream begins at offset `first`. The context and the client must be there in each call.
  SeekRun(const Context& context, ns::InodeId file_id, uint64_t first, StreamingClient* client)
      : context_(context), file_id_(file_id), first_(first), client_(client) {}

  // Notes that the client has been sent all bytes before `at`, of those up to `limit`.
  absl::Status Advance(uint64_t at, uint64_t limit);
  // Returns the next limit for a client that needs byte `at` from the store.
  // REQUIRES: !is_scan()
  absl::StatusOr<uint64_t> Extend(uint64_t at, Duration store_latency);

  bool is_scan() const { return is_scan_; }

 private:
  absl::Status CheckClient(Duration grace);
  // Returns the length that earlier runs suggest, or 0.
  uint64_t Guess() const;

  const Context& context_;
  const ns::InodeId file_id_;
  const uint64_t first_;
  StreamingClient* const client_;
  uint64_t scan_from_ = 0;   // bytes of the run; 0 before its first miss
  uint64_t next_check_ = 0;  // an offset at which to look whether the client has left
  Duration pause_ = 0;       // of that look
  uint64_t noted_ = 0;       // bytes of the run, as the next seek in this file will find them
  bool guessed_ = false;     // the present limit comes from an earlier run
  bool is_scan_ = false;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_SEEK_RUN_H_
