#include "sim/blocks/block_streamer.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/server_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

using blocks::WriteStage;

constexpr int kMostRecoveries = 5;

// Java clients insist on a replacement only if they are told a replication of 3.
void CheckAdvisedReplication(const blocks::BlockManager& manager) {
  const blocks::DataServerRegistry& servers = manager.servers();
  const auto fit = std::ranges::count_if(servers.live(), [](const blocks::DataServerInfo& one) {
    return one.in_service() && one.takes_replicas();
  });
  const bool insists = manager.WritersReplication(3) == 3;
  if (insists ? servers.live().size() + servers.dead().size() < 3 : fit >= 3)
    Violate("pipeline", "a writer is told a replication that does not suit the cluster");
}

}  // namespace

BlockStreamer::BlockStreamer(Site* site, Dice* dice, Job job, std::set<std::string>* excluded)
    : site_(site),
      dice_(dice),
      job_(std::move(job)),
      excluded_(excluded),
      base_(job_.block.bytes),
      sent_(base_) {}

absl::Status BlockStreamer::Run() {
  site_->oracle->OnSending(job_.block.id, job_.stream, job_.bytes);
  if (job_.appends) {
    if (job_.block.generation_stamp % 3 != 0 || !AppendAsGo())
      JFS_RETURN_IF_ERROR(Recover(WriteStage::kAppend));
  } else if (!Connect(WriteStage::kCreate, 0)) {
    excluded_->insert(bad_);
    return absl::AbortedError("the pipeline cannot be set up");
  }
  if (dice_->Fault(FaultKind::kNetCorrupt, {1, 10}, 210)) ForgeOperation();
  for (int recoveries = 0; !Stream(); recoveries += bad_restarts_ ? 0 : 1) {
    if (job_.fan_out || recoveries == kMostRecoveries || (!job_.keeps_open && dice_->Percent(15))) {
      return absl::UnavailableError("the writer gives up");
    }
    site_->probes->Hit(Probe::kPipelinesRecovered);
    JFS_RETURN_IF_ERROR(
        Recover(closing_ ? WriteStage::kCloseRecovery : WriteStage::kStreamingRecovery));
    if (closing_) break;
  }
  return absl::OkStatus();
}

// ---- The pipeline ----

Duration BlockStreamer::timeout() const {
  return site_->options.pipeline_timeout + job_.servers.size() * site_->options.pipeline_step;
}

blocks::WriteOperation BlockStreamer::OperationOf(WriteStage stage, uint64_t new_stamp) const {
  return {.request = {stage, job_.block.id, job_.block.generation_stamp, new_stamp,
                      job_.block.bytes, sent_},
          .token = job_.token,
          .size_hint = job_.bytes};
}

bool BlockStreamer::Connect(WriteStage stage, uint64_t new_stamp) {
  pipes_.clear();
  connected_ = site_->world->now();
  heartbeats_ = 0;
  since_ = site_->oracle->Now();
  const std::vector<std::string>& servers = job_.servers;
  for (size_t i = 0; i < (job_.fan_out ? servers.size() : 1); ++i) {
    const auto targets = job_.fan_out ? servers.end() : servers.begin() + 1;
    blocks::WriteOperation operation = OperationOf(stage, new_stamp);
    // Java's client names the first server, and HBase's does not.
    if (!job_.fan_out) operation.target_id = servers[i];
    pipes_.push_back(site_->servers.at(servers[i])
                         ->Connect(operation, {targets, servers.end()},
                                   /*transfer=*/false, timeout(), nullptr));
    const Pipe::Answer answer = pipes_.back()->AwaitAnswer();
    if (answer.status.ok()) continue;
    bad_ = answer.bad_target.empty() ? servers[i] : answer.bad_target;
    return false;
  }
  bad_.clear();
  return true;
}

// It never calls updatePipeline, and takes a new stamp only to repeat an attempt.
bool BlockStreamer::AppendAsGo() {
  uint64_t stamp = job_.block.generation_stamp;
  if (stamp % 2 == 0) {
    const auto renewed =
        site_->masters->Do<ns::Block>(ns::UpdateBlockForPipeline{job_.block, job_.holder});
    if (!renewed.ok()) return false;
    stamp = job_.token.generation_stamp = renewed->generation_stamp;
  }
  return Connect(WriteStage::kAppend, stamp);
}

