#include "core/mirror/tablestore/tablestore.h"

#include <memory>
#include <string>

#include "core/base/planted_bug.h"
#include "core/mirror/tablestore/tablestore_chunk_reader.h"
#include "core/mirror/tablestore/tablestore_keeper.h"
#include "core/mirror/tablestore/tablestore_ledger.h"
#include "core/mirror/tablestore/terms.h"

namespace jfs::mirror {
namespace {

class TablestoreDestination final : public Destination {
 public:
  const Terms& terms() const override { return kTablestoreTerms; }
  bool IsSameSeal(const Fence& a, const Fence& b) const override {
    return a.state == b.state && a.cluster == b.cluster && a.lineage == b.lineage &&
           a.last == b.last && a.chain == b.chain && a.carried == b.carried &&
           a.checkpoint == b.checkpoint && a.checkpoint_chain == b.checkpoint_chain;
  }
  std::unique_ptr<Ledger> NewLedger(const ots::CallOptions& options,
                                    PlantedBugs bugs) const override {
    return std::make_unique<TablestoreLedger>(options, bugs);
  }
  std::unique_ptr<Keeper> NewKeeper(const UploadLimits& limits, const Writer& writer,
                                    PlantedBugs bugs, UploadIo* io) const override {
    return std::make_unique<TablestoreKeeper>(limits, writer, bugs, io);
  }
  std::unique_ptr<ChunkReader> NewChunkReader(const LoadLimits& limits, const Fence& sealed,
                                              const std::string& cursor,
                                              PlantedBugs bugs) const override {
    return std::make_unique<TablestoreChunkReader>(limits, sealed, cursor, bugs);
  }
};

constexpr TablestoreDestination kTablestoreDestination;

}  // namespace

const Destination& InTablestore() { return kTablestoreDestination; }

}  // namespace jfs::mirror
