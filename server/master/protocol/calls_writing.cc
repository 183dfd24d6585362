// Calls about files being written: creation, blocks, leases.

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/blocks/block_token.h"
#include "core/ns/api/server_list.h"
#include "server/master/protocol/calls.h"
#include "server/master/protocol/shortest_pipeline.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

// Refuses a block of another pool. Such a client has mixed up two clusters.
bool IsOurPool(const ServiceFacts& facts, const ExtendedBlockProto& block, Plan* plan) {
  if (block.poolid() == facts.block_pool_id) return true;
  Refuse(plan, rpc::IoError(Concat("Unexpected BlockPoolId ", block.poolid(), " - expected ",
                                   facts.block_pool_id)));
  return false;
}

// Refuses a length that is negative in Java. It would overflow every sum.
bool HasLength(const ExtendedBlockProto& block, Plan* plan) {
  const auto length = static_cast<int64_t>(block.numbytes());
  if (length >= 0) return true;
  Refuse(plan, rpc::IllegalArgumentError(
                   Concat("Block ", BlockText(block), " has a negative length: ", length)));
  return false;
}

// ---- create, append ----

// Checks that we can store a new file in the way that the request asks for.
bool IsStorable(const CreateRequestProto& in, Plan* plan) {
  const std::string& coding = in.ecpolicyname();
  if (!coding.empty() && (in.createflag() & SHOULD_REPLICATE) != 0) {
    Refuse(plan, rpc::IllegalArgumentError("SHOULD_REPLICATE flag and ecPolicyName are exclusive "
                                           "parameters. Set both is not allowed!"));
    return false;
  }
  if (!coding.empty() && !IsReplicationPolicy(coding)) {
    Refuse(plan, NoCodingPolicyError(coding));
    return false;
  }
  return true;
}

void FillWritersStatus(const ServiceFacts& facts, const ns::FileStatus& in,
                       HdfsFileStatusProto* out) {
  FillStatus(in, out);
  // A client compares its pipeline with its minimum only when it tries to replace a server.
  out->set_block_replication(
      facts.options.clients_min_replication > 0
          ? std::min<uint32_t>(in.replication, blocks::BlockManager::kMaxPipeline)
          : facts.block_manager.WritersReplication(in.replication));
}

Answer CreateAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  if (reply.code == ns::Code::kKeyNeeded && !plan.takes_key && reply.arguments.size() == 2)
    return Failed(ErrorOf({.code = ns::Code::kCannotEncrypt, .arguments = {reply.arguments[1]}}));
  if (reply.code != ns::Code::kOk) return Failed(ErrorOf(facts, reply));
  CreateResponseProto out;
  FillWritersStatus(facts, Get<ns::FileStatus>(reply), out.mutable_fs());
  return Serialized(out);
}

void PlanCreate(const ServiceFacts& facts, const CreateRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  if (!IsStorable(in, plan)) return;
  const std::optional<ns::StoragePolicy> policy =
      in.storagepolicy().empty() ? ns::StoragePolicy::kNone : PolicyNamed(in.storagepolicy(), plan);
  if (!policy.has_value()) return;
  Mutate(plan,
         ns::Create{.path = in.src(),
                    .mode = ModeOf(in.masked()),
                    .client_name = in.clientname(),
                    // The other flags, such as lazy persist, only say how blocks are stored.
                    .flags = in.createflag() &
                             (ns::Create::kCreate | ns::Create::kOverwrite | ns::Create::kAppend),
                    .create_parent = in.createparent(),
                    .replication = ReplicationOf(in.replication()),
                    .block_size = in.blocksize(),
                    .unmasked = UnmaskedOf(in.has_unmasked() && facts.options.posix_acl_inheritance,
                                           in.unmasked()),
                    .policy = *policy},
         CreateAnswer);
  plan->takes_key = std::ranges::count(in.cryptoprotocolversion(), int{ENCRYPTION_ZONES}) > 0;
  plan->answers_refusals = true;
}

