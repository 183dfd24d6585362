#ifndef CORE_NS_ROWS_AUTHORITY_RECORD_H_
#define CORE_NS_ROWS_AUTHORITY_RECORD_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

namespace jfs::ns {

// What a cluster knows about its right to its mirror and its block store
// (docs/internals/decisions/0029-authority.md). The row is not mirrored, and a restore or a rescue
// drops it, so no copy of a state has a title.
struct AuthorityRecord {
  uint64_t changes = 0;  // of this record
  // It has learned of a successor. It takes no writes and deletes nothing until Reinstate.
  bool superseded = false;
  bool mirror_lost = false;         // the successor has the mirror, and not only the block store
  uint64_t epoch = 0;               // how often it was reinstated
  FencingToken fenced = {};         // the claim with which its recovery ended
  FencingToken kept = {};           // of the mirror that it keeps
  std::vector<StampGap> gaps = {};  // the last few, the oldest first

  static void Fields(auto& a, auto& self) {
    a(self.changes, self.superseded, self.mirror_lost, self.epoch, self.fenced, self.kept,
      self.gaps);
  }
  friend bool operator==(const AuthorityRecord&, const AuthorityRecord&) = default;
};

std::string EncodeRecord(const AuthorityRecord& record);
bool DecodeRecord(std::string_view bytes, AuthorityRecord* record);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_AUTHORITY_RECORD_H_