absl::Status BlockStreamer::Recover(WriteStage stage) {
  uint64_t stamp = 0;
  const std::string restarting = bad_restarts_ ? bad_ : "";
  // Java waits for the last server of a pipeline, and for one on its own host.
  int waits = bad_restarts_ && (job_.servers.size() == 1 || dice_->Percent(20)) ? 7 : 0;
  do {
    pipes_.clear();
    if (bad_ == restarting && waits-- > 0) {
      Sleep(2 * kSecond);
    } else if (!bad_.empty()) {
      std::erase(job_.servers, bad_);
      std::erase(joined_, bad_);
      excluded_->insert(bad_);
      if (job_.servers.empty()) return absl::UnavailableError("all data servers are bad");
      if (stage != WriteStage::kCloseRecovery && (job_.keeps_open || dice_->Percent(70)))
        JFS_RETURN_IF_ERROR(Replace());
    }
    JFS_ASSIGN_OR_RETURN(
        const ns::Block renewed,
        site_->masters->Do<ns::Block>(ns::UpdateBlockForPipeline{job_.block, job_.holder}));
    stamp = job_.token.generation_stamp = renewed.generation_stamp;
  } while (!Connect(stage, stamp));
  excluded_->erase(restarting);
  CheckVisibleLength();
  const ns::Block before = job_.block;
  job_.block.generation_stamp = stamp;
  JFS_RETURN_IF_ERROR(
      site_->masters
          ->Do(ns::UpdatePipeline{job_.holder, before, job_.block, ns::ServerList(job_.servers)})
          .status());
  for (const std::string& server : std::exchange(joined_, {})) {
    site_->oracle->OnJoined(job_.block.id, job_.stream, server);
  }
  return absl::OkStatus();
}

// What a reader would hear now, before the next packet. Those of the run are seldom so punctual.
void BlockStreamer::CheckVisibleLength() {
  if (!dice_->Percent(50)) return;
  const auto start = site_->oracle->Now();
  const ns::BlockState known = site_->masters->FindBlock(job_.token.file_id, job_.block.id);
  const std::string& server = job_.servers[dice_->Between(0, job_.servers.size() - 1)];
  if (!known.open || std::ranges::count(joined_, server) > 0) return;
  const auto told = AskVisibleLength(site_->servers.at(server), known.block);
  if (told.ok()) site_->oracle->CheckLength(job_.block.id, *told, start);
}

// Goes on with fewer servers if there is no replacement, as with the client's best-effort setting.
absl::Status BlockStreamer::Replace() {
  std::set<std::string> failed = *excluded_;
  // Java blames the target of a failed transfer, and takes the next source.
  for (size_t tried = 0; tried < 3; ++tried) {
    JFS_ASSIGN_OR_RETURN(const std::string target, AskForReplacement(failed));
    if (target.empty()) break;
    DataServer* const source = site_->servers.at(job_.servers[tried % job_.servers.size()]);
    const std::unique_ptr<Pipe> pipe = source->Connect(
        OperationOf(WriteStage::kTransfer, 0), {target}, /*transfer=*/true, 2 * timeout(), nullptr);
    failed.insert(target);
    if (!pipe->AwaitAnswer().status.ok()) continue;
    job_.servers.push_back(target);
    joined_.push_back(target);
    return absl::OkStatus();
  }
  return job_.keeps_open ? absl::UnavailableError("no replacement") : absl::OkStatus();
}

absl::StatusOr<std::string> BlockStreamer::AskForReplacement(const std::set<std::string>& failed) {
  JFS_ASSIGN_OR_RETURN(const MasterGroup::Answer answer, site_->masters->Ask([&](auto&) {
    return MasterGroup::Plan(ns::UpdateBlockForPipeline{job_.block, job_.holder});
  }));
  CheckAdvisedReplication(*answer.manager);
  std::vector<blocks::DataServerInfo> pipeline;
  for (const std::string& id : job_.servers)
    site_->servers.at(id)->FillAddress(&pipeline.emplace_back(blocks::DataServerInfo{.id = id}));
  const Micros asked = site_->world->now();
  const Micros end = asked + (job_.keeps_open ? 100 : dice_->Between(0, 4)) * kSecond;
  for (; answer.reply.code == ns::Code::kOk && site_->world->now() <= end; Sleep(kSecond)) {
    const auto [server, expected] = answer.manager->ChooseReplacement(
        pipeline, failed, /*needed=*/true, dice_->Between(0, 999), asked, site_->world->now());
    if (server != nullptr) return server->id;
    if (!expected) break;
  }
  return "";
}

// ---- Packets ----

