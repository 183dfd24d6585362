#include "core/data_node/pipeline/block_receiver.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/cache_upkeep.h"
#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

// Of the Ack that answers Verdict::kStoreIt.
constexpr int64_t kVerdictSequence = -3;
// Leaves room for clients with a shorter timeout than the servers', such as HBase's.
constexpr Duration kHeartbeatsPerTimeout = 12;
// How often a server of a fan-out writer asks whether another one has stored the block.
constexpr Duration kFirstFanOutPause = 5 * kMillisecond, kLongestFanOutPause = 500 * kMillisecond;

// An append repeats the bytes of pending objects, so a quick series must wait for the store at
// times.
constexpr uint64_t kMostRepeatedBytes = 8 << 10;

bool AllOk(const Ack& ack) {
  return std::all_of(ack.replies.begin(), ack.replies.end(),
                     [](AckStatus status) { return status == AckStatus::kOk; });
}

AckStatus AckStatusOf(const absl::Status& status) {
  return status.ok() ? AckStatus::kOk : AckStatus::kError;
}

// The end of a block removes all its replicas. A rehearsal may know the block of production's
// writer, but its object would not protect those bytes.
absl::Status CheckMayEnd(const Context& context, const MasterState& master_state,
                         const OpenBlock& block) {
  if (master_state.Owns(block.generation_stamp) ||
      context.volumes->AuthorityOf(master_state, block.volume)
          .MayRemoveReplica(block.generation_stamp))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      "this data server works for another cluster than the writer's");
}

}  // namespace

BlockReceiver::BlockReceiver(const Context& context, const std::string& server,
                             const WriteOperation& operation, ReplicaMap::Claim* claim,
                             const OpenBlock& block, Volume* volume, Upstream* upstream,
                             std::unique_ptr<Downstream> downstream)
    : context_(context),
      server_(server),
      operation_(operation),
      claim_(claim),
      volume_(volume),
      upstream_(upstream),
      downstream_(std::move(downstream)),
      uploader_(context, claim, volume, [this] { SendHeartbeat(); }),
      block_(block),
      written_(block.bytes),
      acked_bytes_(block.bytes) {}

// ---- Packets ----

absl::Status BlockReceiver::Receive() {
  last_ack_ = context_.env->Now();
  while (true) {
    Packet packet;
    JFS_RETURN_IF_ERROR(AwaitPacket(&packet));
    Forward(packet);
    if (packet.sequence != kHeartbeatSequence) JFS_RETURN_IF_ERROR(AddToReplica(packet));
    if (packet.last) return EndBlock(packet.sequence);
    pending_.push_back({packet.sequence, block_.bytes});
    if (packet.sync) JFS_RETURN_IF_ERROR(Flush());
  }
}

absl::Status BlockReceiver::AwaitPacket(Packet* packet) {
  absl::Status status;
  while (status.ok()) {
    const absl::StatusOr<bool> taken = upstream_->TakePacket(packet);
    if (taken.value_or(false)) return status;
    // The writer may wait for us, too. And what came before an error is kept.
    JFS_RETURN_IF_ERROR(Flush());
    if (!taken.ok()) {
      status = taken.status();
      break;
    }
    const bool watches = downstream_ != nullptr && !downstream_lost_;
    status = upstream_->AwaitMore(context_.options.packet_timeout, watches);
    if (status.ok() && watches && downstream_->HasNews()) status = RelayRestart();
  }
  if (!absl::IsCancelled(status)) return status;
  if (claim_->eviction() == Eviction::kAsRestart) return LeavePipeline();
  return absl::AbortedError(claim_->eviction() == Eviction::kNone ? "another writer has taken over"
                                                                  : "the writer was evicted");
}

absl::Status BlockReceiver::RelayRestart() {
  // A failure is reported with the next packet.
  Gather(kRestartSequence);
  downstream_lost_ = true;
  claim_->NoteBrokenPipeline();
  return restart_notice_ ? upstream_->SendAcks({&*restart_notice_, 1}) : absl::OkStatus();
}

absl::Status BlockReceiver::LeavePipeline() {
  const Ack notice{kRestartSequence, {AckStatus::kRestart}};
  (void)upstream_->SendAcks({&notice, 1});
  // The machine may be rebooted next.
  JFS_RETURN_IF_ERROR(claim_->files().Sync(&block_));
  claim_->Publish(block_);
  return absl::AbortedError("this data server leaves the pipeline");
}

