#ifndef CORE_MIRROR_OBJECT_IO_H_
#define CORE_MIRROR_OBJECT_IO_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/time.h"

// Requests to a bucket or a directory that holds a mirror, as data. storage/mirror executes them.
// Any request may be repeated, and may take effect long after its caller has given up.
namespace jfs::mirror {

struct ObjectRequest {
  enum class Kind : uint8_t {
    kCreate,  // stores `body` as `name`, if there is no such object
    kRead,    // returns the first `limit` bytes of `name`, or all of a shorter object
    kList,    // returns the first `limit` names that begin with `name` and come after `after`
    kDelete,  // removes all `names` that exist
  };

  Kind kind = Kind::kRead;
  std::string name;  // letters, digits, '_' and '/'
  SharedBytes body;
  uint64_t limit = UINT64_MAX;
  std::string after;
  std::vector<std::string> names;
  // For probing a store: the last byte of `body` is sent this much later than the others.
  Duration hold = 0;

  bool reads() const { return kind == Kind::kRead || kind == Kind::kList; }
};

struct ListedObject {
  std::string name;
  uint64_t bytes = 0;
  WallMillis modified;  // by the store's clock
};

struct ObjectOutcome {
  enum class Kind : uint8_t {
    kDone,         // a created object is durable, and every later read and list finds it
    kExists,       // kCreate: the name is taken, perhaps by an earlier attempt of this request
    kUnsupported,  // kCreate: the store rejects the condition
    kMissing,      // kRead: the store is there, and has no such object
    kFailed,       // it may have taken effect, or may still do so
  };

  Kind kind = Kind::kFailed;
  std::string body;
  WallMillis modified;               // kRead: by the store's clock; 0: it does not say
  std::vector<ListedObject> listed;  // in ascending order
  bool more = false;                 // kList: there may be further names. `listed` is not empty
  std::string problem;               // unless kDone: a sentence that names the object
  bool full = false;                 // kCreate: it has failed for lack of space

  bool done() const { return kind == Kind::kDone; }
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_OBJECT_IO_H_
