#include "core/blocks/scrubber.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/block_reader.h"

namespace jfs::blocks {
namespace {

constexpr char kScrubFile[] = "scrub-progress";
constexpr uint32_t kScrubRows = 200, kRecheckedRows = 100;
constexpr uint64_t kScrubPieceBytes = uint64_t{1} << 20;
// A request to the store counts as so many bytes at least.
constexpr uint64_t kRequestBytes = 64 << 10;
constexpr Duration kQuickPause = 2 * kMillisecond, kSaveEvery = 60 * kSecond;

enum class Depth : uint8_t { kExistence, kPaced, kAtOnce };

absl::Status ReadWhole(const Context& context, BlockReader* reader, Depth depth) {
  uint32_t crc32c = 0;
  for (uint64_t at = 0; at < reader->bytes(); at += kScrubPieceBytes) {
    BlockReader::Piece piece;
    JFS_RETURN_IF_ERROR(reader->Read(at, std::min(reader->bytes(), at + kScrubPieceBytes), &piece));
    JFS_RETURN_IF_ERROR(reader->Verify(at, piece));
    crc32c = Crc32c(piece.data, crc32c);
    const uint64_t cost = std::max<uint64_t>(piece.data.size(), kRequestBytes);
    const Duration pause =
        depth == Depth::kPaced ? cost * kSecond / context.options.scrub_bytes_per_second : 0;
    if (!context.tasks->Sleep(pause)) return absl::CancelledError("this data server ends");
  }
  if (crc32c == reader->object().crc32c) return absl::OkStatus();
  return absl::DataLossError(Concat("object ", reader->object_name(), " has other bytes"));
}

absl::Status Examine(const Context& context, Volume* volume, const ns::Block& block, Depth depth) {
  BlockReader reader(volume, block.id, block.object);
  JFS_ASSIGN_OR_RETURN(const uint64_t size, volume->store().SizeOf(reader.object_name()));
  if (size != ObjectBytes(block.object.bytes)) {
    return absl::DataLossError(Concat("object ", reader.object_name(), " has ", size, " bytes"));
  }
  return depth == Depth::kExistence ? absl::OkStatus() : ReadWhole(context, &reader, depth);
}

// Tells the masters if the block's object is not as `marked` says.
absl::Status CheckObject(const Context& context, ns::InodeId file, const ns::Block& block,
                         Depth depth, ns::BlockFault marked = ns::BlockFault::kNone) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(block.object.volume));
  absl::Status found = Examine(context, volume, block, depth);
  // Bytes can also change on the way.
  if (absl::IsDataLoss(found)) found = Examine(context, volume, block, depth);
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
    JFS_ASSIGN_OR_RETURN(const ns::BlockState now, context.masters->FindBlock(file, block.id));
    if (now.block.object != block.object) return absl::OkStatus();
    context.env->Count(Event::kObjectLost, 1);
    context.env->Log(Env::Severity::kError,
                     Concat("block ", block.id, " of inode ", file, " is lost: ", found.message(),
                            ". `nameraft fsck /` names the file"));
  }
  return context.masters->Tell(ns::MarkBlock{file, block.id, block.object.stamp, fault});
}

bool Contains(const std::vector<uint32_t>& volumes, uint32_t volume) {
  return std::find(volumes.begin(), volumes.end(), volume) != volumes.end();
}

}  // namespace

absl::Status CheckSuspects(const Context& context) {
  absl::Status problem;
  while (const std::optional<Suspect> suspect = context.suspects->Take()) {
    if (context.tasks->stopped()) break;
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context.masters->FindBlock(suspect->file_id, suspect->block));
    if (!known.block.object.exists()) continue;
    problem.Update(CheckObject(context, known.file_id, known.block, Depth::kAtOnce));
  }
  return problem;
}

Scrubber::Scrubber(const Context& context, Disk* disk,
                   std::function<std::vector<uint32_t>()> maintained)
    : context_(context),
      disk_(disk),
      maintained_(std::move(maintained)),
      due_(context.env->Now() + context.options.scrub_pause) {
  // Without the file, a pass only begins again.
  const std::string saved = ReadSmallFile(disk, kScrubFile).value_or("");
  Decoder in(saved);
  const std::string_view surveyed = in.Bytes(), cursor = in.Bytes();
  if (!in.Done()) return;
  surveyed_ = surveyed;
  cursor_ = cursor;
}

absl::Status Scrubber::Save() {
  saved_ = context_.env->Now();
  std::string bytes;
  Encoder out(&bytes);
  out.Bytes(surveyed_);
  out.Bytes(cursor_);
  return ReplaceFile(disk_, kScrubFile, bytes);
}

std::string Scrubber::DescribePlace() const {
  const Owner self = context_.volumes->self();
  uint32_t uris = 0;
  for (const Volume* const volume : context_.volumes->all()) {
    uris = Crc32c(volume->config().uri, uris);
  }
  return Concat(self.lineage, " ", self.branch, " ", uris);
}

absl::Status Scrubber::ScrubPage(const ns::UsedObjects& page, bool quick) {
  const std::vector<uint32_t> volumes = maintained_();
  for (const ns::UsedObjects::One& one : page.objects) {
    if (one.file_id == 0 || !Contains(volumes, one.object.volume)) continue;
    const absl::Status checked =
        CheckObject(context_, one.file_id, {.id = one.block, .object = one.object},
                    quick ? Depth::kExistence : Depth::kPaced);
    // One object that cannot be read, such as an archived one, must not end every pass.
    if (absl::IsUnavailable(checked) || absl::IsDeadlineExceeded(checked)) return checked;
    if (!checked.ok()) {
      context_.env->Log(Env::Severity::kWarning,
                        Concat("cannot check block ", one.block, ": ", checked.message()));
    }
    if (!context_.tasks->Sleep(quick ? kQuickPause : 0)) return absl::CancelledError("");
  }
  return absl::OkStatus();
}

absl::Status Scrubber::Scrub() {
  while (!maintained_().empty() && context_.volumes->ready().ok()) {
    const std::string place = DescribePlace();
    const bool quick = place != surveyed_;
    if (!quick && (context_.env->Now() < due_ || context_.options.scrub_bytes_per_second == 0)) {
      break;
    }
    std::string& cursor = quick ? quick_cursor_ : cursor_;
    JFS_ASSIGN_OR_RETURN(const ns::UsedObjects page,
                         context_.masters->Ask<ns::UsedObjects>(ns::ListUsedObjects{
                             cursor, std::min(kScrubRows, context_.options.page_rows)}));
    JFS_RETURN_IF_ERROR(ScrubPage(page, quick));
    cursor = page.next;
    if (cursor.empty() && quick) {
      surveyed_ = place;
      context_.env->Log(Env::Severity::kInfo, "finished the scan for missing objects");
    } else if (cursor.empty()) {
      due_ = context_.env->Now() + context_.options.scrub_pause;
    }
    if (cursor.empty() || context_.env->Now() > saved_ + kSaveEvery) JFS_RETURN_IF_ERROR(Save());
    if (!context_.tasks->Sleep(kQuickPause)) break;
  }
  return absl::OkStatus();
}

absl::Status Scrubber::RecheckFaults() {
  const std::vector<uint32_t> volumes = maintained_();
  if (volumes.empty()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(
      const ns::BlockFaults page,
      context_.masters->Ask<ns::BlockFaults>(ns::ListBlockFaults{faults_after_, kRecheckedRows}));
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
