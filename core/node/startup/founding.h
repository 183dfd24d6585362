#ifndef CORE_NODE_STARTUP_FOUNDING_H_
#define CORE_NODE_STARTUP_FOUNDING_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/log/log.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/api/request.h"
#include "core/raft/types.h"

// Prepares the disk of one master so that a new cluster begins with its entries. This is for a
// backup, and for the last disk that is left of a cluster. core/raft/formation.h tells how the
// masters form that cluster.
namespace jfs::node {

struct FoundingOptions {
  ns::Caller caller;  // of the first command; see Config::self
  uint64_t skip = 0;  // random, see ns::BeginLineage
};

struct Founding {
  log::Batch batch;       // once this is durable, the disk is prepared
  raft::EntryId last;     // the new cluster has everything up to this entry
  uint64_t replayed = 0;  // how many of the entries are in the log and not yet in the state
  std::string lost;       // what the disk itself shows to be missing; empty: nothing
};

// Plans the founding. `state` is as in DecideStartup. Entries that only this disk has may never
// have been committed. They are kept, because nobody can tell.
// Returns FailedPrecondition if the disk has nothing, a log without the state before it, or entries
// that this release must not apply.
absl::StatusOr<Founding> PlanFounding(const log::RecoveredLog& log,
                                      const std::optional<AppliedRow>& state,
                                      const FoundingOptions& options);

// Recovers the log of a master that does not run, and writes the plan to it. A crash leaves the old
// log or the prepared one.
class Founder {
 public:
  struct Output {
    std::vector<log::DiskRequest> disk;  // start in order
    bool finished = false;               // then `status` has the result
    absl::Status status;
  };

  Founder(const log::Options& log, std::optional<AppliedRow> state, FoundingOptions options);
  [[nodiscard]] Output Start();
  [[nodiscard]] Output Step(const log::DiskCompletion& completion);

  // REQUIRES: finished with an OK status.
  const Founding& founding() const { return founding_; }

 private:
  Output OnRecovery(log::RecoveryOutput recovered);
  Output OnLog(log::LogOutput written);

  const std::optional<AppliedRow> state_;
  const FoundingOptions options_;
  log::Recovery recovery_;
  std::unique_ptr<log::Log> log_;
  Founding founding_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_STARTUP_FOUNDING_H_
