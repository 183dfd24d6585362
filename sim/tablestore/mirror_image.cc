#include "sim/tablestore/mirror_image.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/mirror/image.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/mirror/tablestore/tablestore_inspector.h"
#include "core/ots/requests.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

void RequireSound(const absl::Status& status) {
  if (!status.ok()) Violate("mirror", status.ToString());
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
  mirror::TablestoreInspector inspector(
      [&](const ots::Request& request) -> absl::StatusOr<std::string> {
        ots::Answer answer = tablestore->Look(request);
        if (answer.error.has_value()) return absl::NotFoundError(ots::FormatError(*answer.error));
        return std::move(answer.body);
      });
  return ReadMirror(&inspector, inspector.ReadFence());
}

MirrorImage ReadMirror(mirror::Inspector* inspector, const absl::StatusOr<mirror::Fence>& newest) {
  RequireSound(newest.status());
  const std::optional<mirror::Fence> fence = mirror::ReadableCopy(*newest);
  if (!fence.has_value()) Violate("mirror", "no copy is complete");
  mirror::Image image(*fence);
  RequireSound(inspector->ScanJournal(
      *fence, image.next(), [&](const mirror::JournalRun& run) { return image.AddRun(run); }));
  RequireSound(inspector->ScanBase(*fence, [&](std::vector<mirror::DataRow> rows) {
    for (mirror::DataRow& row : rows) image.AddData(std::move(row));
    return absl::OkStatus();
  }));
  RequireSound(image.Check(*fence));
  MirrorImage out{*fence};
  image.ForEachKey("", std::nullopt, [&](const std::string& key) {
    std::optional<std::string> value = image.At(key, image.end());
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
