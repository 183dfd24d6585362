#ifndef SERVER_MASTER_ADMIN_MIRRORED_ROWS_H_
#define SERVER_MASTER_ADMIN_MIRRORED_ROWS_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"

#include "core/kv/view.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::master {

// Limits of a page of mirroredRows. They are small, so that other calls do not wait for long.
inline constexpr uint32_t kMirroredRowsPerPage = 4096;
inline constexpr uint64_t kMirroredBytesPerPage = uint64_t{1} << 20;  // of keys and values read

// Fills in `rows` and `more` with the mirrored rows after `start_after` (empty: from the first
// one). Returns at most `limit` rows (0: as many as a page may have). An error is a read error of
// the store.
absl::Status ReadMirroredRows(const kv::View& state, const std::string& start_after, uint32_t limit,
                              ::jfs::jindo::MirroredRowsResponseProto* out);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_MIRRORED_ROWS_H_
