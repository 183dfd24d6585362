#ifndef SIM_MODEL_EXECUTION_H_
#define SIM_MODEL_EXECUTION_H_

#include <cstddef>
#include <optional>
#include <string>

#include "sim/model/acl.h"
#include "sim/model/quota.h"
#include "sim/model/reference_namespace.h"
#include "sim/model/zones.h"

namespace jfs::sim::model {

// The holder of files that wait for the recovery of their last block after their lease was taken
// away.
inline constexpr char kMaster[] = "HDFS_NameNode";

// The rules of every mutating call. Each overload changes `state`, and returns the answer or throws
// a refusal. `changed` says whether anything is different. If a call is refused, its changes are
// dropped, except those that it kept with Keep().
class ReferenceNamespace::Execution {
 public:
  Execution(const State& state, const ns::Command& command, uint64_t now, uint64_t clock,
            uint64_t log_millis)
      : state_(state),
        kept_(state),
        command_(command),
        caller_{command.caller},
        ns_(command.ns),
        now_(now),
        clock_(finalized() ? clock : now),
        log_millis_(log_millis) {}

  // Executes the command: first what is checked before the rules of the call, then the call, then
  // the end of leases.
  ns::Value Run();

  // tree_calls.cc: calls that create and remove names, and calls about the whole cluster.
  ns::Value operator()(const ns::Mkdirs& call);
  ns::Value operator()(const ns::Create& call);
  ns::Value operator()(const ns::Delete& call);
  ns::Value operator()(const ns::ImportFile& call);
  ns::Value operator()(const ns::CreateNamespace& call);
  ns::Value operator()(const ns::Advance& call);
  ns::Value operator()(const ns::FinishDeletes& call);
  ns::Value operator()(const ns::SetLimits& call);
  ns::Value operator()(const ns::SetSafeMode& call);
  ns::Value operator()(const ns::FinalizeUpgrade& call);
  ns::Value operator()(const ns::SetMirror& call);
  ns::Value operator()(const ns::MirrorProgress& call);
  ns::Value operator()(const ns::DisableMirror& call);
  ns::Value operator()(const ns::BeginBackfill& call);
  ns::Value operator()(const ns::FinishBackfill& call);
  ns::Value operator()(const ns::RenameNamespace& call);
  // recovery.cc
  ns::Value operator()(const ns::BeginRecovery& call);
  ns::Value operator()(const ns::LoadRows& call);
  ns::Value operator()(const ns::FinishRecovery& call);
  ns::Value operator()(const ns::ClaimRecovered& call);
  ns::Value operator()(const ns::BeginLineage& call);
  // rename_calls.cc
  ns::Value operator()(const ns::Rename& call);
  ns::Value operator()(const ns::Rename2& call);
  // attribute_calls.cc
  ns::Value operator()(const ns::SetTimes& call);
  ns::Value operator()(const ns::SetPermission& call);
  ns::Value operator()(const ns::SetOwner& call);
  ns::Value operator()(const ns::SetReplication& call);
  ns::Value operator()(const ns::SetStoragePolicy& call);
  ns::Value operator()(const ns::SetQuota& call);
  ns::Value operator()(const ns::SetAccessTime& call);
  ns::Value operator()(const ns::ModifyAclEntries& call);
  ns::Value operator()(const ns::RemoveAclEntries& call);
  ns::Value operator()(const ns::RemoveDefaultAcl& call);
  ns::Value operator()(const ns::RemoveAcl& call);
  ns::Value operator()(const ns::SetAcl& call);
  ns::Value operator()(const ns::SetXAttr& call);
  ns::Value operator()(const ns::RemoveXAttr& call);
  // writing_calls.cc: a writer and its blocks.
  ns::Value operator()(const ns::Append& call);
  ns::Value operator()(const ns::AddBlock& call);
  ns::Value operator()(const ns::Complete& call);
  ns::Value operator()(const ns::AbandonBlock& call);
  ns::Value operator()(const ns::Fsync& call);
  ns::Value operator()(const ns::UpdateBlockForPipeline& call);
  ns::Value operator()(const ns::UpdatePipeline& call);
  // content_calls.cc: changes of closed files, and other ways to end a lease.
  ns::Value operator()(const ns::Truncate& call);
  ns::Value operator()(const ns::Concat& call);
  ns::Value operator()(const ns::RecoverLease& call);
  ns::Value operator()(const ns::ReleaseLease& call);