absl::Status BlockReceiver::CheckStillOpen() {
  const MasterState master_state = context_.masters->last_master_state();
  if (master_state.cluster_mode.kind == ns::ClusterMode::Kind::kSuperseded) {
    return absl::FailedPreconditionError("another cluster has taken over from this one");
  }
  if (master_state.cluster_mode.kind == ns::ClusterMode::Kind::kPast ||
      master_state.Owns(block_.generation_stamp) || confirmed_by_ == master_state.cluster()) {
    return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                       context_.masters->AskOf<ns::BlockState>(
                           master_state.cluster(), ns::FindBlock{block_.file_id, block_.id}));
  if (!known.open || known.block.generation_stamp != block_.generation_stamp) {
    context_.env->Count(Event::kWriterReplaced, 1);
    return absl::FailedPreconditionError(
        "the cluster was recovered or restored to a state that does not know this writer");
  }
  confirmed_by_ = master_state.cluster();
  return absl::OkStatus();
}

absl::Status BlockReceiver::AddToReplica(Packet packet) {
  if (absl::Status known = CheckStillOpen(); !known.ok()) {
    return Fail(packet.sequence, AckStatus::kError, std::move(known));
  }
  std::string computed;
  if (packet.sums.empty()) packet.sums = computed = SumsOf(operation_.sums, packet.data);
  flushed_ = flushed_ || (!packet.data.empty() && packet.offset < block_.bytes);
  Addition addition;
  switch (AddPacket(operation_.sums, packet, &block_, &addition)) {
    case PacketError::kNone:
      break;
    case PacketError::kWrongSums:
      context_.env->Count(Event::kChecksumError, 1);
      return Fail(
          packet.sequence, AckStatus::kChecksumError,
          absl::DataLossError(Concat("packet ", packet.sequence, " arrived with wrong checksums")));
    case PacketError::kGap:
      return Fail(packet.sequence, AckStatus::kError,
                  absl::InvalidArgumentError(Concat("packet ", packet.sequence, " begins at ",
                                                    packet.offset, ", but the block has only ",
                                                    block_.bytes, " bytes")));
    case PacketError::kTooLarge:
      return Fail(
          packet.sequence, AckStatus::kError,
          absl::InvalidArgumentError(Concat("the block has more than ", kMaxBlockBytes, " bytes")));
  }
  if (!addition.data.empty()) additions_.push_back(std::move(addition));
  synced_ = synced_ || packet.sync;
  const bool sync = packet.sync || context_.options.buggify.Draw(BuggifyPoint::kNeedlessSync,
                                                                 block_.id + block_.bytes);
  if (!sync) return absl::OkStatus();
  const Micros began = context_.env->Now();
  absl::Status synced = WriteHeldBack();
  if (synced.ok()) synced = claim_->files().Sync(&block_, context_.options.sync_journal_bytes);
  if (!synced.ok()) return Fail(packet.sequence, AckStatus::kError, std::move(synced));
  context_.replicas->disks().NoteSync(claim_->files().disk(),
                                      block_.bytes - std::exchange(synced_bytes_, block_.bytes),
                                      context_.env->Now() - began);
  claim_->Publish(block_);
  return synced;
}

absl::Status BlockReceiver::WriteHeldBack() {
  if (block_.bytes == written_) return absl::OkStatus();
  // An earlier attempt has failed.
  if (additions_.empty()) return absl::UnavailableError("the disk has lost a write");
  JFS_RETURN_IF_ERROR(claim_->files().Write(written_, std::exchange(additions_, {})));
  context_.env->Count(Event::kBytesWritten, block_.bytes - written_);
  written_ = block_.bytes;
  claim_->Publish(block_);
  return absl::OkStatus();
}

