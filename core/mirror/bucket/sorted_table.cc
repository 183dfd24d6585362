#include "core/mirror/bucket/sorted_table.h"

#include <cstdint>
#include <utility>

#include "core/mirror/journal.h"

namespace jfs::mirror {
namespace {

constexpr std::string_view kTableMagic = "NRTABLE1";
constexpr uint64_t kMaxBlockBytes = 64 << 20;

}  // namespace

void AppendBlock(std::vector<StateRow> rows, std::string* table) {
  // Keys resemble keys, and values values.
  std::vector<std::string> cells(2 * rows.size());
  for (size_t i = 0; i < rows.size(); ++i) {
    cells[i] = std::move(rows[i].key);
    cells[rows.size() + i] = std::move(rows[i].value);
  }
  if (table->empty()) *table = kTableMagic;
  Encoder(table).Bytes(PackRun(cells));
}

BlockReader::BlockReader(std::string_view table) : in_(table) {
  if (in_.Raw(kTableMagic.size()) != kTableMagic) in_.Fail();
}

absl::StatusOr<std::vector<StateRow>> BlockReader::Next() {
  absl::StatusOr<std::vector<std::string>> cells = UnpackRun(in_.Bytes(), kMaxBlockBytes);
  if (!cells.ok() || cells->empty() || cells->size() % 2 != 0) {
    return absl::DataLossError("a block cannot be unpacked");
  }
  std::vector<StateRow> rows(cells->size() / 2);
  for (size_t i = 0; i < rows.size(); ++i) {
    rows[i] = {std::move((*cells)[i]), std::move((*cells)[rows.size() + i])};
    if (rows[i].key <= (i == 0 ? last_key_ : rows[i - 1].key))
      return absl::DataLossError("its keys do not rise");
  }
  last_key_ = rows.back().key;
  return rows;
}

}  // namespace jfs::mirror
