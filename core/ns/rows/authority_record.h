#ifndef CORE_NS_ROWS_AUTHORITY_RECORD_H_
#define CORE_NS_ROWS_AUTHORITY_RECORD_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

namespace jfs::ns {

// Records whether a cluster may still write its mirror and delete from its block store, or another
// cluster has taken over.
//
// The row is replicated but not mirrored, and a restore or a rescue drops it. So a cluster that
// starts from a copy of the metadata never has the fencing tokens of the original.
struct AuthorityRecord {
  uint64_t changes = 0;  // counts the updates of this record
  // Another cluster has taken the mirror or the block store. This one rejects writes and deletes
  // nothing until Reinstate.
  bool superseded = false;
  bool mirror_lost = false;         // the other cluster has taken the mirror
  uint64_t epoch = 0;               // its branch, plus how often it was reinstated
  FencingToken fenced = {};         // for the mirror that it was recovered from
  FencingToken kept = {};           // for the mirror that it writes now
  std::vector<StampGap> gaps = {};  // of the last few leaders, oldest first; to detect rollbacks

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
