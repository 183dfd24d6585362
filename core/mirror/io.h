#ifndef CORE_MIRROR_IO_H_
#define CORE_MIRROR_IO_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"

#include "core/base/strong_int.h"
#include "core/base/time.h"
#include "core/mirror/object_io.h"
#include "core/ots/exchange.h"
#include "core/ots/retrying_call.h"
#include "core/outbox/carried.h"

// What the machines of the mirror ask the world for. Their owner carries calls out, in any order,
// and answers each exactly once, unless the process dies first.
namespace jfs::mirror {

// Numbers the calls of one machine, from 1.
using CallToken = StrongInt<struct CallTokenTag>;

// A request to the store of a mirror, and how it has ended. Both are of the same kind.
using StoreRequest = std::variant<ots::Request, ObjectRequest>;
using StoreOutcome = std::variant<ots::Outcome, ObjectOutcome>;

// Returns whether the request changes nothing.
inline bool IsRead(const StoreRequest& request) {
  const auto* const object = std::get_if<ObjectRequest>(&request);
  return object != nullptr ? object->reads()
                           : ots::IsRead(std::get<ots::Request>(request).operation);
}

struct Call {
  CallToken token;
  StoreRequest request;
  ots::CallOptions options;  // not for an ObjectRequest, whose store has its own timeouts
};

struct CallEnded {
  CallToken token;
  StoreOutcome outcome;
};

using outbox::Carried;

// A row of the state, as the mirror keeps it.
struct StateRow {
  std::string key, value;
};

// A row of the state, unchanged, and the position that wrote it. Without a value it is a tombstone.
struct DataRow {
  std::string key;
  std::optional<std::string> value;
  uint64_t position = 0;
  friend bool operator==(const DataRow&, const DataRow&) = default;
};
// Where uploading reads from. Implemented by who owns the state; used only inside a step. Errors
// are those of the store, and terminal for the process.
class StateReader {
 public:
  virtual ~StateReader() = default;
  // Appends outbox rows (encoded, core/outbox) in order, the first of which begins at sequence
  // `first`, until their sizes exceed `max_bytes`, at least one if there is one.
  virtual absl::Status ReadOutbox(uint64_t first, uint64_t max_bytes,
                                  std::vector<std::string>* rows) = 0;
  // Appends the rows that a backfill copies, in the order of their keys, from the first one after
  // `after` on. Ends after `max_rows`, or once their sizes exceed `max_bytes`. Sets `*end` if these
  // are the last ones. Leaves out what the outbox has anyway, if that is easy to know.
  virtual absl::Status ReadRows(const std::string& after, uint32_t max_rows, uint64_t max_bytes,
                                std::vector<StateRow>* rows, bool* end) = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_IO_H_
