// Calls about the storage of blocks: storage policies, erasure coding, caching.
// Here every file is replicated, and in no cache pool. Calls that want something
// else get the answers of an HDFS where that is switched off.

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "net/hdfs/storage_policies.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

constexpr uint8_t kReadAccess = 4;
constexpr uint8_t kWriteAccess = 2;

// ---- Storage policies ----

void FillPolicy(const net::StoragePolicyInfo& in, BlockStoragePolicyProto* out) {
  out->set_policyid(in.id);
  out->set_name(in.name);
  const auto fill = [](const std::vector<std::string>& names, StorageTypesProto* to) {
    for (const std::string& name : names) {
      StorageTypeProto type = DISK;
      CHECK(StorageTypeProto_Parse(name, &type)) << name;
      to->add_storagetypes(type);
    }
  };
  fill(in.types, out->mutable_creationpolicy());
  if (!in.creation_fallbacks.empty())
    fill(in.creation_fallbacks, out->mutable_creationfallbackpolicy());
  if (!in.replication_fallbacks.empty())
    fill(in.replication_fallbacks, out->mutable_replicationfallbackpolicy());
}

void PlanSetStoragePolicy(const ServiceFacts&, const SetStoragePolicyRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  if (const std::optional<ns::StoragePolicy> policy = PolicyNamed(in.policyname(), plan)) {
    Mutate(plan, ns::SetStoragePolicy{in.src(), *policy},
           EmptyAnswer<SetStoragePolicyResponseProto>);
  }
}

void PlanUnsetStoragePolicy(const ServiceFacts&, const UnsetStoragePolicyRequestProto& in,
                            Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan, ns::SetStoragePolicy{in.src()}, EmptyAnswer<UnsetStoragePolicyResponseProto>);
}

void PlanSatisfyStoragePolicy(const ServiceFacts&, const SatisfyStoragePolicyRequestProto&,
                              Plan* plan) {
  Refuse(plan,
         {.exception_class = "org.apache.hadoop.hdfs.server.namenode.UnsupportedActionException",
          .message = "There is no storage policy satisfier. Use 'nameraft cache load' or 'nameraft "
                     "cache evict'."});
}

// Returns what the refusal names, in most cases a path.
std::string FirstArgument(const ns::Reply& reply) {
  return reply.arguments.empty() ? std::string() : reply.arguments.front();
}

Answer StoragePolicyAnswer(const ServiceFacts& facts, const Plan&,
                           const std::vector<ns::Reply>& replies) {
  const ns::Reply& reply = replies[0];
  if (reply.code == ns::Code::kFileNotFound) {
    return Failed(
        rpc::NotFoundError(Concat("File/Directory does not exist: ", FirstArgument(reply))));
  }
  if (reply.code != ns::Code::kOk) return Failed(ErrorOf(reply));
  if (replies[1].code != ns::Code::kOk) return Failed(ErrorOf(replies[1]));
  GetStoragePolicyResponseProto out;
  const ns::StoragePolicy policy = Get<ns::FileStatus>(reply).policy;
  FillPolicy(net::ShownStoragePolicy(
                 policy == ns::StoragePolicy::kNone ? facts.options.default_policy : policy),
             out.mutable_storagepolicy());
  return Serialized(out);
}

void PlanGetStoragePolicy(const ServiceFacts&, const GetStoragePolicyRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  constexpr uint8_t kReadAccess = 4;
  plan->action =
      Reads{{ns::GetFileInfo{.path = in.path(), .wanted = ns::GetFileInfo::Wanted::kInode},
             ns::CheckAccess{.path = in.path(), .access = kReadAccess}}};
  plan->answer_all = StoragePolicyAnswer;
}

Answer StoragePoliciesAnswer(const ServiceFacts&, const Plan&, const LocalState&) {
  GetStoragePoliciesResponseProto out;
  for (const net::StoragePolicyInfo& policy : net::StoragePolicies())
    FillPolicy(policy, out.add_policies());
  return Serialized(out);
}

void PlanGetStoragePolicies(const ServiceFacts&, const GetStoragePoliciesRequestProto&,
                            Plan* plan) {
  AnswerWith(plan, StoragePoliciesAnswer);
}

// ---- Erasure coding ----

