// Calls that read the tree.

#include <algorithm>
#include <iterator>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

template <typename Response>
Answer StatusAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  Response out;
  if (!IsAbsent(reply)) FillStatus(Get<ns::FileStatus>(reply), out.mutable_fs());
  return Serialized(out);
}

void PlanGetFileInfo(const ServiceFacts&, const GetFileInfoRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Ask(plan, ns::GetFileInfo{.path = in.src()}, StatusAnswer<GetFileInfoResponseProto>);
}

// There are no symbolic links, so this call is the same as getFileInfo.
void PlanGetFileLinkInfo(const ServiceFacts&, const GetFileLinkInfoRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Ask(plan, ns::GetFileInfo{.path = in.src()}, StatusAnswer<GetFileLinkInfoResponseProto>);
}

// Java cannot open a file whose open block has no location, and does not ask again. A NameNode that
// has just started also makes it retry.
bool AwaitsPipeline(const ServiceFacts& facts, const ns::Reply& reply,
                    const LocatedBlocksProto& located) {
  return !reply.server.empty() && located.lastblock().locs().empty() &&
         !facts.block_manager.servers().settled();
}

Answer PipelineNotReported() {
  return Failed(rpc::RetriableError(
      "This master has just started, and the servers of the file's open block have not reported."));
}

template <bool kMayRead>
Answer LocatedStatusAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  GetLocatedFileInfoResponseProto out;
  if (!IsAbsent(reply)) {
    const auto& in = Get<ns::LocatedStatus>(reply);
    FillStatus(in.status, out.mutable_fs());
    if (in.locations.has_value()) {
      FillLocations(facts, plan, *in.locations, reply.server,
                    out.mutable_fs()->mutable_locations());
      if (kMayRead) GrantReads(facts, out.mutable_fs()->mutable_locations());
    }
  }
  if (AwaitsPipeline(facts, reply, out.fs().locations())) return PipelineNotReported();
  return Serialized(out);
}

// The second reply says whether the caller may read a file, and which one.
Answer ReadableStatusAnswer(const ServiceFacts& facts, const Plan& plan,
                            const std::vector<ns::Reply>& replies) {
  if (replies[0].code != ns::Code::kOk) return Failed(ErrorOf(facts, replies[0]));
  const auto* const found = std::get_if<ns::LocatedStatus>(&replies[0].value);
  const auto* const readable = std::get_if<ns::BlockLocations>(&replies[1].value);
  const bool may_read = found && readable && found->status.id == readable->file_id;
  return (may_read ? LocatedStatusAnswer<true> : LocatedStatusAnswer<false>)(facts, plan,
                                                                             replies[0]);
}

void PlanGetLocatedFileInfo(const ServiceFacts& facts, const GetLocatedFileInfoRequestProto& in,
                            Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  const ns::GetLocatedFileInfo query{.path = in.src()};
  if (!facts.security.has_value() || !in.needblocktoken()) {
    return Ask(plan, query, LocatedStatusAnswer<false>);
  }
  // To see a file is not enough to read it.
  plan->action = Reads{{query, ns::GetBlockLocations{.path = in.src(), .length = 0}}};
  plan->answer_all = ReadableStatusAnswer;
}

uint32_t Remaining(const ns::Listing& listing) {
  return static_cast<uint32_t>(std::min<uint64_t>(listing.remaining, INT32_MAX));
}

Answer ListingAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  GetListingResponseProto out;
  if (!IsAbsent(reply)) {
    const auto& listing = Get<ns::Listing>(reply);
    FillListing(facts, plan, listing, out.mutable_dirlist()->mutable_partiallisting());
    out.mutable_dirlist()->set_remainingentries(Remaining(listing));
  }
  return Serialized(out);
}

void PlanGetListing(const ServiceFacts& facts, const GetListingRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  // The starting point can be any string of bytes. A name like that need not exist.
  Ask(plan,
      ns::GetListing{.path = in.src(),
                     .start_after = in.startafter(),
                     .limit = facts.options.listing_limit,
                     .need_locations = in.needlocation()},
      ListingAnswer);
}

// ---- getBatchedListing ----

// Limit for one answer. The client asks again for the rest.
constexpr size_t kPathsAtOnce = 10;

// A cursor is valid only for the paths with which it was given. This checksum identifies them.
uint32_t PathsChecksum(const GetBatchedListingRequestProto& in) {
  std::string all;
  for (const std::string& path : in.paths()) all += Concat(path.size(), ":", path);
  return Crc32c(all);
}

void FillException(const rpc::IpcError& error, RemoteExceptionProto* out) {
  out->set_classname(error.exception_class);
  out->set_message(error.message);
}

