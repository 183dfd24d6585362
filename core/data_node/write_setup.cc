#include "core/data_node/write_setup.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/extent_merge.h"
#include "core/data_node/maintenance/drainer.h"
#include "core/data_node/maintenance/replica_cleaner.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/pipeline/block_receiver.h"
#include "core/data_node/pipeline/block_salvage.h"
#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

using PlanKind = WritePlan::Kind;

// Blocks can be much larger than what their writers fill.
constexpr uint64_t kMostReserved = uint64_t{1} << 30;
constexpr Duration kStopCheckInterval = kSecond;

Duration DownstreamTimeout(const Context& context, const WriteOperation& operation) {
  return context.options.pipeline_timeout + operation.targets * context.options.pipeline_step;
}

absl::Status CheckWriter(const Context& context, const WriteOperation& operation) {
  JFS_RETURN_IF_ERROR(context.CheckToken(operation.token));
  if (!operation.token.open) {
    return absl::InvalidArgumentError(
        "the block token is not one of a block that is being written");
  }
  // With a higher stamp, an earlier writer could displace the present one. With one of another
  // lineage, anybody could fill lost+found. A transfer comes with the token of a later stamp.
  const WriteRequest& request = operation.request;
  const uint64_t stamp = std::max(request.generation_stamp, request.new_generation_stamp);
  const uint64_t granted = operation.token.generation_stamp;
  if (stamp == granted || (stamp < granted && context.masters->last_master_state().Owns(stamp))) {
    return absl::OkStatus();
  }
  return absl::PermissionDeniedError(
      Concat("the block token is for generation stamp ", granted, ", not ", stamp));
}

// Acknowledges the packets of a transfer without writing them.
absl::Status SkipTransfer(const Context& context, Upstream* upstream) {
  JFS_RETURN_IF_ERROR(upstream->Accept());
  for (Packet packet; !packet.last;) {
    JFS_ASSIGN_OR_RETURN(const bool taken, upstream->TakePacket(&packet));
    const Ack ack{packet.sequence, {AckStatus::kOk}};
    JFS_RETURN_IF_ERROR(
        taken ? upstream->SendAcks({&ack, 1})
              : upstream->AwaitMore(context.options.pipeline_timeout, /*or_downstream=*/false));
  }
  return absl::OkStatus();
}

// Returns where a replica begins that continues the first `bytes` stored bytes of a block.
uint64_t ChooseReplicaStart(const Context& context, const ns::BlockState& known, uint64_t bytes) {
  const ns::Object& stored = known.block.object;
  const absl::StatusOr<Volume*> volume = context.volumes->Of(known.ns);
  // Nothing is built on lost bytes: the copy fails unless they are back.
  if (bytes == 0 || stored.lost || !volume.ok() || stored.volume != (*volume)->number()) {
    return 0;
  }
  // It replaces the replicas that have stayed for pending objects.
  return std::min(ChooseExtentStart(stored, bytes), known.pending_from.value_or(bytes));
}

// The steps from the operation to a replica and a pipeline that are ready for packets.
class WriteSetup {
 public:
  WriteSetup(const Context& context, const WriteOperation& operation, Upstream* upstream)
      : context_(context),
        operation_(operation),
        request_(operation.request),
        upstream_(upstream) {}

  absl::Status Run(const std::string& server) {
    if (absl::Status prepared = Prepare(server); !prepared.ok()) {
      upstream_->Refuse(prepared);
      return prepared;
    }
    if (plan_.kind == PlanKind::kConfirm) return upstream_->Accept();
    if (plan_.kind == PlanKind::kSkip) return SkipTransfer(context_, upstream_);
    BlockReceiver receiver(context_, server, operation_, &*claim_, block_, volume_, upstream_,
                           std::move(downstream_));
    if (plan_.kind == PlanKind::kFinish) return receiver.Close();
    if (replaces_unmirrored_) receiver.InheritSync();
    JFS_RETURN_IF_ERROR(upstream_->Accept());
    absl::Status received = receiver.Receive();
    claim_.reset();
    receiver.SettlePendingObject();
    return received;
  }