// Reads what HDFS checks before it changes the policy of a directory.
void AskForWritableDirectory(const std::string& path, decltype(Plan::answer_all) answer,
                             Plan* plan) {
  plan->subject = path;
  plan->action =
      Reads{{ns::CheckAccess{.path = path, .access = kWriteAccess}, ns::GetFileInfo{.path = path}}};
  plan->answer_all = answer;
}

// Returns the error that the replies to these reads amount to, if any. `for_file` begins the
// message if the path is a file.
std::optional<rpc::IpcError> CheckWritableDirectory(const ServiceFacts& facts, const Plan& plan,
                                                    const std::vector<ns::Reply>& replies,
                                                    std::string_view for_file) {
  for (const ns::Reply& reply : replies) {
    if (reply.code == ns::Code::kAccessTargetNotFound || IsAbsent(reply)) {
      return rpc::NotFoundError(Concat("Path not found: ", plan.subject));
    }
    if (reply.code != ns::Code::kOk) return ErrorOf(facts, reply);
  }
  if (Get<ns::FileStatus>(replies[1]).type != ns::FileType::kFile) return std::nullopt;
  return rpc::IoError(Concat(for_file, plan.subject));
}

Answer SetCodingAnswer(const ServiceFacts& facts, const Plan& plan,
                       const std::vector<ns::Reply>& replies) {
  const auto error = CheckWritableDirectory(facts, plan, replies,
                                            "Attempt to set an erasure coding policy for a file ");
  return error.has_value() ? Failed(*error) : Serialized(SetErasureCodingPolicyResponseProto());
}

// MapReduce sets "replication" on the staging directory of every job. All directories behave so
// already, so there is nothing to store.
void PlanSetErasureCodingPolicy(const ServiceFacts&, const SetErasureCodingPolicyRequestProto& in,
                                Plan* plan) {
  constexpr std::string_view kHdfsDefault = "RS-6-3-1024k";
  const std::string_view policy = in.ecpolicyname().empty() ? kHdfsDefault : in.ecpolicyname();
  if (!IsReplicationPolicy(policy)) return Refuse(plan, NoCodingPolicyError(policy));
  if (ArePaths({in.src()}, plan)) AskForWritableDirectory(in.src(), SetCodingAnswer, plan);
}

Answer UnsetCodingAnswer(const ServiceFacts& facts, const Plan& plan,
                         const std::vector<ns::Reply>& replies) {
  const auto error = CheckWritableDirectory(facts, plan, replies,
                                            "Cannot unset an erasure coding policy on a file ");
  if (error.has_value()) return Failed(*error);
  return Failed({.exception_class = "org.apache.hadoop.hdfs.protocol.NoECPolicySetException",
                 .message = Concat("No erasure coding policy explicitly set on ", plan.subject)});
}

void PlanUnsetErasureCodingPolicy(const ServiceFacts&,
                                  const UnsetErasureCodingPolicyRequestProto& in, Plan* plan) {
  if (ArePaths({in.src()}, plan)) AskForWritableDirectory(in.src(), UnsetCodingAnswer, plan);
}

// A caller that may not read the path gets the error of checkAccess. For a missing path, the error
// has the path as it was sent. HDFS treats "/.reserved" and names ".snapshot" as existing.
Answer CodingPolicyAnswer(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  if (reply.code == ns::Code::kAccessTargetNotFound) {
    if (plan.subject == "/.reserved" || FirstArgument(reply).ends_with("/.snapshot")) {
      return Serialized(GetErasureCodingPolicyResponseProto());
    }
    return Failed(rpc::NotFoundError(Concat("Path not found: ", plan.subject)));
  }
  if (reply.code != ns::Code::kOk) return Failed(ErrorOf(facts, reply));
  return Serialized(GetErasureCodingPolicyResponseProto());
}

void PlanGetErasureCodingPolicy(const ServiceFacts&, const GetErasureCodingPolicyRequestProto& in,
                                Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  plan->subject = in.src();
  Ask(plan, ns::CheckAccess{.path = in.src(), .access = kReadAccess}, CodingPolicyAnswer);
  plan->answers_refusals = true;
}

void PlanGetErasureCodingPolicies(const ServiceFacts&, const GetErasureCodingPoliciesRequestProto&,
                                  Plan* plan) {
  AnswerWith(plan, EmptyLocally<GetErasureCodingPoliciesResponseProto>);
}
void PlanGetErasureCodingCodecs(const ServiceFacts&, const GetErasureCodingCodecsRequestProto&,
                                Plan* plan) {
  AnswerWith(plan, EmptyLocally<GetErasureCodingCodecsResponseProto>);
}