absl::Status BlockReceiver::Flush() {
  const uint64_t held_back = block_.bytes - written_;
  const Micros began = context_.env->Now();
  absl::Status written = WriteHeldBack();
  const Micros ready = context_.env->Now();
  if (written.ok() && held_back > 0)
    context_.replicas->disks().NoteWrite(claim_->files().disk(), held_back, ready - began);
  if (pending_.empty()) return written;
  const std::vector<Pending> pending = std::exchange(pending_, {});
  if (!written.ok()) {
    const Ack ack{pending.front().sequence, {AckStatus::kError}};
    (void)upstream_->SendAcks({&ack, 1});
    return written;
  }
  std::vector<Ack> acks;
  acks.reserve(pending.size());
  uint64_t visible = 0;
  for (const Pending& packet : pending) {
    acks.push_back(Gather(packet.sequence));
    if (AllOk(acks.back())) visible = packet.bytes;
  }
  // In a longer pipeline, nobody could tell which server is slow.
  if (operation_.targets == 1 && downstream_ != nullptr && !downstream_lost_) {
    context_.slow_peers->Note(downstream_->address(),
                              block_.bytes - std::exchange(acked_bytes_, block_.bytes),
                              std::exchange(sending_time_, 0) + (context_.env->Now() - ready));
  }
  claim_->MakeVisible(visible);
  JFS_RETURN_IF_ERROR(upstream_->SendAcks(acks));
  last_ack_ = context_.env->Now();
  if (!operation_.forwarded && block_.local_bytes() >= context_.options.early_upload_bytes &&
      FindRank() == 0) {
    uploader_.Advance(block_);
  }
  return absl::OkStatus();
}

absl::Status BlockReceiver::Fail(int64_t sequence, AckStatus status, absl::Status why) {
  if (!pending_.empty() && !Flush().ok()) return why;
  // Servers downstream have the same packet. Their replies would only shift the blame.
  const Ack ack{sequence, {status}};
  (void)upstream_->SendAcks({&ack, 1});
  return why;
}

void BlockReceiver::Forward(const Packet& packet) {
  if (downstream_ == nullptr || downstream_lost_) return;
  const Micros began = context_.env->Now();
  // If the server has closed, its last acks may say that another one is at fault.
  if (absl::IsDeadlineExceeded(downstream_->Send(packet))) downstream_lost_ = true;
  sending_time_ += context_.env->Now() - began;
}

Ack BlockReceiver::Gather(int64_t sequence) {
  Ack ack{sequence, {AckStatus::kOk}};
  if (downstream_ == nullptr) {
    return ack;
  }
  if (restart_notice_.has_value()) return *restart_notice_;
  absl::StatusOr<Ack> next =
      downstream_lost_ ? absl::UnavailableError("") : downstream_->AwaitAck();
  if (next.ok() && !next->replies.empty() && next->replies.back() == AckStatus::kRestart) {
    downstream_lost_ = true;
    next->replies.insert(next->replies.begin(), AckStatus::kOk);
    return restart_notice_.emplace(*std::move(next));
  }
  if (!next.ok() || next->sequence != sequence || next->replies.empty()) {
    downstream_lost_ = true;
    // The eviction has closed that connection.
    if (claim_->eviction() == Eviction::kAsFailure) return {sequence, {AckStatus::kError}};
    if (claim_->eviction() == Eviction::kAsRestart)
      return {kRestartSequence, {AckStatus::kRestart}};
    next = Ack{sequence, {AckStatus::kError}};
  }
  if (!AllOk(*next) && context_.options.bugs.Has(PlantedBug::kD41NextServerBlamed)) {
    next->replies = {AckStatus::kError};
  }
  ack.replies.insert(ack.replies.end(), next->replies.begin(), next->replies.end());
  return ack;
}

// HDFS's clients skip such an acknowledgement, whether or not they have sent a heartbeat packet.
void BlockReceiver::SendHeartbeat() {
  const Micros now = context_.env->Now();
  if (last_ack_ > now ||
      now - last_ack_ < context_.options.pipeline_timeout / kHeartbeatsPerTimeout)
    return;
  last_ack_ = now;
  const Ack ack{kHeartbeatSequence, std::vector(operation_.targets + 1, AckStatus::kOk)};
  (void)upstream_->SendAcks({&ack, 1});
}

// ---- The end of the block ----

