#ifndef CORE_MIRROR_TABLESTORE_ROWS_ROW_READER_H_
#define CORE_MIRROR_TABLESTORE_ROWS_ROW_READER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/ots/row.h"

namespace jfs::mirror {

// Reads the columns of a row of the mirror. After the first column that is missing or wrong, all
// values are zero or empty, and status() stays DataLoss. So a caller reads the whole row and checks
// the status once. `row` must outlive the reader.
class RowReader {
 public:
  // Messages begin with `what`, for example "the fence".
  RowReader(const ots::Row& row, std::string_view what) : row_(row), what_(what) {}

  // These return the key columns, one after the other. Each must have this name and type.
  uint64_t KeyNumber(std::string_view name);
  int64_t KeyInteger(std::string_view name);
  std::string KeyText(std::string_view name);
  std::string KeyBlob(std::string_view name);

  // Returns whether there is such a cell.
  bool Has(std::string_view name) const;
  // These return cells. A number must be from 0 to `max`.
  uint64_t Number(std::string_view name, uint64_t max = INT64_MAX);
  // Returns all 64 bits of an integer, which may be negative.
  uint64_t Bits(std::string_view name);
  std::string Text(std::string_view name);
  std::string Blob(std::string_view name);
  std::optional<std::string> OptionalBlob(std::string_view name);

  void Fail(std::string_view problem);
  const absl::Status& status() const { return status_; }

 private:
  const ots::Value* NextKey(std::string_view name, ots::ValueType type);
  const ots::Value* Find(std::string_view name, ots::ValueType type);
  uint64_t NotNegative(std::string_view name, const ots::Value* value);

  const ots::Row& row_;
  const std::string what_;
  size_t next_key_ = 0;
  absl::Status status_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_ROW_READER_H_