// The `subjects` of the plan are the paths.
Answer BatchedListingAnswer(const ServiceFacts& facts, const Plan& plan,
                            const std::vector<ns::Reply>& replies) {
  GetBatchedListingResponseProto out;
  BatchedListingKeyProto next;
  next.set_checksum(plan.subjects_checksum);
  next.set_pathindex(static_cast<uint32_t>(plan.first_subject + replies.size()));
  next.set_startafter("");
  size_t blocks = 0;
  for (size_t i = 0; i < replies.size(); ++i) {
    const auto index = static_cast<uint32_t>(plan.first_subject + i);
    if (blocks >= facts.options.listing_limit) {
      next.set_pathindex(index);
      break;
    }
    BatchedDirectoryListingProto* part = out.add_listings();
    part->set_parentidx(index);
    if (replies[i].code != ns::Code::kOk) {
      FillException(ErrorOf(replies[i]), part->mutable_exception());
      continue;
    }
    if (IsAbsent(replies[i])) {
      FillException(rpc::NotFoundError(Concat("Path ", plan.subjects[index], " does not exist")),
                    part->mutable_exception());
      continue;
    }
    const auto& listing = Get<ns::Listing>(replies[i]);
    FillListing(facts, plan, listing, part->mutable_partiallisting());
    for (const ns::BlockLocations& file : listing.locations) blocks += file.blocks.size();
    if (listing.remaining > 0 && !listing.entries.empty()) {
      // Continue with the rest of this directory, before the next one.
      next.set_pathindex(index);
      next.set_startafter(listing.entries.back().name);
      break;
    }
  }
  const bool more = next.pathindex() < plan.subjects.size();
  out.set_hasmore(more);
  out.set_startafter(more ? next.SerializeAsString() : std::string());
  return Serialized(out);
}

void PlanGetBatchedListing(const ServiceFacts& facts, const GetBatchedListingRequestProto& in,
                           Plan* plan) {
  if (std::cmp_greater(in.paths_size(), facts.options.batched_paths)) {
    return Refuse(plan, {.exception_class = "java.lang.IllegalArgumentException",
                         .message = Concat("Too many source paths (", in.paths_size(), " > ",
                                           facts.options.batched_paths, ")")});
  }
  for (const std::string& path : in.paths()) {
    if (!ArePaths({path}, plan)) return;
    plan->subjects.push_back(path);
  }
  BatchedListingKeyProto cursor;
  if (!in.startafter().empty()) {
    if (!cursor.ParseFromString(in.startafter()) || cursor.checksum() != PathsChecksum(in) ||
        cursor.pathindex() >= plan->subjects.size()) {
      return Refuse(plan, {.exception_class = "java.lang.IllegalArgumentException",
                           .message = "The cursor of this batched listing was given for other "
                                      "paths. Begin again without one."});
    }
  }
  plan->first_subject = cursor.pathindex();
  plan->subjects_checksum = PathsChecksum(in);
  Reads reads;
  for (size_t i = plan->first_subject; i < plan->subjects.size(); ++i) {
    if (reads.queries.size() == kPathsAtOnce) break;
    reads.queries.push_back(
        ns::GetListing{.path = plan->subjects[i],
                       .start_after = i == cursor.pathindex() ? cursor.startafter() : std::string(),
                       .limit = facts.options.listing_limit,
                       .need_locations = in.needlocation()});
  }
  plan->action = std::move(reads);
  plan->answer_all = BatchedListingAnswer;
}

// ---- Sums, blocks, rights ----

// Like HDFS, this sends nothing unless some quota is above 0.
template <typename Message>
void FillTypeQuotas(const ns::TypeQuotas& quotas, Message* out) {
  if (std::none_of(quotas.begin(), quotas.end(), [](const auto& one) { return one.second > 0; })) {
    return;
  }
  for (const StorageTypeProto type : {SSD, DISK, ARCHIVE, PROVIDED, NVDIMM}) {
    const auto quota = quotas.find(static_cast<uint8_t>(type));
    // Hadoop 2 does not know the last two types, and cannot read an answer that has them.
    if (type >= PROVIDED && quota == quotas.end()) continue;
    StorageTypeQuotaInfoProto* const info = out->mutable_typequotainfos()->add_typequotainfo();
    info->set_type(type);
    info->set_quota(static_cast<uint64_t>(quota == quotas.end() ? -1 : quota->second));
    info->set_consumed(0);
  }
}

Answer ContentSummaryAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& in = Get<ns::ContentSummary>(reply);
  GetContentSummaryResponseProto out;
  ContentSummaryProto* summary = out.mutable_summary();
  summary->set_length(in.length + in.snapshots.bytes);
  summary->set_filecount(in.files + in.snapshots.files);
  summary->set_directorycount(in.directories + in.snapshots.directories);
  summary->set_quota(static_cast<uint64_t>(in.name_quota));
  summary->set_spaceconsumed(in.space_consumed + in.snapshots.space);
  summary->set_spacequota(static_cast<uint64_t>(in.space_quota));
  FillTypeQuotas(in.type_quotas, summary);
  summary->set_snapshotlength(in.snapshots.bytes);
  summary->set_snapshotfilecount(in.snapshots.files);
  summary->set_snapshotdirectorycount(in.snapshots.directories);
  summary->set_snapshotspaceconsumed(in.snapshots.space);
  // A directory counts itself. So this is a file if there are no directories.
  summary->set_erasurecodingpolicy(in.directories == 0 ? "Replicated" : "");
  return Serialized(out);
}