// Adds the data servers that write a block. Returns false if this master has not heard of any of
// them yet. Dead and unknown ones are named too: the client finds out, and goes on without them. If
// one were left out, a block recovery would take its missing replica for an empty block.
bool AddWriters(const ServiceFacts& facts, const ns::Reply& reply, LocatedBlockProto* block) {
  bool any_known = reply.server.empty();
  for (const std::string& id : ns::ServersIn(reply.server)) {
    const blocks::DataServerInfo nowhere{.id = id, .address = "0.0.0.0", .host_name = "0.0.0.0"};
    const blocks::DataServerInfo* server = facts.block_manager.servers().Find(id);
    // Its successor would hold a replica that no block recovery asks for.
    const bool replaced = facts.block_manager.servers().IsReplaced(id);
    AddLocation(server != nullptr && !replaced ? *server : nowhere, block);
    any_known = any_known || server != nullptr;
  }
  return any_known;
}

constexpr char kNoServerNow[] =
    "No data server is alive at present. One is expected back: try again.";

Answer AppendAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  const auto& in = Get<ns::AppendPoint>(reply);
  AppendResponseProto out;
  if (in.last_block.has_value()) {
    FillWritableBlock(facts, plan, *in.last_block, in.offset, in.status.id, out.mutable_block());
    // The client repeats this very call, and its answer is remembered.
    if (!AddWriters(facts, reply, out.mutable_block()))
      return Failed(rpc::RetriableError(kNoServerNow));
  }
  FillWritersStatus(facts, in.status, out.mutable_stat());
  return Serialized(out);
}

// Makes the plan provisional if silent servers could complete a pipeline of `ready` servers. HDFS
// would name them, and its client would wait about 65 seconds for each. `timeout` is for one call.
void AwaitSilentServers(const ServiceFacts& facts, size_t ready, Duration timeout, Plan* plan) {
  // A client that has retried once will do so again, and a refusal tells it what it waits for.
  constexpr Duration kRetryTimeout = 10 * kSecond;
  const size_t least = std::max<size_t>(ShortestPipeline(facts), 1);
  plan->provisional = ready < least &&
                      plan->history.held < (plan->history.is_retry ? kRetryTimeout : timeout) &&
                      ready + facts.block_manager.ListSilentWriters().size() >= least;
}

Answer NoAppendAnswer(const ServiceFacts& facts, const Plan&, const LocalState&) {
  if (facts.block_manager.servers().awaited()) return Failed(rpc::RetriableError(kNoServerNow));
  return Failed(rpc::IoError("No data server is alive that could append to the file."));
}

// Stock clients answer this one with pauses, and ask again for about 12 seconds.
rpc::IpcError NotReplicatedYetError(std::string why) {
  return {.exception_class = "org.apache.hadoop.hdfs.server.namenode.NotReplicatedYetException",
          .message = std::move(why)};
}

// Refuses a pipeline that is shorter than the minimum replication.
bool IsLongEnough(const ServiceFacts& facts, const std::string& path, size_t ready,
                  rpc::IpcError (*error)(std::string), Plan* plan) {
  const size_t least = ShortestPipeline(facts);
  if (least <= 1 || ready >= least) return true;
  Refuse(plan, error(Concat("File ", path, " could only be written to ", ready, " of the ", least,
                            " minReplication nodes.")));
  return false;
}

void PlanAppend(const ServiceFacts& facts, const AppendRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  // Successive appends go to the same servers, which have the last block in their caches.
  const std::string writers = facts.block_manager.ChoosePipeline(
      {}, Hash64(in.src()), {.place = PlaceOfCaller(facts, *plan)});
  const size_t ready = ns::ServersIn(writers).size();
  // Java's client retries this call only with an HA configuration.
  AwaitSilentServers(facts, ready, 80 * kSecond, plan);
  // Without a data server the client could not write, and the file would stay open.
  if (writers.empty() && facts.block_manager.servers().exist())
    return AnswerWith(plan, NoAppendAnswer);
  if (!IsLongEnough(facts, in.src(), ready, rpc::RetriableError, plan)) return;
  // Ignore the other flags. HDFS appends with any of them.
  Mutate(plan,
         ns::Append{.path = in.src(),
                    .client_name = in.clientname(),
                    .new_block = (in.flag() & NEW_BLOCK) != 0,
                    .server = writers},
         AppendAnswer);
}

