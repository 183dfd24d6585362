// What peers and clients want from a master.

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/concat.h"
#include "core/kv/memory_store.h"
#include "os/wall_clock.h"
#include "server/master/admin/dead_objects.h"
#include "server/master/admin/mirrored_rows.h"
#include "server/master/config/policy_config.h"
#include "server/master/master.h"
#include "server/master/status/master_status.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

absl::Status NoState() {
  return absl::FailedPreconditionError("this master only follows the leader: ask that one");
}

std::string DescribeLogin(const rpc::Login* login) {
  return login == nullptr ? std::string() : login->text();
}

}  // namespace

void Master::OnPayload(const node::PeerHello& hello, SharedBytes payload) {
  inputs_.push_back(node::PeerPayload{hello.from, std::move(payload), hello.feature_level});
}

void Master::Submit(node::ClientCommand command) {
  if (audit_ != nullptr) audit_->trail().OnCall(command, DescribeLogin(service_->submitter()));
  const Micros before = delay_.deadline();
  const Micros now = Now();
  writes_.Begin(command.call, now);
  delay_.Submit(now, std::move(command), &inputs_);
  if (delay_.deadline() == before) return;
  loop_->Cancel(delay_timer_);
  if (delay_.deadline() == kNever) return;
  delay_timer_ = loop_->At(delay_.deadline(), [this] { delay_.GiveUp(&inputs_); });
}

void Master::Submit(node::ClientRead read) {
  if (audit_ != nullptr) audit_->trail().OnCall(read, DescribeLogin(service_->submitter()));
  inputs_.push_back(std::move(read));
}

void Master::AuditAdministration(const ns::Caller& caller, const rpc::Login* login,
                                 std::string_view method, const ns::Operation* operation,
                                 bool allowed) {
  if (audit_ == nullptr) return;
  audit_->trail().OnAdministration(caller, method, operation, allowed, DescribeLogin(login));
}

absl::Status Master::ReloadPolicy() {
  const absl::StatusOr<daemon::Settings> settings = load_settings();
  const absl::StatusOr<AccessPolicy::Options> policy =
      settings.ok() ? ReadPolicyConfig({*settings, kNamespaced.keys}, config_.security.masters)
                    : settings.status();
  if (!policy.ok()) {
    const std::string text =
        Concat("the old proxy users and lists of services stay: ", MessageOf(policy.status()));
    spdlog::error(text);
    return absl::InvalidArgumentError(text);
  }
  service_->set_policy(*policy);
  spdlog::info("proxy users and lists of services are read again");
  return absl::OkStatus();
}

bool Master::RenewLeases(node::CallHandle call, ns::NamespaceId /*ns*/,
                         const std::vector<std::string>& holders) {
  // Client names are unique in the whole world: a lease is a holder's in whatever namespace.
  inputs_.push_back(node::RenewLeases{call, holders});
  return true;
}

ns::NamespaceId Master::NamespaceOf(uint32_t listener) {
  // 0: no such namespace yet, and the node answers that it is not ready.
  if (node_->state() == nullptr) return 0;
  return node_->state()->FindNamespace(config_.namespaces[listener].name).value_or(0);
}

std::vector<std::string> Master::NamespaceNames() {
  std::vector<std::string> names;
  if (node_->state() == nullptr) return names;
  for (const ns::Namespace::NamespaceInfo& info : node_->state()->namespaces()) {
    names.push_back(info.name);
  }
  return names;
}

std::vector<ns::VolumeInfo> Master::Volumes() {
  return node_->state() == nullptr ? std::vector<ns::VolumeInfo>() : node_->state()->volumes();
}

WallMillis Master::WallTime() { return os::WallNow(); }

bool Master::Serving() { return node_->serving(); }

protocol::LocalState Master::Local(ns::NamespaceId ns) {
  const node::NodeStatus status = node_->status();
  protocol::LocalState local;
  using Role = protocol::LocalState::Role;
  if (status.phase == node::Phase::kRecovering) {
    local.role = Role::kStarting;
  } else {
    local.role = status.serving ? Role::kLeader : Role::kFollower;
  }
  local.observes = status.observes;
  if (const std::optional<ns::Namespace::Totals> sums = TotalsOf(ns); sums.has_value()) {
    local.used = sums->bytes;
    local.capacity = sums->bytes;
    local.safe_mode = InSafeMode(ns);
    const ns::Namespace::FaultCounts faults = node_->state()->block_faults();
    local.missing_blocks = faults.missing;
    local.corrupt_blocks = faults.corrupt;
    local.incomplete_blocks = faults.incomplete;
  }
  return local;
}

