#ifndef CORE_NS_OPERATIONS_OPERATIONS_H_
#define CORE_NS_OPERATIONS_OPERATIONS_H_

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/tree/state.h"

namespace jfs::ns {

// Who makes a call, and the root of the namespace in which the call works.
struct CallContext {
  const Caller& caller;
  Directory* root;                          // may be null for a query about the whole cluster
  const SubtreeVerdict* subtree = nullptr;  // set for queries
};

// Execute one mutating call. Results, order of checks and refusals are those of HDFS
// (docs/reference/hdfs-semantics.md). A status is a read error, and is terminal.
//
// A refused call has changed nothing, with two exceptions, which HDFS has too. Directories that
// were made before a limit was reached stay. So does the closing of a file whose writer was gone.
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Mkdirs& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Create& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const AddBlock& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Complete& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Delete& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Rename& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Rename2& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetTimes& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetPermission& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetOwner& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const ImportFile& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Append& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const AbandonBlock& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Fsync& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const UpdateBlockForPipeline& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const UpdatePipeline& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RecoverLease& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Truncate& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Concat& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetReplication& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetStoragePolicy& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetQuota& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetAccessTime& op);
// Takes away the holder's files in all namespaces.
absl::Status ReleaseLeaseNow(Transaction* tx, const ReleaseLease& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const ModifyAclEntries& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveAclEntries& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveDefaultAcl& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveAcl& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetAcl& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetXAttr& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveXAttr& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RenameNamespace& op);

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const IssueToken& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RenewToken& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const CancelToken& op);

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const AllowSnapshots& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const CreateSnapshot& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const DeleteSnapshot& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RenameSnapshot& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const ScheduleSnapshots& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RunSchedule& op);

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const CreateZone& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const ReencryptZone& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const ReplaceEdeks& op);
absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Migrate& op);
// Returns whether a call may change a namespace that is being migrated.
bool IsAllowedInMigration(const Caller& caller, const Operation& operation);

// Execute one call of a data server. They work on all namespaces, also in safe mode, because they
// report what has happened already. The caller has been checked.
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const OpenVolume& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ReserveStamps& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const BeginAppend& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const StoreBlock& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ConfirmUploads& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const EndBlockRecovery& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const ForgetObjects& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const MarkBlock& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const DiscardObject& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const StoreCapture& op);
// The same holds for these calls of operators.
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const MoveVolume& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const HoldObjects& op);
// And for these, which pass authority on.
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const SetFencingToken& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const Supersede& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const Reinstate& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const SetSettings& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const PutPolicies& op);
absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const SettlePolicies& op);

// Answer one query. `view` must show the same state as `state`.
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetFileInfo& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetListing& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetContentSummary& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetBlockLocations& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetLocatedFileInfo& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetQuotaUsage& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const IsFileClosed& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListOpenFiles& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetSafeMode& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const struct CheckAccess& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetAclStatus& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetXAttrs& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListXAttrs& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListDeadObjects& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListBlockRecoveries& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListUsedObjects& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindToken& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListVolumes& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindBlock& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListBlockFaults& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListSnapshots& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const DiffSnapshots& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListEvents& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListCaptures& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindCapture& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const FindExtent& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListNextFiles& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ReadPendingObject& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetZone& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListZones& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListOldEdeks& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetMigration& query);
absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListMigrated& query);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_OPERATIONS_H_
