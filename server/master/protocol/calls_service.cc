// Calls about the service itself: its features, its state, its administration.

#include <algorithm>
#include <iterator>

#include "core/base/concat.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

// ---- Features and state ----

Answer ServerDefaultsAnswer(const ServiceFacts& facts, const Plan&, const LocalState& state) {
  GetServerDefaultsResponseProto out;
  FsServerDefaultsProto* defaults = out.mutable_serverdefaults();
  defaults->set_blocksize(facts.default_block_size);
  defaults->set_bytesperchecksum(facts.bytes_per_checksum);
  defaults->set_writepacketsize(facts.write_packet_bytes);
  defaults->set_replication(facts.default_replication);
  defaults->set_filebuffersize(facts.file_buffer_bytes);
  defaults->set_encryptdatatransfer(facts.security && facts.security->encrypts_data);
  defaults->set_trashinterval(std::max(facts.trash_interval_minutes, state.trash_minutes));
  defaults->set_checksumtype(CHECKSUM_CRC32C);
  // If it is set but empty, clients need not ask about encryption zones for each file.
  defaults->set_keyprovideruri(facts.options.key_provider);
  defaults->set_policyid(static_cast<uint32_t>(facts.options.default_policy));
  defaults->set_snapshottrashrootenabled(facts.options.snapshot_trash);
  return Serialized(out);
}

Answer BlockGroupStatsAnswer(const ServiceFacts&, const Plan&, const LocalState&) {
  GetFsECBlockGroupStatsResponseProto out;
  out.set_low_redundancy(0);
  out.set_corrupt_blocks(0);
  out.set_missing_blocks(0);
  out.set_blocks_in_future(0);
  out.set_pending_deletion_blocks(0);
  out.set_highest_prio_low_redundancy_blocks(0);
  out.set_badly_distributed_blocks(0);
  return Serialized(out);
}

::hadoop::common::HAServiceStateProto HaState(const LocalState& state) {
  switch (state.role) {
    case LocalState::Role::kStarting:
      return ::hadoop::common::INITIALIZING;
    case LocalState::Role::kLeader:
      return ::hadoop::common::ACTIVE;
    case LocalState::Role::kFollower:
      return ::hadoop::common::STANDBY;
    case LocalState::Role::kObserver:
      return ::hadoop::common::OBSERVER;
  }
  return ::hadoop::common::INITIALIZING;
}

Answer HaStateAnswer(const ServiceFacts&, const Plan&, const LocalState& state) {
  HAServiceStateResponseProto out;
  out.set_state(HaState(state));
  return Serialized(out);
}

void PlanGetHaState(const ServiceFacts&, const HAServiceStateRequestProto&, Plan* plan) {
  AnswerWith(plan, HaStateAnswer);
  plan->looks_for_observer = true;
}

// Only the position of the reply matters, and every reply has one.
void PlanMsync(const ServiceFacts&, const MsyncRequestProto&, Plan* plan) {
  plan->action = Confirm{};
  plan->answer = EmptyAnswer<MsyncResponseProto>;
  plan->answers_refusals = true;
}

// ---- Safe mode ----

Answer SafeModeAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  SetSafeModeResponseProto out;
  out.set_result(Get<ns::Truth>(reply).value);
  return Serialized(out);
}

template <bool kOn>
Answer SafeModeSetAnswer(const ServiceFacts&, const Plan&, const ns::Reply&) {
  SetSafeModeResponseProto out;
  out.set_result(kOn);
  return Serialized(out);
}

Answer SafeModeSeenAnswer(const ServiceFacts&, const Plan&, const LocalState& state) {
  SetSafeModeResponseProto out;
  out.set_result(state.safe_mode);
  return Serialized(out);
}

void PlanSetSafeMode(const ServiceFacts&, const SetSafeModeRequestProto& in, Plan* plan) {
  switch (in.action()) {
    case SAFEMODE_GET:
      // `hdfs dfsadmin -safemode get` asks every master. Masters that do not lead answer with what
      // they know.
      plan->answer_locally = SafeModeSeenAnswer;
      return Ask(plan, ns::GetSafeMode{}, SafeModeAnswer);
    case SAFEMODE_ENTER:
      plan->superuser_operation = "safemode_enter";
      return Mutate(plan, ns::SetSafeMode{.on = true}, SafeModeSetAnswer<true>);
    case SAFEMODE_LEAVE:
      plan->superuser_operation = "safemode_leave";
      break;
    case SAFEMODE_FORCE_EXIT:
      plan->superuser_operation = "safemode_force_exit";
      break;
  }
  Mutate(plan, ns::SetSafeMode{.on = false}, SafeModeSetAnswer<false>);
}

