#ifndef CORE_NS_ROWS_ENTRY_CHANGES_H_
#define CORE_NS_ROWS_ENTRY_CHANGES_H_

#include <map>
#include <optional>
#include <set>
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

  // Call it before each write of a row. `exists`: whether there is a row now. The writer knows
  // this.
  void BeforeWrite(std::string_view key, bool exists);

  bool empty() const { return before_.empty(); }
  // A read error of the view. It is terminal for the node that applies the entry.
  const absl::Status& status() const { return status_; }
  // Returns how each row changed, in key order. REQUIRES: `batch` is what the entry was written to.
  std::vector<outbox::RowChange> Take(const kv::WriteBatch& batch);
  // Returns the other rows that another master needs, in key order. REQUIRES: as for Take.
  std::vector<outbox::RowValue> TakeOthers(const kv::WriteBatch& batch);

 private:
  const kv::View& view_;
  std::map<std::string, std::optional<std::string>, std::less<>> before_;
  bool all_ = false;
  std::set<std::string, std::less<>> others_;
  absl::Status status_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_ENTRY_CHANGES_H_
