#include "sim/tablestore/mirror_image.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/mirror/image.h"
#include "core/mirror/tables.h"
#include "core/ots/requests.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

template <typename T>
T Good(absl::StatusOr<T> decoded, const ots::Row& row) {
  if (!decoded.ok()) {
    Violate("mirror",
            absl::StrCat(ots::FormatKey(row.primary_key), ": ", decoded.status().ToString()));
  }
  return *std::move(decoded);
}

void Require(const absl::Status& status, const ots::Row& row) {
  if (status.ok()) return;
  Violate("mirror", absl::StrCat(ots::FormatKey(row.primary_key), ": ", status.ToString()));
}

}  // namespace

std::vector<ots::Row> ReadTable(Tablestore* tablestore, std::string_view table) {
  std::vector<ots::Row> rows;
  ots::RangeRequest range = mirror::WholeTable(table);
  for (;;) {
    const ots::Answer answer = tablestore->Look(ots::GetRange(range));
    if (answer.error.has_value()) Violate("mirror", ots::FormatError(*answer.error));
    absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(answer.body);
    if (!page.ok()) Violate("mirror", page.status().ToString());
    for (ots::Row& row : page->rows) rows.push_back(std::move(row));
    if (!page->next_start.has_value()) return rows;
    range.inclusive_start = *page->next_start;
  }
}

MirrorImage ReadMirror(Tablestore* tablestore) {
  MirrorImage out;
  std::optional<mirror::Image> image;
  // The fence is the first row of its table.
  for (const ots::Row& row : ReadTable(tablestore, mirror::kJournalTable)) {
    if (row.primary_key == mirror::FenceKey()) {
      const std::optional<mirror::Fence> fence =
          mirror::ReadableCopy(Good(mirror::DecodeFence(row), row));
      if (!fence.has_value()) Violate("mirror", "no copy is complete");
      out.fence = *fence;
      image.emplace(out.fence);
      continue;
    }
    if (!image.has_value()) Violate("mirror", "there is no fence");
    if (row.primary_key.front() != mirror::JournalPartition()) continue;
    const mirror::JournalRow part = Good(mirror::DecodeJournalRow(row), row);
    // The parts of a run that is still being written do not count before the last one is there.
    if (part.copy != out.fence.copy || part.first > out.fence.last) continue;
    Require(image->AddJournal(row), row);
  }
  if (!image.has_value()) Violate("mirror", "there is no fence");
  for (const ots::Row& row : ReadTable(tablestore, mirror::DataTableOf(out.fence.copy))) {
    Require(image->AddData(row), row);
  }
  if (const absl::Status whole = image->Check(out.fence); !whole.ok()) {
    Violate("mirror", whole.ToString());
  }
  image->ForEachKey("", std::nullopt, [&](const std::string& key) {
    std::optional<std::string> value = image->At(key, image->end());
    if (value.has_value()) out.rows.emplace(key, *std::move(value));
  });
  return out;
}

void CheckBackfill(Tablestore* tablestore, const mirror::Fence& fence) {
  if (!fence.filling || fence.filling->through.empty()) return;
  const ots::PrimaryKey key = mirror::DataKey(fence.filling->through);
  const ots::Answer answer = tablestore->Look(ots::GetRow(mirror::DataTableOf(fence.copy), key));
  if (!answer.error && ots::ReadGetRow(answer.body).value().has_value()) return;
  Violate("mirror", absl::StrCat("the next leader would continue the backfill after row ",
                                 ots::FormatKey(key), ", which has not been copied"));
}

}  // namespace jfs::sim
