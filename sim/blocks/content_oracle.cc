#include "sim/blocks/content_oracle.h"

#include <algorithm>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/hash.h"
#include "core/base/overload.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/server_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

std::string NameAppender(const std::string& holder, const ns::Block& block) {
  return Concat(holder, "@", block.generation_stamp);
}

std::string BlockContent(ns::BlockId block, const std::string& stream, uint64_t offset,
                         uint64_t bytes) {
  const uint64_t salt = HashCombine(Hash64(stream), block);
  std::string content;
  Encoder out(&content);
  for (uint64_t at = offset / 8 * 8; at < offset + bytes; at += 8) out.U64(HashCombine(salt, at));
  return content.substr(offset % 8, bytes);
}

// ---- Commands ----

void ContentOracle::OnCommand(const ns::Operation& operation, const ns::Reply& reply) {
  const auto end = [&](const auto& op, bool forced) {
    if (reply.code == ns::Code::kOk) End(op.block, op.object, forced);
    if (!op.object.exists()) return;
    if (reply.code == ns::Code::kOk) reported_.push_back({op.block, op.object.stamp});
    if (reply.code != ns::Code::kBlockNotWritten) return;
    probes_->Hit(Probe::kStoresRefused);
    // A block of an earlier lineage may be needed there, or was moved by a concat unseen here.
    const bool own = blocks::LineageOf(op.block) == reply.position.lineage() &&
                     blocks::LineageOf(op.object.stamp) == reply.position.lineage();
    if (own && op.block > moved_through_) reported_.push_back({op.block, op.object.stamp});
  };
  if (const auto* store = std::get_if<ns::StoreBlock>(&operation)) end(*store, false);
  if (const auto* ended = std::get_if<ns::EndBlockRecovery>(&operation)) end(*ended, ended->forced);
  if (reply.code != ns::Code::kOk) return;
  std::visit(Overload{[&](const ns::AddBlock& op) {
                        Open(op.file_id, std::get<ns::Block>(reply.value), op.client_name);
                      },
                      [&](const ns::Append& op) {
                        const auto& point = std::get<ns::AppendPoint>(reply.value);
                        if (point.last_block && !op.new_block)
                          Open(point.status.id, *point.last_block,
                               NameAppender(op.client_name, *point.last_block));
                      },
                      [&](const ns::UpdatePipeline& op) {
                        if (!op.server.empty()) KeepOnly(op.new_block.id, ns::ServersIn(op.server));
                      },
                      [&](const ns::DiscardObject& op) {
                        // A replica that is corrupt from its first byte has no object.
                        if (op.object.exists() &&
                            blocks::LineageOf(op.object.stamp) == reply.position.lineage())
                          reported_.push_back({op.block, op.object.stamp});
                      },
                      [&](const ns::Truncate&) { reshaped_ = Now(); },
                      [&](const ns::Concat&) {
                        reshaped_ = Now();
                        moved_through_ = epochs_.empty() ? 0 : epochs_.rbegin()->first;
                      },
                      [](const auto&) {}},
             operation);
}

void ContentOracle::Open(ns::InodeId file, const ns::Block& block, const std::string& stream) {
  std::vector<Epoch>& epochs = epochs_[block.id];
  if (!epochs.empty() && epochs.back().stream == stream) return;
  // Clients without contents claim lengths that no object has.
  Epoch next{
      .stream = stream, .file = file, .opened = Now(), .base = block.bytes, .unknown = block.bytes};
  if (!epochs.empty() && epochs.back().content.size() >= block.bytes) {
    next.content = epochs.back().content;
    next.unknown = std::min(block.bytes, epochs.back().unknown);
  }
  next.content.resize(block.bytes);
  epochs.push_back(std::move(next));
}

void ContentOracle::KeepOnly(ns::BlockId block, const std::vector<std::string>& servers) {
  if (!epochs_.contains(block)) return;
  const auto left = [&](const std::string& one) { return std::ranges::count(servers, one) == 0; };
  Epoch& epoch = epochs_.at(block).back();
  if (epoch.ended.has_value()) epoch.resumed_at = *std::exchange(epoch.ended, std::nullopt);
  std::erase_if(epoch.synced_on, left);
  std::erase_if(epoch.flushed_on, [&](const auto& one) { return left(one.first); });
}