 private:
  absl::Status Prepare(const std::string& server) {
    JFS_RETURN_IF_ERROR(CheckWriter(context_, operation_));
    JFS_ASSIGN_OR_RETURN(volume_, context_.volumes->Of(operation_.token.ns));
    // A request that is refused must not disturb the present writer.
    JFS_ASSIGN_OR_RETURN(const std::optional<Replica> seen, LookAtReplica());
    JFS_RETURN_IF_ERROR(context_.drainer->Admit(operation_));
    if (IsCurrent(seen)) JFS_RETURN_IF_ERROR(Decide(seen));
    if (plan_.kind == PlanKind::kSkip) return absl::OkStatus();
    const ReplicaMap::Writer writer{BlockWithStamp(operation_.token.generation_stamp),
                                    [upstream = upstream_] { upstream->Interrupt(); }};
    JFS_ASSIGN_OR_RETURN(ReplicaMap::Claim claim, context_.replicas->Take(request_.block, writer));
    claim_.emplace(std::move(claim));
    // From here on the drainer sees this writer.
    JFS_RETURN_IF_ERROR(context_.drainer->Admit(operation_));
    // The older writer may have gone on, or ended the block.
    JFS_ASSIGN_OR_RETURN(const std::optional<Replica> replica, LookAtReplica());
    JFS_RETURN_IF_ERROR(Decide(replica));
    if (plan_.kind == PlanKind::kConfirm || plan_.kind == PlanKind::kSkip) return absl::OkStatus();
    const bool is_new = plan_.kind == PlanKind::kStart || plan_.kind == PlanKind::kCopy;
    if (is_new) JFS_RETURN_IF_ERROR(CheckIsMeant(server));
    JFS_RETURN_IF_ERROR(MarkTruncation());
    JFS_RETURN_IF_ERROR(ReportAppender());
    JFS_RETURN_IF_ERROR(is_new ? CreateReplica() : ContinueReplica(*replica));
    // All servers of the pipeline wait for the store at the same time.
    absl::Status copied;
    TaskGroup copier(context_.env);
    if (plan_.kind == PlanKind::kCopy) copier.Run([&] { copied = CopyObject(); });
    absl::StatusOr<std::unique_ptr<Downstream>> downstream = nullptr;
    if (operation_.targets > 0) {
      downstream =
          upstream_->Connect(request_, operation_.sums, DownstreamTimeout(context_, operation_));
    }
    copier.Join();
    // The client begins a new block elsewhere. It only goes on with what it has written before.
    if (!downstream.ok() && is_new) claim_->Remove(std::nullopt);
    JFS_ASSIGN_OR_RETURN(downstream_, std::move(downstream));
    if (copied.ok() || !known_->block.object.lost) return copied;
    return {copied.code(), Concat("the block has a missing or corrupt object (see nameraft fsck): ",
                                  copied.message())};
  }

  OpenBlock BlockWithStamp(uint64_t stamp) const {
    return {.file_id = operation_.token.file_id,
            .id = request_.block,
            .generation_stamp = stamp,
            .volume = volume_->number()};
  }

  // A writer connects to an address. If this server has taken that from another one since, no block
  // recovery would ask it for the replica.
  absl::Status CheckIsMeant(const std::string& server) const {
    if (IsMeant(server)) return absl::OkStatus();
    return absl::FailedPreconditionError("this data server is not in the pipeline of the block");
  }

  bool IsMeant(const std::string& server) const {
    if (!operation_.target_id.empty()) return operation_.target_id == server;
    if (request_.stage == WriteStage::kTransfer || !known_.has_value()) return true;
    if (std::ranges::count(ns::ServersIn(known_->writers), server) > 0) return true;
    // The masters hear of a replacement only after it has accepted. It joins at the end.
    const bool may_replace = request_.stage != WriteStage::kCreate &&
                             (request_.stage != WriteStage::kAppend || operation_.forwarded);
    return may_replace && context_.replicas->KnowsHistory(request_.generation_stamp);
  }

  // An append after a truncation puts other bytes in the place of earlier ones. The object with
  // those shows that, but it is garbage from now on, and a backup outlasts it.
  absl::Status MarkTruncation() {
    if (request_.stage != WriteStage::kAppend || operation_.forwarded) return absl::OkStatus();
    if (!known_.has_value()) JFS_RETURN_IF_ERROR(AskMasters());
    const ns::Block& block = known_->block;
    // A request that comes late must not cut off the writer that has gone on since.
    if (block.object.bytes <= request_.min_bytes ||
        block.generation_stamp > request_.generation_stamp)
      return absl::OkStatus();
    // The stamp is that of the truncation. A state that has it may lack only the writer's new one.
    return PutCutMarker(volume_, block.id, block.generation_stamp - 1);
  }

  // No replica may exist before the masters have heard of the appender. They cannot rely on its
  // updatePipeline: Go's client never calls that, not even after it has taken a new stamp.
  absl::Status ReportAppender() const {
    if (!known_.has_value() || !known_->awaits_appender) return absl::OkStatus();
    return context_.masters->Tell(
        ns::BeginAppend{known_->file_id, request_.block, known_->block.generation_stamp});
  }