// The views of the packet are in *bytes.
blocks::Packet BlockStreamer::NextPacket(uint64_t* offset, std::string* bytes) {
  // After a flush, Java sends the beginning of the last chunk again.
  const uint64_t chunk = *offset / blocks::kChunkBytes * blocks::kChunkBytes;
  const uint64_t begin = chunk >= base_ && dice_->Percent(50) ? chunk : *offset;
  *offset += dice_->Between(1, 700);
  if (dice_->Percent(30)) *offset = chunk + blocks::kChunkBytes;
  *offset = std::min(job_.bytes, *offset);
  sent_ = std::max(sent_, *offset);
  *bytes = BlockContent(job_.block.id, job_.stream, begin, *offset - begin);
  // WebHDFS leaves the checksums to the server.
  if (job_.block.id % 8 != 0 || site_->world->faults().Has(FaultKind::kNetCorrupt))
    *bytes += blocks::SumsOf({}, *bytes);
  const std::string_view view = *bytes;
  return {++sequence_, begin, view.substr(0, *offset - begin), view.substr(*offset - begin),
          dice_->Percent(25)};
}

// Java listens to its pipeline also while it has nothing to send.
bool BlockStreamer::Idle() {
  const Duration pause = dice_->Between(0, dice_->Percent(50) ? 20 * kSecond : kSecond);
  if (absl::IsDeadlineExceeded(pipes_.front()->Await(pause))) return true;
  return CheckAck(pipes_.front()->AwaitAck(), blocks::kHeartbeatSequence);
}

bool BlockStreamer::Stream() {
  bad_restarts_ = false;
  while (job_.block.bytes < job_.bytes) {
    if (dice_->Fault(FaultKind::kNetCorrupt, {1, 60}, 211)) {
      SkipBytes();
      return false;
    }
    if (dice_->Fault(FaultKind::kDrain, {1, 15}, 201)) {
      const std::string& id = job_.servers[dice_->Between(0, job_.servers.size() - 1)];
      const bool replace = dice_->Percent(30);
      site_->world->After(
          dice_->Between(0, 10 * kMillisecond),
          [server = site_->servers.at(id), replace] { server->Stop(kSecond, replace); });
    }
    std::deque<std::string> buffers;
    std::vector<blocks::Packet> packets;
    uint64_t offset = job_.block.bytes;
    for (uint64_t left = dice_->Between(1, 3); left > 0 && offset < job_.bytes; --left) {
      packets.push_back(NextPacket(&offset, &buffers.emplace_back()));
    }
    if (!Exchange(packets)) return false;
    if (job_.keeps_open) {
      if (job_.keeps_open() && !Idle()) return false;
      continue;
    }
    Sleep(dice_->Between(0, dice_->Percent(15) ? kSecond : 20 * kMillisecond));
  }
  closing_ = job_.ends;
  // Then the server may store the block when its writer has gone on without it.
  if (closing_ && dice_->Fault(FaultKind::kDataServerSilent, {1, 15}, 201)) {
    site_->servers.at(job_.servers.front())->Pause(timeout() + dice_->Between(0, 2 * kSecond));
  }
  if (!job_.ends) return true;
  if (!Exchange({{.sequence = ++sequence_, .offset = job_.bytes, .last = true}})) return false;
  if (!job_.fan_out && dice_->Percent(10)) SendLateHeartbeat();
  return true;
}

// Java handles acknowledgements on a second thread, which can be late. If a heartbeat fails
// meanwhile, it drops the first packet of the next block, and counts it as acknowledged.
void BlockStreamer::SendLateHeartbeat() {
  Sleep(dice_->Between(0, 3 * kSecond));
  if (pipes_.front()->Send({.sequence = blocks::kHeartbeatSequence}).ok()) return;
  const DataServer& first = *site_->servers.at(job_.servers.front());
  if (first.TroubledSince(connected_) || !first.RunsSince(connected_)) return;
  Violate("pipeline", Concat(job_.servers.front(), " has closed the connection of block ",
                             job_.block.id, " before its writer"));
}

absl::StatusOr<blocks::Ack> BlockStreamer::AwaitPacketAck(Pipe* pipe) {
  absl::StatusOr<blocks::Ack> ack = pipe->AwaitAck();
  for (; ack.ok() && ack->sequence == blocks::kHeartbeatSequence; ack = pipe->AwaitAck()) {
    const Duration age = site_->world->now() - connected_;
    if (++heartbeats_ > pipes_.size() * (1 + 20 * age / site_->options.pipeline_timeout))
      Violate("cost", "a pipeline floods its writer with heartbeats");
  }
  return ack;
}