Answer SavedAnswer(bool safe_mode) {
  if (!safe_mode) {
    return Failed(
        rpc::IoError("Safe mode should be turned ON in order to create namespace image."));
  }
  SaveNamespaceResponseProto out;
  out.set_saved(true);
  return Serialized(out);
}

Answer SaveNamespaceAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  return SavedAnswer(Get<ns::Truth>(reply).value);
}
Answer SaveNamespaceLocally(const ServiceFacts&, const Plan&, const LocalState& state) {
  return SavedAnswer(state.safe_mode);
}

// A change is durable on most masters before it is answered. So in safe mode everything is saved
// already.
void PlanSaveNamespace(const ServiceFacts&, const SaveNamespaceRequestProto&, Plan* plan) {
  Ask(plan, ns::GetSafeMode{}, SaveNamespaceAnswer);
  plan->answer_locally = SaveNamespaceLocally;
}

// ---- Administration ----

Answer OpenFilesAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  const auto& in = Get<ns::OpenFileList>(reply);
  ListOpenFilesResponseProto out;
  for (const ns::OpenFileList::File& file : in.files) {
    OpenFilesBatchResponseProto* to = out.add_entries();
    to->set_id(static_cast<int64_t>(file.id));
    to->set_path(file.path);
    to->set_clientname(file.holder);
    to->set_clientmachine(file.holder_address);
  }
  out.set_hasmore(in.more);
  if (plan.names_types) out.add_types(ALL_OPEN_FILES);
  return Serialized(out);
}

Answer NoOpenFilesAnswer(const ServiceFacts&, const Plan&, const LocalState&) {
  ListOpenFilesResponseProto out;
  out.set_hasmore(false);
  out.add_types(BLOCKING_DECOMMISSION);
  return Serialized(out);
}

void PlanListOpenFiles(const ServiceFacts& facts, const ListOpenFilesRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  plan->names_types = in.types_size() > 0;
  const bool all = in.types_size() == 0 || std::find(in.types().begin(), in.types().end(),
                                                     ALL_OPEN_FILES) != in.types().end();
  // A drain moves or stores open blocks, and names the file if it cannot.
  if (!all) return AnswerWith(plan, NoOpenFilesAnswer);
  Ask(plan,
      ns::ListOpenFiles{.start_after = static_cast<uint64_t>(std::max<int64_t>(in.id(), 0)),
                        .below = in.path().empty() ? "/" : in.path(),
                        .limit = facts.options.open_files_limit},
      OpenFilesAnswer);
}

void PlanRollEdits(const ServiceFacts&, const RollEditsRequestProto&, Plan* plan) {
  Refuse(plan,
         rpc::UnsupportedError("Rolling the edit log is not supported: each master begins new "
                               "segments of its log by itself."));
}

Answer FalseAnswer(const ServiceFacts&, const Plan&, const LocalState&) {
  RestoreFailedStorageResponseProto out;
  out.set_result(false);
  return Serialized(out);
}

void PlanRestoreFailedStorage(const ServiceFacts&, const RestoreFailedStorageRequestProto& in,
                              Plan* plan) {
  plan->superuser_operation = in.arg() == "check"  ? "checkRestoreFailedStorage"
                              : in.arg() == "true" ? "enableRestoreFailedStorage"
                                                   : "disableRestoreFailedStorage";
  if (in.arg() == "true") {
    return Refuse(plan,
                  rpc::UnsupportedError("Restoring failed storage is not supported: a master "
                                        "whose disk fails ends, and is started on a new one."));
  }
  AnswerWith(plan, FalseAnswer);
}

// A leader of an earlier release reports success, since it knows no newer version.
Answer FinalizeOnFollower(const ServiceFacts&, const Plan&, const LocalState& state) {
  if (state.leader_is_older)
    return Failed(rpc::IoError("The leader runs an older version. Upgrade it first."));
  return Serialized(FinalizeUpgradeResponseProto());
}

