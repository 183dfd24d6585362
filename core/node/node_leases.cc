#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/overload.h"
#include "core/node/node_impl.h"

namespace jfs::node {

FileLeases& Node::Impl::LeasesOfTerm() {
  const raft::Term term = raft_->role_summary().term;
  if (leases_term_ != term) {
    leases_term_ = term;
    leases_.Begin(now_);
  }
  return leases_;
}

// A call that opens a file shows that its client is alive. If another client writes the file, the
// leader adds to the call whether that client's lease has expired.
template <typename Op>
bool Node::Impl::JudgeLeaseAt(ns::NamespaceId ns, Op* op) {
  op->expired_lease = 0;  // only the leader may set it, not a client
  FileLeases& leases = LeasesOfTerm();
  // A release that is under way would also close the new file.
  if (!leases.RenewOpener(op->client_name, now_)) return false;
  if (!leases.AnyPastSoftLimit(now_)) return true;
  const absl::StatusOr<std::optional<ns::Namespace::LeaseInfo>> lease =
      namespace_->LeaseAt(*store_, ns, op->path);
  if (!lease.ok()) {
    OnStateFailure(absl::Status(lease.status().code(),
                                absl::StrCat("cannot read the state: ", lease.status().message())));
    return false;
  }
  if (lease->has_value() && (*lease)->holder != op->client_name) {
    op->expired_lease = leases.Judge(**lease, calls_.next_number(), now_);
  }
  return true;
}

bool Node::Impl::JudgeLease(ns::Command* command) {
  return std::visit(
      Overload{
          [&](ns::Create& op) { return JudgeLeaseAt(command->ns, &op); },
          [&](ns::Append& op) { return JudgeLeaseAt(command->ns, &op); },
          [&](ns::Truncate& op) { return JudgeLeaseAt(command->ns, &op); },
          // The file may get a lease of this client while its last block is recovered.
          [&](ns::RecoverLease& op) { return LeasesOfTerm().RenewOpener(op.client_name, now_); },
          [](const auto&) { return true; },
      },
      command->operation);
}

void Node::Impl::ReleaseDueLeases() {
  // Due also forgets names that have no open files, so it must run while there are any.
  if (!namespace_->has_open_files() && leases_.knows_nobody()) return;
  FileLeases& leases = LeasesOfTerm();
  if (now_ < leases.next_look()) return;
  // In safe mode no file is closed, but leases still get older.
  const bool may_release = !namespace_->safe_mode();
  for (ns::ReleaseLease& release :
       leases.Due(namespace_->leases(), may_release, calls_.decided_through(), calls_.next_number(),
                  now_)) {
    Say(Event::Severity::kInfo,
        absl::StrCat("the lease of ", release.holder, " has expired: its files are closed"));
    calls_.AddInternal(std::move(release));
  }
}

// Proposes a new access time after a read. The reader does not wait for it. If the proposal is
// lost, the next read makes it again.
void Node::Impl::NoteAccess(const ns::ReadRequest& request, const ns::Reply& reply) {
  const auto* const query = std::get_if<ns::GetBlockLocations>(&request.query);
  const auto* const found = std::get_if<ns::BlockLocations>(&reply.value);
  if (query == nullptr || found == nullptr) return;
  const uint64_t precision = namespace_->limits().access_time_precision_millis;
  if (precision == 0 || wall_.value <= found->atime.value + precision) return;
  ProposeAccessTime({request.ns, found->file_id, query->path});
}

// A follower leaves that to the leader.
void Node::Impl::ProposeAccessTime(const FileAccessed& access) {
  if (phase_ != Phase::kRunning || namespace_->safe_mode()) return;
  const raft::RoleSummary raft = raft_->role_summary();
  const bool leads = raft.role == raft::Role::kLeader;
  if (leads && !raft.ready) return;
  // A path with very many slashes can be read, but does not fit into a command.
  if (access.path.size() > config_.max_command_bytes / 2) return;
  // A file is proposed once, even if many clients read it at the same time.
  if (now_ >= accessed_since_ + kSecond) {
    accessed_.clear();
    accessed_since_ = now_;
  }
  if (!accessed_.insert(access.file).second) return;
  if (!leads) return TellLeader(Lane::kAppend, access);
  calls_.AddInternal(ns::SetAccessTime{access.path, access.file}, access.ns);
}

}  // namespace jfs::node
