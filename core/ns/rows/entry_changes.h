#ifndef CORE_NS_ROWS_ENTRY_CHANGES_H_
#define CORE_NS_ROWS_ENTRY_CHANGES_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {

// Remembers what the mirrored rows were before one log entry changed them.
class EntryChanges {
 public:
  // `view` must show what the entry has written so far, and must outlive this object.
  explicit EntryChanges(const kv::View* view) : view_(*view) {}

  // From here on, the entry is recorded for another master, too (MirrorRecord::whole).
  void WatchAll() { all_ = true; }

  // Adds the change to `batch`, which must not be cleared while this object lives. `exists`:
  // whether there is a row now. The writer knows this.
  void Write(kv::WriteBatch::Change change, bool exists, kv::WriteBatch* batch);

  // A read error of the view. It is terminal for the node that applies the entry.
  const absl::Status& status() const { return status_; }
  // Returns how each row changed, in key order.
  std::vector<outbox::RowChange> Take();
  // Returns the other rows that another master needs, in key order.
  std::vector<outbox::RowValue> TakeOthers();

 private:
  struct Written {
    kv::WriteBatch::Change change;
    std::optional<std::string> before;
  };

  const kv::View& view_;
  std::vector<Written> mirrored_;  // in the order of writing
  bool all_ = false;
  kv::WriteBatch others_;
  absl::Status status_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_ENTRY_CHANGES_H_
