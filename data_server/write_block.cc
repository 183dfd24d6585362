#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/block_token.h"
#include "core/blocks/local_block.h"
#include "core/blocks/open_block.h"
#include "data_server/block_driver.h"
#include "data_server/operations.h"
#include "net/data/answer.h"

// The operation that writes a block.
namespace jfs::data_server {
namespace {

using blocks::WritePlan;

// Blocks can be much larger than what their writers fill.
constexpr uint64_t kMostReserved = uint64_t{1} << 30;
constexpr uint64_t kCopyPieceBytes = uint64_t{1} << 20;

absl::StatusOr<blocks::WriteStage> StageOf(net::data::WriteStage stage) {
  switch (stage) {
    case net::data::WriteStage::kCreate:
      return blocks::WriteStage::kCreate;
    case net::data::WriteStage::kAppend:
    case net::data::WriteStage::kAppendRecovery:
      return blocks::WriteStage::kAppend;
    case net::data::WriteStage::kStreamingRecovery:
      return blocks::WriteStage::kStreamingRecovery;
    case net::data::WriteStage::kCloseRecovery:
      return blocks::WriteStage::kCloseRecovery;
    case net::data::WriteStage::kTransferOpen:
    case net::data::WriteStage::kTransferFinished:
      break;
  }
  return absl::UnimplementedError(
      "data servers do not copy blocks to each other: each reads them from the block store");
}

// Adds to `request` the object that has the bytes of its block, if there is one.
absl::Status FindObject(const Services& services, const blocks::BlockToken& token,
                        blocks::WriteRequest* request) {
  ::jfs::jindo::FindLastBlockRequestProto in;
  ::jfs::jindo::FindLastBlockResponseProto out;
  in.set_namespaceid(token.ns);
  in.set_fileid(token.file_id);
  JFS_RETURN_IF_ERROR(services.masters->Call("findLastBlock", in, &out));
  if (out.block() != request->block || !out.has_object()) return absl::OkStatus();
  request->stored = ObjectOf(out.object());
  request->known_bytes = out.bytes();
  return absl::OkStatus();
}

// Begins a block with the first bytes of an object.
//
// Until the copy is complete and durable, its files do not say which block it is. Otherwise a
// server that starts after a crash could take the copy for the block, and bytes of the file would
// be lost.
absl::Status CopyObject(const Services& services, const ns::Object& object, uint64_t bytes,
                        blocks::OpenBlock* block, OpenBlocks::Claim* claim) {
  const Volume* const volume = services.volumes->Numbered(object.volume);
  if (volume == nullptr) {
    return absl::FailedPreconditionError(Concat(
        "block ", block->id, " is in volume ", object.volume, ", which this server does not know"));
  }
  JFS_RETURN_IF_ERROR(claim->files().WriteId({}));
  BlockReader reader(volume, block->id, object);
  for (uint64_t at = 0; at < bytes; at += kCopyPieceBytes) {
    BlockReader::Piece piece;
    JFS_RETURN_IF_ERROR(reader.Read(at, std::min(bytes, at + kCopyPieceBytes), &piece));
    // The copy gets new checksums. They must not hide damage.
    JFS_RETURN_IF_ERROR(reader.Verify(at, piece));
    blocks::Addition addition;
    CHECK(blocks::AddPacket({blocks::SumType::kNone}, {.offset = at, .data = piece.data}, block,
                            &addition) == blocks::PacketError::kNone);
    JFS_RETURN_IF_ERROR(claim->files().Write(at, {&addition, 1}));
  }
  JFS_RETURN_IF_ERROR(
      claim->files().Sync(blocks::SyncMarkOffset(*block), blocks::EncodeSyncMark(*block)));
  block->second_mark_next = !block->second_mark_next;
  JFS_RETURN_IF_ERROR(claim->files().WriteId(*block));
  claim->Publish(*block);
  return absl::OkStatus();
}

// Prepares the local files for the writer, as planned.
absl::Status Prepare(const Services& services, const blocks::WriteRequest& request,
                     const WritePlan& plan, uint32_t volume, uint64_t size_hint,
                     OpenBlocks::Claim* claim) {
  if (plan.kind == WritePlan::Kind::kContinue || plan.kind == WritePlan::Kind::kFinish) {
    blocks::OpenBlock block = *claim->block();
    block.file_id = request.file_id;
    block.generation_stamp = plan.generation_stamp;
    block.volume = volume;
    // The writer has the bytes that are missing here, and sends them again.
    block.damaged = false;
    return claim->Continue(block);
  }
  blocks::OpenBlock block{.file_id = request.file_id,
                          .id = request.block,
                          .generation_stamp = plan.generation_stamp,
                          .volume = volume};
  JFS_RETURN_IF_ERROR(claim->Create(block, std::min(size_hint, kMostReserved)));
  if (plan.kind == WritePlan::Kind::kStart) return absl::OkStatus();
  absl::Status copied = CopyObject(services, request.stored, request.min_bytes, &block, claim);
  if (!copied.ok()) claim->Remove({});
  return copied;
}

// Returns what the writer wants. `open` is the block that this server has, or null.
absl::StatusOr<blocks::WriteRequest> RequestOf(const Services& services,
                                               const net::data::WriteBlock& request,
                                               blocks::WriteStage stage,
                                               const blocks::BlockToken& token,
                                               const blocks::OpenBlock* open) {
  blocks::WriteRequest out{.stage = stage,
                           .file_id = token.file_id,
                           .block = request.block.id,
                           .generation_stamp = request.block.generation_stamp,
                           .new_generation_stamp = request.latest_generation_stamp,
                           .min_bytes = request.min_bytes,
                           .max_bytes = request.max_bytes};
  if (stage == blocks::WriteStage::kCreate) {
    out.stored = services.open_blocks->FindStored(out.block).value_or(token.object);
  } else if (stage != blocks::WriteStage::kStreamingRecovery && open == nullptr) {
    JFS_RETURN_IF_ERROR(FindObject(services, token, &out));
  }
  return out;
}

// Tells the client that the next server of the chain fails. It tries again without that one.
absl::Status RefuseTarget(const net::data::WriteBlock& request, const absl::Status& why,
                          Stream* stream) {
  std::string answer;
  net::data::AppendBadTarget(request.targets[0].address, ToStd(why.message()), &answer);
  (void)stream->Send({answer});
  return why;
}

}  // namespace

absl::Status WriteBlock(const Services& services, const net::data::WriteBlock& request,
                        Stream* stream) {
  ++services.counters->writes;
  const std::optional<blocks::BlockToken> token =
      blocks::DecodeBlockToken(ReadLocation(request.token));
  if (!token || token->file_id == 0) {
    return Refuse(absl::InvalidArgumentError(
                      "the request has no block token of a master, so it is not clear which file "
                      "the block belongs to"),
                  stream);
  }
  const Volume* const volume = services.volumes->Of(token->ns);
  if (volume == nullptr) {
    return Refuse(absl::FailedPreconditionError(
                      Concat("this data server does not know namespace ", token->ns,
                             ", or has not reached a master yet. Its log says more")),
                  stream);
  }
  // A request that is refused must not disturb the present writer.
  const absl::StatusOr<std::optional<OpenBlocks::View>> seen =
      services.open_blocks->Look(request.block.id);
  if (!seen.ok()) return Refuse(seen.status(), stream);
  const absl::StatusOr<blocks::WriteStage> stage = StageOf(request.stage);
  if (!stage.ok()) return Refuse(stage.status(), stream);
  const blocks::OpenBlock* const open =
      *seen ? blocks::BlockFor(*stage, &(*seen)->block, (*seen)->written) : nullptr;
  absl::StatusOr<blocks::WriteRequest> wanted = RequestOf(services, request, *stage, *token, open);
  if (!wanted.ok()) return Refuse(wanted.status(), stream);
  WritePlan plan = blocks::PlanWrite(*wanted, open);
  if (plan.kind == WritePlan::Kind::kRefuse) {
    return Refuse(absl::FailedPreconditionError(plan.reason), stream);
  }
  std::string accepted;
  net::data::AppendWriteAccepted(&accepted);
  if (plan.kind == WritePlan::Kind::kConfirm) return stream->Send({accepted});

  absl::StatusOr<OpenBlocks::Claim> claim =
      services.open_blocks->Take(wanted->block, [stream] { stream->Interrupt(); });
  if (!claim.ok()) return Refuse(claim.status(), stream);
  // What the older writer has left may change the plan. If it has ended the block, that is stored.
  if (open != nullptr && claim->block() == nullptr) {
    wanted = RequestOf(services, request, *stage, *token, nullptr);
    if (!wanted.ok()) return Refuse(wanted.status(), stream);
  }
  const bool left_over =
      open == nullptr && *seen && claim->block() != nullptr && *claim->block() == (*seen)->block;
  plan = blocks::PlanWrite(*wanted, left_over ? nullptr : claim->block());
  if (plan.kind == WritePlan::Kind::kRefuse) {
    return Refuse(absl::FailedPreconditionError(plan.reason), stream);
  }
  if (plan.kind == WritePlan::Kind::kConfirm) return stream->Send({accepted});
  const absl::Status prepared =
      Prepare(services, *wanted, plan, volume->number, request.size_hint, &*claim);
  if (!prepared.ok()) return Refuse(prepared, stream);

  std::optional<NextServer> next;
  if (!request.targets.empty()) {
    absl::StatusOr<NextServer> begun = NextServer::Begin(request);
    if (!begun.ok()) {
      // The client begins a new block elsewhere. It only goes on with what it has written before.
      const bool is_new =
          plan.kind == WritePlan::Kind::kStart || plan.kind == WritePlan::Kind::kCopy;
      if (is_new) claim->Remove({});
      return RefuseTarget(request, begun.status(), stream);
    }
    next = *std::move(begun);
  }

  const bool at_once = plan.kind == WritePlan::Kind::kFinish;
  if (!at_once || request.forwarded) JFS_RETURN_IF_ERROR(stream->Send({accepted}));
  const blocks::BlockWriter::Ending ending = blocks::EndingOf(plan, request.forwarded);
  BlockDriver driver(services, &*claim, volume, stream, next ? &*next : nullptr, request.checksum,
                     ending);
  const std::string error = driver.Run();
  // A writer that sends no packets waits for this answer.
  const bool awaited = at_once && !request.forwarded;
  if (error.empty()) return awaited ? stream->Send({accepted}) : absl::OkStatus();
  const absl::Status failed = absl::AbortedError(Concat("block ", wanted->block, ": ", error));
  return awaited ? Refuse(failed, stream) : failed;
}

}  // namespace jfs::data_server
