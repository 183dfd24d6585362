// The other protocols that clients speak on the same port.

#include <iterator>

#include "net/hdfs/proto/ha_service.pb.h"
#include "net/hdfs/proto/namenode.pb.h"
#include "net/hdfs/proto/user_mappings.pb.h"
#include "net/hdfs/rpc/protocol_signature.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::common;  // NOLINT: many message names of one package
using ::hadoop::hdfs::NamespaceInfoProto;
using ::hadoop::hdfs::VersionRequestProto;
using ::hadoop::hdfs::VersionResponseProto;

// ---- HAServiceProtocol ----

Answer ServiceStatusAnswer(const ServiceFacts&, const Plan&, const LocalState& state) {
  GetServiceStatusResponseProto out;
  out.set_state(state.role == LocalState::Role::kLeader     ? ACTIVE
                : state.role == LocalState::Role::kFollower ? STANDBY
                : state.role == LocalState::Role::kObserver ? ::hadoop::common::OBSERVER
                                                            : INITIALIZING);
  out.set_readytobecomeactive(state.role != LocalState::Role::kStarting);
  if (state.role == LocalState::Role::kStarting) out.set_notreadyreason("The master is starting.");
  return Serialized(out);
}

void PlanGetServiceStatus(const ServiceFacts&, const GetServiceStatusRequestProto&, Plan* plan) {
  AnswerWith(plan, ServiceStatusAnswer);
}

void PlanMonitorHealth(const ServiceFacts&, const MonitorHealthRequestProto&, Plan* plan) {
  AnswerWith(plan, EmptyLocally<MonitorHealthResponseProto>);
}

// Refuses the three calls that would make a master active or standby.
template <typename Request>
void PlanTransition(const ServiceFacts&, const Request&, Plan* plan) {
  Refuse(plan,
         rpc::AccessError("Manual HA control for this NameNode is disallowed, because automatic "
                          "HA is enabled. The masters elect their leader; nameraft master transfer "
                          "hands leadership over."));
}

constexpr MethodEntry kHaCalls[] = {
    {"getServiceStatus", Support::kServed, Category::kUnchecked, "", Planned<PlanGetServiceStatus>},
    {"monitorHealth", Support::kServed, Category::kUnchecked, "monitorHealth",
     Planned<PlanMonitorHealth>},
    {"transitionToActive", Support::kRefused, Category::kUnchecked, "transitionToActive",
     Planned<PlanTransition<TransitionToActiveRequestProto>>},
    {"transitionToStandby", Support::kRefused, Category::kUnchecked, "transitionToStandby",
     Planned<PlanTransition<TransitionToStandbyRequestProto>>},
    {"transitionToObserver", Support::kRefused, Category::kUnchecked, "transitionToObserver",
     Planned<PlanTransition<TransitionToObserverRequestProto>>},
};

// ---- NamenodeProtocol ----

Answer VersionAnswer(const ServiceFacts& facts, const Plan& plan, const LocalState&) {
  VersionResponseProto out;
  NamespaceInfoProto* info = out.mutable_info();
  info->set_buildversion(facts.software_version);
  info->set_unused(0);
  info->set_blockpoolid(facts.block_pool_id);
  info->mutable_storageinfo()->set_layoutversion(static_cast<uint32_t>(-67));  // Hadoop 3.5's
  info->mutable_storageinfo()->set_namespceid(plan.ns);
  info->mutable_storageinfo()->set_clusterid(facts.cluster_id);
  info->mutable_storageinfo()->set_ctime(0);
  info->set_softwareversion(facts.software_version);
  return Serialized(out);
}

void PlanVersionRequest(const ServiceFacts&, const VersionRequestProto&, Plan* plan) {
  AnswerWith(plan, VersionAnswer);
}

// The first call of a SecondaryNameNode's checkpoint. Its request has no fields.
void PlanRollEditLog(const ServiceFacts&, const VersionRequestProto&, Plan* plan) {
  Refuse(plan, rpc::UnsupportedError(
                   "The masters take their own checkpoints, and need no SecondaryNameNode."));
}

constexpr MethodEntry kNamenodeCalls[] = {
    {"rollEditLog", Support::kRefused, Category::kUnchecked, "rollEditLog",
     Planned<PlanRollEditLog>},
    {"versionRequest", Support::kServed, Category::kUnchecked, "", Planned<PlanVersionRequest>},
};

// ---- Users and their groups ----