// ---- Blocks ----

Answer AddBlockAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  if (reply.code == ns::Code::kNoDataServers && facts.block_manager.servers().awaited()) {
    return Failed(NotReplicatedYetError(kNoServerNow));
  }
  if (reply.code == ns::Code::kPreviousBlockMismatch) {
    // The namespace does not know its pool, but the error has to name the client's block with the
    // pool.
    ns::Reply named = reply;
    if (named.arguments.size() > 1 && named.arguments[1].starts_with("blk_")) {
      named.arguments[1] = Concat(facts.block_pool_id, ":", named.arguments[1]);
    }
    return Failed(ErrorOf(named));
  }
  if (reply.code != ns::Code::kOk) return Failed(ErrorOf(facts, reply));
  AddBlockResponseProto out;
  // The offset of the block in the file is not needed for writing. Clients count it themselves.
  FillWritableBlock(facts, plan, Get<ns::Block>(reply), 0, reply.file_id, out.mutable_block());
  if (!AddWriters(facts, reply, out.mutable_block()))
    return Failed(NotReplicatedYetError(kNoServerNow));
  return Serialized(out);
}

blocks::BlockManager::Writer WriterOf(const ServiceFacts& facts, const AddBlockRequestProto& in,
                                      const Plan& plan) {
  constexpr size_t kMaxNodeBytes = 300;  // HOST:PORT
  const auto has = [&](AddBlockFlagProto flag) { return std::ranges::count(in.flags(), flag) > 0; };
  blocks::BlockManager::Writer out{.avoids_local = has(NO_LOCAL_WRITE)};
  if (!has(IGNORE_CLIENT_LOCALITY)) out.place = PlaceOfCaller(facts, plan);
  for (const std::string& node : in.favorednodes()) {
    if (out.favored.size() < blocks::BlockManager::kMaxPipeline)
      out.favored.push_back(node.substr(0, kMaxNodeBytes));
  }
  return out;
}

void PlanAddBlock(const ServiceFacts& facts, const AddBlockRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  std::set<std::string> excluded;
  for (const DatanodeInfoProto& node : in.excludenodes()) excluded.insert(node.id().datanodeuuid());
  ns::AddBlock out{
      .path = in.src(),
      .client_name = in.clientname(),
      .file_id = in.fileid(),
      .previous = std::nullopt,
      .live_data_servers = static_cast<uint32_t>(facts.block_manager.servers().CountReady()),
      .server =
          facts.block_manager.ChoosePipeline(excluded, facts.rotation, WriterOf(facts, in, *plan))};
  if (in.has_previous()) {
    if (!IsOurPool(facts, in.previous(), plan) || !HasLength(in.previous(), plan)) return;
    out.previous = BlockOf(in.previous());
  }
  const size_t ready = ns::ServersIn(out.server).size();
  // Clients make this call six times, which outlasts three timeouts of a pipeline.
  AwaitSilentServers(facts, ready, 35 * kSecond, plan);
  if (!IsLongEnough(facts, in.src(), ready, NotReplicatedYetError, plan)) return;
  plan->favors_nodes = in.favorednodes_size() > 0;
  Mutate(plan, std::move(out), AddBlockAnswer);
  plan->answers_refusals = true;
}

// The namespace names a block without its pool. Puts in the name with the pool that the client
// gave.
Answer AbandonBlockAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  if (reply.code == ns::Code::kOk) return Serialized(AbandonBlockResponseProto());
  rpc::IpcError error = ErrorOf(facts, reply);
  const std::string& named = plan.subjects.at(0);
  if (const size_t at = error.message.find(named); at != std::string::npos) {
    error.message.replace(at, named.size(), plan.subject);
  }
  return Failed(std::move(error));
}

