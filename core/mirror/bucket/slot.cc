#include "core/mirror/bucket/slot.h"

#include <algorithm>

#include "absl/status/status.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/fields.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/journal.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

constexpr std::string_view kSlotMagic = "NRSLOT";
constexpr uint8_t kSlotVersion = 1;
// It has the same fields. Older programs, whose clones would ignore the mark, cannot read it.
constexpr uint8_t kSecuredSlotVersion = 2;
// With the fields from SlotInfo::secured on.
constexpr uint8_t kRetentionSlotVersion = 3;
// A header has about 150 bytes, and some more for each span.
constexpr uint64_t kMaxHeaderBytes = 16 << 10;

template <typename Archive, typename End>
void CopyFields(Archive& a, End& end) {
  a.Numbers(end.copy, end.lineage, end.last, end.checkpoint);
  a.Hashes(end.chain, end.checkpoint_chain);
  auto& carried = end.carried;
  a.Numbers(carried.wall.value, carried.next_lease, carried.next_namespace, carried.directories,
            carried.files, carried.bytes);
  IdFields(a, end.manifest);
  a.List(end.spans, [&a](auto& span) { a.Numbers(span.begin, span.end, span.last); });
}

template <typename Archive, typename F>
void FenceFields(Archive& a, F& fence) {
  a.Numbers(fence.revision, fence.state, fence.term, fence.begins, fence.touches);
  a.Text(fence.cluster);
  CopyFields(a, fence);
  a.Optional(fence.filling, [&a](auto& filling) {
    a.Numbers(filling.rows);
    a.Optional(filling.before, [&a](auto& before) { CopyFields(a, before); });
  });
  auto& slot = fence.slot;
  a.Hashes(slot.mirror, slot.previous, slot.run_hash);
  a.Numbers(slot.first, slot.previous_first, slot.written.value, slot.changed.value, slot.lineage,
            slot.branched, slot.swept, slot.stored, slot.run_bytes);
  auto& floor = slot.floor;
  a.Numbers(floor.revision, floor.position, floor.changed.value, floor.keep_from, floor.stored);
  IdFields(a, floor.manifest);
}

void RetentionFields(auto& a, auto& slot) {
  a.Numbers(slot.secured, slot.retention, slot.grace);
  a.List(slot.jumps,
         [&a](auto& jump) { a.Numbers(jump.revision, jump.from.value, jump.to.value); });
}

uint8_t VersionOfSlot(const SlotInfo& slot) {
  if (slot.retention != 0) return kRetentionSlotVersion;
  return slot.secured ? kSecuredSlotVersion : kSlotVersion;
}

// Readers loop over these numbers, and make positions of them.
bool IsSound(const CopyEnd& end, uint64_t revision) {
  uint64_t slots = 0, sequence = end.checkpoint;
  for (const SlotSpan& span : end.spans) {
    if (span.begin <= slots || span.end < span.begin || span.last <= sequence) return false;
    slots = span.end;
    sequence = span.last;
  }
  return slots <= revision && sequence == end.last && end.last <= kMaxSequence &&
         end.lineage != 0 && end.lineage <= kMaxLineage;
}

bool IsSound(const Fence& fence) {
  const SlotInfo& slot = fence.slot;
  const bool has_before = fence.filling.has_value() && fence.filling->before.has_value();
  return (fence.state == FenceState::kOpen || fence.state == FenceState::kSealed) &&
         fence.in_bucket() && IsSound(fence, fence.revision) &&
         (!has_before || IsSound(*fence.filling->before, fence.revision)) &&
         slot.previous_first < slot.first && slot.first <= fence.revision &&
         slot.lineage <= kMaxLineage && slot.floor.keep_from <= slot.floor.revision &&
         slot.floor.revision <= fence.revision && slot.floor.stored <= slot.stored;
}

}  // namespace

std::string EncodeSlotHeader(const Fence& fence) {
  std::string fields;
  FieldWriter writer(&fields);
  FenceFields(writer, fence);
  const uint8_t version = VersionOfSlot(fence.slot);
  if (version == kRetentionSlotVersion) RetentionFields(writer, fence.slot);
  std::string bytes(kSlotMagic);
  Encoder out(&bytes);
  out.Bytes(Concat(std::string(1, static_cast<char>(version)), fields));
  out.U64(Hash64(bytes));
  return bytes;
}

