#ifndef CORE_DATA_NODE_MAINTENANCE_ORPHAN_SEARCH_H_
#define CORE_DATA_NODE_MAINTENANCE_ORPHAN_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/blocks/authority.h"
#include "core/blocks/object_format.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// Searches a volume for orphans: objects that nothing needs and that nothing will delete. They are
// left when a data server has stored a block and dies before the masters hear of it.
//
// The order proves that an orphan is one. The store is listed first, and the masters are asked for
// all used objects after that:
//   - A block gets its row before anybody stores an object for it. So the masters know the block of
//     every object in the list, unless it was deleted since.
//   - An object that dies meanwhile is among the dead ones, which the masters list last.
//   - If blocks have moved between files meanwhile, the masters say so, and are asked again.
//
// If the masters were lost, and another cluster was recovered from their mirror, objects of that
// cluster look like orphans to the old one. So nothing may be deleted unless the mirror has a
// mutation from after the list (UsedObjects::alone).
namespace jfs::blocks {

// ---- What the driver does next ----

// Calls OnObject for each object whose name begins with `prefix`, and then OnListed.
struct ListObjects {
  std::string prefix;
};
// Sends this to the masters, and passes the reply to OnUsed.
struct AskForUsed {
  ns::ListUsedObjects query;
};
struct EndSearch {
  std::string error;  // empty: the search is complete
};

using SearchStep = std::variant<ListObjects, AskForUsed, EndSearch>;

// One caller at a time. The caller gets the next step from Next(), does it, and tells the result.
class OrphanSearch {
 public:
  struct Options {
    // So many objects are compared at a time, or those of one folder. Each takes 16 bytes. Each
    // time, the masters are asked for everything.
    size_t objects_at_once = 1'000'000;
    // The cluster that searches, and a stamp that it has handed out before the search. Newer
    // objects are left alone: they may be those of another branch.
    Authority authority{{}, StoreRole::kOwner, /*present=*/true};
    uint64_t before_stamp = UINT64_MAX;
    // Result::ended of the search before, if there was one.
    std::optional<ns::Position> previous;
  };
  // `volume_id` has 16 bytes.
  explicit OrphanSearch(std::string volume_id) : OrphanSearch(std::move(volume_id), Options()) {}
  OrphanSearch(std::string volume_id, const Options& options, PlantedBugs bugs = {});

  // Returns the same step until its result is known.
  const SearchStep& Next() const { return step_; }

  // REQUIRES: the step is ListObjects. Ignores names that are not those of objects or cut markers.
  void OnObject(std::string_view name, uint64_t bytes);
  void OnListed();
  // REQUIRES: the step is AskForUsed.
  void OnUsed(const ns::UsedObjects& used, ns::Position position);
  // The step has failed. Ends the search: half a list proves nothing.
  void OnFailed(std::string error);

  struct Result {
    uint64_t objects = 0;  // in the volume
    std::vector<ObjectId> orphans;
    uint64_t bytes = 0;  // of the orphans, with checksums and footers
    // Objects that this cluster does not need, but another one with the same volume may. They are
    // not among the orphans.
    uint64_t foreign = 0;
    // Cut markers of blocks that have no object any more, so that no state can salvage wrong bytes.
    std::vector<ObjectId> cut_markers = {};
    // No other cluster has put anything into the volume before the previous search listed it, or
    // this one if it is the first.
    bool alone = true;
    ns::Position ended;  // of the masters' last answer
  };
  // REQUIRES: the step is EndSearch without an error.
  const Result& result() const { return result_; }

 private:
  struct Object {
    ObjectId id;
    uint64_t bytes = 0;
    bool used = false;
  };
  void ListFolder();
  void AskFromTheBeginning();
  void MarkUsed(const ns::UsedObjects::One& one);
  void TakeOrphans();
  // Keeps the cut markers of a block.
  void SpareCutMarkers(ns::BlockId block);

  const std::string volume_id_;
  const Options options_;
  const PlantedBugs bugs_;
  SearchStep step_;
  int folder_ = 0;                  // the next one to list
  std::vector<Object> objects_;     // listed, and not compared yet
  std::set<ObjectId> cut_markers_;  // likewise
  ns::Position first_;              // of the first page; 0: it has not come yet
  int attempts_ = 0;                // to read all pages while no block moves
  Result result_;
};

// Returns the orphans that may be deleted: those that the search before found, too. Returns none
// unless `now.alone`. Returns none either if more than `most_percent` percent of all objects are
// orphans: then something else is wrong, and a person should look at it.
std::vector<ObjectId> OrphansToDelete(const OrphanSearch::Result& before,
                                      const OrphanSearch::Result& now, uint32_t most_percent);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_ORPHAN_SEARCH_H_