  absl::Status AskMasters() {
    JFS_ASSIGN_OR_RETURN(known_, context_.masters->FindBlock(operation_.token.file_id,
                                                             request_.block, &master_state_));
    return absl::OkStatus();
  }

  absl::StatusOr<std::optional<Replica>> LookAtReplica() const {
    return context_.replicas->Look(request_.block, request_.generation_stamp);
  }

  bool IsCurrent(const std::optional<Replica>& replica) const {
    return replica.has_value() && context_.masters->last_master_state().IsCurrent(
                                      replica->block.generation_stamp, request_.generation_stamp);
  }

  absl::Status Decide(const std::optional<Replica>& replica) {
    // Most blocks begin without a call to the masters. IsMeant needs them if no server is named.
    const bool fresh = request_.stage == WriteStage::kCreate && !replica.has_value() &&
                       !operation_.target_id.empty() &&
                       !context_.replicas->MayHaveEnded(request_.block, request_.generation_stamp);
    if (!fresh && !IsCurrent(replica)) JFS_RETURN_IF_ERROR(AskMasters());
    plan_ = PlanWrite(request_, IsCurrent(replica) ? &replica->block : nullptr,
                      known_ ? &*known_ : nullptr);
    if (plan_.kind == PlanKind::kRefuse) return absl::FailedPreconditionError(plan_.reason);
    return absl::OkStatus();
  }

  absl::Status ContinueReplica(const Replica& replica) {
    // Its writer has outlived a recovery. With the new stamp, no earlier moment would recognize it.
    const MasterState master_state = context_.masters->last_master_state();
    if (!master_state.Owns(replica.block.generation_stamp)) {
      JFS_RETURN_IF_ERROR(PreserveReplica(context_, master_state, &*claim_));
    }
    block_ = replica.block;
    block_.file_id = operation_.token.file_id;
    block_.generation_stamp = plan_.generation_stamp;
    block_.volume = volume_->number();
    // The writer has the bytes that are missing here, and sends them again.
    block_.corrupt = false;
    JFS_RETURN_IF_ERROR(claim_->Continue(block_));
    claim_->Confirm(request_.min_bytes);
    return absl::OkStatus();
  }

  absl::Status CreateReplica() {
    if (known_.has_value()) {
      const std::optional<OpenBlock> old = claim_->header();
      replaces_unmirrored_ = old.has_value() && master_state_.MirrorLacks(old->generation_stamp);
      JFS_RETURN_IF_ERROR(
          DisposeOfReplica(context_, master_state_, *known_, /*needs_room=*/true, &*claim_));
    }
    block_ = BlockWithStamp(plan_.generation_stamp);
    if (operation_.sums.type != SumType::kNone) block_.format = operation_.sums;
    const bool copies = plan_.kind == PlanKind::kCopy;
    block_.BeginCopy(copies ? ChooseReplicaStart(context_, *known_, request_.min_bytes)
                            : request_.start);
    const uint64_t room = std::min(
        operation_.size_hint - std::min(operation_.size_hint, block_.bytes), kMostReserved);
    const auto create = [&] {
      return claim_->Create(block_, room, copies || request_.stage == WriteStage::kTransfer);
    };
    absl::Status created = create();
    if (absl::IsResourceExhausted(created) && !context_.cache->disks().empty()) {
      for (const std::unique_ptr<CacheDisk>& disk : context_.cache->disks()) disk->MakeRoom(room);
      created = create();
    }
    return created;
  }

  // Begins the replica with the last bytes that the block had before the append.
  absl::Status CopyObject() {
    const uint64_t bytes = request_.min_bytes;
    JFS_ASSIGN_OR_RETURN(BlockReader reader, BlockReader::OfStored(context_, *known_));
    JFS_RETURN_IF_ERROR(CopyIntoReplica(&reader, bytes, &*claim_, &block_));
    return claim_->Reveal(&block_, bytes);
  }

  const Context& context_;
  const WriteOperation& operation_;
  const WriteRequest& request_;
  MasterState master_state_;  // of `known_`
  Upstream* const upstream_;
  Volume* volume_ = nullptr;
  std::optional<ns::BlockState> known_;
  WritePlan plan_;
  bool replaces_unmirrored_ = false;
  std::optional<ReplicaMap::Claim> claim_;
  OpenBlock block_;
  std::unique_ptr<Downstream> downstream_;
};

