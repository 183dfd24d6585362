#include "server/master/admin/mirrored_rows.h"

#include <algorithm>
#include <string_view>

#include "core/base/hash.h"
#include "core/ns/rows/mirror_record.h"

namespace jfs::master {

absl::Status ReadMirroredRows(const kv::View& state, const std::string& start_after, uint32_t limit,
                              ::jfs::jindo::MirroredRowsResponseProto* out) {
  const uint32_t most = limit == 0 ? kMirroredRowsPerPage : std::min(limit, kMirroredRowsPerPage);
  uint64_t bytes = 0;
  out->set_more(false);
  return ns::VisitMirroredRows(
      state, start_after, /*before=*/0, [&](std::string_view key, std::string_view value) {
        if (static_cast<uint32_t>(out->rows_size()) >= most || bytes >= kMirroredBytesPerPage) {
          out->set_more(true);
          return false;
        }
        bytes += key.size() + value.size();
        ::jfs::jindo::MirroredRowProto* const row = out->add_rows();
        row->set_key(std::string(key));
        row->set_valuehash(Hash64(value));
        row->set_valuebytes(value.size());
        return true;
      });
}

}  // namespace jfs::master
