#ifndef STORAGE_STATE_TESTING_STATE_MODEL_H_
#define STORAGE_STATE_TESTING_STATE_MODEL_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/random.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/raft/types.h"
#include "storage/state/rocksdb_state.h"

namespace jfs::storage {

// Knows what a state store must contain after each batch that a test has written. The applied row
// of batch n is (n, term 3).
class StateModel {
 public:
  using Content = std::map<std::string, std::string>;

  static constexpr std::string_view kAppliedKey = std::string_view("\0applied", 8);

  // Returns options that understand the model's applied row. The buffers are small, so that little
  // data makes many files.
  static StateOptions Options(rocksdb::Env* env);

  // Returns everything in `view`, also the applied row.
  static absl::StatusOr<Content> ReadAll(const kv::View& view);

  StateModel();

  // Returns the next batch, with random puts, overwrites and deletes.
  kv::WriteBatch Next(Random& random);

  uint64_t last() const { return history_.size() - 1; }
  // Returns the content after batch `n`. It is empty for 0. REQUIRES: n <= last().
  const Content& After(uint64_t n) const { return history_[n]; }
  // Forgets all batches after `n`.
  void CutTo(uint64_t n) { history_.resize(n + 1); }

  // Returns the number of the batch after which the content is that of `view`. Returns an error if
  // the applied row and the other rows do not fit together.
  absl::StatusOr<uint64_t> Identify(const kv::View& view) const;

 private:
  std::vector<Content> history_;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_TESTING_STATE_MODEL_H_