void ContentOracle::End(ns::BlockId block, const ns::Object& object, bool forced) {
  if (!epochs_.contains(block)) return;
  Epoch& epoch = epochs_.at(block).back();
  if (!object.exists() && epoch.ended.has_value()) return;
  if (object.exists()) {
    const auto* const stored = store_->FindObject({block, object.stamp});
    if (stored == nullptr)
      Violate("blocks", Concat("block ", block, " is stored without an object"));
    // CheckObjects verifies that the earlier extents have the bytes before this one.
    const std::string content = epoch.content.substr(0, object.start) +
                                stored->second.substr(0, object.bytes - object.start);
    const bool whole_known = epoch.unknown == 0;
    if (object.bytes < std::max(epoch.base, epoch.resumed_at) || !Matches(epoch, content) ||
        (whole_known && Crc32c(content) != object.crc32c)) {
      Violate("blocks", Concat("block ", block, " is stored with ", object.bytes,
                               " bytes that are not those of ", epoch.stream));
    }
  }
  if (object.start > 0) probes_->Hit(Probe::kExtentsAdded);
  epoch.ended = object.exists() ? object.bytes : std::max(epoch.base, epoch.resumed_at);
  epoch.forced = forced;
  if (forced) probes_->Hit(Probe::kRecoveriesForced);
  // A server can have been silent to the masters for a while when it acknowledged.
  if (CheckKept(block, epoch) && world_->now() - epoch.last_ack < timeouts_.flushed / 4) {
    Violate("acknowledged-bytes", Concat("the recovery of block ", block,
                                         " has not waited for a replica with more bytes"));
  }
}

bool ContentOracle::Matches(const Epoch& epoch, std::string_view bytes) {
  const size_t from = std::min<size_t>(epoch.unknown, bytes.size());
  return std::string_view(epoch.content).substr(from).starts_with(bytes.substr(from)) &&
         bytes.size() <= epoch.content.size();
}

void ContentOracle::CheckReport(const std::string& server,
                                const blocks::ReplicaReport& report) const {
  const auto found = epochs_.find(report.block);
  // After an append, the report may be about the earlier writer.
  if (report.state != blocks::ReplicaReport::State::kComplete || found == epochs_.end() ||
      found->second.size() > 1)
    return;
  const Epoch& epoch = found->second.front();
  if (epoch.ended || !epoch.flushed_on.contains(server) ||
      corrupt_.contains({server, report.block}))
    return;
  const uint64_t flushed = epoch.flushed.rbegin()->second;
  if (flushed <= std::max({report.bytes, epoch.base, epoch.resumed_at})) return;
  Violate("acknowledged-bytes", Concat(server, " calls ", report.bytes, " bytes of block ",
                                       report.block, " complete, but has acknowledged ", flushed));
}

// ---- Writers ----

ContentOracle::Epoch* ContentOracle::Find(ns::BlockId block, const std::string& stream) {
  std::vector<Epoch>& epochs = epochs_.at(block);
  return &*std::find_if(epochs.rbegin(), epochs.rend(),
                        [&](const Epoch& one) { return one.stream == stream; });
}

void ContentOracle::OnSending(ns::BlockId block, const std::string& stream, uint64_t bytes) {
  std::string& content = Find(block, stream)->content;
  content += BlockContent(block, stream, content.size(), bytes - content.size());
}

void ContentOracle::OnAcknowledged(ns::BlockId block, const std::string& stream, uint64_t bytes,
                                   bool synced, const std::vector<std::string>& servers,
                                   Tick since) {
  Epoch& epoch = *Find(block, stream);
  epoch.flushed[Now()] = bytes;
  if (std::ranges::any_of(servers, [&](const auto& one) { return cut_off_[one] <= world_->now(); }))
    epoch.last_ack = world_->now();
  epoch.flushed_on.clear();
  for (const std::string& server : servers) epoch.flushed_on[server] = since;
  if (synced) {
    epoch.synced = bytes;
    epoch.synced_on = {servers.begin(), servers.end()};
  }
  CheckKept(block, epoch);
}

void ContentOracle::OnJoined(ns::BlockId block, const std::string& stream,
                             const std::string& server) {
  Epoch& epoch = *Find(block, stream);
  if (!epoch.ended.has_value()) epoch.synced_on.insert(server);
}

uint64_t ContentOracle::OwedBy(const std::string& server, ns::BlockId block,
                               const Epoch& epoch) const {
  if (corrupt_.contains({server, 0}) || corrupt_.contains({server, block})) return 0;
  const auto flushed = epoch.flushed_on.find(server);
  const auto restart = restarts_.find(server);
  if (flushed != epoch.flushed_on.end() &&
      (restart == restarts_.end() || restart->second < flushed->second)) {
    return epoch.flushed.rbegin()->second;
  }
  return epoch.synced_on.contains(server) ? epoch.synced : 0;
}

