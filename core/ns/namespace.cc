#include "core/ns/namespace.h"

#include <algorithm>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/error_text.h"
#include "core/ns/api/restore_staging.h"
#include "core/ns/api/schedule_time.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"
#include "core/ns/recovery/recovery.h"
#include "core/ns/rows/keys.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/state.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {
namespace {

// A batch moves log time forward by at most this much, even if the leader says more. So a wrong
// clock cannot make log time faster than real time.
constexpr uint64_t kMaxElapsedMillis = 10'000;
// The longest argument of a refusal, and of a remembered one; the rest is cut. Refusals repeat
// texts of the request, which no client should fill the disks with.
constexpr size_t kMaxArgumentBytes = 16 << 10, kMaxRememberedArgumentBytes = 1 << 10;

// Of a diff without pages, in memory.
constexpr uint64_t kMaxWholeDiffBytes = 32 << 20;

constexpr uint16_t kRootMode = 0755;
constexpr char kDefaultGroup[] = "supergroup";

Reply ExecuteForCluster(Transaction* tx, const Caller& caller, const CreateNamespace& op) {
  State& state = tx->state();
  if (const std::optional<NamespaceId> known = state.FindNamespace(op.name)) {
    return Answer(NewNamespace{*known});
  }
  const NamespaceId id = state.counters.next_namespace++;
  NamespaceRecord record;
  record.name = op.name;
  record.root = tx->NewInodeId();
  DirectoryRecord root;
  root.mode = kRootMode;
  root.owner = caller.user;
  root.group = caller.groups.empty() ? kDefaultGroup : caller.groups[0];
  root.mtime = tx->wall();
  tx->AddDirectory(record.root, root)->root_of = id;
  tx->rows().Insert(NamespaceKey(id), EncodeRecord(record));
  state.namespaces.emplace(id, std::move(record));
  tx->MarkChanged();
  return Answer(NewNamespace{id});
}

Reply ExecuteForCluster(Transaction* tx, const Caller& caller, const FinalizeUpgrade& op) {
  if (!caller.superuser) return Refuse(Code::kSuperuserRequired, {caller.user, "finalizeUpgrade"});
  SetLimits limits = tx->limits();
  limits.version = std::max(limits.version, op.version);
  tx->PutLimits(std::move(limits));
  return Reply{};
}

// Safe mode is a mode of the whole cluster. It is kept with the counters, so a new leader has it
// too.
Reply ExecuteForCluster(Transaction* tx, const Caller& caller, const SetSafeMode& op) {
  if (!caller.superuser) {
    return Refuse(Code::kSuperuserRequired,
                  {caller.user, op.on ? "safemode_enter" : "safemode_leave"});
  }
  tx->state().counters.safe_mode = op.on;
  return Answer(Truth{op.on});
}

// The journal is the log of this cluster, which cannot go on without it.
Reply RefuseWithoutJournal(const std::string& command) {
  return Refuse(Code::kNotSupportedYet, {command + " with namespace.backend.type=ots"});
}

Reply ExecuteForCluster(Transaction* tx, const Caller& caller, const DisableMirror&) {
  if (!caller.superuser) return Refuse(Code::kSuperuserRequired, {caller.user, "metaDisable"});
  if (tx->state().outbox.record().whole) return RefuseWithoutJournal("-metaDisable");
  tx->state().outbox.Disable();
  AuthorityRecord authority = tx->state().authority;
  authority.kept = {};
  tx->SetAuthority(std::move(authority));
  return Reply{};
}

Reply ExecuteForCluster(Transaction* tx, const Caller& caller, const BeginBackfill& op) {
  if (!caller.superuser) return Refuse(Code::kSuperuserRequired, {caller.user, "metaBackfill"});
  Outbox& outbox = tx->state().outbox;
  if (outbox.record().whole) return RefuseWithoutJournal("-metaBackfill");
  const MirrorState state = outbox.record().state;
  // A new cluster gets its mirror without a backfill, as soon as that is decided.
  if (state == MirrorState::kUndecided) return Reply{};
  // So the outbox begins with a row that has the totals of the whole tree. Whether there is
  // something to do must not change the position: only this store knows that.
  tx->MarkChanged();
  if (op.only_if_stale && state != MirrorState::kStale) return Reply{};
  outbox.BeginBackfill(tx->state().counters.sequence + 1, tx->NextInodeId(), op.outbox_bytes,
                       op.replaces);
  tx->RestartOutbox();
  return Reply{};
}

Reply ExecuteForCluster(Transaction* tx, const Caller&, const FinishBackfill& op) {
  tx->state().outbox.FinishBackfill(op.begins);
  return Reply{};
}

Reply ExecuteForCluster(Transaction* tx, const Caller&, const SetMirror& op) {
  const bool empty = tx->state().counters.sequence == 0;
  tx->state().outbox.Decide(op.on, op.outbox_bytes, empty, op.whole);
  tx->FollowOutbox();
  return Reply{};
}

Reply ExecuteForCluster(Transaction* tx, const Caller&, const MirrorProgress& op) {
  tx->state().outbox.Advance(op.sequence);
  tx->state().outbox.SetFloor(op.floor);
  return Reply{};
}

Reply ExecuteForCluster(Transaction* tx, const Caller&, const SetLimits& op) {
  tx->PutLimits(op);
  return Reply{};
}

Reply ExecuteForCluster(Transaction*, const Caller&, const Advance&) { return Reply{}; }

absl::StatusOr<Reply> ExecuteForCluster(Transaction* tx, const Caller&, const FinishDeletes& op) {
  JFS_RETURN_IF_ERROR(RemoveUnlinked(tx, op.max_rows));
  // No read shows a difference, but the mirror needs this change.
  tx->MarkChanged();
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForCluster(Transaction* tx, const Caller&, const ReleaseLease& op) {
  if (tx->state().counters.safe_mode) return Reply{};
  JFS_RETURN_IF_ERROR(ReleaseLeaseNow(tx, op));
  return Reply{};
}

// The caller of one call, as the permission checks must see it.
class CheckedCaller {
 public:
  CheckedCaller(const State& state, NamespaceId ns, const Caller& caller, WallMillis now)
      : given_(caller) {
    // No setting ends the enforcement of policies.
    if (!state.limits.site.checks_permissions &&
        state.policies.Describe(ns, state.policy_moment()).state == PolicyStatus::State::kOff) {
      copy_.emplace(caller).unchecked = true;
    } else if (!caller.superuser && (caller.needs_policies || !state.policies.empty())) {
      PolicyStatus status = state.policies.Describe(ns, state.policy_moment());
      if (status.state == PolicyStatus::State::kEnforced) {
        policies_ = {std::move(status), now};
        copy_.emplace(caller).policies = &policies_;
      } else {
        waits_ = caller.needs_policies || status.state == PolicyStatus::State::kWaiting;
      }
    }
  }
  CheckedCaller(const CheckedCaller&) = delete;
  CheckedCaller& operator=(const CheckedCaller&) = delete;

  const Caller& get() const { return copy_.has_value() ? *copy_ : given_; }
  bool waits() const { return waits_; }
  // A policy that has allowed one thing has no part in the refusal of another.
  PolicyTrace TraceOf(const Reply& reply) const {
    const bool decisive = reply.code == Code::kOk || reply.code == Code::kPolicyDenied;
    return {policies_.status.generation, decisive ? policies_.decided_by : 0};
  }

 private:
  const Caller& given_;
  std::optional<Caller> copy_;
  PolicyContext policies_;
  bool waits_ = false;
};

template <typename Op>
bool IsRestoring(const Op& op) {
  if constexpr (std::is_same_v<Op, Rename2>) {
    return IsRestoringPath(op.source) || IsRestoringPath(op.target);
  } else if constexpr (std::is_same_v<Op, Mkdirs> || std::is_same_v<Op, Create> ||
                       std::is_same_v<Op, AddBlock> || std::is_same_v<Op, SetXAttr>) {
    return IsRestoringPath(op.path);
  } else {
    return false;
  }
}

SetLimits LiftForRestore(SetLimits limits) {
  limits.max_path_characters = limits.max_path_depth = UINT32_MAX;
  limits.max_directory_items = limits.max_blocks_per_file = UINT32_MAX;
  limits.site.max_xattrs = UINT32_MAX;
  limits.site.max_xattr_bytes = 32768;  // the most that any configuration allows
  return limits;
}

template <typename Op>
absl::StatusOr<Reply> ExecuteInNamespace(Transaction* tx, const Command& command,
                                         const CheckedCaller& checked, const Op& op) {
  if (checked.waits()) return Refuse(Code::kPoliciesMissing, {});
  const Caller& caller =
      HasFlag(Op::kInfo.needs, Needs::kPermissionCheck) && checked.get().unchecked ? command.caller
                                                                                   : checked.get();
  // For setQuota, HDFS checks the caller's rights before safe mode.
  const bool first_by_right = std::is_same_v<Op, SetQuota> && !caller.bypasses_permissions() &&
                              !tx->limits().site.owners_set_quotas;
  if (tx->state().counters.safe_mode && !first_by_right)
    return Refuse(Code::kSafeMode, {op.SafeModeText()});
  Directory* const root = tx->state().Root(command.ns);
  if (root == nullptr) return Refuse(Code::kNoSuchNamespace, {std::to_string(command.ns)});
  if (tx->state().IsMigrating(root) && !IsAllowedInMigration(caller, command.operation))
    return Refuse(Code::kMigrating, {tx->state().migration.record().source});
  if (!command.caller.superuser || !tx->state().HasVersion(kVersion050) || !IsRestoring(op))
    return Execute(tx, CallContext{caller, root}, op);
  const SetLimits lifted = LiftForRestore(tx->limits());
  tx->set_restore_limits(&lifted);
  absl::StatusOr<Reply> reply = Execute(tx, CallContext{caller, root}, op);
  tx->set_restore_limits(nullptr);
  return reply;
}

absl::StatusOr<Reply> ExecuteCommand(Transaction* tx, const Command& command,
                                     const CheckedCaller& checked) {
  return std::visit(
      [&]<typename Op>(const Op& op) -> absl::StatusOr<Reply> {
        if constexpr (Op::kInfo.scope == Scope::kNamespace) {
          return ExecuteInNamespace(tx, command, checked, op);
        } else if constexpr (Op::kInfo.scope == Scope::kCluster) {
          return ExecuteForCluster(tx, command.caller, op);
        } else if constexpr (Op::kInfo.scope == Scope::kRecovery) {
          return Recover(tx, op);
        } else {
          if (!command.caller.superuser) {
            return Refuse(Code::kSuperuserRequired, {command.caller.user, "storage"});
          }
          return ExecuteForServer(tx, op);
        }
      },
      command.operation);
}

absl::Status RememberCall(Transaction* tx, uint64_t index, uint32_t ordinal, RetryRecord record) {
  for (std::string& argument : record.reply.arguments)
    CutText(kMaxRememberedArgumentBytes, &argument);
  return tx->state().retry_cache.Insert(tx->view(), index, ordinal, record, &tx->rows());
}

// Applies one command: looks for a remembered answer, executes it, gives it a position, and
// remembers its answer.
absl::StatusOr<Reply> ApplyCommand(Transaction* tx, uint64_t index, uint32_t ordinal,
                                   const Command& command) {
  State& state = tx->state();
  CountersRecord& counters = state.counters;
  if (std::optional<Reply> answer = AnswerUnderRecovery(state, command.operation)) {
    answer->position = state.position();
    return *std::move(answer);
  }
  const bool remembered = command.call.remembered() && state.recovery.state == RecoveryState::kNone;
  const uint8_t operation = OperationNumber(command.operation);
  if (remembered && !state.bugs.Has(PlantedBug::kN02RetryAppliedTwice)) {
    JFS_ASSIGN_OR_RETURN(std::optional<RetryRecord> known,
                         state.retry_cache.Lookup(tx->view(), command.call));
    if (known) {
      if (known->operation == operation && known->user == command.caller.user) {
        return std::move(known->reply);
      }
      Reply refusal = Refuse(Code::kCallIdReused, {std::to_string(command.call.call)});
      refusal.position = state.position();
      return refusal;
    }
  }
  const CheckedCaller checked(state, command.ns, command.caller, tx->clock());
  JFS_ASSIGN_OR_RETURN(Reply reply, ExecuteCommand(tx, command, checked));
  for (std::string& argument : reply.arguments) CutText(kMaxArgumentBytes, &argument);
  JFS_RETURN_IF_ERROR(tx->ChargeSnapshots());
  const bool changed = tx->TakeChanged();
  // The answer tells something that the next master must know, too, if only a new number. So it has
  // to wait for the journal. But to report the progress of the journal must not make it longer.
  const bool reports = std::holds_alternative<MirrorProgress>(command.operation);
  if (changed || (state.outbox.record().whole && !reports)) {
    // These rows are mirrored, so they can only go as a part of a mutation.
    state.faults.RemoveExpired(counters, &tx->rows());
    ++counters.sequence;
    CHECK_EQ(counters.sequence >> 48, 0u);
  }
  state.events.EndCommand(changed, &counters, &tx->rows());
  reply.position = state.position();
  // Clients retry such a call under the same id until it gets through.
  const bool postponed = reply.code == Code::kSubtreeNotChecked || reply.code == Code::kKeyNeeded ||
                         reply.code == Code::kSafeMode || reply.code == Code::kPoliciesMissing;
  if (remembered && !postponed) {
    JFS_RETURN_IF_ERROR(RememberCall(
        tx, index, ordinal,
        {command.call, command.caller.user, operation, counters.log_time_millis, reply}));
  }
  reply.trace = checked.TraceOf(reply);
  return reply;
}

absl::StatusOr<std::optional<Ownership>> FindOwnership(Transaction* tx, const Command& command,
                                                       const Reply& reply) {
  if (reply.code != Code::kOk) return std::nullopt;
  const std::optional<AuditText> text = std::visit(
      []<typename Op>([[maybe_unused]] const Op& op) -> std::optional<AuditText> {
        if constexpr (Op::kInfo.audit == Audit::kLineWithOwner) return op.AuditAs();
        return std::nullopt;
      },
      command.operation);
  if (!text) return std::nullopt;
  if (const auto* const told = std::get_if<FileStatus>(&reply.value))
    return Ownership{told->owner, told->group, told->mode};
  Directory* const root = tx->state().Root(command.ns);
  if (root == nullptr) return std::nullopt;
  Resolved at;
  JFS_ASSIGN_OR_RETURN(
      const std::optional<Reply> refused,
      Walk(tx->state(), tx->view(), {.superuser = true}, root,
           text->target.empty() ? text->source : text->target, Purpose::kRead, "", &at));
  if (refused || !at.exists()) return std::nullopt;
  const Attributes inode = at.attributes();
  return Ownership{std::string(inode.owner), std::string(inode.group), inode.mode};
}

// A login has no user yet.
bool ReadsTree(const Query& query) {
  return InfoOf(query).scope == Scope::kNamespace && !std::holds_alternative<FindToken>(query);
}

// Sets `verdict` if `rows` rows suffice to check the subtree at `path`, and else returns the check.
Namespace::LargeCheck TrySubtree(const State& state, const kv::View& view, NamespaceId ns,
                                 const CheckedCaller& checked, const std::string& path,
                                 SubtreeCheck::Kind kind, uint64_t rows, SubtreeVerdict* verdict) {
  Directory* const root = state.Root(ns);
  const Caller& caller = checked.get();
  if (root == nullptr || caller.bypasses_permissions() || checked.waits()) return std::nullopt;
  state.TrimTree();
  Resolved at;
  JFS_ASSIGN_OR_RETURN(const std::optional<Reply> refused,
                       Walk(state, view, caller, root, path, Purpose::kRead, "", &at));
  if (refused || !at.is_directory() || (at.snapshot && kind == SubtreeCheck::Kind::kRemove))
    return std::nullopt;
  SubtreeCheck check(kind, caller, at);
  JFS_ASSIGN_OR_RETURN(std::optional<SubtreeVerdict> found, check.Advance(state.tree, view, rows));
  if (found.has_value()) {
    *verdict = *std::move(found);
    return std::nullopt;
  }
  check.Restart();
  return check;
}

}  // namespace

class Namespace::Impl {
 public:
  explicit Impl(std::unique_ptr<State> state) : state_(std::move(state)) {}