bool BlockStreamer::Exchange(const std::vector<blocks::Packet>& packets) {
  for (const blocks::Packet& packet : packets) {
    for (const auto& pipe : pipes_) (void)pipe->Send(packet);
  }
  for (const blocks::Packet& packet : packets) {
    for (const auto& pipe : pipes_) {
      if (!CheckAck(AwaitPacketAck(pipe.get()), packet.sequence)) return false;
    }
    job_.block.bytes = packet.offset + packet.data.size();
    if (site_->world->tracing()) {
      site_->world->Trace(
          "cli", Concat(job_.stream, ": ", job_.block.bytes, " bytes of block ", job_.block.id,
                        " are ", packet.sync ? "synced" : "flushed"));
    }
    site_->oracle->OnAcknowledged(job_.block.id, job_.stream, job_.block.bytes, packet.sync,
                                  job_.servers, since_);
  }
  if (site_->snapshots && !packets.empty() && !packets.back().last)
    (void)site_->masters->Do(ns::Fsync{"/", job_.holder, job_.file, job_.block.bytes});
  return true;
}

bool BlockStreamer::CheckAck(const absl::StatusOr<blocks::Ack>& ack, int64_t sequence) {
  bad_ = job_.servers.front();
  if (!ack.ok()) return false;
  // Java blames the last server with an error.
  for (size_t i = ack->replies.size(); i-- > 0;) {
    if (ack->replies[i] == blocks::AckStatus::kOk) continue;
    bad_ = job_.servers.at(i);
    bad_restarts_ = ack->replies[i] == blocks::AckStatus::kRestart;
    const DataServer& blamed = *site_->servers.at(bad_);
    // Each server of a fan-out writer calls itself the first.
    if (job_.fan_out || (bad_restarts_ ? blamed.MayLeaveSince(connected_) : i == 0) ||
        blamed.TroubledSince(connected_) || blamed.FencedSince(connected_) ||
        site_->last_takeover >= connected_ || HasLostBlock()) {
      return false;
    }
    Violate("pipeline", Concat("the pipeline of block ", job_.block.id, " blames server ", i + 1,
                               ", ", bad_, ", which works"));
  }
  if (ack->sequence != sequence) {
    Violate("pipeline", Concat("packet ", sequence, " is answered as ", ack->sequence));
  }
  return true;
}

bool BlockStreamer::HasLostBlock() const {
  const ns::BlockState known = site_->masters->FindBlock(job_.token.file_id, job_.block.id);
  return !known.open || known.block.generation_stamp > job_.token.generation_stamp;
}

// ---- A client with a bug, or with bad intent ----

void BlockStreamer::ForgeOperation() {
  blocks::WriteOperation forged =
      OperationOf(WriteStage::kStreamingRecovery, job_.token.generation_stamp);
  const uint64_t how = dice_->Between(0, 7);
  if (how == 0) forged.token.open = false;
  if (how == 1) ++forged.request.new_generation_stamp;
  DataServer* server = site_->servers.at(job_.servers.front());
  if (how > 2) {
    // No server has so many bytes of the block, whether or not it is in the pipeline.
    const uint64_t beyond = (job_.bytes / blocks::kChunkBytes + 100) * blocks::kChunkBytes;
    blocks::WriteRequest& request = forged.request;
    request.min_bytes = request.max_bytes = beyond;
    if (how == 4) request.stage = WriteStage::kCloseRecovery;
    if (how == 5) request.start = blocks::kChunkBytes;
    if (how >= 6) request.stage = WriteStage::kTransfer;
    if (how == 6) request.start = beyond - blocks::kChunkBytes;
    if (how == 7) request.start = dice_->Percent(50) ? 1 : beyond;
    const auto pick = static_cast<ptrdiff_t>(dice_->Between(0, site_->servers.size() - 1));
    server = std::next(site_->servers.begin(), pick)->second;
  }
  const auto pipe = server->Connect(forged, {}, /*transfer=*/how == 2, timeout(), nullptr);
  if (!pipe->AwaitAnswer().status.ok()) return;
  Violate("pipeline", Concat("forgery ", how, " for block ", job_.block.id, " is accepted"));
}

void BlockStreamer::SkipBytes() {
  const std::string sums = blocks::SumsOf({}, "x");
  (void)pipes_.front()->Send({++sequence_, sent_ + blocks::kChunkBytes, "x", sums});
  bad_ = job_.servers.front();
  absl::StatusOr<blocks::Ack> ack = AwaitPacketAck(pipes_.front().get());
  // The error must be its last word.
  if (ack.ok() && ack->replies.front() == blocks::AckStatus::kError)
    ack = pipes_.front()->AwaitAck();
  if (!ack.ok() || ack->replies.front() != blocks::AckStatus::kOk) return;
  if (ack->sequence == blocks::kRestartSequence) return;
  Violate("pipeline",
          Concat("a packet that leaves a gap in block ", job_.block.id, " is accepted"));
}

}  // namespace jfs::sim
