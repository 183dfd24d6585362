// Objects of a mirror in a bucket that another program may have written. The first byte says what
// the rest is: a slot, the fields of a slot's header, a manifest, a table, or the name of an
// object. A fuzzer would hardly guess checksums, so the fields get a valid one.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/hash.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/manifest.h"
#include "core/mirror/bucket/slot.h"
#include "core/mirror/bucket/sorted_table.h"
#include "core/mirror/bucket/target_search.h"

namespace jfs::mirror {
namespace {

void ReadSlot(std::string_view bytes) {
  const absl::StatusOr<Fence> fence = DecodeSlotHeader(bytes);
  if (!fence.ok()) return;
  CHECK(DecodeSlotHeader(EncodeSlotHeader(*fence)).value() == *fence);
  RunOfSlot(*fence, bytes).IgnoreError();
  FormatFence(*fence);
  OfferPosition(FloorAt(*fence).position, fence->slot.floor);
  if (!ReadableCopy(*fence).has_value() || fence->slot.floor.position == 0) return;
  // The search ends, although every name has this slot.
  TargetSearch search(*fence, {.position = UINT64_MAX});
  for (int reads = 0;; ++reads) {
    CHECK_LT(reads, 10'000);
    const auto found =
        search.Take({.kind = ObjectOutcome::Kind::kDone, .body = std::string(bytes)});
    if (!found.ok() || found->has_value()) return;
  }
}

void ReadFields(std::string_view fields) {
  std::string slot = "NRSLOT";
  Encoder(&slot).Bytes(fields);
  Encoder(&slot).U64(Hash64(slot));
  ReadSlot(slot);
}

void ReadManifest(std::string_view bytes) {
  const std::optional<Manifest> manifest = DecodeManifest(bytes);
  if (!manifest.has_value()) return;
  CHECK(DecodeManifest(EncodeManifest(*manifest))->tables == manifest->tables);
  for (size_t i = 0; i < manifest->tables.size(); ++i)
    CHECK_EQ(manifest->Find(manifest->tables[i].through), i);
}

void ReadTable(std::string_view bytes) {
  for (BlockReader blocks(bytes); !blocks.finished() && blocks.Next().ok();) {
  }
}

void ReadName(std::string_view name) {
  if (const auto revision = ParseSlotName(name)) CHECK(SlotName(*revision) == name);
  if (const auto id = ParseCheckpointName(name))
    CHECK(TableName(*id) == name || ManifestName(*id) == name);
}

}  // namespace
}  // namespace jfs::mirror

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace jfs::mirror;  // NOLINT(google-build-using-namespace)
  constexpr void (*kReaders[])(std::string_view) = {ReadSlot, ReadFields, ReadManifest, ReadTable,
                                                    ReadName};
  if (size > 0)
    kReaders[data[0] % std::size(kReaders)]({reinterpret_cast<const char*>(data + 1), size - 1});
  return 0;
}