  absl::Status Apply(const kv::View& view, uint64_t index, std::string_view payload,
                     kv::WriteBatch* batch, std::vector<Reply>* replies, Ownerships* ownerships) {
    // The whole entry is decoded before any of it is applied.
    JFS_ASSIGN_OR_RETURN(const CommandBatch entry, DecodeCommandBatch(payload));
    CountersRecord& counters = state_->counters;
    counters.wall = std::max(counters.wall, entry.wall);
    counters.log_time_millis += std::min(entry.elapsed_millis, kMaxElapsedMillis);

    state_->TrimTree();
    Transaction tx(state_.get(), &view, batch, entry.wall);
    if (state_->is_new()) tx.RestartEvents();
    JFS_RETURN_IF_ERROR(state_->retry_cache.Expire(tx.view(), counters.log_time_millis,
                                                   state_->limits.retry_cache_millis, &tx.rows()));
    // An expired token stays for a while, so that its users hear what is wrong with it.
    if (const uint64_t kept = state_->limits.retry_cache_millis; counters.log_time_millis >= kept) {
      state_->tokens.RemoveExpired(counters.log_time_millis - kept, &tx.rows());
    }
    uint32_t ordinal = 0;
    replies->reserve(replies->size() + entry.commands.size());
    if (ownerships != nullptr) ownerships->reserve(entry.commands.size());
    for (const Command& command : entry.commands) {
      JFS_ASSIGN_OR_RETURN(Reply reply, ApplyCommand(&tx, index, ordinal, command));
      if (ownerships != nullptr) {
        JFS_ASSIGN_OR_RETURN(ownerships->emplace_back(), FindOwnership(&tx, command, reply));
      }
      replies->push_back(std::move(reply));
      ++ordinal;
    }
    return tx.Finish();
  }

