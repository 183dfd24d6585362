#include "core/data_node/maintenance/scrubber.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_reader.h"

namespace jfs::blocks {
namespace {

constexpr uint32_t kScrubRows = 200, kRecheckedRows = 100;
// A request to the store counts as so many bytes at least.
constexpr uint64_t kRequestBytes = 64 << 10;
constexpr Duration kQuickPause = 2 * kMillisecond, kSaveEvery = 300 * kSecond;
constexpr Duration kFirstScrubDelay = 3600 * kSecond, kLongestRecheckPause = 24 * (3600 * kSecond);

enum class Depth : uint8_t { kExistence, kPaced, kAtOnce };

// Reads what the block has of one extent, and continues *crc32c with it.
absl::Status ReadExtent(const Context& context, BlockReader* reader, const BlockReader::Part& part,
                        Depth depth, uint32_t* crc32c) {
  for (uint64_t at = part.start(); at < part.end; at += LimitOf(Knob::kScrubPieceBytes)) {
    BlockReader::Piece piece;
    JFS_RETURN_IF_ERROR(
        reader->Read(at, at + Capped(Knob::kScrubPieceBytes, part.end - at), &piece));
    JFS_RETURN_IF_ERROR(reader->Verify(at, piece));
    *crc32c = Crc32c(piece.data, *crc32c);
    const uint64_t cost = std::max<uint64_t>(piece.data.size(), kRequestBytes);
    const Duration pause =
        depth == Depth::kPaced ? cost * kSecond / context.options.scrub_bytes_per_second : 0;
    if (!context.tasks->Sleep(pause)) return absl::CancelledError("this data server ends");
  }
  return absl::OkStatus();
}

// Sets *stamp to that of the last extent that it has looked at.
absl::Status Examine(const Context& context, Volume* volume, const ns::Block& block, Depth depth,
                     uint64_t* stamp) {
  BlockReader reader(volume, block.id, block.object);
  uint32_t crc32c = 0;
  // Snapshots keep single extents, whose footers have the checksum of the bytes before them.
  if (depth != Depth::kExistence && block.object.start > 0 && block.object.base.empty()) {
    *stamp = block.object.stamp;
    JFS_ASSIGN_OR_RETURN(crc32c, reader.Crc32cOf(block.object.start));
  }
  for (const BlockReader::Part& part : reader.parts()) {
    *stamp = part.stored.extent.stamp;
    if (const absl::Status size = part.stored.VerifySize(); !size.ok())
      return {size.code(), Concat("object ", part.stored.name(), ": ", size.message())};
    if (depth != Depth::kExistence)
      JFS_RETURN_IF_ERROR(ReadExtent(context, &reader, part, depth, &crc32c));
  }
  if (depth == Depth::kExistence || crc32c == block.object.crc32c) return absl::OkStatus();
  return absl::DataLossError(Concat("the objects of block ", block.id, " have other bytes"));
}

// Tells the masters if the block's object is not as `marked` says.
absl::Status CheckObject(const Context& context, ns::InodeId file, const ns::Block& block,
                         Depth depth, ns::BlockFault marked = ns::BlockFault::kNone) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(block.object.volume));
  uint64_t stamp = 0;
  absl::Status found = Examine(context, volume, block, depth, &stamp);
  // Bytes can also change on the way.
  if (absl::IsDataLoss(found)) found = Examine(context, volume, block, depth, &stamp);
  context.env->Count(Event::kObjectChecked, 1);
  ns::BlockFault fault = ns::BlockFault::kNone;
  if (absl::IsNotFound(found)) {
    // A share that is not mounted lacks everything.
    JFS_RETURN_IF_ERROR(volume->store().Probe(VolumeMarkerName(volume->id())));
    fault = ns::BlockFault::kMissing;
  } else if (absl::IsDataLoss(found)) {
    fault = ns::BlockFault::kCorrupt;
  } else {
    JFS_RETURN_IF_ERROR(found);
  }
  if (fault == marked) return absl::OkStatus();
  if (fault != ns::BlockFault::kNone) {
    // It may have become garbage since it was listed.
    JFS_ASSIGN_OR_RETURN(const ns::BlockState now,
                         context.masters->FindExtent(file, block.id, stamp));
    if (!now.block.object.HasExtent(stamp)) return absl::OkStatus();
    context.env->Count(Event::kObjectLost, 1);
    context.env->Log(Env::Severity::kError,
                     Concat("block ", block.id, " of inode ", file, " is lost: ", found.message(),
                            ". `nameraft fsck /` names the file"));
  }
  return context.masters->Tell(ns::MarkBlock{file, block.id, stamp, fault});
}

bool Contains(const std::vector<uint32_t>& volumes, uint32_t volume) {
  return std::find(volumes.begin(), volumes.end(), volume) != volumes.end();
}

}  // namespace

absl::Status CheckSuspects(const Context& context) {
  absl::Status problem;
  while (const std::optional<Suspect> suspect = context.suspects->Take()) {
    if (context.tasks->stopped()) break;
    JFS_ASSIGN_OR_RETURN(
        const ns::BlockState known,
        context.masters->FindExtent(suspect->file_id, suspect->block, suspect->stamp));
    if (!known.block.object.exists()) continue;
    problem.Update(CheckObject(context, known.file_id, known.block, Depth::kAtOnce));
  }
  return problem;
}

struct Scrubber::Progress {
  enum class Pass : uint8_t { kNone = 0, kQuick = 1, kFull = 2 };

  // Anything else is the progress of a new volume.
  static Progress Decode(std::string_view bytes) {
    Decoder in(bytes);
    Progress progress{in.U32(), static_cast<Pass>(in.U8()), std::string(in.Bytes()), in.U64()};
    return in.Done() ? progress : Progress();
  }

