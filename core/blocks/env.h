#ifndef CORE_BLOCKS_ENV_H_
#define CORE_BLOCKS_ENV_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/monitor.h"
#include "core/base/time.h"

// A data server is sequential code that gets everything from outside through five interfaces: Env,
// Disk, ObjectStore, Masters and Upstream. `nameraft-data` implements them with threads, files and
// sockets, and the simulator with fibers in virtual time. See
// docs/internals/decisions/0022-one-data-server.md.
namespace jfs::blocks {

// What a data server counts: metrics of `nameraft-data`, and probes of the simulator.
enum class Event : uint8_t {
  kBytesWritten,
  kBlockStored,
  kObjectPending,  // sent to the masters, so that its close did not wait for the store
  kBlockRecovered,
  kOpenBlockStored,  // by a drain
  kChecksumError,    // in a packet of a writer
  kWriterReplaced,   // by another one, or by a recovery
  kReplicaCorrupt,   // found on the way to the store
  kStoreDelegated,   // to the next server of the pipeline
  kReplicaTransferred,
  kReplicaQuarantined,
  kReaderRedirected,  // to the object that has replaced the one in its token
  kObjectDeleted,
  kObjectChecked,
  kObjectLost,  // found missing or corrupt
  kCacheHitBytes,
  kCacheMissBytes,      // that a reader has got from the store
  kCachePrefetchBytes,  // of files that no client had opened
  kCacheEviction,
  kCacheCorrupt,  // an object in the cache does not match its checksums
  kCacheError,    // of a cache disk
  kCount,
};

// Time, threads and the log. Any thread may call any function.
class Env {
 public:
  enum class Severity : uint8_t { kInfo, kWarning, kError };

  virtual ~Env() = default;
  virtual Micros Now() = 0;          // monotonic
  virtual WallMillis WallNow() = 0;  // only to schedule work; no data may depend on it
  virtual std::unique_ptr<Monitor> NewMonitor() = 0;
  // Runs `task` on a thread of its own. Returns false if there are too many threads.
  virtual bool Spawn(std::function<void()> task) = 0;
  // Returns 16 bytes that nothing else has as its id.
  virtual std::string RandomId() = 0;
  virtual void Log(Severity severity, std::string_view text) = 0;
  virtual void Count(Event event, uint64_t amount) = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_ENV_H_