  absl::Status Read(const kv::View& view, const ReadRequest& request, Reply* reply) const {
    state_->TrimTree();
    Directory* const root = state_->Root(request.ns);
    const CheckedCaller checked(*state_, request.ns, request.caller, request.wall);
    if (std::optional<Reply> refusal = RefuseReadUnderRecovery(state_->recovery)) {
      *reply = *std::move(refusal);
    } else if (root == nullptr && InfoOf(request.query).scope != Scope::kCluster) {
      *reply = Refuse(Code::kNoSuchNamespace, {std::to_string(request.ns)});
    } else if (checked.waits() && ReadsTree(request.query)) {
      *reply = Refuse(Code::kPoliciesMissing, {});
    } else {
      const CallContext call{checked.get(), root, &request.subtree};
      const auto answer = [&](const auto& query) { return Answer(*state_, view, call, query); };
      JFS_ASSIGN_OR_RETURN(*reply, std::visit(answer, request.query));
    }
    reply->position = state_->position();
    reply->trace = checked.TraceOf(*reply);
    return absl::OkStatus();
  }

  const State& state() const { return *state_; }
  State& state() { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

Namespace::Namespace(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Namespace::~Namespace() = default;

absl::StatusOr<std::unique_ptr<Namespace>> Namespace::Open(const kv::View& view, PlantedBugs bugs,
                                                           size_t cache_size) {
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<State> state, LoadState(view, cache_size, bugs));
  return std::unique_ptr<Namespace>(new Namespace(std::make_unique<Impl>(std::move(state))));
}

absl::Status Namespace::Apply(const kv::View& view, uint64_t index, std::string_view payload,
                              kv::WriteBatch* batch, std::vector<Reply>* replies,
                              Ownerships* ownerships) {
  return impl_->Apply(view, index, payload, batch, replies, ownerships);
}

absl::Status Namespace::Read(const kv::View& view, const ReadRequest& request, Reply* reply) const {
  return impl_->Read(view, request, reply);
}

Namespace::LargeCheck Namespace::FindLargeCheck(const kv::View& view, const Command& command,
                                                uint64_t rows, WallMillis now) const {
  const std::string* const path = std::visit<const std::string*>(
      Overload{[](const Delete& op) { return &op.path; },
               [](const Rename2& op) { return op.to_trash ? &op.source : nullptr; },
               [](const auto&) { return nullptr; }},
      command.operation);
  if (path == nullptr) return std::nullopt;
  SubtreeVerdict outdated;  // by the commands that are applied before this one
  return TrySubtree(impl_->state(), view, command.ns,
                    {impl_->state(), command.ns, command.caller, now}, *path,
                    SubtreeCheck::Kind::kRemove, rows, &outdated);
}

Namespace::LargeCheck Namespace::FindLargeCheck(const kv::View& view, ReadRequest* request,
                                                uint64_t rows) const {
  using Kind = SubtreeCheck::Kind;
  const auto find = [&](const std::string& path, Kind kind) {
    return TrySubtree(impl_->state(), view, request->ns,
                      {impl_->state(), request->ns, request->caller, request->wall}, path, kind,
                      rows, &request->subtree);
  };
  return std::visit<LargeCheck>(
      Overload{[&](const GetContentSummary& query) { return find(query.path, Kind::kSummary); },
               [&](const GetQuotaUsage& query) { return find(query.path, Kind::kUsage); },
               [](const auto&) { return std::nullopt; }},
      request->query);
}

const DirectoryTree& Namespace::tree() const {
  impl_->state().TrimTree();
  return impl_->state().tree;
}

ChangedDirectories Namespace::TakeChanges(bool watch) {
  std::optional<ChangedDirectories>& changes = impl_->state().changes;
  ChangedDirectories taken = std::move(changes).value_or(ChangedDirectories());
  changes = watch ? std::optional(ChangedDirectories()) : std::nullopt;
  return taken;
}

bool Namespace::anything_can_expire() const {
  const State& state = impl_->state();
  // The state's time, by which a hold expires, stands still without log entries.
  const bool holds =
      state.recovery.state == RecoveryState::kNone && state.holds.AnyActive(state.counters);
  const bool events = state.outbox.record().whole && state.events.may_have_rows();
  return state.retry_cache.totals().rows > 0 || !state.tokens.empty() || holds || events;
}

uint64_t Namespace::tokens() const { return impl_->state().tokens.size(); }

bool Namespace::deletes_pending() const {
  const State& state = impl_->state();
  return state.deletes_pending() && state.recovery.state == RecoveryState::kNone;
}

Position Namespace::position() const { return impl_->state().position(); }

uint64_t Namespace::state_hash() const { return impl_->state().state_hash; }

bool Namespace::is_unused() const {
  const CountersRecord& counters = impl_->state().counters;
  const CountersRecord first;
  return counters.lineage == first.lineage && recovery().state == RecoveryState::kNone &&
         counters.next_inode == first.next_inode + impl_->state().namespaces.size();
}

std::optional<uint64_t> Namespace::cluster_version() const {
  if (impl_->state().is_new()) return std::nullopt;
  return limits().version;
}

Namespace::Totals Namespace::totals(NamespaceId ns) const {
  const Directory* const root = impl_->state().Root(ns);
  if (root == nullptr) return {};
  return {root->totals.directories, root->totals.files, root->totals.bytes};
}

std::vector<Namespace::NamespaceInfo> Namespace::namespaces() const {
  std::vector<NamespaceInfo> infos;
  for (const auto& [id, record] : impl_->state().namespaces) {
    infos.push_back({id, record.name, record.root, record.former_names});
  }
  return infos;
}

std::vector<VolumeInfo> Namespace::volumes() const { return impl_->state().DescribeVolumes(); }

size_t Namespace::volume_count() const { return impl_->state().volumes.size(); }

Namespace::FaultCounts Namespace::block_faults() const {
  const FaultTable& faults = impl_->state().faults;
  return {faults.missing(), faults.corrupt(), faults.incomplete()};
}

const PendingObjects& Namespace::pending_objects() const { return impl_->state().pending_objects; }

// Each is uploaded, and the journal has the former value of a removed row.
uint64_t Namespace::object_backlog_bytes() const {
  return 2 * pending_objects().bytes() + impl_->state().outbox.object_bytes();
}

bool Namespace::has_namespaces() const { return !impl_->state().namespaces.empty(); }

std::optional<NamespaceId> Namespace::FindNamespace(std::string_view name) const {
  return impl_->state().FindNamespace(name);
}

std::optional<std::string> Namespace::FindNewName(std::string_view name) const {
  const State& state = impl_->state();
  const std::optional<NamespaceId> id = state.FindNamespace(name);
  if (!id || state.namespaces.at(*id).name == name) return std::nullopt;
  return state.namespaces.at(*id).name;
}

std::vector<Namespace::LeaseInfo> Namespace::leases() const {
  std::vector<LeaseInfo> leases;
  const State& state = impl_->state();
  if (state.recovery.state != RecoveryState::kNone) return leases;
  for (const auto& [holder, lease] : state.open_files.leases()) {
    if (holder == kRecoveryHolder || !state.open_files.AnyLive(holder, state.tree)) continue;
    leases.push_back({holder, lease.id, lease.files.size()});
  }
  return leases;
}

bool Namespace::has_open_files() const {
  const State& state = impl_->state();
  return !state.open_files.files().empty() && state.recovery.state == RecoveryState::kNone;
}

bool Namespace::safe_mode() const { return impl_->state().counters.safe_mode; }

std::optional<Namespace::LeaseInfo> Namespace::LeaseOf(InodeId file) const {
  const OpenFiles::File* const open = impl_->state().open_files.Find(file);
  if (open == nullptr) return std::nullopt;
  return LeaseInfo{open->record.holder, open->record.lease};
}

absl::StatusOr<std::optional<Namespace::LeaseInfo>> Namespace::LeaseAt(
    const kv::View& view, NamespaceId ns, const std::string& path) const {
  const State& state = impl_->state();
  Directory* const root = state.Root(ns);
  if (root == nullptr || state.open_files.files().empty()) return std::nullopt;
  state.TrimTree();
  JFS_ASSIGN_OR_RETURN(const std::optional<Resolved> at, Locate(state, view, root, path));
  if (!at || !at->is_file() || !at->file->record.file.open) return std::nullopt;
  return LeaseOf(at->file->record.file.id);
}

Namespace::MirrorStatus Namespace::mirror() const {
  const Outbox& outbox = impl_->state().outbox;
  return {outbox.record(), outbox.rows(), outbox.bytes(),
          outbox.trim_pending(impl_->state().HasVersion(kVersion050))};
}

const RecoveryRecord& Namespace::recovery() const { return impl_->state().recovery; }

const AuthorityRecord& Namespace::authority() const { return impl_->state().authority; }

const Settings& Namespace::settings() const { return impl_->state().settings(); }

uint64_t Namespace::setting(std::string_view name) const { return impl_->state().setting(name); }

uint64_t Namespace::resumed_blocks() const { return impl_->state().resumed_blocks; }

ClusterMode Namespace::cluster_mode() const { return impl_->state().DescribeClusterMode(); }

Migration Namespace::migration() const {
  return impl_->state().migration.record().InLineage(impl_->state().counters.lineage);
}

PolicyStatus Namespace::policies(NamespaceId ns) const {
  return impl_->state().policies.Describe(ns, impl_->state().policy_moment());
}

bool Namespace::AwaitsPolicies(NamespaceId ns, const Caller& caller) const {
  return CheckedCaller(impl_->state(), ns, caller, {}).waits();
}

const SetLimits& Namespace::limits() const { return impl_->state().limits; }

absl::StatusOr<bool> Namespace::Remembers(const kv::View& view, const CallId& call) const {
  if (!call.remembered()) return false;
  JFS_ASSIGN_OR_RETURN(const std::optional<RetryRecord> known,
                       impl_->state().retry_cache.Lookup(view, call));
  return known.has_value();
}

absl::StatusOr<bool> Namespace::ExceedsRetryCacheShare(const kv::View& view, const Command& command,
                                                       uint64_t limit) const {
  RetryCache& cache = impl_->state().retry_cache;
  if (cache.totals().bytes < limit || command.caller.superuser || !command.call.remembered())
    return false;
  JFS_RETURN_IF_ERROR(cache.ChargeInherited(view));
  if (cache.BytesOf(command.caller.user) < limit) return false;
  JFS_ASSIGN_OR_RETURN(const bool known, Remembers(view, command.call));
  if (!known) cache.CountRefusal();
  return !known;
}

Namespace::RetryCacheStatus Namespace::retry_cache() const {
  const RetryCache& cache = impl_->state().retry_cache;
  return {cache.totals().rows, cache.totals().bytes, cache.refusals()};
}

Namespace::DirectoryCacheStatus Namespace::directory_cache() const {
  const DirectoryTree& tree = impl_->state().tree;
  return {tree.size(), tree.loads()};
}

Namespace::SnapshotStatus Namespace::snapshots() const {
  const State& state = impl_->state();
  const SnapshotTable& table = state.snapshots;
  SnapshotStatus status{
      {}, table.deleted().size(), table.header().captures, table.schedules().size()};
  if (table.roots().empty()) return status;
  for (const auto& [id, record] : state.namespaces)
    status.counts.Add(state.Root(id)->totals.snapshots);
  return status;
}

uint64_t Namespace::SnapshotWeightOf(const Operation& operation) const {
  constexpr uint64_t kCapturesPerCommand = 4;
  const SnapshotTable& table = impl_->state().snapshots;
  // A deletion reads the captures of a block once, but these can be repeated.
  const bool repeats = std::holds_alternative<Append>(operation) ||
                       std::holds_alternative<Truncate>(operation) ||
                       std::holds_alternative<UpdatePipeline>(operation);
  const auto captures =
      std::min<uint64_t>({table.header().captures + table.header().stored_captures, table.size(),
                          1000 * (table.thousands() + 1)});
  return table.thousands() + (repeats ? captures / kCapturesPerCommand : 0);
}

bool Namespace::HasSnapshot(SnapshotId id) const {
  return impl_->state().snapshots.Find(id) != nullptr;
}

std::vector<Namespace::DueSchedule> Namespace::DueSchedules(WallMillis now) const {
  const State& state = impl_->state();
  std::vector<DueSchedule> roots;
  if (state.recovery.state != RecoveryState::kNone) return roots;
  if (!state.HasVersion(kVersion050)) now = std::max(now, state.counters.wall);
  for (const auto& [due, root] : state.snapshots.schedules()) {
    const SnapshotRootRecord& record = state.snapshots.roots().at(root).record;
    if (record.IsDue(now)) roots.push_back({root, record.interval_millis() * kMillisecond});
  }
  return roots;
}

Namespace::ScheduleLag Namespace::schedule_lag(WallMillis now) const {
  const SnapshotTable& table = impl_->state().snapshots;
  ScheduleLag lag;
  for (const auto& [due, root] : table.schedules()) {
    const SnapshotRootRecord& record = table.roots().at(root).record;
    // A time in the future says nothing about the age, and must not silence the alert.
    const auto [earlier, later] = std::minmax(now, record.taken);
    const uint64_t age = (later.value - earlier.value) / 1000;
    lag.age = std::max(lag.age, age);
    const WallMillis next = NextScheduledAfter(earlier, record.schedule.every_seconds);
    if (later > next) lag.overdue = std::max(lag.overdue, (later.value - next.value) / 1000);
  }
  return lag;
}

bool ContinueRead(ReadRequest* request, Reply* reply) {
  if (auto* const listing = std::get_if<Listing>(&reply->value);
      listing != nullptr && !listing->passed.empty()) {
    std::get<GetListing>(request->query).start_after = std::move(listing->passed);
    return true;
  }
  auto* const query = std::get_if<DiffSnapshots>(&request->query);
  auto* const page = std::get_if<SnapshotDiff>(&reply->value);
  if (page == nullptr || query == nullptr || !query->whole) return false;
  for (SnapshotChange& change : page->changes) {
    query->found_bytes += sizeof(change) + change.path.size() + change.target.size();
    query->found.push_back(std::move(change));
  }
  if (query->found_bytes > kMaxWholeDiffBytes) {
    *reply = {Code::kDiffFailed,
              {query->path,
               "there are too many changes for one response. Compare two snapshots, page by page"},
              {},
              reply->position};
    return false;
  }
  query->cursor = page->cursor;
  if (!query->cursor.empty()) return true;
  page->changes = std::move(query->found);
  std::ranges::sort(page->changes);
  return false;
}

}  // namespace jfs::ns
