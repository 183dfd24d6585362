#ifndef CLI_ADMIN_SCRATCH_CLONE_H_
#define CLI_ADMIN_SCRATCH_CLONE_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/node/calls.h"
#include "core/node/mirror_coordinator.h"
#include "core/ns/namespace.h"
#include "storage/mirror/mirror_client.h"
#include "storage/state/rocksdb_state.h"

namespace jfs::cli {

// Loads a mirror into a scratch state store and recounts it. It runs the code of a leader, but has
// no log and serves nobody.
class ScratchClone {
 public:
  // Creates the state store at `path`. REQUIRES: `config` is that of a clone.
  static absl::StatusOr<std::unique_ptr<ScratchClone>> Create(const node::MirrorConfig& config,
                                                              const std::string& path);
  ~ScratchClone() { store_->Abandon(); }

  // Returns DataLoss if the mirror cannot be loaded, and Unavailable if its store has failed for
  // `timeout`. Calls `progress` often.
  absl::Status Load(storage::MirrorClient* client, Duration timeout,
                    absl::FunctionRef<void(const ns::RecoveryRecord&)> progress);

  const ns::Namespace& state() const { return *state_; }
  const kv::View& rows() const { return *store_; }

 private:
  ScratchClone(node::MirrorConfig config, std::unique_ptr<storage::RocksdbState> store);

  // Returns whether there were proposals.
  absl::StatusOr<bool> ApplyProposals();

  const node::MirrorConfig config_;
  const std::unique_ptr<storage::RocksdbState> store_;
  std::unique_ptr<ns::Namespace> state_;
  uint64_t applied_ = 0;
  node::Calls calls_;
  node::JobTokens tokens_;
  node::MirrorCoordinator coordinator_;
};

}  // namespace jfs::cli

#endif  // CLI_ADMIN_SCRATCH_CLONE_H_
