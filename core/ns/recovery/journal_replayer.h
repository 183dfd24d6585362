#ifndef CORE_NS_RECOVERY_JOURNAL_REPLAYER_H_
#define CORE_NS_RECOVERY_JOURNAL_REPLAYER_H_

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/lookup_map.h"
#include "core/base/planted_bug.h"
#include "core/kv/overlay.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/rows/call_index.h"
#include "core/ns/rows/mirror_record.h"
#include "core/ns/tables/tree_indexer.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {

// Makes a state the same as that of another master, from the outbox rows of that master
// (MirrorRecord::whole). It keeps no directories in memory. After each row, Namespace::Open finds a
// state that it can go on with.
//
// Only the outbox itself differs: a replica has everything from the mirror, so it keeps none.
class JournalReplayer {
 public:
  // Reads how far the state goes. Returns DataLoss if a row cannot be decoded, and
  // FailedPrecondition if the state is not empty and was no replica, nor the state of such a
  // master, or if its indexes are stale (EnsureIndexes).
  static absl::StatusOr<JournalReplayer> Open(const kv::View& view, PlantedBugs bugs = {});

  // Begins with an empty state, which is to be loaded from a mirror: from its data table, and from
  // its journal after sequence `last`. Both may come in any order. Until FinishLoading, the state
  // cannot be used.
  static JournalReplayer BeginLoading(uint64_t last, uint64_t chain, PlantedBugs bugs = {});
  // Adds rows of the data table, as keys and values, that are not newer than `last` of
  // BeginLoading. Skips those that the journal has changed since. DataLoss if one cannot be
  // decoded.
  absl::Status AddRows(const kv::View& view,
                       std::span<const std::pair<std::string, std::string>> rows,
                       kv::WriteBatch* batch);
  // Everything was added.
  void FinishLoading();

  // The state has everything up to this sequence. `chain` is the chain of the outbox there.
  uint64_t last() const { return record_.last; }
  uint64_t chain() const { return record_.chain; }

  // Adds the changes of the next outbox row to *batch. `chain` is the chain after it. `view` and
  // `batch` are as for Namespace::Apply. Returns DataLoss if the row does not follow the one
  // before, or has not every row of the state. Then *batch is as it was. Other errors are
  // terminal: read errors of the view, and corrupt rows.
  absl::Status Apply(const kv::View& view, const outbox::OutboxRow& row, uint64_t chain,
                     kv::WriteBatch* batch);

 private:
  JournalReplayer(MirrorRecord record, PlantedBugs bugs)
      : record_(std::move(record)), bugs_(bugs) {}

  // One call's changes.
  struct Changes {
    Changes(const kv::View* view, kv::WriteBatch* to, std::set<InodeId>* detached)
        : batch(to), present(view, to), indexer(&present, to, detached) {}

    kv::WriteBatch* const batch;
    const kv::Overlay present;
    TreeIndexer indexer;
  };

  // Writes or removes a row, and its index rows. The value that it has now is read.
  absl::Status Write(const std::string& key, const std::optional<std::string>& value,
                     Changes* changes);
  // If the row is the entry of a file, writes the row that leads from the file to it, unless the
  // journal had that one. The data table has no such rows.
  absl::Status DerivePlace(const std::string& key, const std::string& value, Changes* changes);
  absl::Status Finish(Changes* changes);

  MirrorRecord record_;
  PlantedBugs bugs_;
  bool loading_ = false;
  // While loading: hashes of the keys in the journal. There can be millions.
  LookupMap<uint64_t, bool> changed_;
  uint64_t record_hash_ = 0;
  uint64_t state_hash_ = 0;
  CallIndex calls_;
  std::set<InodeId> detached_;  // see IndexSummary
  // Rows that are left of the time in which this master led: keys and hashes.
  std::vector<std::pair<std::string, uint64_t>> own_outbox_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_JOURNAL_REPLAYER_H_