// Plans the calls that enable, disable or remove a policy.
template <typename Request>
void PlanNamedPolicy(const ServiceFacts&, const Request& in, Plan* plan) {
  if (!AreNames({in.ecpolicyname()}, plan)) return;
  Refuse(plan, rpc::IllegalArgumentError(
                   Concat("The policy name ", in.ecpolicyname(), " does not exist")));
}

void PlanAddErasureCodingPolicies(const ServiceFacts&, const AddErasureCodingPoliciesRequestProto&,
                                  Plan* plan) {
  Refuse(plan, rpc::UnsupportedError("Erasure coding is not supported: no policy can be added."));
}

Answer CodingTopologyAnswer(const ServiceFacts&, const Plan&, const LocalState&) {
  GetECTopologyResultForPoliciesResponseProto out;
  out.mutable_response()->set_issupported(true);
  out.mutable_response()->set_resultmessage("No erasure coding policy is given.");
  return Serialized(out);
}

void PlanGetCodingTopology(const ServiceFacts&,
                           const GetECTopologyResultForPoliciesRequestProto& in, Plan* plan) {
  if (in.policies_size() > 0) return Refuse(plan, NoCodingPolicyError(in.policies(0)));
  AnswerWith(plan, CodingTopologyAnswer);
}

// ---- Centralized cache management ----

// Answers the calls that list something in pages: there is nothing.
template <typename Response>
Answer EmptyPage(const ServiceFacts&, const Plan&, const LocalState&) {
  Response out;
  out.set_hasmore(false);
  return Serialized(out);
}
template <typename Request, typename Response>
void PlanEmptyPage(const ServiceFacts&, const Request&, Plan* plan) {
  AnswerWith(plan, EmptyPage<Response>);
}

rpc::IpcError InvalidRequest(std::string message) {
  return {.exception_class = "org.apache.hadoop.fs.InvalidRequestException",
          .message = std::move(message)};
}

void PlanAddCacheDirective(const ServiceFacts&, const AddCacheDirectiveRequestProto& in,
                           Plan* plan) {
  if (!AreNames({in.info().pool()}, plan)) return;
  Refuse(plan,
         InvalidRequest(in.info().pool().empty() ? std::string("No pool specified.")
                                                 : Concat("Unknown pool ", in.info().pool())));
}

rpc::IpcError NoDirective(int64_t id) {
  return InvalidRequest(id <= 0 ? std::string("Invalid negative ID.")
                                : Concat("No directive with ID ", id, " found."));
}

void PlanModifyCacheDirective(const ServiceFacts&, const ModifyCacheDirectiveRequestProto& in,
                              Plan* plan) {
  if (!in.info().has_id()) return Refuse(plan, InvalidRequest("Must supply an ID."));
  Refuse(plan, NoDirective(in.info().id()));
}
void PlanRemoveCacheDirective(const ServiceFacts&, const RemoveCacheDirectiveRequestProto& in,
                              Plan* plan) {
  Refuse(plan, NoDirective(in.id()));
}

void PlanAddCachePool(const ServiceFacts&, const AddCachePoolRequestProto&, Plan* plan) {
  Refuse(plan, rpc::UnsupportedError("Caching is not supported: no cache pool can be made."));
}

constexpr char kNoPoolName[] = "invalid empty cache pool name";

void PlanModifyCachePool(const ServiceFacts&, const ModifyCachePoolRequestProto& in, Plan* plan) {
  const std::string& name = in.info().poolname();
  if (!AreNames({name}, plan)) return;
  Refuse(plan, name.empty() ? rpc::IoError(kNoPoolName)
                            : InvalidRequest(Concat("Cache pool ", name, " does not exist.")));
}
void PlanRemoveCachePool(const ServiceFacts&, const RemoveCachePoolRequestProto& in, Plan* plan) {
  if (!AreNames({in.poolname()}, plan)) return;
  Refuse(plan,
         in.poolname().empty()
             ? rpc::IoError(kNoPoolName)
             : InvalidRequest(Concat("Cannot remove non-existent cache pool ", in.poolname())));
}

