#include "sim/explain/timeline.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"

namespace jfs::sim {

void Timeline::Add(Row row) {
  row.number = ++newest_;
  if (row.kind >= Kind::kFault) return outline_.push_back(std::move(row));
  details_.push_back(std::move(row));
  if (details_.size() > most_details_) details_.pop_front();
}

std::vector<Timeline::Row> Timeline::ListRows() const {
  std::vector<Row> rows;
  std::merge(outline_.begin(), outline_.end(), details_.begin(), details_.end(),
             std::back_inserter(rows),
             [](const Row& a, const Row& b) { return a.number < b.number; });
  return rows;
}

std::string FormatTraceLine(Micros at, std::string_view who, std::string_view text) {
  return absl::StrFormat("%4d.%06d %-3s %s\n", at.value / kSecond, at.value % kSecond, who, text);
}

}  // namespace jfs::sim