  // storage_calls.cc: calls of data servers.
  ns::Value operator()(const ns::OpenVolume& call);
  ns::Value operator()(const ns::ReserveStamps& call);
  ns::Value operator()(const ns::StoreBlock& call);
  ns::Value operator()(const ns::BeginAppend& call);
  ns::Value operator()(const ns::EndBlockRecovery& call);
  ns::Value operator()(const ns::ForgetObjects& call);
  ns::Value operator()(const ns::MarkBlock& call);
  ns::Value operator()(const ns::MoveVolume& call);
  ns::Value operator()(const ns::HoldObjects& call);
  // These show only in what the leader admits and what data servers are told.
  ns::Value operator()(const ns::SetFencingToken&) { return Unseen(/*mutation=*/false); }
  ns::Value operator()(const ns::Supersede&) { return Unseen(/*mutation=*/false); }
  ns::Value operator()(const ns::SetSettings&) { return Unseen(/*mutation=*/true); }
  ns::Value operator()(const ns::Reinstate&) { return Unseen(/*mutation=*/true); }
  ns::Value operator()(const ns::DiscardObject&) { return Unseen(/*mutation=*/true); }
  ns::Value operator()(const ns::ConfirmUploads&) { return Unseen(/*mutation=*/true); }
  ns::Value Unseen(bool mutation);

  // snapshot_calls.cc
  ns::Value operator()(const ns::AllowSnapshots& call);
  ns::Value operator()(const ns::CreateSnapshot& call);
  ns::Value operator()(const ns::DeleteSnapshot& call);
  ns::Value operator()(const ns::RenameSnapshot& call);
  ns::Value operator()(const ns::ScheduleSnapshots& call);
  ns::Value operator()(const ns::RunSchedule& call);
  ns::Value operator()(const ns::StoreCapture&) { return Unseen(/*mutation=*/true); }

  // zone_calls.cc
  ns::Value operator()(const ns::CreateZone& call);
  ns::Value operator()(const ns::ReencryptZone& call);
  ns::Value operator()(const ns::ReplaceEdeks& call);

  // execution.cc
  ns::Value operator()(const ns::PutPolicies& call);
  ns::Value operator()(const ns::SettlePolicies& call);

  // The tier `migration` has its own model.
  ns::Value operator()(const ns::Migrate&) { return {}; }

  // token_calls.cc
  ns::Value operator()(const ns::IssueToken& call);
  ns::Value operator()(const ns::RenewToken& call);
  ns::Value operator()(const ns::CancelToken& call);

  // The new state after an answer, and after a refusal.
  struct Result {
    State state;
    bool changed = false;
  };
  Result answered() { return {std::move(state_), changed_}; }
  Result refused() { return {std::move(kept_), kept_changed_}; }

 private:
  bool finalized() const { return state_.version.value_or(ns::kNewestVersion) >= ns::kVersion050; }
  // Returns whether quotas and limits are lifted for this command.
  bool restoring() const;

  // Returns the tree of the call's namespace. REQUIRES: it exists.
  Tree& root();
  // Follows `path` in that tree. Checks that the caller may enter every directory on the way.
  Walk Resolve(const std::string& path, Purpose purpose = Purpose::kOther);
  // Puts `node` at `names`, or removes what is there if `node` is null. Sets the modification time
  // of the directory to now.
  void Put(const Names& names, const Tree& node);
  // Adds a new node. Checks limits and quotas, and lets the node inherit a default ACL.
  void Add(const Names& names, Node node, std::optional<uint16_t> unmasked);
  // Replaces the node at `names`. If the new one is equal, nothing changes.
  void Update(const Names& names, const Node& node);
  // Keeps all changes so far, even if the call is refused later.
  void Keep();
  // New ids begin with this lineage, after the first `skip`.
  void StartLineage(uint16_t number, uint64_t skip);
  void BeginBranch(uint64_t branch);

  // Checks that an entry `name` may be added to the directory at `parent`. Throws.
  void CheckLimits(const Names& parent, const std::string& name, bool new_in_parent = true) const;
  // Makes the missing directories above the last name, from the top, with `mode` and u+wx. They
  // stay if the call is refused later.
  void MakeParents(const Walk& walk, uint16_t mode, std::optional<uint16_t> unmasked);
  // Refuses to delete or move a protected directory.
  void CheckProtection(const Walk& walk);
  void CheckParentExists(const Walk& walk) const;
  Node NewNode(const std::string& group, uint16_t mode);
  // Applies `change` to the access control list of the node at `path`.
  template <typename Change>
  ns::Value ChangeAcl(const std::string& path, Change change);