bool ContentOracle::CheckKept(ns::BlockId block, const Epoch& epoch) const {
  if (!epoch.ended.has_value()) return false;
  std::set<std::string> servers = epoch.synced_on;
  for (const auto& [server, since] : epoch.flushed_on) servers.insert(server);
  for (const std::string& server : servers) {
    const uint64_t owed = OwedBy(server, block, epoch);
    if (owed <= *epoch.ended) continue;
    if (epoch.forced) return true;
    Violate("acknowledged-bytes", Concat("block ", block, " has ended with ", *epoch.ended,
                                         " bytes, but ", server, " has acknowledged ", owed));
  }
  return false;
}

// ---- Readers ----

void ContentOracle::CheckLength(ns::BlockId block, uint64_t bytes, Tick start) const {
  if (!epochs_.contains(block) || WasReshaped(start)) return;
  uint64_t visible = 0;
  for (const Epoch& epoch : epochs_.at(block)) {
    if (epoch.opened < start) {
      const auto after = epoch.flushed.upper_bound(start);
      visible = after == epoch.flushed.begin() ? epoch.base : std::prev(after)->second;
    }
    // A truncation before the start, or a loss that the rules allow, has taken bytes.
    visible = std::min(visible, epoch.opened < start ? visible : epoch.base);
    visible = std::min(visible, epoch.ended.value_or(visible));
  }
  if (bytes >= visible) return;
  Violate("reader", Concat("block ", block, " has ", bytes, " bytes for a reader, but ", visible,
                           " were visible before it started"));
}

void ContentOracle::CheckBytes(ns::BlockId block, std::string_view bytes, Tick start) const {
  if (!epochs_.contains(block)) return;
  const std::vector<Epoch>& epochs = epochs_.at(block);
  // As on HDFS, a read that overlaps a truncation and an append can get chunks of both versions.
  std::set<size_t> unexplained;
  for (size_t at = 0; at < bytes.size(); at += blocks::kChunkBytes) unexplained.insert(at);
  for (auto epoch = epochs.rbegin(); epoch != epochs.rend(); ++epoch) {
    if (Matches(*epoch, bytes)) return;
    std::erase_if(unexplained, [&](size_t at) {
      return at < epoch->content.size() && std::string_view(epoch->content)
                                               .substr(at)
                                               .starts_with(bytes.substr(at, blocks::kChunkBytes));
    });
    if (unexplained.empty() && WasReshaped(start)) return;
    if (epoch->opened >= start) continue;
    Violate("reader", Concat("a reader gets ", bytes.size(), " bytes of block ", block,
                             " that are not those of ", epoch->stream, " or a later writer"));
  }
  // The reader may have the version that an earlier cluster has written.
}

// ---- Data servers ----

std::optional<ContentOracle::Unstored> ContentOracle::FindUnstored(const std::string& server,
                                                                   ns::BlockId block) const {
  constexpr uint64_t kTailBytes = 8;
  if (!epochs_.contains(block)) return std::nullopt;
  const Epoch& epoch = epochs_.at(block).back();
  const uint64_t owed = OwedBy(server, block, epoch);
  if (epoch.ended || owed < std::max(epoch.base, epoch.resumed_at) + kTailBytes)
    return std::nullopt;
  return Unstored{epoch.file, epoch.content.substr(owed - kTailBytes, kTailBytes)};
}

// ---- At rest ----

void ContentOracle::CheckNothingElseIsLost(const std::string& server,
                                           const std::map<std::string, std::string>& files) const {
  if (corrupt_.contains({server, 0})) return;
  for (const auto& [block, epochs] : epochs_) {
    // A server that cannot read who owns the store deletes nothing, even to make room for a new
    // replica.
    const bool needed_room = epochs.size() > 1 || returned_.contains({server, block});
    if (corrupt_.contains({server, block}) || needed_room || epochs.front().forced) continue;
    const std::string mark = Concat("_blk_", block, "_");
    for (const auto& [name, bytes] : files) {
      if (name.find(mark) != std::string::npos)
        Violate("lost-and-found", name + " is there without a reason");
    }
  }
}

void ContentOracle::CheckLostAndFound(const std::string& server,
                                      const std::map<std::string, std::string>& files) const {
  for (const auto& [block, epochs] : epochs_) {
    const std::string mark = Concat("_blk_", block, "_");
    for (const Epoch& epoch : epochs) {
      const uint64_t owed = OwedBy(server, block, epoch);
      if (!epoch.forced || owed <= *epoch.ended) continue;
      const bool found = std::any_of(files.begin(), files.end(), [&](const auto& file) {
        return file.first.find(mark) != std::string::npos && file.second.size() >= owed &&
               Matches(epoch, file.second.substr(0, owed));
      });
      if (found) continue;
      Violate("lost-and-found",
              Concat(server, " has discarded ", owed, " acknowledged bytes of block ", block,
                     ", of which a forced recovery has kept ", *epoch.ended));
    }
  }
}

}  // namespace jfs::sim
