#include "core/mirror/bucket/bucket.h"

#include <memory>
#include <string>

#include "core/base/planted_bug.h"
#include "core/mirror/bucket/bucket_chunk_reader.h"
#include "core/mirror/bucket/bucket_keeper.h"
#include "core/mirror/bucket/bucket_ledger.h"

namespace jfs::mirror {
namespace {

constexpr Terms kBucketTerms = {.store = "namespace.mirror.uri",
                                .here = "namespace.mirror.uri",
                                .elsewhere = "another namespace.mirror.uri",
                                .contents = "the objects in mirror/",
                                .keys = "namespace.mirror.uri",
                                .off = "no namespace.mirror.uri"};

class BucketDestination final : public Destination {
 public:
  const Terms& terms() const override { return kBucketTerms; }
  bool IsSameSeal(const Fence& a, const Fence& b) const override {
    return a.revision == b.revision;
  }
  std::unique_ptr<Ledger> NewLedger(const ots::CallOptions& options, PlantedBugs) const override {
    return std::make_unique<BucketLedger>(options, /*list_after=*/0);
  }
  std::unique_ptr<Keeper> NewKeeper(const UploadLimits& limits, const Writer& writer,
                                    PlantedBugs bugs, UploadIo* io) const override {
    return std::make_unique<BucketKeeper>(limits, writer, bugs, io);
  }
  std::unique_ptr<ChunkReader> NewChunkReader(const LoadLimits& limits, const Fence& sealed,
                                              const std::string& cursor,
                                              PlantedBugs bugs) const override {
    return std::make_unique<BucketChunkReader>(limits, sealed, cursor, bugs);
  }
};

constexpr BucketDestination kBucketDestination;

}  // namespace

const Destination& InBucket() { return kBucketDestination; }

}  // namespace jfs::mirror
