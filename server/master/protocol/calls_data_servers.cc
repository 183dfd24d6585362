// Calls about the data servers, the space that they have, and blocks that cannot be read.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"

#include "core/base/concat.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

// HDFS calls a block missing if it has no good replica. So a corrupt object counts twice.
template <typename Stats>
void FillBlockCounts(const LocalState& state, Stats* out) {
  out->set_corrupt_blocks(state.corrupt_blocks);
  out->set_missing_blocks(state.missing_blocks + state.corrupt_blocks);
  out->set_missing_repl_one_blocks(0);
  out->set_blocks_in_future(0);
  out->set_pending_deletion_blocks(0);
}

Answer FsStatsAnswer(const ServiceFacts& facts, const Plan&, const LocalState& state) {
  uint64_t capacity = 0, used = 0, remaining = 0;
  for (const blocks::DataServerInfo& server : facts.block_manager.servers().live()) {
    capacity += server.capacity;
    used += server.used;
    remaining += server.remaining;
  }
  const bool any = facts.block_manager.servers().exist();
  GetFsStatsResponseProto out;
  out.set_capacity(any ? capacity : state.capacity);
  out.set_used(any ? used : state.used);
  out.set_remaining(any ? remaining : state.remaining);
  out.set_under_replicated(0);
  FillBlockCounts(state, &out);
  return Serialized(out);
}

Answer ReplicatedStatsAnswer(const ServiceFacts&, const Plan&, const LocalState& state) {
  GetFsReplicatedBlockStatsResponseProto out;
  out.set_low_redundancy(0);
  FillBlockCounts(state, &out);
  out.set_highest_prio_low_redundancy_blocks(0);
  out.set_badly_distributed_blocks(0);
  return Serialized(out);
}

// The subject of the plan is a path without a slash at its end. An incomplete block can be read.
bool IsListedAsCorrupt(const Plan& plan, const ns::BlockFaults::One& one) {
  return one.ns == plan.ns && one.fault != ns::BlockFault::kIncomplete &&
         one.path.starts_with(plan.subject) &&
         (one.path.size() == plan.subject.size() || one.path[plan.subject.size()] == '/');
}

// Clients stop at the first answer without files.
std::optional<ns::Query> NextPageOfFaults(const Plan& plan, const ns::Reply& reply) {
  const auto& page = Get<ns::BlockFaults>(reply);
  const auto listed = [&](const ns::BlockFaults::One& one) { return IsListedAsCorrupt(plan, one); };
  if (page.next == 0 || std::ranges::any_of(page.blocks, listed)) return std::nullopt;
  return ns::ListBlockFaults{.after = page.next};
}

Answer CorruptFileBlocksAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  ListCorruptFileBlocksResponseProto out;
  uint64_t cookie = plan.cookie;
  for (const ns::BlockFaults::One& one : Get<ns::BlockFaults>(reply).blocks) {
    if (!IsListedAsCorrupt(plan, one)) continue;
    out.mutable_corrupt()->add_files(one.path);
    cookie = one.block.id;
  }
  out.mutable_corrupt()->set_cookie(Concat(cookie));
  return Serialized(out);
}

void PlanListCorruptFileBlocks(const ServiceFacts&, const ListCorruptFileBlocksRequestProto& in,
                               Plan* plan) {
  if (!ArePaths({in.path(), in.cookie()}, plan)) return;
  plan->subject = in.path().substr(0, in.path().find_last_not_of('/') + 1);
  // HDFS, too, begins anew if the cookie is no number.
  if (!absl::SimpleAtoi(in.cookie(), &plan->cookie)) plan->cookie = 0;
  Ask(plan, ns::ListBlockFaults{.after = plan->cookie}, CorruptFileBlocksAnswer);
  plan->next_page = NextPageOfFaults;
}

