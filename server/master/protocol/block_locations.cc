// Blocks in answers: who has them, and what data servers must know about them.

#include "core/base/concat.h"
#include "core/block_manager/file_locator.h"
#include "core/blocks/block_token.h"
#include "core/blocks/pipeline.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

void FillBlock(const ServiceFacts& facts, const ns::Block& in, uint64_t offset,
               const blocks::BlockToken& token, LocatedBlockProto* out) {
  out->mutable_b()->set_poolid(facts.block_pool_id);
  out->mutable_b()->set_blockid(in.id);
  out->mutable_b()->set_generationstamp(in.generation_stamp);
  out->mutable_b()->set_numbytes(in.bytes);
  out->set_offset(offset);
  out->set_corrupt(false);
  out->mutable_blocktoken()->set_identifier(blocks::EncodeBlockToken(token));
  out->mutable_blocktoken()->set_password("");
  out->mutable_blocktoken()->set_kind("");
  out->mutable_blocktoken()->set_service("");
}

}  // namespace

std::string StorageIdOf(std::string_view server) {
  return Concat(blocks::kStorageIdPrefix, server);
}

void FillServer(const blocks::DataServerInfo& in, DatanodeInfoProto* out) {
  DatanodeIDProto* id = out->mutable_id();
  id->set_ipaddr(in.address);
  id->set_hostname(in.host_name);
  id->set_datanodeuuid(in.id);
  id->set_xferport(in.data_port);
  id->set_infoport(in.http_port);
  id->set_ipcport(in.ipc_port);
  id->set_infosecureport(in.https ? in.http_port : 0);
  out->set_capacity(in.capacity);
  out->set_dfsused(in.used);
  out->set_remaining(in.remaining);
  out->set_blockpoolused(in.used);
  out->set_lastupdate(in.reported.value);
  out->set_location(in.rack);
  out->set_adminstate(static_cast<DatanodeInfoProto::AdminState>(in.admin_state));
}

blocks::NetworkPlace PlaceOfCaller(const ServiceFacts& facts, const Plan& plan) {
  return {plan.caller_address, facts.find_rack(plan.caller_address, "")};
}

void FillWritableBlock(const ServiceFacts& facts, const Plan& plan, const ns::Block& in,
                       uint64_t offset, ns::InodeId file, LocatedBlockProto* out) {
  FillBlock(facts, in, offset, facts.block_manager.MakeToken(plan.ns, file, in, /*open=*/true),
            out);
  GrantAccess(facts, in.id, /*writes=*/true, out->mutable_blocktoken());
}

void AddLocation(const blocks::DataServerInfo& server, LocatedBlockProto* out) {
  FillServer(server, out->add_locs());
  out->add_storagetypes(DISK);
  out->add_storageids(StorageIdOf(server.id));
}

void FillLocations(const ServiceFacts& facts, const Plan& plan, const ns::BlockLocations& in,
                   std::optional<std::string_view> writer, LocatedBlocksProto* out) {
  // Any server can read a stored block, so readers get several whatever the replication. But tools
  // such as `-setrep -w` count the locations. Unlike Java's readers, they ask for the exact length.
  const bool counts = in.replication > 0 && plan.range_end == in.file_length;
  const blocks::LocatedFile file =
      blocks::LocateFile(facts.block_manager, plan.ns, in, writer, PlaceOfCaller(facts, plan),
                         counts ? in.replication : blocks::BlockManager::kReaders);
  const auto fill = [&](const blocks::LocatedBlock& located, LocatedBlockProto* to) {
    FillBlock(facts, located.block, located.offset, located.token, to);
    for (const blocks::DataServerInfo* server : located.servers) AddLocation(*server, to);
  };
  for (const blocks::LocatedBlock& located : file.blocks) fill(located, out->add_blocks());
  if (file.last.has_value()) fill(*file.last, out->mutable_lastblock());
  out->set_filelength(file.length);
  if (!in.encryption.empty()) out->set_fileencryptioninfo(in.encryption);
  out->set_underconstruction(in.under_construction);
  out->set_islastblockcomplete(file.last_complete);
}

void GrantAccess(const ServiceFacts& facts, uint64_t block, bool writes,
                 ::hadoop::common::TokenProto* token) {
  if (!facts.security.has_value()) return;
  const rpc::BlockKey& key = facts.security->block_keys.signer();
  token->set_identifier(
      rpc::EncodeBlockAccess({key.id, block, writes, token->identifier()}, key.expires));
  token->set_password(rpc::SignBlockAccess(key.secret, token->identifier()));
  token->set_kind(rpc::kBlockTokenKind);
}

void GrantReads(const ServiceFacts& facts, LocatedBlocksProto* blocks) {
  const auto grant = [&](LocatedBlockProto* block) {
    GrantAccess(facts, block->b().blockid(), /*writes=*/false, block->mutable_blocktoken());
  };
  for (LocatedBlockProto& block : *blocks->mutable_blocks()) grant(&block);
  if (blocks->has_lastblock()) grant(blocks->mutable_lastblock());
}

void FillListing(const ServiceFacts& facts, const Plan& plan, const ns::Listing& in,
                 google::protobuf::RepeatedPtrField<HdfsFileStatusProto>* out) {
  for (size_t i = 0; i < in.entries.size(); ++i) {
    HdfsFileStatusProto* status = out->Add();
    FillStatus(in.entries[i], status);
    if (i < in.locations.size() && in.entries[i].type == ns::FileType::kFile) {
      // A listing does not say who writes a file. Clients ask again before they read it.
      FillLocations(facts, plan, in.locations[i], std::nullopt, status->mutable_locations());
    }
  }
}

}  // namespace jfs::protocol
