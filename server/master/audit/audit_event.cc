#include "server/master/audit/audit_event.h"

#include <algorithm>
#include <concepts>
#include <variant>

#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/ns/api/error_text.h"

namespace jfs::master {
namespace {

using Described = std::optional<AuditEvent>;

// Every valid path fits. Clients can send longer ones.
constexpr size_t kMostPathBytes = 32'000;

// The namespace takes any number of slashes for one. They must not hide the rest of a path.
std::string ShowPath(const std::string& path) {
  std::string shown = path;
  const auto repeats = [](char a, char b) { return a == '/' && b == '/'; };
  shown.erase(std::unique(shown.begin(), shown.end(), repeats), shown.end());
  if (shown.size() > kMostPathBytes) ns::CutText(kMostPathBytes, &shown);
  if (shown.size() < path.size()) shown.shrink_to_fit();
  return shown;
}

AuditEvent Name(std::string_view command, const std::string& source = "",
                const std::string& target = "") {
  AuditEvent event;
  event.command = command;
  event.source = ShowPath(source);
  event.target = ShowPath(target);
  return event;
}

std::string NameToken(const ns::TokenIdentifier& token) {
  return Concat("HDFS_DELEGATION_TOKEN token ", static_cast<int32_t>(token.id), " for ",
                token.owner, " with renewer ", token.renewer);
}

AuditEvent WithOwnership(AuditEvent event, Ownership known = {}) {
  event.tells_ownership = true;
  event.ownership = std::move(known);
  return event;
}

Described Describe(const ns::Mkdirs& call) { return WithOwnership(Name("mkdirs", call.path)); }
Described Describe(const ns::Create& call) { return WithOwnership(Name("create", call.path)); }
Described Describe(const ns::ImportFile& call) { return WithOwnership(Name("create", call.path)); }
Described Describe(const ns::Append& call) { return Name("append", call.path); }
Described Describe(const ns::Truncate& call) { return WithOwnership(Name("truncate", call.path)); }
Described Describe(const ns::RecoverLease& call) { return Name("recoverLease", call.path); }
Described Describe(const ns::Delete& call) { return Name("delete", call.path); }
Described Describe(const ns::SetReplication& call) { return Name("setReplication", call.path); }
Described Describe(const ns::SetStoragePolicy& call) {
  const bool sets = call.policy != ns::StoragePolicy::kNone;
  return WithOwnership(Name(sets ? "setStoragePolicy" : "unsetStoragePolicy", call.path));
}
Described Describe(const ns::SetTimes& call) { return WithOwnership(Name("setTimes", call.path)); }

Described Describe(const ns::Concat& call) {
  const std::string sources = Concat("[", absl::StrJoin(call.sources, ", "), "]");
  return WithOwnership(Name("concat", sources, call.target));
}

Described Describe(const ns::Rename& call) {
  return WithOwnership(Name("rename", call.source, call.target));
}

Described Describe(const ns::Rename2& call) {
  static constexpr std::string_view kCommands[2][2] = {
      {"rename (options=[NONE])", "rename (options=[TO_TRASH])"},
      {"rename (options=[OVERWRITE])", "rename (options=[OVERWRITE, TO_TRASH])"}};
  return WithOwnership(Name(kCommands[call.overwrite][call.to_trash], call.source, call.target));
}

// What these two have set comes from the call. The file may have changed again by the time of the
// line, and then one change would hide the other.
Described Describe(const ns::SetPermission& call) {
  return WithOwnership(Name("setPermission", call.path), {{}, {}, call.mode});
}
Described Describe(const ns::SetOwner& call) {
  return WithOwnership(Name("setOwner", call.path), {call.user, call.group, {}});
}

Described Describe(const ns::SetQuota& call) {
  constexpr int64_t kUnchanged = ns::SetQuota::kUnchanged, kReset = ns::SetQuota::kReset;
  if (call.names == kReset && call.space == kUnchanged) return Name("clearQuota", call.path);
  if (call.names == kUnchanged && call.space == kReset) return Name("clearSpaceQuota", call.path);
  return Name(call.space == kUnchanged ? "setQuota" : "setSpaceQuota", call.path);
}

Described Describe(const ns::ModifyAclEntries& call) {
  return WithOwnership(Name("modifyAclEntries", call.path));
}
Described Describe(const ns::RemoveAclEntries& call) {
  return WithOwnership(Name("removeAclEntries", call.path));
}
Described Describe(const ns::RemoveDefaultAcl& call) {
  return WithOwnership(Name("removeDefaultAcl", call.path));
}
Described Describe(const ns::RemoveAcl& call) {
  return WithOwnership(Name("removeAcl", call.path));
}
Described Describe(const ns::SetAcl& call) { return WithOwnership(Name("setAcl", call.path)); }
Described Describe(const ns::SetXAttr& call) { return WithOwnership(Name("setXAttr", call.path)); }
Described Describe(const ns::RemoveXAttr& call) {
  return WithOwnership(Name("removeXAttr", call.path));
}

// An empty name is the live tree.
std::string InSnapshot(const std::string& path, const std::string& name) {
  return name.empty() ? path : Concat(path, "/.snapshot/", name);
}

Described Describe(const ns::AllowSnapshots& call) {
  return Name(call.allow ? "allowSnapshot" : "disallowSnapshot", call.path);
}
Described Describe(const ns::CreateSnapshot& call) { return Name("createSnapshot", call.path); }
Described Describe(const ns::DeleteSnapshot& call) {
  return Name("deleteSnapshot", InSnapshot(call.path, call.name));
}
Described Describe(const ns::RenameSnapshot& call) {
  return Name("renameSnapshot", InSnapshot(call.path, call.name),
              InSnapshot(call.path, call.new_name));
}
Described Describe(const ns::ScheduleSnapshots& call) {
  return Name("scheduleSnapshots", call.path);
}
Described Describe(const ns::ListSnapshots& call) {
  return Name(call.path.empty() ? "listSnapshottableDirectory" : "ListSnapshot", call.path);
}
Described Describe(const ns::DiffSnapshots& call) {
  return Name("computeSnapshotDiff", InSnapshot(call.path, call.from),
              InSnapshot(call.path, call.to));
}

Described Describe(const ns::SetSafeMode& call) {
  return Name(call.on ? "safemode_enter" : "safemode_leave");
}
Described Describe(const ns::Supersede&) { return Name("supersede"); }
Described Describe(const ns::Reinstate&) { return Name("claimStore"); }
Described Describe(const ns::FinalizeUpgrade&) { return Name("finalizeUpgrade"); }
Described Describe(const ns::DisableMirror&) { return Name("disableMirror"); }
Described Describe(const ns::BeginBackfill&) { return Name("backfillMirror"); }
Described Describe(const ns::RenameNamespace& call) {
  return Name("renameNamespace", call.from, call.to);
}
Described Describe(const ns::HoldObjects& call) {
  return Name(call.millis == 0 ? "releaseObjects" : "holdObjects");
}
Described Describe(const ns::MoveVolume& call) {
  AuditEvent event = Name("moveVolume", Concat("volume ", call.number));
  event.target = call.uri;  // no path: it keeps its slashes
  ns::CutText(kMostPathBytes, &event.target);
  return event;
}

Described Describe(const ns::CreateZone& call) { return Name("createEncryptionZone", call.path); }
Described Describe(const ns::ReencryptZone& call) {
  return Name("reencryptEncryptionZone", call.path);
}
Described Describe(const ns::GetZone& call) { return Name("getEZForPath", call.path); }

Described Describe(const ns::Migrate& call) {
  constexpr std::string_view kSteps[] = {"migrateBegin",  "migrateReplay",  "migrateAdopt",
                                         "migrateRecopy", "migrateCutover", "migrateFinish",
                                         "migrateAbort"};
  return Name(kSteps[static_cast<size_t>(call.step)]);
}

Described Describe(const ns::IssueToken&) { return Name("getDelegationToken"); }
Described Describe(const ns::RenewToken& call) {
  return Name("renewDelegationToken", NameToken(call.token.identifier));
}
Described Describe(const ns::CancelToken& call) {
  return Name("cancelDelegationToken", NameToken(call.identifier));
}

Described Describe(const ns::GetFileInfo& call) { return Name("getfileinfo", call.path); }
Described Describe(const ns::GetLocatedFileInfo& call) { return Name("getfileinfo", call.path); }
Described Describe(const ns::GetListing& call) { return Name("listStatus", call.path); }
Described Describe(const ns::GetBlockLocations& call) { return Name("open", call.path); }
Described Describe(const ns::GetContentSummary& call) { return Name("contentSummary", call.path); }
Described Describe(const ns::GetQuotaUsage& call) { return Name("quotaUsage", call.path); }
Described Describe(const ns::IsFileClosed& call) { return Name("isFileClosed", call.path); }
Described Describe(const ns::CheckAccess& call) { return Name("checkAccess", call.path); }
Described Describe(const ns::GetAclStatus& call) { return Name("getAclStatus", call.path); }
Described Describe(const ns::GetXAttrs& call) { return Name("getXAttrs", call.path); }
Described Describe(const ns::ListXAttrs& call) { return Name("listXAttrs", call.path); }
Described Describe(const ns::ListOpenFiles&) { return Name("listOpenFiles"); }

// These have no line. They are listed, so that a new call does not compile until somebody decides.
template <typename Call>
concept WriterStep = ns::kIsOneOf<Call, ns::AddBlock, ns::Complete, ns::AbandonBlock, ns::Fsync,
                                  ns::UpdateBlockForPipeline, ns::UpdatePipeline>;
template <typename Call>
concept DataServerCall =
    ns::kIsOneOf<Call, ns::OpenVolume, ns::ReserveStamps, ns::StoreBlock, ns::EndBlockRecovery,
                 ns::ForgetObjects, ns::DiscardObject, ns::SetFencingToken, ns::SetSettings,
                 ns::ListDeadObjects, ns::ListBlockRecoveries, ns::ListUsedObjects, ns::MarkBlock,
                 ns::ListVolumes, ns::FindBlock, ns::ListBlockFaults, ns::StoreCapture,
                 ns::ListCaptures, ns::FindCapture, ns::FindExtent>;
template <typename Call>
concept LeaderCommand =
    ns::kIsOneOf<Call, ns::CreateNamespace, ns::Advance, ns::FinishDeletes, ns::SetLimits,
                 ns::ReleaseLease, ns::SetAccessTime, ns::SetMirror, ns::MirrorProgress,
                 ns::BeginRecovery, ns::LoadRows, ns::FinishRecovery, ns::ClaimRecovered,
                 ns::BeginLineage, ns::FinishBackfill, ns::RunSchedule, ns::ReplaceEdeks,
                 ns::ListOldEdeks>;

template <typename Call>
requires WriterStep<Call> || DataServerCall<Call> || LeaderCommand<Call> ||
    ns::kIsOneOf<Call, ns::GetSafeMode, ns::FindToken, ns::ListEvents, ns::ListZones,
                 ns::GetMigration>
        Described Describe(const Call&) {
  return std::nullopt;
}

}  // namespace

std::optional<AuditEvent> DescribeCall(const ns::Operation& operation) {
  return std::visit([](const auto& call) { return Describe(call); }, operation);
}

std::optional<AuditEvent> DescribeCall(const ns::Query& query) {
  return std::visit([](const auto& call) { return Describe(call); }, query);
}

}  // namespace jfs::master