absl::Status BlockReceiver::EndBlock(int64_t sequence) {
  if (const absl::Status flushed = Flush(); !flushed.ok()) {
    return Fail(sequence, AckStatus::kError, flushed);
  }
  const bool transfer = operation_.request.stage == WriteStage::kTransfer;
  const bool stores =
      !operation_.forwarded && !context_.options.bugs.Has(PlantedBug::kD02AckBeforeStored);
  absl::Status ended;
  if (transfer) {
    block_.EndCopy(operation_.request.crc32c);
    ended = claim_->Reveal(&block_, operation_.request.min_bytes);
  }
  if (stores && !transfer) ended = AwaitOrStore();
  Ack ack = Gather(sequence);
  if (ack.replies.size() == 1 || ack.replies[1] == AckStatus::kOk)
    ended = Delegate(std::move(ended));
  if (!ended.ok()) ack.replies.front() = AckStatus::kError;
  const absl::Status sent = upstream_->SendAcks({&ack, 1});
  if (transfer) return ended.ok() ? sent : ended;
  if (operation_.forwarded) return sent.ok() ? FollowVerdict() : sent;
  if (!stores) ended = Store();
  if (ended.ok() || context_.options.bugs.Has(PlantedBug::kD28FailureDropsCopy)) DropReplicas();
  return ended.ok() ? sent : ended;
}

absl::Status BlockReceiver::Close() {
  if (operation_.forwarded) {
    JFS_RETURN_IF_ERROR(upstream_->Accept());
    last_ack_ = context_.env->Now();
    return FollowVerdict();
  }
  absl::Status stored = Delegate(Store());
  if (!stored.ok()) {
    upstream_->Refuse(stored);
    return stored;
  }
  DropReplicas();
  return upstream_->Accept();
}

absl::Status BlockReceiver::FollowVerdict() {
  JFS_ASSIGN_OR_RETURN(const Verdict verdict,
                       upstream_->AwaitVerdict(context_.options.packet_timeout));
  absl::Status stored;
  if (verdict == Verdict::kStoreIt) {
    stored = Delegate(Store());
    const Ack ack{kVerdictSequence, {AckStatusOf(stored)}};
    (void)upstream_->SendAcks({&ack, 1});
  }
  if (verdict == Verdict::kPending) pending_object_ = PendingObject();
  if (stored.ok()) DropReplicas();
  return stored;
}

size_t BlockReceiver::FindRank() {
  if (!operation_.may_fan_out() || context_.options.bugs.Has(PlantedBug::kD45FanOutStoresAll))
    return 0;
  if (!rank_.has_value()) {
    const absl::StatusOr<ns::BlockState> known =
        context_.masters->FindBlock(block_.file_id, block_.id);
    const std::vector<std::string> writers = ns::ServersIn(known.ok() ? known->writers : "");
    const auto place = std::find(writers.begin(), writers.end(), server_);
    // Without writers, the block is stored already, or the masters are away.
    rank_ = writers.empty() ? 1 : static_cast<size_t>(place - writers.begin());
    fans_out_ = writers.size() != 1;
  }
  return *rank_;
}

absl::Status BlockReceiver::AwaitOrStore() {
  const Duration delay = FindRank() * context_.options.fan_out_step;
  const Micros end = context_.env->Now() + delay;
  for (Duration pause = kFirstFanOutPause; delay > 0;
       pause = std::min(2 * pause, kLongestFanOutPause)) {
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context_.masters->FindBlock(block_.file_id, block_.id, &master_state));
    const bool ended = known.block.id != 0 && known.writers.empty();
    if (ended && known.stored_bytes() >= block_.bytes)
      return CheckMayEnd(context_, master_state, block_);
    if (!known.open || known.recovering) {
      return absl::FailedPreconditionError("the writer has lost its lease");
    }
    SendHeartbeat();
    if (context_.env->Now() >= end || !context_.tasks->Sleep(pause)) break;
  }
  if (MayStorePending()) {
    JFS_ASSIGN_OR_RETURN(const bool taken, StorePendingObject());
    if (taken) return absl::OkStatus();
  }
  return Store();
}

// A recovery to a moment at which the block was open finds its synced bytes only in the store.
// After a pipeline recovery, this server cannot know whether there are any.
bool BlockReceiver::MayStorePending() const {
  const WriteRequest& request = operation_.request;
  const bool began_here =
      request.stage == WriteStage::kCreate || request.stage == WriteStage::kAppend;
  return began_here && !synced_ && !flushed_ && !(operation_.may_fan_out() && fans_out_) &&
         block_.local_bytes() > 0 &&
         ObjectBytes(block_.local_bytes()) <= ns::kMaxPendingObjectBytes &&
         request.min_bytes <= block_.prefix.bytes + kMostRepeatedBytes &&
         context_.masters->last_master_state().Owns(block_.generation_stamp) &&
         context_.pending->MayOffer(*volume_);
}