void PlanGetContentSummary(const ServiceFacts&, const GetContentSummaryRequestProto& in,
                           Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  Ask(plan, ns::GetContentSummary{.path = in.path()}, ContentSummaryAnswer);
}

Answer QuotaUsageAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& in = Get<ns::QuotaUsage>(reply);
  GetQuotaUsageResponseProto out;
  out.mutable_usage()->set_fileanddirectorycount(in.names + in.snapshots.names());
  out.mutable_usage()->set_quota(static_cast<uint64_t>(in.name_quota));
  out.mutable_usage()->set_spaceconsumed(in.space_consumed + in.snapshots.space);
  out.mutable_usage()->set_spacequota(static_cast<uint64_t>(in.space_quota));
  FillTypeQuotas(in.type_quotas, out.mutable_usage());
  return Serialized(out);
}

void PlanGetQuotaUsage(const ServiceFacts&, const GetQuotaUsageRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  Ask(plan, ns::GetQuotaUsage{.path = in.path()}, QuotaUsageAnswer);
}

Answer BlockLocationsAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  GetBlockLocationsResponseProto out;
  FillLocations(facts, plan, Get<ns::BlockLocations>(reply), reply.server, out.mutable_locations());
  if (AwaitsPipeline(facts, reply, out.locations())) return PipelineNotReported();
  GrantReads(facts, out.mutable_locations());
  return Serialized(out);
}

void PlanGetBlockLocations(const ServiceFacts&, const GetBlockLocationsRequestProto& in,
                           Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  const auto negative = [&](std::string_view what) {
    Refuse(plan, {.exception_class = "java.lang.IllegalArgumentException",
                  .message = Concat("Negative ", what, " is not supported. File: ", in.src())});
  };
  if (static_cast<int64_t>(in.offset()) < 0) return negative("offset");
  if (static_cast<int64_t>(in.length()) < 0) return negative("length");
  if (in.offset() == 0) plan->range_end = in.length();
  Ask(plan, ns::GetBlockLocations{.path = in.src(), .offset = in.offset(), .length = in.length()},
      BlockLocationsAnswer);
}

Answer PreferredBlockSizeAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  GetPreferredBlockSizeResponseProto out;
  out.set_bsize(Get<ns::FileStatus>(reply).block_size);
  return Serialized(out);
}

void PlanGetPreferredBlockSize(const ServiceFacts&, const GetPreferredBlockSizeRequestProto& in,
                               Plan* plan) {
  if (!ArePaths({in.filename()}, plan)) return;
  Ask(plan, ns::GetFileInfo{.path = in.filename(), .wanted = ns::GetFileInfo::Wanted::kFile},
      PreferredBlockSizeAnswer);
}

void PlanIsFileClosed(const ServiceFacts&, const IsFileClosedRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Ask(plan, ns::IsFileClosed{.path = in.src()}, TruthAnswer<IsFileClosedResponseProto>);
}

void PlanCheckAccess(const ServiceFacts&, const CheckAccessRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  Ask(plan, ns::CheckAccess{.path = in.path(), .access = static_cast<uint8_t>(in.mode())},
      EmptyAnswer<CheckAccessResponseProto>);
}

Answer LinkTargetAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  if (IsAbsent(reply))
    return Failed(rpc::NotFoundError(Concat("File does not exist: ", plan.subject)));
  return Failed(rpc::IoError(Concat("Path ", plan.subject, " is not a symbolic link")));
}

void PlanGetLinkTarget(const ServiceFacts&, const GetLinkTargetRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  plan->subject = in.path();
  Ask(plan, ns::GetFileInfo{.path = in.path()}, LinkTargetAnswer);
}

constexpr MethodEntry kReadingCalls[] = {
    {"getFileInfo", Support::kServed, Category::kRead, "", Planned<PlanGetFileInfo>},
    {"getFileLinkInfo", Support::kServed, Category::kRead, "", Planned<PlanGetFileLinkInfo>},
    {"getLocatedFileInfo", Support::kServed, Category::kRead, "", Planned<PlanGetLocatedFileInfo>},
    {"getListing", Support::kServed, Category::kRead, "", Planned<PlanGetListing>},
    {"getBatchedListing", Support::kServed, Category::kRead, "", Planned<PlanGetBatchedListing>},
    {"getContentSummary", Support::kServed, Category::kRead, "", Planned<PlanGetContentSummary>},
    {"getQuotaUsage", Support::kServed, Category::kRead, "", Planned<PlanGetQuotaUsage>},
    {"getBlockLocations", Support::kServed, Category::kRead, "", Planned<PlanGetBlockLocations>},
    {"getPreferredBlockSize", Support::kServed, Category::kRead, "",
     Planned<PlanGetPreferredBlockSize>},
    {"isFileClosed", Support::kServed, Category::kRead, "", Planned<PlanIsFileClosed>},
    {"checkAccess", Support::kServed, Category::kRead, "", Planned<PlanCheckAccess>},
    {"getLinkTarget", Support::kFeatureOff, Category::kRead, "", Planned<PlanGetLinkTarget>},

};

}  // namespace

std::span<const MethodEntry> ReadingCalls() { return kReadingCalls; }

}  // namespace jfs::protocol