void PlanFinalizeUpgrade(const ServiceFacts&, const FinalizeUpgradeRequestProto&, Plan* plan) {
  // `hdfs dfsadmin -finalizeUpgrade` checks that a master leads, and then calls all of them.
  plan->answer_locally = FinalizeOnFollower;
  Mutate(plan, ns::FinalizeUpgrade{}, EmptyAnswer<FinalizeUpgradeResponseProto>);
}

Answer UpgradeStatusAnswer(const ServiceFacts&, const Plan&, const LocalState& state) {
  UpgradeStatusResponseProto out;
  out.set_upgradefinalized(state.finalized);
  return Serialized(out);
}

void PlanRollingUpgrade(const ServiceFacts&, const RollingUpgradeRequestProto& in, Plan* plan) {
  plan->superuser_operation = in.action() == QUERY   ? "queryRollingUpgrade"
                              : in.action() == START ? "startRollingUpgrade"
                                                     : "finalizeRollingUpgrade";
  if (in.action() == START) {
    return Refuse(plan,
                  rpc::UnsupportedError("Rolling upgrades are not announced here: replace and "
                                        "restart one master after the other."));
  }
  // There is no upgrade in progress that could be finalized.
  AnswerWith(plan, EmptyLocally<RollingUpgradeResponseProto>);
}

void PlanMetaSave(const ServiceFacts&, const MetaSaveRequestProto&, Plan* plan) {
  Refuse(plan,
         rpc::UnsupportedError(
             "metaSave is not supported: no state of data servers is kept here "
             "that it could write down. Use 'nameraft status' or the page /status of a master."));
}

void PlanSetBalancerBandwidth(const ServiceFacts&, const SetBalancerBandwidthRequestProto& in,
                              Plan* plan) {
  constexpr int64_t kMost = int64_t{1} << 40;
  if (in.bandwidth() > kMost) {
    return Refuse(plan, {.exception_class = "java.lang.IllegalArgumentException",
                         .message = Concat("Bandwidth should not exceed maximum limit ", kMost,
                                           " bytes per second")});
  }
  // There is no data server to tell.
  AnswerWith(plan, EmptyLocally<SetBalancerBandwidthResponseProto>);
}

constexpr MethodEntry kServiceCalls[] = {
    {"getServerDefaults", kServed, kRead, "",
     Planned<PlanLocal<GetServerDefaultsRequestProto, ServerDefaultsAnswer>>},
    {"getFsECBlockGroupStats", kFeatureOff, kRead, "",
     Planned<PlanLocal<GetFsECBlockGroupStatsRequestProto, BlockGroupStatsAnswer>>},
    {"msync", kServed, kRead, "", Planned<PlanMsync>},
    {"getHAServiceState", kServed, kUnchecked, "", Planned<PlanGetHaState>},

    {"setSafeMode", kServed, kWrite, "", Planned<PlanSetSafeMode>},
    {"saveNamespace", kServed, kRead, "saveNamespace", Planned<PlanSaveNamespace>},
    {"listOpenFiles", kServed, kRead, "listOpenFiles", Planned<PlanListOpenFiles>},
    {"rollEdits", kRefused, kWrite, "rollEditLog", Planned<PlanRollEdits>},
    // The operation depends on the argument.
    {"restoreFailedStorage", kFeatureOff, kUnchecked, "restoreFailedStorage",
     Planned<PlanRestoreFailedStorage>},
    {"finalizeUpgrade", kServed, kUnchecked, "finalizeUpgrade", Planned<PlanFinalizeUpgrade>},
    {"upgradeStatus", kServed, kUnchecked, "",
     Planned<PlanLocal<UpgradeStatusRequestProto, UpgradeStatusAnswer>>},
    {"rollingUpgrade", kFeatureOff, kUnchecked, "rollingUpgrade", Planned<PlanRollingUpgrade>},
    {"metaSave", kRefused, kRead, "metaSave", Planned<PlanMetaSave>},
    {"setBalancerBandwidth", kFeatureOff, kWrite, "setBalancerBandwidth",
     Planned<PlanSetBalancerBandwidth>},
};

}  // namespace

std::span<const MethodEntry> ServiceCalls() { return kServiceCalls; }

}  // namespace jfs::protocol
