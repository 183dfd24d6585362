#ifndef CORE_MIRROR_TABLESTORE_TABLESTORE_INSPECTOR_H_
#define CORE_MIRROR_TABLESTORE_TABLESTORE_INSPECTOR_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/mirror/inspector.h"
#include "core/ots/exchange.h"

namespace jfs::mirror {

class TablestoreInspector final : public Inspector {
 public:
  // Returns the body of Tablestore's answer to a read. NotFound if the table does not exist.
  using Ask = std::function<absl::StatusOr<std::string>(const ots::Request&)>;

  explicit TablestoreInspector(Ask ask) : ask_(std::move(ask)) {}

  absl::StatusOr<Fence> ReadFence() override;
  absl::Status ScanJournal(const Fence& fence, uint64_t first, VisitRun visit) override;
  absl::StatusOr<DataRow> ReadBaseRow(const Fence& fence, const std::string& key) override;
  absl::Status ScanBase(const Fence& fence, VisitRows visit) override;

 private:
  absl::StatusOr<uint64_t> FindOldestRun(const Fence& fence) const;

  const Ask ask_;
  // A scan has missed the run at this sequence. The leader deletes runs in no fixed order, and may
  // be replaced meanwhile.
  uint64_t gap_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_TABLESTORE_INSPECTOR_H_