// No server is ever in maintenance, which would only spare its replicas from being copied.
std::vector<const blocks::DataServerInfo*> ServersOf(const ServiceFacts& facts, const Plan& plan) {
  std::vector<const blocks::DataServerInfo*> out;
  for (const blocks::DataServerInfo& server : facts.block_manager.servers().live()) {
    const bool draining = server.admin_state == blocks::AdminState::kDraining;
    if (plan.report_type == ALL || plan.report_type == LIVE ||
        (plan.report_type == DECOMMISSIONING && draining))
      out.push_back(&server);
  }
  for (const blocks::DataServerInfo& server : facts.block_manager.servers().dead()) {
    if (plan.report_type == ALL || plan.report_type == DEAD) out.push_back(&server);
  }
  return out;
}

void FillReport(const ServiceFacts& facts, const blocks::DataServerInfo& server,
                DatanodeInfoProto* out) {
  FillServer(server, out);
  out->set_numblocks(
      static_cast<uint32_t>(server.open_blocks + facts.block_manager.caches().CountOf(server.id)));
}

Answer DatanodeReportAnswer(const ServiceFacts& facts, const Plan& plan, const LocalState&) {
  GetDatanodeReportResponseProto out;
  for (const blocks::DataServerInfo* server : ServersOf(facts, plan))
    FillReport(facts, *server, out.add_di());
  return Serialized(out);
}

Answer SlowReportAnswer(const ServiceFacts& facts, const Plan&, const LocalState&) {
  GetSlowDatanodeReportResponseProto out;
  for (const blocks::DataServerInfo& server : facts.block_manager.servers().live()) {
    if (server.staging == blocks::Staging::kSlow)
      FillReport(facts, server, out.add_datanodeinfoproto());
  }
  return Serialized(out);
}

Answer StorageReportAnswer(const ServiceFacts& facts, const Plan& plan, const LocalState&) {
  GetDatanodeStorageReportResponseProto out;
  for (const blocks::DataServerInfo* server : ServersOf(facts, plan)) {
    DatanodeStorageReportProto* report = out.add_datanodestoragereports();
    FillReport(facts, *server, report->mutable_datanodeinfo());
    StorageReportProto* storage = report->add_storagereports();
    storage->set_storageuuid(StorageIdOf(server->id));
    storage->set_capacity(server->capacity);
    storage->set_dfsused(server->used);
    storage->set_remaining(server->remaining);
    storage->set_blockpoolused(server->used);
    storage->mutable_storage()->set_storageuuid(StorageIdOf(server->id));
  }
  return Serialized(out);
}

void PlanGetDatanodeReport(const ServiceFacts&, const GetDatanodeReportRequestProto& in,
                           Plan* plan) {
  plan->report_type = in.type();
  AnswerWith(plan, DatanodeReportAnswer);
}

void PlanGetDatanodeStorageReport(const ServiceFacts&,
                                  const GetDatanodeStorageReportRequestProto& in, Plan* plan) {
  plan->report_type = in.type();
  AnswerWith(plan, StorageReportAnswer);
}

void PlanRefreshNodes(const ServiceFacts&, const RefreshNodesRequestProto&, Plan* plan) {
  plan->action = RefreshPolicy{};
}

constexpr MethodEntry kDataServerCalls[] = {
    {"refreshNodes", kServed, kUnchecked, "refreshNodes", Planned<PlanRefreshNodes>},
    {"getFsStats", kServed, kRead, "", Planned<PlanLocal<GetFsStatusRequestProto, FsStatsAnswer>>},
    {"getFsReplicatedBlockStats", kServed, kRead, "",
     Planned<PlanLocal<GetFsReplicatedBlockStatsRequestProto, ReplicatedStatsAnswer>>},
    {"listCorruptFileBlocks", kServed, kRead, "listCorruptFileBlocks",
     Planned<PlanListCorruptFileBlocks>},
    {"getDatanodeReport", kServed, kUnchecked, "datanodeReport", Planned<PlanGetDatanodeReport>},
    {"getDatanodeStorageReport", kServed, kUnchecked, "getDatanodeStorageReport",
     Planned<PlanGetDatanodeStorageReport>},
    {"getSlowDatanodeReport", kServed, kUnchecked, "",
     Planned<PlanLocal<GetSlowDatanodeReportRequestProto, SlowReportAnswer>>},
};

}  // namespace

std::span<const MethodEntry> DataServerCalls() { return kDataServerCalls; }

}  // namespace jfs::protocol
