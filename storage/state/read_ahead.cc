#include "storage/state/read_ahead.h"

#include <algorithm>
#include <vector>

#include "absl/status/status.h"

namespace jfs::storage {
namespace {

constexpr size_t kFewestRows = 16, kMostRows = 512;
// Keys begin with their kind and an id of 8 bytes. So these are ids that are near each other.
constexpr size_t kNearPrefixBytes = 7;
constexpr uint64_t kMissesBeforeReadAhead = 3;
// A window that finds only deleted rows costs the most, and serves no read.
constexpr uint64_t kReadsAfterEmptyWindow = 512;

// The budget's unit is what a miss earns, about a hundredth of its time.
constexpr uint64_t kCostOfRow = 8, kCostOfSeek = 100, kGainOfHit = 100;
constexpr uint64_t kMostBudget = ReadAhead::kStreams * (kCostOfSeek + kMostRows * kCostOfRow);

size_t CommonPrefix(std::string_view a, std::string_view b) {
  return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

}  // namespace

// All rows from `lower` to the last of `rows`, or to the end of the store.
struct ReadAhead::Window {
  struct Row {
    size_t offset, key_bytes, value_bytes;
  };
  using Position = std::vector<Row>::const_iterator;

  std::string_view KeyOf(const Row& row) const { return {&bytes[row.offset], row.key_bytes}; }
  std::string_view ValueOf(const Row& row) const {
    return {&bytes[row.offset + row.key_bytes], row.value_bytes};
  }
  bool Covers(std::string_view first, std::string_view last) const {
    return first >= lower && (reaches_end || (!rows.empty() && last <= KeyOf(rows.back())));
  }
  Position Seek(std::string_view key) const {
    return std::ranges::lower_bound(rows, key, {}, [this](const Row& row) { return KeyOf(row); });
  }

  std::string lower;
  std::string bytes;
  std::vector<Row> rows;
  bool reaches_end = false;
};

class ReadAhead::WindowIterator : public kv::Iterator {
 public:
  WindowIterator(std::shared_ptr<const Window> window, std::string_view lower,
                 std::string_view upper)
      : window_(std::move(window)), at_(window_->Seek(lower)), end_(window_->Seek(upper)) {}
  bool Valid() const override { return at_ < end_; }
  void Next() override { ++at_; }
  std::string_view key() const override { return window_->KeyOf(*at_); }
  std::string_view value() const override { return window_->ValueOf(*at_); }
  absl::Status status() const override { return absl::OkStatus(); }

 private:
  const std::shared_ptr<const Window> window_;
  Window::Position at_;
  const Window::Position end_;
};

bool ReadAhead::Get(uint64_t version, std::string_view key, std::string* value, bool* found) {
  const Stream* const stream = Find(version, key, key);
  if (stream == nullptr) return false;
  const Window& window = *stream->window;
  const auto row = window.Seek(key);
  *found = row != window.rows.end() && window.KeyOf(*row) == key;
  if (*found) value->assign(window.ValueOf(*row));
  return true;
}

std::unique_ptr<kv::Iterator> ReadAhead::Scan(uint64_t version, std::string_view lower,
                                              std::string_view upper) {
  const Stream* const stream = upper.empty() ? nullptr : Find(version, lower, upper);
  if (stream == nullptr) return nullptr;
  return std::make_unique<WindowIterator>(stream->window, lower, upper);
}

const ReadAhead::Stream* ReadAhead::Find(uint64_t version, std::string_view first,
                                         std::string_view last) {
  if (std::exchange(version_, version) != version) {
    for (Stream& stream : streams_) stream.window = nullptr;
  }
  ++reads_;
  for (Stream& stream : streams_) {
    if (stream.window == nullptr || !stream.window->Covers(first, last)) continue;
    ++stream.hits;
    stream.used_at = reads_;
    budget_ = std::min(budget_ + kGainOfHit, kMostBudget);
    return &stream;
  }
  budget_ = std::min(budget_ + 1, kMostBudget);
  Stream* const stream = Continue(first);
  if (stream->misses < kMissesBeforeReadAhead || reads_ < paused_until_ ||
      budget_ < kCostOfSeek + kFewestRows * kCostOfRow)
    return nullptr;
  // The window grows while its hits pay for it.
  const size_t before = stream->window == nullptr ? 0 : stream->window->rows.size();
  const bool paid = std::exchange(stream->hits, 0) * kGainOfHit >= before * kCostOfRow;
  const size_t rows =
      std::min<size_t>(std::clamp(paid ? 2 * before : before / 2, kFewestRows, kMostRows),
                       (budget_ - kCostOfSeek) / kCostOfRow);
  stream->window = Read(first, rows);
  const bool covers = stream->window->Covers(first, last);
  budget_ -= kCostOfSeek + rows * kCostOfRow;
  if (!covers && stream->window->rows.empty()) paused_until_ = reads_ + kReadsAfterEmptyWindow;
  return covers ? stream : nullptr;
}

ReadAhead::Stream* ReadAhead::Continue(std::string_view key) {
  Stream* nearest = nullptr;
  size_t longest = kNearPrefixBytes - 1;
  for (Stream& stream : streams_) {
    const size_t common = CommonPrefix(stream.last_miss, key);
    if (common <= longest || key <= stream.last_miss) continue;
    longest = common;
    nearest = &stream;
  }
  if (nearest == nullptr) {
    nearest = &*std::ranges::min_element(streams_, {}, &Stream::used_at);
    nearest->misses = nearest->hits = 0;
    nearest->window = nullptr;
  }
  nearest->last_miss = key;
  ++nearest->misses;
  nearest->used_at = reads_;
  return nearest;
}

std::shared_ptr<const ReadAhead::Window> ReadAhead::Read(std::string_view lower,
                                                         size_t rows) const {
  const auto window = std::make_shared<Window>();
  window->lower = lower;
  window->rows.reserve(rows);
  const std::unique_ptr<kv::Iterator> at = source_(lower);
  for (; at->Valid() && window->rows.size() < rows && window->bytes.size() < kMostBytes;
       at->Next()) {
    const std::string_view key = at->key(), value = at->value();
    window->rows.push_back({window->bytes.size(), key.size(), value.size()});
    window->bytes.append(key).append(value);
  }
  window->reaches_end = !at->Valid() && at->status().ok();
  return window;
}

}  // namespace jfs::storage