void PlanAbandonBlock(const ServiceFacts& facts, const AbandonBlockRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  ns::AbandonBlock out{.block = BlockOf(in.b()),
                       .path = in.src(),
                       .client_name = in.holder(),
                       .file_id = in.fileid()};
  // For a block of another pool, HDFS does nothing and reports success. Other pools use the same
  // block numbers, so such a block must not be mistaken for ours. No block has the number 0.
  if (in.b().poolid() != facts.block_pool_id) out.block = {};
  plan->subject = BlockText(in.b());
  plan->subjects = {Concat("blk_", out.block.id, "_", out.block.generation_stamp)};
  plan->answers_refusals = true;
  Mutate(plan, std::move(out), AbandonBlockAnswer);
}

void PlanFsync(const ServiceFacts&, const FsyncRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  ns::Fsync out{.path = in.src(),
                .client_name = in.client(),
                .file_id = in.fileid(),
                .last_block_length = std::nullopt};
  if (in.lastblocklength() > 0) {
    out.last_block_length = static_cast<uint64_t>(in.lastblocklength());
  }
  Mutate(plan, std::move(out), EmptyAnswer<FsyncResponseProto>);
}

void PlanComplete(const ServiceFacts& facts, const CompleteRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  ns::Complete out{.path = in.src(),
                   .client_name = in.clientname(),
                   .file_id = in.fileid(),
                   .last = std::nullopt};
  if (in.has_last()) {
    if (!IsOurPool(facts, in.last(), plan) || !HasLength(in.last(), plan)) return;
    out.last = BlockOf(in.last());
  }
  Mutate(plan, std::move(out), TruthAnswer<CompleteResponseProto>);
}

// Adds the pool to a refusal that begins with the name of a block, as HDFS does.
Answer RefusedBlock(const ServiceFacts& facts, const ns::Reply& reply) {
  rpc::IpcError error = ErrorOf(facts, reply);
  // The namespace finds only open blocks by their ids.
  if (reply.code == ns::Code::kBlockNotFound)
    error.message.insert(error.message.size() - 1, ", or is not UNDER_CONSTRUCTION");
  if (error.message.starts_with("blk_")) {
    error.message = Concat(facts.block_pool_id, ":", error.message);
  }
  return Failed(std::move(error));
}

bool IsKnownBlock(const ServiceFacts& facts, const ExtendedBlockProto& block, Plan* plan) {
  if (block.poolid() == facts.block_pool_id) return HasLength(block, plan);
  Refuse(plan, rpc::IoError(Concat(BlockText(block), " does not exist.")));
  return false;
}

Answer UpdateBlockForPipelineAnswer(const ServiceFacts& facts, const Plan& plan,
                                    const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk) return RefusedBlock(facts, reply);
  UpdateBlockForPipelineResponseProto out;
  // Return the client's block with its new stamp. HDFS leaves the offset at -1.
  FillWritableBlock(facts, plan, Get<ns::Block>(reply), UINT64_MAX, reply.file_id,
                    out.mutable_block());
  out.mutable_block()->mutable_b()->set_numbytes(plan.block_bytes);
  return Serialized(out);
}

void PlanUpdateBlockForPipeline(const ServiceFacts& facts,
                                const UpdateBlockForPipelineRequestProto& in, Plan* plan) {
  if (!IsKnownBlock(facts, in.block(), plan)) return;
  plan->block_bytes = in.block().numbytes();
  Mutate(plan,
         ns::UpdateBlockForPipeline{.block = BlockOf(in.block()), .client_name = in.clientname()},
         UpdateBlockForPipelineAnswer);
  plan->answers_refusals = true;
}

Answer UpdatePipelineAnswer(const ServiceFacts& facts, const Plan&, const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk) return RefusedBlock(facts, reply);
  return Serialized(UpdatePipelineResponseProto());
}

// The writers of a block are kept with its file, so their number and their ids have limits.
constexpr int kMaxWriters = 16;