constexpr MethodEntry kStorageFeatureCalls[] = {
    {"setStoragePolicy", kServed, kWrite, "", Planned<PlanSetStoragePolicy>},
    {"unsetStoragePolicy", kServed, kWrite, "", Planned<PlanUnsetStoragePolicy>},
    {"satisfyStoragePolicy", kFeatureOff, kWrite, "", Planned<PlanSatisfyStoragePolicy>},
    {"getStoragePolicy", kServed, kRead, "", Planned<PlanGetStoragePolicy>},
    {"getStoragePolicies", kServed, kRead, "", Planned<PlanGetStoragePolicies>},

    {"setErasureCodingPolicy", kFeatureOff, kWrite, "", Planned<PlanSetErasureCodingPolicy>},
    {"unsetErasureCodingPolicy", kFeatureOff, kWrite, "", Planned<PlanUnsetErasureCodingPolicy>},
    {"getErasureCodingPolicy", kFeatureOff, kRead, "", Planned<PlanGetErasureCodingPolicy>},
    {"getErasureCodingPolicies", kFeatureOff, kRead, "", Planned<PlanGetErasureCodingPolicies>},
    {"getErasureCodingCodecs", kFeatureOff, kRead, "", Planned<PlanGetErasureCodingCodecs>},
    {"addErasureCodingPolicies", kRefused, kWrite, "addErasureCodingPolicies",
     Planned<PlanAddErasureCodingPolicies>},
    {"removeErasureCodingPolicy", kFeatureOff, kWrite, "removeErasureCodingPolicy",
     Planned<PlanNamedPolicy<RemoveErasureCodingPolicyRequestProto>>},
    {"enableErasureCodingPolicy", kFeatureOff, kWrite, "enableErasureCodingPolicy",
     Planned<PlanNamedPolicy<EnableErasureCodingPolicyRequestProto>>},
    {"disableErasureCodingPolicy", kFeatureOff, kWrite, "disableErasureCodingPolicy",
     Planned<PlanNamedPolicy<DisableErasureCodingPolicyRequestProto>>},
    {"getECTopologyResultForPolicies", kFeatureOff, kUnchecked, "getECTopologyResultForPolicies",
     Planned<PlanGetCodingTopology>},

    {"addCacheDirective", kFeatureOff, kWrite, "", Planned<PlanAddCacheDirective>},
    {"modifyCacheDirective", kFeatureOff, kWrite, "", Planned<PlanModifyCacheDirective>},
    {"removeCacheDirective", kFeatureOff, kWrite, "", Planned<PlanRemoveCacheDirective>},
    {"listCacheDirectives", kFeatureOff, kRead, "",
     Planned<PlanEmptyPage<ListCacheDirectivesRequestProto, ListCacheDirectivesResponseProto>>},
    {"addCachePool", kRefused, kWrite, "addCachePool", Planned<PlanAddCachePool>},
    {"modifyCachePool", kFeatureOff, kWrite, "modifyCachePool", Planned<PlanModifyCachePool>},
    {"removeCachePool", kFeatureOff, kWrite, "removeCachePool", Planned<PlanRemoveCachePool>},
    {"listCachePools", kFeatureOff, kRead, "",
     Planned<PlanEmptyPage<ListCachePoolsRequestProto, ListCachePoolsResponseProto>>},
};

}  // namespace

std::optional<ns::StoragePolicy> PolicyNamed(const std::string& name, Plan* plan) {
  if (!AreNames({name}, plan)) return std::nullopt;
  const net::StoragePolicyInfo* const policy = net::FindStoragePolicy(name);
  if (policy == nullptr) {
    Refuse(plan,
           rpc::IllegalArgumentError(Concat("Cannot find a block policy with the name ", name)));
  } else if (policy->name == "LAZY_PERSIST") {
    Refuse(plan, rpc::UnsupportedError("Storage policy LAZY_PERSIST is not supported: data servers "
                                       "keep no blocks in memory."));
  } else {
    return static_cast<ns::StoragePolicy>(policy->id);
  }
  return std::nullopt;
}

bool IsReplicationPolicy(std::string_view policy) {
  return absl::EqualsIgnoreCase(ToAbsl(policy), "replication");
}

std::span<const MethodEntry> StorageFeatureCalls() { return kStorageFeatureCalls; }

}  // namespace jfs::protocol
