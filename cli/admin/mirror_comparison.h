#ifndef CLI_ADMIN_MIRROR_COMPARISON_H_
#define CLI_ADMIN_MIRROR_COMPARISON_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/mirror/inspector.h"
#include "net/jindo/proto/jindo.pb.h"

// Compares the mirror with the state of the masters, row by row, while both change.
//
// The masters return their rows in pages, each as of one position. The mirror's image is known as
// of every position since its checkpoint (core/mirror/image.h). So each page is compared with the
// image as of the page's own position, once the mirror has reached it.
namespace jfs::cli {

class MirrorSources {
 public:
  using Page = ::jfs::jindo::MirroredRowsResponseProto;
  virtual ~MirrorSources() = default;
  virtual mirror::Inspector& inspector() = 0;
  // Returns the masters' page of rows after this key.
  virtual absl::StatusOr<Page> Rows(const std::string& start_after) = 0;
  // Waits. Returns the time since the beginning.
  virtual Duration Pause(Duration pause) = 0;
};

struct MirrorDifference {
  enum class Kind : uint8_t {
    kMissing,    // in the state, but not in the mirror
    kExtra,      // in the mirror, but not in the state
    kDifferent,  // in both, with different values
  };
  Kind kind = Kind::kMissing;
  std::string key;
  uint64_t position = 0;  // at which they were compared
};

struct MirrorComparison {
  uint64_t rows = 0;  // of the state
  uint64_t missing = 0, extra = 0, different = 0;
  uint64_t first_position = 0, last_position = 0;  // of the pages
  bool equal() const { return missing + extra + different == 0; }
};

struct ComparisonLimits {
  // How long the mirror may stay behind.
  Duration timeout = 60 * kSecond;
  size_t pages_ahead = 64;
  // How often the comparison starts again, because the journal was deleted faster than it was read.
  int attempts = 3;
};

// Calls `report` for each difference. DataLoss if the mirror contradicts itself, NotFound if there
// is none, FailedPrecondition if it belongs to other masters. Other errors mean that it could not
// be read or did not catch up.
absl::StatusOr<MirrorComparison> CompareMirror(
    const ComparisonLimits& limits, MirrorSources* sources,
    const std::function<void(const MirrorDifference&)>& report);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_MIRROR_COMPARISON_H_