bool IsPipelineSize(int servers, Plan* plan) {
  if (servers <= kMaxWriters) return true;
  Refuse(plan, rpc::IllegalArgumentError(Concat("A pipeline of ", servers,
                                                " data servers; the limit is ", kMaxWriters, ".")));
  return false;
}

void PlanUpdatePipeline(const ServiceFacts& facts, const UpdatePipelineRequestProto& in,
                        Plan* plan) {
  if (!IsKnownBlock(facts, in.oldblock(), plan)) return;
  if (!IsKnownBlock(facts, in.newblock(), plan)) return;
  if (!IsPipelineSize(in.newnodes_size(), plan)) return;
  // A server that this master has not heard of yet can have the only replica that survives.
  std::vector<std::string> writers;
  for (const DatanodeIDProto& node : in.newnodes()) {
    const std::string& id = node.datanodeuuid();
    if (blocks::IsServerId(id) && std::ranges::find(writers, id) == writers.end()) {
      writers.push_back(id);
    }
  }
  Mutate(plan,
         ns::UpdatePipeline{.client_name = in.clientname(),
                            .old_block = BlockOf(in.oldblock()),
                            .new_block = BlockOf(in.newblock()),
                            .server = ns::ServerList(writers)},
         UpdatePipelineAnswer);
  plan->answers_refusals = true;
}

// Adds the servers that a pipeline still has, and those that can replace its failed ones. Returns
// whether the client needs one that is expected soon.
bool AddPipeline(const ServiceFacts& facts, Micros asked,
                 const GetAdditionalDatanodeRequestProto& in, LocatedBlockProto* out) {
  std::vector<blocks::DataServerInfo> pipeline;
  std::set<std::string> failed;
  for (const DatanodeInfoProto& node : in.excludes()) failed.insert(node.id().datanodeuuid());
  // The client looks for them in the answer, although this master may not have heard of them.
  for (int i = 0; i < in.existings_size(); ++i) {
    const DatanodeIDProto& known = in.existings(i).id();
    const std::string& id = known.datanodeuuid();
    pipeline.push_back({.id = id,
                        .address = known.ipaddr(),
                        .data_port = static_cast<uint16_t>(known.xferport())});
    *out->add_locs() = in.existings(i);
    out->add_storagetypes(DISK);
    out->add_storageids(i < in.existingstorageuuids_size() ? in.existingstorageuuids(i)
                                                           : StorageIdOf(id));
  }
  for (uint32_t i = 0; i < in.numadditionalnodes() && out->locs_size() < kMaxWriters; ++i) {
    const uint32_t enough = facts.options.clients_min_replication;
    const bool needed = i == 0 && (enough == 0 || pipeline.size() < enough);
    const auto [server, expected] = facts.block_manager.ChooseReplacement(
        pipeline, failed, needed, facts.rotation, asked, facts.now);
    if (server == nullptr) return expected;
    pipeline.push_back(*server);
    AddLocation(*server, out);
  }
  return false;
}

Answer AdditionalDatanodeAnswer(const ServiceFacts& facts, const Plan& plan,
                                const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk) return RefusedBlock(facts, reply);
  // Without a replacement, Java's client fails the write.
  if (plan.response.empty())
    return Failed(
        rpc::RetriableError("No data server can join the pipeline yet. One is expected."));
  GetAdditionalDatanodeResponseProto out;
  // The token is for the stamp that the masters have issued, and never for the one a client names.
  FillWritableBlock(facts, plan, Get<ns::Block>(reply), UINT64_MAX, reply.file_id,
                    out.mutable_block());
  out.mutable_block()->clear_b();
  const bool parsed = out.MergeFromString(plan.response);
  CHECK(parsed) << "the plan has lost its pipeline";
  return Serialized(out);
}

