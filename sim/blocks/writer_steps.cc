#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/overload.h"
#include "core/blocks/local_block.h"
#include "core/blocks/object_format.h"
#include "sim/blocks/data_server.h"
#include "sim/blocks/local_files.h"
#include "sim/oracle/violation.h"

// What a data server does for a blocks::BlockWriter, step by step, and what two data servers tell
// each other meanwhile.
namespace jfs::sim {
namespace {

constexpr Duration kDiskLow = 50, kDiskHigh = 5 * kMillisecond;
constexpr Duration kNetLow = 50, kNetHigh = 10 * kMillisecond;
constexpr int kStoreAttempts = 8;
constexpr uint32_t kStampsAtOnce = 20;
constexpr Ratio kConnectionBreaks{1, 40};
constexpr Ratio kBreaksWhileStoring{1, 8};
constexpr Ratio kPacketsDamaged{1, 60};
// Servers crash most often when it hurts: right after they have promised something.
constexpr Ratio kCrashesAfterSync{1, 25};

}  // namespace

void DataServer::Later(uint64_t id, Duration low, Duration high,
                       void (DataServer::*next)(uint64_t)) {
  const Writer& writer = writers_.at(id);
  world_->After(Draw(writer.who, 10 + writer.steps, low, high), [this, id, next] {
    // Ids of writers are never used again.
    if (writers_.contains(id)) (this->*next)(id);
  });
}

void DataServer::Drive(uint64_t id) {
  Writer& writer = writers_.at(id);
  ++writer.steps;
  std::visit(Overload{
                 [&](const blocks::AwaitPacket&) {
                   if (writer.previous.server != nullptr) return TakeForwarded(id);
                   Later(id, kNetLow, kNetHigh, &DataServer::SendPacket);
                 },
                 [&](const blocks::WriteLocally&) {
                   Later(id, kDiskLow, kDiskHigh, &DataServer::WriteLocally);
                 },
                 [&](const blocks::SyncLocally&) {
                   Later(id, kDiskLow, kDiskHigh, &DataServer::SyncLocally);
                 },
                 [&](const blocks::TakeStamp&) {
                   if (stamps_.empty()) {
                     asks_.push_back({ns::Operation(ns::ReserveStamps{kStampsAtOnce}), id});
                     return;
                   }
                   writer.machine.OnStamp(stamps_.back());
                   stamps_.pop_back();
                   Drive(id);
                 },
                 [&](const blocks::StoreObject&) {
                   // The server notices only later that the writer has gone, and goes on.
                   if (world_->Fault(FaultKind::kNetReset,
                                     DecisionKey(writer.who).Add(writer.steps).Add(14),
                                     kBreaksWhileStoring)) {
                     Tell(&writer, "the connection broke");
                     // Its report can meet any step of the writer that goes on elsewhere.
                     return Later(id, kNetLow, 2 * kSecond, &DataServer::BeginStoring);
                   }
                   BeginStoring(id);
                 },
                 [&](const blocks::ReportBlock& report) {
                   asks_.push_back({report.command, id});
                 },
                 [&](const blocks::AwaitNext&) { CheckPeers(id); },
                 [&](const blocks::Acknowledge&) { Acknowledge(id); },
                 [&](const blocks::AwaitStored&) { CheckPeers(id); },
                 [&](const blocks::EndWrite&) { End(id); },
             },
             writer.machine.Next());
}

void DataServer::SendPacket(uint64_t id) {
  Writer& writer = writers_.at(id);
  const Transfer& transfer = writer.transfer;
  const bool complete = writer.sent >= transfer.bytes;
  const DecisionKey who = DecisionKey(writer.who).Add(writer.steps);
  if (complete && !transfer.ends) {
    // The writer has what it wants, and keeps the block open.
    Tell(&writer, "");
    return Stop(id, "the writer sends nothing more");
  }
  if (world_->Fault(FaultKind::kNetReset, who, kConnectionBreaks)) {
    return Stop(id, "the connection broke");
  }
  blocks::Packet packet{.sequence = static_cast<int64_t>(writer.steps), .offset = writer.sent};
  packet.last = complete;
  writer.ended = complete;
  packet.sync = transfer.sync && Draw(writer.who, writer.steps + 1000, 0, 1) == 0;
  writer.sync = packet.sync;
  writer.packet.clear();
  if (!complete) {
    // After an interruption, writers begin with bytes that the server may have.
    const uint64_t again = Draw(writer.who, writer.steps, 0, 3) == 0 ? writer.sent % 512 : 0;
    packet.offset -= again;
    const uint64_t size = std::min<uint64_t>(transfer.packet_bytes, transfer.bytes - writer.sent);
    writer.packet = BlockContent(writer.transfer.request.block, packet.offset, size + again);
    writer.sent += size;
  }
  writer.sums = blocks::SumsOf({}, writer.packet);
  if (!complete && world_->Fault(FaultKind::kNetCorrupt, who, kPacketsDamaged)) {
    char& byte = writer.packet[Draw(who, 1, 0, writer.packet.size() - 1)];
    byte = static_cast<char>(byte ^ 4);
  }
  packet.data = writer.packet;
  packet.sums = writer.sums;
  Forward(id, packet);
  writer.machine.OnPacket(packet);
  Drive(id);
}

void DataServer::WriteLocally(uint64_t id) {
  Writer& writer = writers_.at(id);
  const auto& write = std::get<blocks::WriteLocally>(writer.machine.Next());
  LocalBlock& local = blocks_.at(writer.machine.block().id);
  PutLocally(write.offset, write.addition, &local.data, &local.sums);
  if (writer.synced > 0) CheckDurable(id, writer.synced);
  writer.machine.OnDone();
  Drive(id);
}

void DataServer::SyncLocally(uint64_t id) {
  Writer& writer = writers_.at(id);
  const auto& sync = std::get<blocks::SyncLocally>(writer.machine.Next());
  LocalBlock& local = blocks_.at(writer.machine.block().id);
  local.sums.replace(sync.mark_offset, sync.mark.size(), sync.mark);
  writer.synced = local.synced_data = local.data.size();
  local.synced_sums = local.sums.size();
  writer.machine.OnDone();
  Drive(id);
}

void DataServer::CheckDurable(uint64_t id, uint64_t bytes) const {
  const auto writer = writers_.find(id);
  if (writer == writers_.end()) return;
  const ns::BlockId block = writer->second.machine.block().id;
  // The worst case: newer checksums have reached the disk, but not their bytes.
  LocalBlock left = blocks_.at(block);
  left.data.resize(left.synced_data);
  const uint64_t found = Load(left).value_or(blocks::OpenBlock()).bytes;
  if (found >= bytes) return;
  Violate("synced-bytes", Concat("a power cut would leave ", found, " bytes of block ", block,
                                 " on ", name_, ", but ", bytes, " count as durable"));
}

void DataServer::StoreObject(uint64_t id, int attempts) {
  Writer& writer = writers_.at(id);
  const blocks::Footer& footer = std::get<blocks::StoreObject>(writer.machine.Next()).footer;
  const LocalBlock& local = blocks_.at(footer.id.block);
  const std::string_view sums = std::string_view(local.sums).substr(blocks::kLocalHeaderBytes);
  std::string object = local.data.substr(0, footer.bytes);
  object.append(sums.substr(0, blocks::ChunksOf(footer.bytes) * blocks::kSumBytes));
  object.append(blocks::EncodeFooter(footer));
  store_->Put(DecisionKey(writer.who).Add(writer.steps).Add(static_cast<uint64_t>(attempts)),
              blocks::ObjectName(volume_->id, footer.id), std::move(object),
              [this, id, attempts](bool ok) {
                const auto at = writers_.find(id);
                if (at == writers_.end()) return;
                if (!ok && attempts < kStoreAttempts) return StoreObject(id, attempts + 1);
                if (ok) {
                  at->second.machine.OnDone();
                } else {
                  at->second.machine.OnFailed("the store does not answer");
                }
                Drive(id);
              });
}

// ---- Answers to the client, or to the server before this one ----

void DataServer::Acknowledge(uint64_t id) {
  Writer& writer = writers_.at(id);
  const auto& answer = std::get<blocks::Acknowledge>(writer.machine.Next());
  const bool ok = answer.result == blocks::Acknowledge::Result::kOk;
  if (answer.result == blocks::Acknowledge::Result::kWrongSums) {
    probes_->Hit(Probe::kSumsRefused);
  }
  const blocks::OpenBlock& block = writer.machine.block();
  const bool first = writer.previous.server == nullptr;
  // The end of a block promises more: then the store has it.
  if (ok && first && writer.next_ok && writer.sync && !writer.ended &&
      block.bytes > writer.transfer.stored_bytes) {
    std::set<std::string> servers = {name_};
    CheckDurable(id, writer.sent);
    if (writer.next.server != nullptr) {
      writer.next.server->CheckDurable(writer.next.writer, writer.sent);
      servers.insert(writer.next.server->name_);
    }
    synced_->OnAcknowledged(block.id, block.bytes, std::move(servers));
    const DecisionKey who = DecisionKey(writer.who).Add(writer.steps).Add(11);
    if (world_->Fault(FaultKind::kDataServerCrash, who, kCrashesAfterSync)) {
      const bool other = writer.next.server != nullptr && Draw(who, 1, 0, 2) == 0;
      DataServer* const victim = other ? writer.next.server : this;
      const Loss loss = Draw(who, 2, 0, 1) == 0 ? Loss::kDisk : Loss::kUnsynced;
      // The power can fail for all of them.
      const bool all = loss == Loss::kUnsynced && Draw(who, 5, 0, 1) == 0;
      world_->After(Draw(who, 3, 0, 3 * kNetHigh), [this, victim, loss, all, who] {
        const Duration down = Draw(who, 4, kMillisecond, 5 * kSecond);
        for (const auto& server : all_->servers()) {
          if (all || server.get() == victim) server->Crash(loss, down);
        }
      });
    }
  }
  Later(id, kNetLow, kNetHigh, &DataServer::Acknowledged);
}

void DataServer::Acknowledged(uint64_t id) {
  Writer& writer = writers_.at(id);
  const auto& answer = std::get<blocks::Acknowledge>(writer.machine.Next());
  const bool ok = answer.result == blocks::Acknowledge::Result::kOk;
  if (writer.previous.server != nullptr) {
    const Peer previous = writer.previous;
    writer.machine.OnDone();
    Drive(id);
    previous.server->OnNextAnswer(previous.writer, ok);
    return;
  }
  if (world_->Fault(FaultKind::kNetReset, DecisionKey(writer.who).Add(writer.steps).Add(12),
                    kConnectionBreaks)) {
    if (ok && writer.ended) probes_->Hit(Probe::kEndsUnheard);
    writer.machine.OnFailed("the connection broke");
    return Drive(id);
  }
  if (!ok) {
    // The machine ends the connection, and says why.
    writer.machine.OnDone();
  } else if (!writer.next_ok) {
    Tell(&writer, "the next server has not got it", writer.transfer.servers[1]);
    writer.machine.OnDone();
    if (std::holds_alternative<blocks::AwaitPacket>(writer.machine.Next())) {
      return Stop(id, "the writer goes on without the next server");
    }
  } else {
    if (writer.transfer.acknowledged != nullptr) {
      *writer.transfer.acknowledged = std::min(writer.sent, writer.machine.block().bytes);
    }
    if (writer.ended) {
      probes_->Hit(Probe::kBlocksStored);
      Tell(&writer, "");
    }
    writer.machine.OnDone();
  }
  Drive(id);
}

void DataServer::Tell(Writer* writer, const std::string& error, const std::string& leave_out) {
  if (!writer->done) return;
  const ns::Reply reply = error.empty() ? ns::Reply{} : Refusal(error, leave_out);
  std::move(writer->done)(&reply);
  writer->done = nullptr;
}

void DataServer::Stop(uint64_t id, std::string reason) {
  writers_.at(id).machine.OnStopped(std::move(reason));
  End(id);
}

void DataServer::End(uint64_t id) {
  Writer writer = std::move(writers_.extract(id).mapped());
  const auto& end = std::get<blocks::EndWrite>(writer.machine.Next());
  const ns::BlockId block = writer.machine.block().id;
  if (end.stored) {
    blocks_.erase(block);
  } else {
    blocks_.at(block).writer = 0;
    blocks_.at(block).recovering = false;
    if (writer.previous.server != nullptr && writer.ended) probes_->Hit(Probe::kCopiesKept);
  }
  LeaveChain(writer, end.stored);
  Tell(&writer, end.error);
}

// ---- Between two data servers ----

void DataServer::SendTo(const Peer& peer,
                        absl::AnyInvocable<void(DataServer*, uint64_t) &&> message) {
  const Duration delay =
      Draw(DecisionKey::Of(5600, run_, peer.writer), world_->now().value, kNetLow, kNetHigh);
  world_->After(delay, [peer, message = std::move(message)]() mutable {
    if (peer.server->writers_.contains(peer.writer)) {
      std::move(message)(peer.server, peer.writer);
    }
  });
}

void DataServer::LeaveChain(const Writer& writer, bool stored) {
  if (writer.previous.server != nullptr && !stored) {
    SendTo(writer.previous, [](DataServer* server, uint64_t id) { server->OnNextLost(id); });
  }
  if (writer.next.server != nullptr && !writer.next_lost) TellNext(writer.next, stored);
}

void DataServer::TellNext(const Peer& next, bool stored) {
  SendTo(next, [stored](DataServer* server, uint64_t id) {
    if (stored) {
      server->OnStored(id);
    } else {
      server->Stop(id, "the server before this one has gone");
    }
  });
}

void DataServer::Forward(uint64_t id, const blocks::Packet& packet) {
  Writer& writer = writers_.at(id);
  writer.next_answer.reset();
  if (writer.next.server == nullptr || writer.next_lost) return;
  if (world_->Fault(FaultKind::kNetReset, DecisionKey(writer.who).Add(writer.steps).Add(13),
                    kConnectionBreaks)) {
    probes_->Hit(Probe::kChainsBroken);
    TellNext(writer.next, /*stored=*/false);
    writer.next_lost = true;
    return;
  }
  // Packets arrive in their order, but perhaps while the other server is busy.
  const auto next = writer.next.server->writers_.find(writer.next.writer);
  // It has ended, but this server has not heard of that yet.
  if (next == writer.next.server->writers_.end()) return;
  next->second.under_way.push_back({packet, writer.packet, writer.sums});
  SendTo(writer.next, [](DataServer* server, uint64_t next) {
    ++server->writers_.at(next).arrived;
    server->TakeForwarded(next);
  });
}

void DataServer::TakeForwarded(uint64_t id) {
  Writer& writer = writers_.at(id);
  if (writer.arrived == 0 || !std::holds_alternative<blocks::AwaitPacket>(writer.machine.Next())) {
    return;
  }
  --writer.arrived;
  Forwarded forwarded = std::move(writer.under_way.front());
  writer.under_way.pop_front();
  writer.packet = std::move(forwarded.data);
  writer.sums = std::move(forwarded.sums);
  forwarded.packet.data = writer.packet;
  forwarded.packet.sums = writer.sums;
  writer.ended = forwarded.packet.last;
  writer.machine.OnPacket(forwarded.packet);
  Drive(id);
}

void DataServer::OnNextAnswer(uint64_t id, bool ok) {
  const auto writer = writers_.find(id);
  if (writer == writers_.end() || writer->second.next_lost) return;
  writer->second.next_answer = ok;
  CheckPeers(id);
}

void DataServer::OnNextLost(uint64_t id) {
  writers_.at(id).next_lost = true;
  CheckPeers(id);
}

void DataServer::OnStored(uint64_t id) {
  writers_.at(id).told_stored = true;
  CheckPeers(id);
}

void DataServer::CheckPeers(uint64_t id) {
  Writer& writer = writers_.at(id);
  if (std::holds_alternative<blocks::AwaitNext>(writer.machine.Next())) {
    if (!writer.next_lost && !writer.next_answer.has_value()) return;
    writer.next_ok = !writer.next_lost && *writer.next_answer;
  } else if (!std::holds_alternative<blocks::AwaitStored>(writer.machine.Next()) ||
             !writer.told_stored) {
    return;
  }
  writer.machine.OnDone();
  Drive(id);
}

}  // namespace jfs::sim
