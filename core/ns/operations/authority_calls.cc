#include <utility>

#include "core/ns/operations/operations.h"

// Commands that change the AuthorityRecord or the settings.
namespace jfs::ns {

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const SetFencingToken& op) {
  AuthorityRecord authority = tx->state().authority;
  // An operator may have given the mirror up meanwhile.
  if (tx->state().outbox.recording()) authority.kept = op.fencing_token;
  tx->SetAuthority(std::move(authority));
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const Supersede& op) {
  AuthorityRecord authority = tx->state().authority;
  if (op.epoch != authority.epoch) return Reply{};
  authority.superseded = true;
  authority.mirror_lost = authority.mirror_lost || op.mirror_lost;
  tx->SetAuthority(std::move(authority));
  return Reply{};
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const Reinstate&) {
  State& state = tx->state();
  const AuthorityRecord before = state.authority;
  tx->SetAuthority({.epoch = before.epoch + 1,
                    .kept = before.mirror_lost ? FencingToken() : before.kept,
                    .gaps = before.gaps});
  tx->MarkChanged();
  if (!before.mirror_lost) return Reply{};
  state.outbox.Leave();
  state.outbox.MarkForeign();
  // The mirror still offers the moments of this cluster.
  const uint64_t retention = state.setting(kRetentionSetting);
  if (retention == 0) return Reply{};
  return ExecuteForServer(tx, HoldObjects{.id = kInheritedHold, .millis = retention});
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const SetSettings& op) {
  tx->PutSettings(op.settings);
  // This mutation is sure to follow the recovery or restore of an older cluster.
  tx->state().holds.MoveToLogTime(tx->state().counters, &tx->rows());
  return Reply{};
}

}  // namespace jfs::ns