void PlanGetGroupsForUser(const ServiceFacts&, const GetGroupsForUserRequestProto& in, Plan* plan) {
  if (!AreNames({in.user()}, plan)) return;
  plan->action = GroupsOf{in.user()};
}

constexpr MethodEntry kGetUserMappingsCalls[] = {
    {"getGroupsForUser", Support::kServed, Category::kUnchecked, "", Planned<PlanGetGroupsForUser>},
};

void PlanRefreshGroups(const ServiceFacts&, const RefreshUserToGroupsMappingsRequestProto&,
                       Plan* plan) {
  plan->action = RefreshGroups{};
}

// Also for refreshServiceAcl. The messages of both calls have no fields.
void PlanRefreshPolicy(const ServiceFacts&, const RefreshSuperUserGroupsConfigurationRequestProto&,
                       Plan* plan) {
  plan->action = RefreshPolicy{};
}

constexpr MethodEntry kRefreshUserMappingsCalls[] = {
    {"refreshUserToGroupsMappings", Support::kServed, Category::kUnchecked,
     "refreshUserToGroupsMappings", Planned<PlanRefreshGroups>},
    {"refreshSuperUserGroupsConfiguration", Support::kServed, Category::kUnchecked,
     "refreshSuperUserGroupsConfiguration", Planned<PlanRefreshPolicy>},
};

// These requests have no fields either.
void PlanReconfigure(const ServiceFacts&, const VersionRequestProto&, Plan* plan) {
  plan->action = Reconfigure{};
}

constexpr MethodEntry kReconfigurationCalls[] = {
    {"startReconfiguration", Support::kServed, Category::kUnchecked, "startReconfiguration",
     Planned<PlanReconfigure>},
    {"getReconfigurationStatus", Support::kServed, Category::kUnchecked, "getReconfigurationStatus",
     Planned<PlanReconfigure>},
    {"listReconfigurableProperties", Support::kServed, Category::kUnchecked,
     "listReconfigurableProperties", Planned<PlanReconfigure>},
};

// The fair queue has no settings to refresh.
constexpr MethodEntry kCallQueueCalls[] = {
    {"refreshCallQueue", Support::kFeatureOff, Category::kUnchecked, "refreshCallQueue",
     Planned<PlanLocal<VersionRequestProto, EmptyLocally<VersionRequestProto>>>},
};

Answer SignatureAnswer(const ServiceFacts&, const Plan& plan, const LocalState&) {
  std::vector<std::string_view> methods;
  for (const MethodInfo& method : MethodsOf(plan.subject)) methods.push_back(method.name);
  return Serialized(rpc::MakeSignature(plan.subject, methods));
}

void PlanGetProtocolSignature(const ServiceFacts&, const GetProtocolSignatureRequestProto& in,
                              Plan* plan) {
  plan->subject = rpc::ProtocolAskedFor(in);
  AnswerWith(plan, SignatureAnswer);
}

constexpr MethodEntry kMetaInfoCalls[] = {
    {"getProtocolSignature", Support::kServed, Category::kUnchecked, "",
     Planned<PlanGetProtocolSignature>},
};

constexpr MethodEntry kRefreshPolicyCalls[] = {
    {"refreshServiceAcl", Support::kServed, Category::kUnchecked, "refreshServiceAcl",
     Planned<PlanRefreshPolicy>},
};

}  // namespace

std::span<const MethodEntry> HaServiceCalls() { return kHaCalls; }
std::span<const MethodEntry> NamenodeCalls() { return kNamenodeCalls; }
std::span<const MethodEntry> GetUserMappingsCalls() { return kGetUserMappingsCalls; }
std::span<const MethodEntry> RefreshUserMappingsCalls() { return kRefreshUserMappingsCalls; }
std::span<const MethodEntry> RefreshPolicyCalls() { return kRefreshPolicyCalls; }
std::span<const MethodEntry> ReconfigurationCalls() { return kReconfigurationCalls; }
std::span<const MethodEntry> CallQueueCalls() { return kCallQueueCalls; }
std::span<const MethodEntry> MetaInfoCalls() { return kMetaInfoCalls; }

Answer GroupsAnswer(const std::vector<std::string>& groups) {
  GetGroupsForUserResponseProto out;
  for (const std::string& group : groups) out.add_groups(group);
  return Serialized(out);
}

Answer GroupsRefreshedAnswer() { return Serialized(RefreshUserToGroupsMappingsResponseProto()); }

}  // namespace jfs::protocol
