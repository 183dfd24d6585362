#include "sim/oracle/durability.h"

#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/log/disk.h"
#include "sim/disk/carry_out.h"

namespace jfs::sim {

absl::StatusOr<log::RecoveredLog> RecoverFiles(const VirtualDisk::Files& files,
                                               const log::Options& options) {
  log::Recovery recovery(options);
  log::RecoveryOutput output = recovery.Start();
  std::deque<log::DiskRequest> requests;
  std::optional<VirtualDisk::Files> changed;  // most recoveries only read, and need no copy
  while (true) {
    for (log::DiskRequest& request : output.requests) requests.push_back(std::move(request));
    if (output.finished) {
      if (!output.status.ok()) return output.status;
      return recovery.recovered();
    }
    if (requests.empty()) return absl::InternalError("log recovery waits for nothing");
    const log::DiskRequest request = std::move(requests.front());
    requests.pop_front();
    if (!changed.has_value() && Changes(request.action)) changed = files;
    output = recovery.Step(changed ? CarryOut(request, &*changed) : ReadFrom(files, request));
  }
}

bool Holds(const log::RecoveredLog& log, raft::EntryId state, raft::EntryId entry) {
  // The state holds only committed entries. So it covers all entries up to its position.
  if (entry.index <= state.index || entry.index.value <= log.base.index) return true;
  const uint64_t place = entry.index.value - log.base.index - 1;
  return place < log.entries.size() && log.entries[place].term == entry.term.value;
}

}  // namespace jfs::sim
