#ifndef CLI_IMPORT_IMPORTER_H_
#define CLI_IMPORT_IMPORTER_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "absl/status/status.h"

#include "cli/import/ack_log.h"
#include "cli/import/batch_channel.h"
#include "core/base/time.h"
#include "core/import/import_plan.h"

// Sends the operations of a plan over several channels at a time, and records the answers.
namespace jfs::cli {

using importer::ImportPlan;

// The answers on all channels. Thread-safe.
class ImportLedger {
 public:
  struct Totals {
    uint64_t acknowledged = 0, refused = 0, unknown = 0;  // operations
    uint64_t directories = 0, files = 0, bytes = 0;  // entries created by acknowledged operations
    // The longest time between two acknowledgements, and when it ended.
    Duration largest_gap = 0;
    Micros largest_gap_end;
    std::string first_refusal;
    absl::Status trouble;  // why the import was given up
  };

  // `log` can be null. Otherwise it must outlive the ledger.
  explicit ImportLedger(AckLogWriter* log) : log_(log) {}
  // Records the result of a batch. `now` is the time of the monotonic clock, `wall_millis` that of
  // the wall clock. If there is a log, it contains everything when this returns. If the log cannot
  // be written, this returns an error, and the import must end.
  absl::Status Record(const BatchChannel::Batch& batch, const BatchChannel::Outcome& outcome,
                      const std::string& client_id, Micros now, uint64_t wall_millis);
  void GiveUp(const absl::Status& why);
  Totals totals() const;

 private:
  AckLogWriter* const log_;
  mutable std::mutex mutex_;
  Totals totals_;
  std::optional<Micros> last_;
};

struct SendOptions {
  size_t batch = 256;    // operations per call
  size_t in_flight = 4;  // calls in flight per channel
};

// Sends operations over one channel until the plan is done or stopped. Stops the plan if a call
// gets no answer, or if `interrupted` becomes true.
void SendPlanned(const SendOptions& options, BatchChannel* channel, ImportPlan* plan,
                 ImportLedger* ledger, const std::atomic<bool>& interrupted);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_IMPORTER_H_