absl::StatusOr<bool> BlockReceiver::StorePendingObject() {
  StorePending call{{block_.file_id, block_.id, block_.generation_stamp, {}}, operation_.client};
  JFS_ASSIGN_OR_RETURN(call.object, uploader_.Assemble(block_, &call.contents));
  MasterState master_state;
  const absl::Status told = context_.masters->Ask<std::monostate>(call, &master_state).status();
  if (absl::IsFailedPrecondition(told)) return false;
  JFS_RETURN_IF_ERROR(told);
  JFS_RETURN_IF_ERROR(CheckMayEnd(context_, master_state, block_));
  context_.env->Count(Event::kObjectPending, 1);
  pending_object_ = {master_state.cluster(), call.object.stamp, std::move(call.contents)};
  return true;
}

absl::Status BlockReceiver::Store() {
  JFS_ASSIGN_OR_RETURN(const ns::Object object, uploader_.Finish(block_));
  const ns::StoreBlock call{block_.file_id, block_.id, block_.generation_stamp, object};
  MasterState master_state;
  JFS_RETURN_IF_ERROR(context_.masters->Ask<std::monostate>(call, &master_state).status());
  return CheckMayEnd(context_, master_state, block_);
}

absl::Status BlockReceiver::Delegate(absl::Status failure) {
  if (!absl::IsDataLoss(failure) || downstream_ == nullptr || downstream_lost_) return failure;
  context_.env->Count(Event::kStoreDelegated, 1);
  if (!downstream_->SendVerdict(Verdict::kStoreIt).ok()) return failure;
  absl::StatusOr<Ack> ack = downstream_->AwaitAck();
  for (; ack.ok() && ack->sequence == kHeartbeatSequence; ack = downstream_->AwaitAck())
    SendHeartbeat();
  // It needs no other verdict.
  downstream_lost_ = true;
  const bool stored =
      ack.ok() && ack->sequence == kVerdictSequence && !ack->replies.empty() && AllOk(*ack);
  return stored ? absl::OkStatus() : failure;
}

void BlockReceiver::SendVerdict(Verdict verdict) {
  if (downstream_ != nullptr && !downstream_lost_) (void)downstream_->SendVerdict(verdict);
}

// Closing must not make synced bytes less durable, so the replica waits for the mirror and the next
// cleanup. But an outage of the mirror must not fill the disk.
bool BlockReceiver::AwaitsMirror(const ReplicaMap::Claim& claim) const {
  return (synced_ || inherits_sync_) &&
         context_.masters->last_master_state().MirrorLacks(block_.generation_stamp) &&
         claim.HasSpareRoom();
}

void BlockReceiver::DropReplicas() {
  uploader_.Abandon();
  SendVerdict(pending_object_.has_value() ? Verdict::kPending : Verdict::kStored);
  // The next append waits for the claim, and then finds the block in the cache.
  claim_->EndInterrupts();
  if (!pending_object_.has_value() && AwaitsMirror(*claim_)) return;
  CacheReplica(context_, volume_, claim_->files(), block_);
  if (!pending_object_.has_value()) claim_->Remove(block_.bytes);
}

// After any failure, the replica stays until a cleanup hears that the object is stored.
void BlockReceiver::SettlePendingObject() {
  if (!pending_object_.has_value()) return;
  if (operation_.forwarded) {
    if (upstream_->AwaitVerdict(context_.options.pipeline_timeout).value_or(Verdict::kPending) !=
        Verdict::kStored)
      return;
  } else if (const absl::Status stored = context_.pending->Upload(
                 pending_object_->cluster, volume_, {block_.id, pending_object_->stamp},
                 pending_object_->contents);
             !stored.ok()) {
    return context_.env->Log(Env::Severity::kWarning,
                             Concat("block ", block_.id, " stays pending: ", stored.message()));
  }
  SendVerdict(Verdict::kStored);
  // Another writer may have gone on with it.
  std::optional<ReplicaMap::Claim> claim = context_.replicas->TakeIdle(block_);
  if (claim.has_value() && claim->header().value_or(OpenBlock()).bytes == block_.bytes &&
      !AwaitsMirror(*claim))
    claim->Remove(block_.bytes);
}

}  // namespace jfs::blocks