  // Resolves the directory of a call about snapshots, which the caller must own.
  Walk ResolveOwned(const std::string& path);
  void TakeSnapshot(const std::string& name, bool scheduled, Node* directory);

  Walk ResolveZone(const std::string& path, const std::string& operation);
  // Returns the attributes of a new file. Throws if it needs another key.
  std::map<ns::XAttrName, std::string> TakeEdek(const Walk& walk, const ns::Create& call);

  // ---- Leases ----

  // Makes `holder` the writer of `file`. It keeps its lease, or gets a new one.
  void Open(Node* file, const std::string& holder, const std::string& address);
  void Close(Node* file);
  // Closes a file whose writer has gone. The last block keeps the bytes that are known and, if it
  // has contents, stored.
  void CloseAsKnown(Node* file);
  // Keeps `file` open for `holder` until data servers report the length of its last block.
  void Wait(Node* file, const std::string& holder, const std::string& address);
  // Ends the leases of holders that have no file open any more.
  void EndLeases();
  // Closes the file at `names` without its writer. Returns whether it is closed now. If it must
  // wait, `next_holder` gets it.
  bool Release(const Names& names, const std::string& next_holder);
  // Prepares the file at the end of the walk for `holder`, which wants to open it with `operation`.
  // Throws if another client has it open, unless the leader says that its lease is `expired`. Does
  // nothing to a closed file.
  void TakeOver(const Walk& walk, const std::string& operation, const std::string& holder,
                ns::LeaseId expired);

  // Finds the last block of an open file, for a data server. `ns_` is then the namespace of the
  // file. Throws.
  Names FindForServer(ns::InodeId id, ns::BlockId block, const ns::Object& object, bool recovering);
  // Returns the file with this id in any namespace, or null.
  Tree FindAnywhere(ns::InodeId id) const;
  // Throws the refusal of an object that comes too late. It may become garbage, which is a change.
  [[noreturn]] void RefuseLate(ns::InodeId id, ns::BlockId block, const ns::Object& object);
  // Returns the branch of the volumes that are bound to namespaces, or nothing if there are none.
  std::optional<uint64_t> Branch() const;
  // Returns whether another cluster gave out the block's stamp, and later `stamp`.
  bool IsFromLaterMoment(uint64_t stamp, const ns::Block& block) const;
  // Returns the bytes of an open block that no report of its writer takes back.
  uint64_t SettledBytes(const Node& file) const;

  // A file that is being written.
  struct OpenFile {
    Names names;
    Tree node;
  };
  // Finds a file by its id, or by `path` if `id` is 0. Checks that `holder` writes it. Throws.
  OpenFile FindOpen(const std::string& path, ns::InodeId id, const std::string& holder);
  // Finds the open file whose incomplete last block is `block`, and checks that `holder` writes it.
  // Throws.
  OpenFile FindByBlock(const ns::Block& block, const std::string& holder);

  State state_;
  State kept_;
  const ns::Command& command_;
  Caller caller_;
  ns::NamespaceId ns_;
  const uint64_t now_, clock_;  // only the latter can go back
  const uint64_t log_millis_;
  bool changed_ = false;
  bool kept_changed_ = false;
};

// Checks that there is a file at the end of `walk`. `path` is the path as the client sent it.
// Throws.
void CheckFile(const Walk& walk, const std::string& path);
// Checks that there is a node at the end of `walk`, for calls about attributes. Throws.
void CheckExists(const Walk& walk);

// Returns the refusal of a call in safe mode, or nothing if the call is executed.
std::optional<Refusal> RefusalInSafeMode(const ns::Operation& operation);

inline constexpr uint16_t kModeBits = 01777;
inline constexpr int kLineageShift = 48;  // in ids and stamps

inline Names ParentOf(Names names) {
  names.pop_back();
  return names;
}

// Adds the last policy and zone on the way from the root to `node`, which ends the walk or is a
// child there.
template <typename Described>
Described WithInherited(const Walk& walk, const Node& node, Described described) {
  for (const Tree& above : walk.nodes) {
    if (above != nullptr && above->policy != ns::StoragePolicy::kNone)
      described.policy = above->policy;
  }
  if (node.policy != ns::StoragePolicy::kNone) described.policy = node.policy;
  described.encryption = EncryptionOf(walk, node);
  if constexpr (requires { described.in_zone; })
    described.in_zone = ZoneOf(walk) || ZoneKeyOf(node);
  return described;
}

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_EXECUTION_H_
