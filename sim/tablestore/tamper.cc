#include "sim/tablestore/tamper.h"

#include <cstdint>
#include <iterator>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/requests.h"
#include "sim/tablestore/mirror_image.h"

namespace jfs::sim {
namespace {

void Alter(ots::Value* value, Dice* dice) {
  const uint64_t how = dice->Between(0, 5);
  if (how == 0) {
    *value = dice->Percent(50) ? ots::Value::Boolean(true) : ots::Value::Double(0.5);
  } else if (value->is(ots::ValueType::kInteger)) {
    const auto number = static_cast<uint64_t>(value->integer());
    const uint64_t others[] = {0, number + 1, number - 1, UINT64_MAX, number ^ uint64_t{1} << 50};
    *value = ots::Value::Integer(static_cast<int64_t>(others[how - 1]));
  } else {
    std::string bytes = value->bytes();
    const uint64_t at = dice->Between(0, bytes.size());
    if (how == 1 || at == bytes.size()) {
      bytes.resize(how == 1 ? at / 2 : at + 1, 'x');
    } else {
      bytes[at] = static_cast<char>(bytes[at] ^ 1 << how);
    }
    *value =
        value->is(ots::ValueType::kString) ? ots::Value::String(bytes) : ots::Value::Blob(bytes);
  }
}

}  // namespace

Tampering TamperWithMirror(Tablestore* tablestore, Dice* dice) {
  const std::string data_table = mirror::DataTableOf(tablestore->MirrorFence()->copy);
  const std::string table = dice->Percent(25) ? data_table : std::string(mirror::kJournalTable);
  const bool exists = !tablestore->Look(ots::DescribeTable(table)).error.has_value();
  const std::vector<ots::Row> rows =
      exists ? ReadTable(tablestore, table) : std::vector<ots::Row>();
  if (rows.empty() || dice->Percent(4)) {
    tablestore->Tamper(ots::DeleteTable(table));
    if (dice->Percent(50)) return {Concat("table ", table, " is deleted")};
    tablestore->Tamper(ots::CreateTable({table, {{"id", ots::ValueType::kInteger}}}));
    return {Concat("table ", table, " is replaced by one with another key"), /*in_journal=*/false,
            /*unreadable=*/true};
  }
  const ots::Row& before = rows[dice->Between(0, rows.size() - 1)];
  ots::RowChange change = {.row = before};
  std::vector<ots::Cell>& cells = change.row.cells;
  const auto cell =
      cells.empty()
          ? cells.end()
          : std::next(cells.begin(), static_cast<int64_t>(dice->Between(0, cells.size() - 1)));
  const uint64_t how = dice->Between(0, 9);
  if (how == 0 || cells.empty()) {
    change.kind = ots::RowChange::Kind::kDelete;
  } else if (how == 1) {
    cells.erase(cell);
  } else if (how == 2) {
    cells = rows[dice->Between(0, rows.size() - 1)].cells;
  } else if (how == 3) {
    Alter(&change.row.primary_key[dice->Between(0, before.primary_key.size() - 1)].value, dice);
  } else {
    Alter(&*cell->value, dice);
  }
  tablestore->Tamper(ots::WriteRow(table, change));
  return {change.kind == ots::RowChange::Kind::kDelete
              ? "deleted: " + ots::FormatRow(before)
              : Concat(ots::FormatRow(before), " is written as ", ots::FormatRow(change.row)),
          table != data_table && before.primary_key != mirror::FenceKey()};
}

}  // namespace jfs::sim
