#ifndef CORE_MIRROR_DESTINATION_H_
#define CORE_MIRROR_DESTINATION_H_

#include <memory>
#include <string>
#include <string_view>

#include "core/base/planted_bug.h"
#include "core/mirror/fence.h"
#include "core/mirror/ledger.h"

namespace jfs::mirror {

class ChunkReader;
class Keeper;
class UploadIo;
struct LoadLimits;
struct UploadLimits;
struct Writer;

// The words with which messages refer to one kind of store and its configuration.
struct Terms {
  std::string_view store;      // "Tablestore has no fence"
  std::string_view here;       // "this Tablestore instance has another mirror"
  std::string_view elsewhere;  // "name another Tablestore instance"
  std::string_view contents;   // "restore the tables"
  std::string_view keys;       // "check namespace.ots.instance"
  std::string_view off;        // "start with ...async.ots.enabled=false"
};

// One kind of store for a mirror: makes the parts of the uploader and the loader that depend on it.
// It has no state.
class Destination {
 public:
  virtual const Terms& terms() const = 0;
  // Compares only what a recovery replicates of a sealed fence. A claim makes them differ.
  virtual bool IsSameSeal(const Fence& a, const Fence& b) const = 0;
  // `options` apply to all its calls.
  virtual std::unique_ptr<Ledger> NewLedger(const ots::CallOptions& options,
                                            PlantedBugs bugs) const = 0;
  virtual std::unique_ptr<Keeper> NewKeeper(const UploadLimits& limits, const Writer& writer,
                                            PlantedBugs bugs, UploadIo* io) const = 0;
  // REQUIRES: `cursor` is empty, or a reader of the same mirror has given it out.
  virtual std::unique_ptr<ChunkReader> NewChunkReader(const LoadLimits& limits, const Fence& sealed,
                                                      const std::string& cursor,
                                                      PlantedBugs bugs) const = 0;

 protected:
  ~Destination() = default;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_DESTINATION_H_