bool Master::InSafeMode(ns::NamespaceId ns) const {
  // The answer is in memory: no row is read for it.
  const kv::MemoryStore no_rows;
  ns::Reply reply;
  const absl::Status read =
      node_->state()->Read(no_rows, {.ns = ns, .caller = {}, .query = ns::GetSafeMode{}}, &reply);
  const auto* truth = std::get_if<ns::Truth>(&reply.value);
  return read.ok() && truth != nullptr && truth->value;
}

std::optional<ns::Namespace::Totals> Master::TotalsOf(ns::NamespaceId ns) const {
  if (node_->state() == nullptr) return std::nullopt;
  for (const ns::Namespace::NamespaceInfo& info : node_->state()->namespaces()) {
    if (info.id == ns) return node_->state()->totals(ns);
  }
  return std::nullopt;
}

void Master::MetaStatus(::jfs::jindo::MetaStatusResponseProto* out) {
  DescribeMasters(config_, node_->status(), peers_.get(), Mirror(), out);
}

void Master::StateHash(ns::NamespaceId ns, ::jfs::jindo::StateHashResponseProto* out) {
  const node::NodeStatus status = node_->status();
  const ns::Namespace::Totals sums = TotalsOf(ns).value_or(ns::Namespace::Totals());
  out->set_appliedindex(status.raft.applied.value);
  out->set_appliedterm(status.applied_term.value);
  out->set_statehash(status.state_hash);
  out->set_position(status.position.packed);
  out->set_directories(sums.directories);
  out->set_files(sums.files);
  out->set_bytes(sums.bytes);
}

absl::Status Master::TransferLeadership(const std::string& address) {
  if (!node_->serving()) {
    return absl::FailedPreconditionError("this master does not lead: ask the leader");
  }
  if (address.empty()) {
    inputs_.push_back(node::TransferLeadership{});
    return absl::OkStatus();
  }
  if (config_.backend == Backend::kOts) {
    return absl::InvalidArgumentError(
        "with namespace.backend.type=ots, nobody can choose the next leader: leave out the "
        "address");
  }
  for (size_t i = 0; i < config_.masters.size(); ++i) {
    if (config_.shown_address(NodeId(i + 1)).ToString() != address) continue;
    inputs_.push_back(node::TransferLeadership{NodeId(i + 1)});
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      absl::StrCat("'", address, "' is not in namespace.backend.raft.initial-conf"));
}

absl::StatusOr<ns::BeginBackfill> Master::PlanBackfill() {
  if (!config_.mirror.upload) {
    return absl::FailedPreconditionError(
        "this master does not know where the mirror should be: set ...async.ots.enabled to true, "
        "and namespace.ots.*, in the configuration of all masters, and restart them one by one");
  }
  return ns::BeginBackfill{.outbox_bytes = config_.mirror.outbox_bytes, .replaces = {}};
}

std::optional<ns::Reply> Master::Recovering() {
  const node::NodeStatus status = node_->status();
  const ns::RecoveryRecord recovery = node_->mirror_status().recovery;
  const bool to_begin = config_.mirror.recovery && recovery.state == ns::RecoveryState::kNone &&
                        status.position.sequence() == 0;
  if (status.raft.role != raft::Role::kLeader) return std::nullopt;
  ns::Reply refusal;
  refusal.position = status.position;
  if (to_begin || recovery.state == ns::RecoveryState::kLoading) {
    refusal.code = ns::Code::kRecoveryLoading;
    refusal.arguments = {absl::StrCat(ns::RecoveryPercent(recovery))};
    return refusal;
  }
  if (recovery.state == ns::RecoveryState::kFailed) {
    refusal.code = ns::Code::kRecoveryFailed;
    refusal.arguments = {recovery.failure};
    return refusal;
  }
  return std::nullopt;
}

absl::Status Master::MirroredRows(const ::jfs::jindo::MirroredRowsRequestProto& in,
                                  ::jfs::jindo::MirroredRowsResponseProto* out) {
  if (node_->state() == nullptr) return NoState();
  out->set_position(node_->state()->position().packed);
  return ReadMirroredRows(node_->rows(), in.startafter(), in.limit(), out);
}

absl::Status Master::CountDeadObjects(const ::jfs::jindo::CountDeadObjectsRequestProto& in,
                                      ::jfs::jindo::CountDeadObjectsResponseProto* out) {
  if (node_->state() == nullptr) return NoState();
  return CountDeadObjectsIn(*node_->state(), node_->rows(), service_->facts().block_manager,
                            in.startafter(), out);
}

}  // namespace jfs::master