absl::StatusOr<Fence> DecodeSlotHeader(std::string_view bytes) {
  Decoder in(bytes);
  if (in.Raw(kSlotMagic.size()) != kSlotMagic) return absl::DataLossError("it is no slot");
  Decoder fields(in.Bytes());
  const std::string_view summed = bytes.substr(0, bytes.size() - in.rest().size());
  if (in.U64() != Hash64(summed) || !in.ok())
    return absl::DataLossError("its header is cut or changed");
  const uint8_t version = fields.U8();
  if (version > kRetentionSlotVersion) {
    return absl::FailedPreconditionError(
        Concat("a newer program has written it, with version ", +version));
  }
  Fence fence;
  fence.slot.secured = version == kSecuredSlotVersion;
  FieldReader reader(&fields);
  FenceFields(reader, fence);
  if (version == kRetentionSlotVersion) RetentionFields(reader, fence.slot);
  if (!fields.Done() || version != VersionOfSlot(fence.slot) || !IsSound(fence))
    return absl::DataLossError("its header contradicts itself");
  return fence;
}

uint64_t HashOfSlot(const Fence& fence) { return Hash64(EncodeSlotHeader(fence)); }

ObjectRequest ReadSlotHeader(uint64_t revision) {
  return {.name = SlotName(revision), .limit = kMaxHeaderBytes};
}

absl::StatusOr<Fence> HeaderOfSlot(uint64_t revision, uint64_t mirror,
                                   const ObjectOutcome& outcome) {
  const std::string name = SlotName(revision);
  JFS_RETURN_IF_ERROR(StatusOfRead(name, outcome));
  absl::StatusOr<Fence> fence = DecodeSlotHeader(outcome.body);
  if (!fence.ok())
    return absl::Status(fence.status().code(), Concat(name, ": ", MessageOf(fence.status())));
  if (fence->revision != revision) {
    return absl::DataLossError(Concat(name, ": it is a copy of ", SlotName(fence->revision)));
  }
  if (mirror != 0 && fence->slot.mirror != mirror) {
    return absl::DataLossError(Concat(name, ": it belongs to another mirror"));
  }
  return fence;
}

absl::StatusOr<std::vector<std::string>> RunOfSlot(const Fence& header, std::string_view bytes) {
  const std::string name = SlotName(header.revision);
  Decoder in(bytes);
  in.Raw(kSlotMagic.size());
  in.Bytes();
  in.U64();
  const std::string_view packed = in.rest();
  if (packed.size() != header.slot.run_bytes) {
    return absl::DataLossError(
        Concat(name, ": its run has ", packed.size(), " bytes instead of ", header.slot.run_bytes));
  }
  if (packed.empty()) return std::vector<std::string>();
  if (Hash64(packed) != header.slot.run_hash)
    return absl::DataLossError(Concat(name, ": its run is changed"));
  absl::StatusOr<std::vector<std::string>> rows = UnpackRun(packed, kMaxRunBytes);
  if (rows.ok() && !rows->empty()) return rows;
  return absl::DataLossError(Concat(name, ": its run cannot be unpacked"));
}

WallMillis TimeOfState(const SlotInfo& slot) {
  return slot.written == WallMillis() ? slot.changed : std::min(slot.changed, slot.written);
}

Floor FloorAt(const Fence& fence) {
  return {.revision = fence.revision,
          .position = PositionOf(fence.lineage, fence.last),
          .changed = TimeOfState(fence.slot),
          .keep_from = fence.spans.empty() ? fence.revision : fence.spans.front().begin,
          .manifest = fence.manifest,
          .stored = fence.slot.stored};
}

std::string OfferPosition(uint64_t position, const Floor& floor) {
  if (floor.position == 0 || position < floor.position || SequenceOf(position) == 0) {
    return "No earlier position is retained that does without it";
  }
  const std::string text = PositionText(position);
  return Concat("The last good position is ", text, ", to which you can recover with --at ", text);
}

}  // namespace jfs::mirror
