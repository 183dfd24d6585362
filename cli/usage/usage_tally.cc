#include "cli/usage/usage_tally.h"

#include <algorithm>
#include <span>

namespace jfs::cli {
namespace {

struct UsageClass {
  const char* name;
  uint64_t below;
};

constexpr uint64_t kDayMillis = 24 * 3600 * 1000;
constexpr UsageClass kAgeClasses[] = {{"under 1 day", kDayMillis},
                                      {"1 to 7 days", 7 * kDayMillis},
                                      {"7 to 30 days", 30 * kDayMillis},
                                      {"30 to 365 days", 365 * kDayMillis},
                                      {"over 365 days", UINT64_MAX}};
constexpr UsageClass kSizeClasses[] = {{"empty", 1},
                                       {"under 1MB", UsageTally::kSmallFileBytes},
                                       {"1MB to 128MB", 128 << 20},
                                       {"128MB to 1GB", 1 << 30},
                                       {"over 1GB", UINT64_MAX}};

size_t FindClass(std::span<const UsageClass> classes, uint64_t value) {
  size_t index = 0;
  while (index + 1 < classes.size() && value >= classes[index].below) ++index;
  return index;
}

UsageTally::Rows NameClasses(std::span<const UsageClass> classes,
                             std::span<const FileUsage> usage) {
  UsageTally::Rows rows;
  for (size_t i = 0; i < classes.size(); ++i) rows.emplace_back(classes[i].name, usage[i]);
  return rows;
}

}  // namespace

void UsageTally::AddFile(const Place& place, const File& file, FileUsage* small) {
  const FileUsage one{1, file.bytes};
  total_ += one;
  if (place.in_trash) trash_ += one;
  if (file.bytes < kSmallFileBytes) *small += one;
  by_directory_[place.top] += one;
  by_owner_[std::string(file.owner)] += one;
  by_age_[FindClass(kAgeClasses, now_.value - std::min(now_, file.modified).value)] += one;
  by_size_[FindClass(kSizeClasses, file.bytes)] += one;
}

void UsageTally::AddDirectory(const std::string& path, const FileUsage& small) {
  ++directories_;
  if (small.files == 0) return;
  most_small_.emplace(small, path);
  if (most_small_.size() > most_rows_) most_small_.erase(most_small_.begin());
}

UsageTally::Rows UsageTally::Rank(const ByName& all) const {
  Rows rows(all.begin(), all.end());
  std::ranges::stable_sort(rows, std::greater(), [](const auto& row) {
    return std::pair(row.second.bytes, row.second.files);
  });
  if (rows.size() <= most_rows_) return rows;
  FileUsage others;
  for (; rows.size() > most_rows_; rows.pop_back()) others += rows.back().second;
  rows.emplace_back("(others)", others);
  return rows;
}

UsageTally::Rows UsageTally::ByAge() const { return NameClasses(kAgeClasses, by_age_); }

UsageTally::Rows UsageTally::BySize() const { return NameClasses(kSizeClasses, by_size_); }

UsageTally::Rows UsageTally::MostSmallFiles() const {
  Rows rows;
  for (auto it = most_small_.rbegin(); it != most_small_.rend(); ++it)
    rows.emplace_back(it->second, it->first);
  return rows;
}

}  // namespace jfs::cli
