#include "core/mirror/image.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/mirror/position.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

Image::Image(const Fence& begun, Keep keep)
    : keep_(std::move(keep)),
      checkpoint_(begun.checkpoint),
      latest_position_(UINT64_MAX),
      next_(begun.checkpoint + 1),
      chain_(begun.checkpoint_chain) {}

std::optional<std::string> Image::Kept(const std::optional<std::string>& value) const {
  if (!value.has_value() || keep_ == nullptr) return value;
  return keep_(*value);
}

void Image::AddData(DataRow row) {
  data_.insert_or_assign(std::move(row.key), Stored{Kept(row.value), row.position});
}

absl::Status Image::AddRun(const JournalRun& run) {
  if (run.first != next_ || run.rows.front().previous_chain != chain_) {
    return absl::DataLossError(absl::StrCat("the run that begins at ", run.first,
                                            " does not follow sequence ", next_ - 1));
  }
  for (const outbox::OutboxRow& row : run.rows) {
    for (const outbox::RowChange& change : row.changes) {
      const auto [history, is_new] = history_.try_emplace(change.key);
      if (is_new) history->second.before = Kept(change.before);
      history->second.changes.push_back({row.last, Kept(change.after)});
    }
  }
  next_ = run.last + 1;
  chain_ = run.chain;
  carried_ = run.rows.back();
  return absl::OkStatus();
}

absl::Status Image::Check(const Fence& fence) {
  if (next_ != fence.last + 1) {
    return absl::DataLossError(
        absl::StrCat("the journal ends at ", next_ - 1, ", and the fence says ", fence.last));
  }
  if (chain_ != fence.chain) {
    return absl::DataLossError(
        absl::StrCat("the chain over the journal differs from the fence's at ", fence.last));
  }
  if (carried_.has_value() && *carried_ != fence.carried) {
    return absl::DataLossError(
        absl::StrCat("the fence's totals are not those of the journal's last row, ", fence.last));
  }
  latest_position_ = PositionOf(fence.lineage, fence.last);
  return absl::OkStatus();
}

std::optional<std::string> Image::At(std::string_view key, uint64_t sequence) const {
  CHECK_GE(sequence, begin());
  CHECK_LE(sequence, end());
  const auto history = history_.find(key);
  if (history != history_.end()) {
    const std::vector<Change>& changes = history->second.changes;
    const auto later =
        std::upper_bound(changes.begin(), changes.end(), sequence,
                         [](uint64_t s, const Change& change) { return s < change.sequence; });
    if (later == changes.begin()) return history->second.before;
    return std::prev(later)->value;
  }
  const auto stored = data_.find(key);
  if (stored == data_.end() || stored->second.position > latest_position_) return std::nullopt;
  return stored->second.value;
}

void Image::ForEachKey(std::string_view after, std::optional<std::string_view> until,
                       const std::function<void(const std::string& key)>& visit) const {
  auto data = data_.upper_bound(after);
  auto history = history_.upper_bound(after);
  const auto data_end = until.has_value() ? data_.upper_bound(*until) : data_.end();
  const auto history_end = until.has_value() ? history_.upper_bound(*until) : history_.end();
  while (data != data_end || history != history_end) {
    const bool both = data != data_end && history != history_end;
    const int order = both ? data->first.compare(history->first) : data != data_end ? -1 : 1;
    visit(order <= 0 ? data->first : history->first);
    if (order <= 0) ++data;
    if (order >= 0) ++history;
  }
}

}  // namespace jfs::mirror