// The answer has a token to write, so the caller must hold the lease. The command checks that, and
// names the file. Its new generation stamp stays unused.
void PlanGetAdditionalDatanode(const ServiceFacts& facts,
                               const GetAdditionalDatanodeRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan) || !IsKnownBlock(facts, in.blk(), plan)) return;
  if (!IsPipelineSize(in.existings_size(), plan)) return;
  GetAdditionalDatanodeResponseProto out;
  *out.mutable_block()->mutable_b() = in.blk();
  if (AddPipeline(facts, facts.now - plan->history.held, in, out.mutable_block())) {
    // Java's client waits 120 s for an answer.
    plan->provisional = plan->history.held < 100 * kSecond;
  } else {
    plan->response = out.SerializePartialAsString();
  }
  Mutate(plan,
         ns::UpdateBlockForPipeline{.block = BlockOf(in.blk()), .client_name = in.clientname()},
         AdditionalDatanodeAnswer);
  plan->answers_refusals = true;
}

// Returns the file that a block token names, or 0.
ns::InodeId FileOfToken(const std::string& identifier) {
  const auto token = blocks::DecodeBlockToken(rpc::ReadLocation(identifier));
  return token.has_value() ? token->file_id : 0;
}

// What a client saw is only a hint. A data server checks the object.
void PlanReportBadBlocks(const ServiceFacts& facts, const ReportBadBlocksRequestProto& in,
                         Plan* plan) {
  constexpr size_t kMaxReportedBlocks = 16;  // a reader reports one, or a few
  SuspectBlocks out;
  for (const LocatedBlockProto& block : in.blocks()) {
    if (out.suspects.size() == kMaxReportedBlocks) break;
    if (block.b().poolid() != facts.block_pool_id) continue;
    out.suspects.push_back({FileOfToken(block.blocktoken().identifier()), block.b().blockid()});
  }
  plan->action = std::move(out);
}

// ---- Leases ----

void PlanRenewLease(const ServiceFacts&, const RenewLeaseRequestProto& in, Plan* plan) {
  if (in.namespaces_size() > 0) {
    std::string all;
    for (const std::string& name : in.namespaces()) all += Concat(all.empty() ? "" : ", ", name);
    return Refuse(plan, rpc::IoError(Concat("namespaces([", all, "]) should be null or empty")));
  }
  plan->action = RenewLease{.holders = {in.clientname()}};
  plan->answer = EmptyAnswer<RenewLeaseResponseProto>;
}

void PlanRecoverLease(const ServiceFacts&, const RecoverLeaseRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan, ns::RecoverLease{.path = in.src(), .client_name = in.clientname()},
         TruthAnswer<RecoverLeaseResponseProto>);
}

constexpr MethodEntry kWritingCalls[] = {
    {"create", Support::kServed, Category::kWrite, "", Planned<PlanCreate>},
    {"append", Support::kServed, Category::kWrite, "", Planned<PlanAppend>},
    {"addBlock", Support::kServed, Category::kWrite, "", Planned<PlanAddBlock>},
    {"getAdditionalDatanode", Support::kServed, Category::kWrite, "",
     Planned<PlanGetAdditionalDatanode>},
    {"abandonBlock", Support::kServed, Category::kWrite, "", Planned<PlanAbandonBlock>},
    {"fsync", Support::kServed, Category::kWrite, "", Planned<PlanFsync>},
    {"complete", Support::kServed, Category::kWrite, "", Planned<PlanComplete>},
    {"updateBlockForPipeline", Support::kServed, Category::kWrite, "",
     Planned<PlanUpdateBlockForPipeline>},
    {"updatePipeline", Support::kServed, Category::kWrite, "", Planned<PlanUpdatePipeline>},
    {"reportBadBlocks", Support::kServed, Category::kWrite, "", Planned<PlanReportBadBlocks>},
    {"renewLease", Support::kServed, Category::kWrite, "", Planned<PlanRenewLease>},
    {"recoverLease", Support::kServed, Category::kWrite, "", Planned<PlanRecoverLease>},
};

}  // namespace

std::span<const MethodEntry> WritingCalls() { return kWritingCalls; }

}  // namespace jfs::protocol
