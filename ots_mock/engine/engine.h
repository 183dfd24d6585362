#ifndef OTS_MOCK_ENGINE_ENGINE_H_
#define OTS_MOCK_ENGINE_ENGINE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/kv/state_store.h"
#include "core/ots/exchange.h"

// Behaves like Tablestore: tables, rows, conditions, filters, ranges, batches, local transactions,
// limits and error codes (docs/internals/formats/tablestore.md). Pure: the caller gives the time
// and the store for the rows. The mock server and the simulator use the same engine.
namespace jfs::ots_mock {

struct EngineOptions {
  size_t max_tables = 64;
  // False: only tables created with enable_local_txn have local transactions. Two of the official
  // clients cannot set that option.
  bool transactions_on_every_table = true;
  // False: BatchWriteRow ignores is_atomic, like an instance without that feature.
  bool honours_atomic_batches = true;
  uint64_t transaction_lifetime_millis = 60'000;
  uint64_t max_transaction_bytes = uint64_t{4} << 20;
  // GetRange ends a page after it has read so many rows or bytes.
  uint64_t max_scanned_rows = 5'000;
  uint64_t max_scanned_bytes = uint64_t{4} << 20;
};

// Used by one thread.
class Engine {
 public:
  // Returns whether a row of a batch fails. `row` is its place among all rows of the request. A row
  // that fails is not written, and its answer is OTSServerBusy.
  using FailsRow = std::function<bool(size_t row)>;

  // Opens the data in `store`, which is empty or was written by an engine. `store` must outlive the
  // engine. Open transactions are lost, as after a restart of the service.
  static absl::StatusOr<std::unique_ptr<Engine>> Open(const EngineOptions& options,
                                                      kv::StateStore* store);
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  // Executes one operation at the time `now`, which should not go back. When the call returns, all
  // changes are in the store, in one batch. Wrong requests get an error as their answer. A status
  // that is not OK is an error of the store: then the result of the request is unknown, and the
  // engine must not be used again.
  absl::StatusOr<ots::Answer> Execute(const ots::Request& request, WallMillis now,
                                      const FailsRow& fails_row = nullptr);

  size_t tables() const;
  size_t open_transactions() const;

 private:
  class Impl;
  explicit Engine(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::ots_mock

#endif  // OTS_MOCK_ENGINE_ENGINE_H_
