#include "core/ns/operations/safe_mode.h"

#include "core/base/overload.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {

// HDFS leaves out some spaces, and so do these texts.
std::string SafeModeText(const Operation& operation) {
  return std::visit(
      Overload{
          [](const Mkdirs& op) { return "create directory " + op.path; },
          [](const Create& op) { return "create file" + op.path; },
          [](const ImportFile& op) { return "create file" + op.path; },
          [](const AddBlock& op) { return "add block to " + op.path; },
          [](const AbandonBlock& op) {
            return "abandon block " + BlockText(op.block) + " for file" + op.path;
          },
          [](const Fsync& op) { return "fsync file " + op.path; },
          [](const Complete& op) { return "complete file " + op.path; },
          [](const Delete& op) { return "delete " + op.path; },
          [](const Rename& op) { return "rename " + op.source; },
          [](const Rename2& op) { return "rename " + op.source; },
          [](const SetTimes& op) { return "set times " + op.path; },
          [](const SetPermission& op) { return "set permission for " + op.path; },
          [](const SetOwner& op) { return "set owner for " + op.path; },
          [](const Append& op) { return "append to file" + op.path; },
          [](const UpdateBlockForPipeline&) {
            return std::string("get a new generation stamp and an access token for block");
          },
          [](const UpdatePipeline&) { return std::string("Pipeline not updated"); },
          [](const RecoverLease& op) { return "recover the lease of " + op.path; },
          [](const Truncate& op) { return "truncate for " + op.path; },
          [](const Concat& op) { return "concat " + op.target; },
          [](const SetReplication& op) { return "set replication for " + op.path; },
          [](const SetStoragePolicy& op) {
            return (op.policy == StoragePolicy::kNone ? "unset" : "set") +
                   (" storage policy for " + op.path);
          },
          [](const SetQuota& op) { return "set quota on " + op.path; },
          [](const ModifyAclEntries& op) { return "modify ACL entries on " + op.path; },
          [](const RemoveAclEntries& op) { return "remove ACL entries on " + op.path; },
          [](const RemoveDefaultAcl& op) { return "remove default ACL entries on " + op.path; },
          [](const RemoveAcl& op) { return "remove ACL on " + op.path; },
          [](const SetAcl& op) { return "set ACL on " + op.path; },
          [](const SetXAttr& op) { return "set XAttr on " + op.path; },
          [](const RemoveXAttr& op) { return "remove XAttr entry on " + op.path; },
          [](const SetAccessTime& op) { return "set times " + op.path; },
          [](const RenameNamespace& op) { return "rename namespace " + op.from; },
          [](const IssueToken&) { return std::string("issue delegation token"); },
          [](const RenewToken&) { return std::string("renew delegation token"); },
          [](const CancelToken&) { return std::string("cancel delegation token"); },
          [](const AllowSnapshots& op) {
            return (op.allow ? "allow" : "disallow") + (" snapshot for " + op.path);
          },
          [](const CreateSnapshot& op) { return "create snapshot for " + op.path; },
          [](const DeleteSnapshot& op) { return "delete snapshot for " + op.path; },
          [](const RenameSnapshot& op) { return "rename snapshot for " + op.path; },
          [](const ScheduleSnapshots& op) { return "schedule snapshots for " + op.path; },
          [](const RunSchedule&) { return std::string("take a scheduled snapshot"); },
          [](const CreateZone& op) { return "create encryption zone on " + op.path; },
          [](const ReencryptZone& op) { return "re-encrypt " + op.path; },
          [](const ReplaceEdeks&) { return std::string("re-encrypt"); },
          [](const Migrate&) { return std::string("migrate"); },
          // Commands of the cluster itself. Safe mode does not stop them.
          [](const StoreCapture&) { return std::string(); },
          [](const CreateNamespace&) { return std::string(); },
          [](const Advance&) { return std::string(); },
          [](const FinishDeletes&) { return std::string(); },
          [](const SetLimits&) { return std::string(); },
          [](const SetSafeMode&) { return std::string(); },
          [](const SetMirror&) { return std::string(); },
          [](const MirrorProgress&) { return std::string(); },
          [](const DisableMirror&) { return std::string(); },
          [](const BeginBackfill&) { return std::string(); },
          [](const FinishBackfill&) { return std::string(); },
          [](const BeginRecovery&) { return std::string(); },
          [](const LoadRows&) { return std::string(); },
          [](const FinishRecovery&) { return std::string(); },
          [](const ClaimRecovered&) { return std::string(); },
          [](const BeginLineage&) { return std::string(); },
          [](const ReleaseLease&) { return std::string(); },
          [](const OpenVolume&) { return std::string(); },
          [](const ReserveStamps&) { return std::string(); },
          [](const StoreBlock&) { return std::string(); },
          [](const EndBlockRecovery&) { return std::string(); },
          [](const ForgetObjects&) { return std::string(); },
          [](const MarkBlock&) { return std::string(); },
          [](const MoveVolume&) { return std::string(); },
          [](const HoldObjects&) { return std::string(); },
          [](const SetFencingToken&) { return std::string(); },
          [](const Supersede&) { return std::string(); },
          [](const Reinstate&) { return std::string(); },
          [](const SetSettings&) { return std::string(); },
          [](const DiscardObject&) { return std::string(); },
          [](const FinalizeUpgrade&) { return std::string(); },
      },
      operation);
}

Reply RefuseInSafeMode(const Operation& operation) {
  return Refuse(Code::kSafeMode, {SafeModeText(operation)});
}

}  // namespace jfs::ns
