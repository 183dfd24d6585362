#include "core/mirror/tablestore/reading/table_reader.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/ots/requests.h"

namespace jfs::mirror {
namespace {

constexpr uint64_t kParts = 8;
constexpr Duration kRetryFirst = 100 * kMillisecond;
constexpr Duration kRetryLongest = 5 * kSecond;
constexpr Duration kCallDeadline = 10 * kSecond;

}  // namespace

TableReader::TableReader(uint64_t copy)
    : table_(DataTableOf(copy)), backoff_(kRetryFirst, kRetryLongest) {
  const ots::RangeRequest whole = WholeTable(table_);
  for (uint64_t i = 0; i < kParts; ++i) {
    // Hashes are signed numbers here.
    const auto border = [&](uint64_t part) {
      ots::PrimaryKey key = whole.inclusive_start;
      key[0].value = ots::Value::Integer(
          static_cast<int64_t>(part * (UINT64_MAX / kParts + 1) + (uint64_t{1} << 63)));
      return key;
    };
    parts_.push_back({.next = i == 0 ? whole.inclusive_start : border(i),
                      .end = i + 1 == kParts ? whole.exclusive_end : border(i + 1)});
  }
}

bool TableReader::finished() const {
  return std::none_of(parts_.begin(), parts_.end(),
                      [](const Part& part) { return part.next.has_value(); });
}

TableOutput TableReader::Step(Micros now, std::span<const CallEnded> ended) {
  now_ = now;
  out_ = TableOutput();
  for (const CallEnded& call : ended) Ended(call);
  if (corrupt_) return std::move(out_);
  if (!backoff_.Ready(now_)) {
    out_.next_deadline = backoff_.until();
    return std::move(out_);
  }
  for (Part& part : parts_) {
    if (part.token != 0 || !part.next.has_value()) continue;
    ots::RangeRequest range = WholeTable(table_);
    range.inclusive_start = *part.next;
    range.exclusive_end = part.end;
    ots::CallOptions options;
    options.repeatable = true;
    options.deadline = kCallDeadline;
    part.token = ++last_token_;
    out_.calls.push_back({CallToken(part.token), ots::GetRange(range), options});
  }
  return std::move(out_);
}

void TableReader::Ended(const CallEnded& ended) {
  const auto part = std::find_if(parts_.begin(), parts_.end(), [&](const Part& candidate) {
    return candidate.token == ended.token.value;
  });
  if (part == parts_.end() || corrupt_) return;
  part->token = 0;
  const auto failed = [&](std::string_view why) {
    problem_ = Concat("cannot read table ", table_, ": ", why);
    backoff_.Failed(now_);
  };
  const auto& outcome = std::get<ots::Outcome>(ended.outcome);
  if (outcome.kind != ots::Outcome::Kind::kDone) return failed(outcome.problem);
  absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(outcome.body);
  if (!page.ok()) return failed(ToStd(page.status().message()));
  for (const ots::Row& row : page->rows) {
    absl::StatusOr<DataRow> data = DecodeDataRow(row);
    if (!data.ok()) {
      problem_ = Concat("table ", table_, ": ", ToStd(data.status().message()));
      corrupt_ = true;
      return;
    }
    if (data->value.has_value()) out_.rows.push_back(*std::move(data));
  }
  part->next = std::move(page->next_start);
  backoff_.Succeeded();
  problem_.clear();
}

}  // namespace jfs::mirror
