#ifndef CORE_MIRROR_BUCKET_SPACE_RESERVE_H_
#define CORE_MIRROR_BUCKET_SPACE_RESERVE_H_

#include <cstdint>
#include <optional>
#include <set>

#include "core/base/time.h"
#include "core/mirror/object_io.h"

namespace jfs::mirror {

// Keeps a few objects in the store that only occupy space. File data is deleted only after the
// mirror has recorded that no moment needs it, so a full store could otherwise never be emptied.
//
// The pieces double in size. They are given up one by one over two retention periods: in the first,
// the garbage that the mirror knows expires, and in the second that of the deletions which had to
// wait. Further pieces make up for the contents of pending objects, which are ahead of the
// deletions in the journal; they all go at once. For one term of a leader, with one request at a
// time.
class SpaceReserve {
 public:
  struct Situation {
    Micros now;
    Duration retention = 0;
    uint64_t files = 0;                 // the deletion of more files needs a longer journal
    uint64_t object_backlog_bytes = 0;  // see ns::Namespace
    bool has_fence = false;
    bool has_garbage = false;  // it matters only while full()
  };

  // Takes the outcome of each of the uploader's requests.
  void Observe(Micros now, const ObjectOutcome& outcome);
  // Returns whether the store has refused a write since the last piece was given up.
  bool full() const { return full_; }

  // Returns the next request, if one is due. Pass its outcome to OnResponse.
  std::optional<ObjectRequest> Next(const Situation& situation);
  void OnResponse(Micros now, const ObjectOutcome& outcome);

 private:
  std::optional<ObjectRequest> Choose(const Situation& situation) const;

  std::optional<std::set<uint64_t>> pieces_;  // unset: they have to be listed
  std::optional<ObjectRequest::Kind> pending_;
  Micros not_before_;
  uint64_t peak_backlog_bytes_ = 0;
  bool full_ = false;
  // The shortage lasts from the first refusal until there has been none for some time.
  Micros short_since_, short_until_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_SPACE_RESERVE_H_