// Sends the bytes of a block from `start` on, and returns when the target has them durably.
absl::Status SendReplica(BlockReader* reader, uint64_t start, const SumFormat& format,
                         Downstream* target) {
  int64_t sent = 0, acknowledged = 0;
  reader->Expect(start, reader->bytes(), /*certain=*/true);
  for (Packet packet{.offset = start}; !packet.last; packet.offset += packet.data.size()) {
    BlockReader::Piece piece;
    const uint64_t end =
        packet.offset + Capped(Knob::kTransferPacketBytes, reader->bytes() - packet.offset);
    if (packet.offset < end) {
      JFS_RETURN_IF_ERROR(reader->Read(packet.offset, end, &piece));
      JFS_RETURN_IF_ERROR(reader->Verify(packet.offset, piece));
    }
    const std::string sums = SumsOf(format, piece.data);
    packet = {sent++, packet.offset, piece.data, sums, false, piece.data.empty()};
    JFS_RETURN_IF_ERROR(target->Send(packet));
    while (packet.last
               ? sent > acknowledged
               : Exceeds(Knob::kTransferWindow, static_cast<uint64_t>(sent - acknowledged))) {
      JFS_ASSIGN_OR_RETURN(const Ack ack, target->AwaitAck());
      if (ack.sequence != acknowledged++ || ack.replies != std::vector{AckStatus::kOk}) {
        return absl::UnavailableError("the target has refused a packet. Its log says more");
      }
    }
  }
  return absl::OkStatus();
}

// There is no replica if an append has not begun, or a drain has stored the block. The bytes before
// *start stay in the store.
absl::StatusOr<BlockReader> FindTransferSource(const Context& context,
                                               const WriteOperation& operation, uint64_t* start) {
  const WriteRequest& request = operation.request;
  JFS_ASSIGN_OR_RETURN(const std::optional<Replica> replica,
                       context.replicas->Look(request.block, request.generation_stamp));
  if (replica.has_value() && replica->block.generation_stamp >= request.generation_stamp) {
    *start = replica->block.prefix.bytes;
    if (replica->block.bytes >= request.min_bytes) return BlockReader::OfReplica(*replica);
    return absl::DataLossError(Concat("block ", request.block, " has only ", replica->block.bytes,
                                      " bytes here, not ", request.min_bytes));
  }
  JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                       context.masters->FindBlock(operation.token.file_id, request.block));
  if (!known.open || known.stored_bytes() < request.min_bytes)
    return absl::NotFoundError(Concat("block ", request.block, " is not being written here"));
  *start = ChooseReplicaStart(context, known, request.min_bytes);
  if (known.stored_bytes() == 0) return BlockReader::OfReplica(Replica());
  return BlockReader::OfStored(context, known);
}

absl::Status Transfer(const Context& context, const WriteOperation& operation, Upstream* upstream) {
  JFS_RETURN_IF_ERROR(CheckWriter(context, operation));
  if (operation.targets != 1) return absl::InvalidArgumentError("a transfer needs one target");
  WriteRequest request = operation.request;
  JFS_ASSIGN_OR_RETURN(BlockReader reader, FindTransferSource(context, operation, &request.start));
  if (request.start > 0) {
    JFS_ASSIGN_OR_RETURN(request.crc32c, reader.Crc32cOf(reader.bytes()));
  }
  JFS_ASSIGN_OR_RETURN(const SumFormat format, reader.FindFormat());
  request.stage = WriteStage::kTransfer;
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<Downstream> target,
                       upstream->Connect(request, format, DownstreamTimeout(context, operation)));
  JFS_RETURN_IF_ERROR(SendReplica(&reader, request.start, format, target.get()));
  context.env->Count(Event::kReplicaTransferred, 1);
  return absl::OkStatus();
}

// Hadoop's client sends heartbeats until its other thread has handled the last acknowledgement. If
// one fails in between, the client recovers the pipeline, and takes the first packet of the next
// block for the end of this one. It never sends that packet, although hsync returns for it.
void AwaitWriterClose(const Context& context, Upstream* upstream) {
  const Micros deadline = context.env->Now() + context.options.packet_timeout;
  while (!upstream->AwaitClose(kStopCheckInterval)) {
    if (context.tasks->stopped() || context.env->Now() >= deadline) return;
  }
}

}  // namespace

absl::Status WriteBlock(const Context& context, const std::string& server,
                        const WriteOperation& operation, Upstream* upstream) {
  const absl::Status written = WriteSetup(context, operation, upstream).Run(server);
  if (!written.ok()) {
    return absl::AbortedError(Concat("block ", operation.request.block, ": ", written.message()));
  }
  // The replica is released, so nobody else waits for this writer.
  AwaitWriterClose(context, upstream);
  return absl::OkStatus();
}

absl::Status TransferBlock(const Context& context, const WriteOperation& operation,
                           Upstream* upstream) {
  absl::Status sent = Transfer(context, operation, upstream);
  if (sent.ok()) return upstream->Accept();
  upstream->Refuse(sent);
  return sent;
}

}  // namespace jfs::blocks
