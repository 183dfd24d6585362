#include "sim/oracle/synced_bytes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

#include "core/ns/server_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void SyncedBytes::OnAcknowledged(ns::BlockId block, uint64_t bytes, std::set<std::string> servers) {
  if (!ended_.contains(block)) promises_[block] = {bytes, std::move(servers)};
}

void SyncedBytes::OnSending(ns::BlockId block, uint64_t bytes) {
  const auto found = appended_.find(block);
  if (found != appended_.end()) found->second.most = std::max(found->second.most, bytes);
}

void SyncedBytes::CheckRecovered(ns::BlockId block, uint64_t bytes) const {
  const auto found = appended_.find(block);
  if (found == appended_.end()) return;
  const auto [least, most] = found->second;
  if (bytes >= least && bytes <= most) return;
  Violate("blocks", absl::StrCat("a recovery stores ", bytes, " bytes of block ", block,
                                 ", but its last writer found ", least, " and sent up to ", most));
}

void SyncedBytes::OnDiskLost(const std::string& server) {
  for (auto& [block, promise] : promises_) promise.servers.erase(server);
}

void SyncedBytes::OnCommand(const ns::Operation& operation, const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk) return;
  if (const auto* stored = std::get_if<ns::StoreBlock>(&operation)) {
    return Keep(stored->block, stored->object.bytes);
  }
  if (const auto* append = std::get_if<ns::Append>(&operation)) {
    const auto& last_block = std::get<ns::AppendPoint>(reply.value).last_block;
    if (!last_block || append->new_block) return;
    ended_.erase(last_block->id);
    // Clients without contents claim lengths that no object has.
    appended_[last_block->id] = {std::min(last_block->bytes, stored_[last_block->id]),
                                 last_block->bytes};
    return;
  }
  if (const auto* pipeline = std::get_if<ns::UpdatePipeline>(&operation)) {
    const auto promise = promises_.find(pipeline->new_block.id);
    if (promise == promises_.end() || pipeline->server.empty()) return;
    const std::vector<std::string> kept = ns::ServersIn(pipeline->server);
    std::erase_if(promise->second.servers, [&](const std::string& server) {
      return std::find(kept.begin(), kept.end(), server) == kept.end();
    });
    return;
  }
  const auto* ended = std::get_if<ns::EndBlockRecovery>(&operation);
  // If the answer is false, another data server ends the recovery.
  if (ended == nullptr || !std::get<ns::Truth>(reply.value).value) return;
  if (ended->object.exists()) CheckRecovered(ended->block, ended->object.bytes);
  Keep(ended->block, ended->object.bytes);
}

void SyncedBytes::Keep(ns::BlockId block, uint64_t bytes) {
  ended_.insert(block);
  if (bytes > 0) stored_[block] = bytes;
  const auto promise = promises_.extract(block);
  if (promise.empty() || promise.mapped().servers.empty()) return;
  if (bytes >= promise.mapped().bytes) return;
  Violate("synced-bytes", absl::StrCat("block ", block, " is stored with ", bytes, " bytes, but ",
                                       promise.mapped().bytes, " were durable on ",
                                       absl::StrJoin(promise.mapped().servers, " and ")));
}

}  // namespace jfs::sim