  std::string Encode() const {
    std::string bytes;
    Encoder out(&bytes);
    out.U32(place);
    out.U8(static_cast<uint8_t>(pass));
    out.Bytes(page);
    out.U64(last_stamp);
    return bytes;
  }

  uint32_t place = 0;  // the checksum of the URI at the last quick pass
  Pass pass = Pass::kNone;
  std::string page = {};    // as in ns::ListUsedObjects
  uint64_t last_stamp = 0;  // of the object in that page that was checked last
};

Scrubber::Scrubber(const Context& context, std::function<std::vector<uint32_t>()> maintained)
    : context_(context),
      maintained_(std::move(maintained)),
      schedules_(context, "scrub", context.options.scrub_period, kFirstScrubDelay),
      saved_(context.env->Now()) {}

absl::Status Scrubber::ScrubPage(const Volume& volume, Schedule* schedule, Progress* progress) {
  const bool quick = progress->pass == Progress::Pass::kQuick;
  JFS_ASSIGN_OR_RETURN(const ns::UsedObjects page,
                       context_.masters->Ask<ns::UsedObjects>(ns::ListUsedObjects{
                           progress->page, std::min(kScrubRows, context_.options.page_rows)}));
  // Entries that are not checked, such as open blocks, have the stamp 0, like a page that is not
  // begun.
  auto at = std::ranges::find_if(page.objects, [progress](const auto& one) {
    return progress->last_stamp != 0 && one.object.stamp == progress->last_stamp;
  });
  for (at = at == page.objects.end() ? page.objects.begin() : at + 1; at != page.objects.end();
       ++at) {
    if (at->file_id == 0 || at->object.volume != volume.number()) continue;
    if (!context_.tasks->Sleep(quick ? kQuickPause : 0) ||
        !Contains(maintained_(), volume.number()))
      return absl::CancelledError("");
    absl::Status checked =
        CheckObject(context_, at->file_id, {.id = at->block, .object = at->object},
                    quick ? Depth::kExistence : Depth::kPaced);
    // One object that cannot be read, such as an archived one, must not end every pass.
    if (absl::IsUnavailable(checked) || absl::IsDeadlineExceeded(checked) ||
        absl::IsCancelled(checked))
      return checked;
    if (!checked.ok()) {
      context_.env->Log(Env::Severity::kWarning,
                        Concat("cannot check block ", at->block, ": ", checked.message()));
    }
    progress->last_stamp = at->object.stamp;
    if (context_.env->Now() < saved_ + kSaveEvery) continue;
    saved_ = context_.env->Now();
    schedule->progress() = progress->Encode();
    schedule->Save();
  }
  *progress = {progress->place, page.next.empty() ? Progress::Pass::kNone : progress->pass,
               page.next};
  if (page.next.empty())
    context_.env->Log(Env::Severity::kInfo, quick ? "finished the scan for missing objects"
                                                  : "finished a pass of the scrub");
  return context_.tasks->Sleep(kQuickPause) ? absl::OkStatus() : absl::CancelledError("");
}

absl::Status Scrubber::ScrubVolume(Volume* volume, Schedule* schedule) {
  using Pass = Progress::Pass;
  const bool enabled = context_.options.scrub_bytes_per_second > 0;
  JFS_ASSIGN_OR_RETURN(const bool due, schedule->IsDue());
  Progress progress = Progress::Decode(schedule->progress());
  if (const uint32_t place = Crc32c(volume->config().uri); place != progress.place) {
    progress = {place, Pass::kQuick};
  } else if (progress.pass == Pass::kNone && due && enabled) {
    progress.pass = Pass::kFull;
    schedule->Begin();
  }
  if (progress.pass == Pass::kNone || (progress.pass != Pass::kQuick && !enabled))
    return absl::OkStatus();

  // Other volumes get their turns.
  const Micros end = context_.env->Now() + kSaveEvery;
  absl::Status status;
  while (status.ok() && progress.pass != Pass::kNone && context_.env->Now() < end) {
    status = ScrubPage(*volume, schedule, &progress);
  }
  schedule->progress() = progress.Encode();
  if (!status.ok() && !absl::IsCancelled(status)) return status;
  schedule->Save();
  return absl::OkStatus();
}

absl::Status Scrubber::Scrub() {
  return schedules_.ForEach(maintained_(), [this](Volume* volume, Schedule* schedule) {
    return ScrubVolume(volume, schedule);
  });
}

absl::Status Scrubber::RecheckFaults() {
  const std::vector<uint32_t> volumes = maintained_();
  if (volumes.empty()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(
      const ns::BlockFaults page,
      context_.masters->Ask<ns::BlockFaults>(ns::ListBlockFaults{faults_after_, kRecheckedRows}));
  if (faults_after_ == 0) {
    const Micros now = context_.env->Now();
    if (std::exchange(first_faults_, page) != page) faults_changed_ = recheck_due_ = now;
    if (now < recheck_due_) return absl::OkStatus();
    recheck_due_ = now + std::min((now - faults_changed_) / 4, kLongestRecheckPause);
  }
  faults_after_ = page.next;
  const Depth depth = context_.options.scrub_bytes_per_second == 0 ? Depth::kAtOnce : Depth::kPaced;
  absl::Status problem;
  for (const ns::BlockFaults::One& one : page.blocks) {
    if (one.fault == ns::BlockFault::kIncomplete || !Contains(volumes, one.block.object.volume)) {
      continue;
    }
    problem.Update(CheckObject(context_, one.file_id, one.block, depth, one.fault));
  }
  return problem;
}

}  // namespace jfs::blocks
