#include "server/master/latency/write_times.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace jfs::master {
namespace {

constexpr double kShortestWriteMicros = 125;
constexpr double kBucketsToDouble = 4;

}  // namespace

double WriteTimes::BoundOf(size_t bucket) {
  return kShortestWriteMicros * std::exp2(static_cast<double>(bucket) / kBucketsToDouble) / kSecond;
}

void WriteTimes::Add(Duration time) {
  const double times = std::max(1.0, static_cast<double>(time) / kShortestWriteMicros);
  const auto bucket = static_cast<size_t>(std::ceil(std::log2(times) * kBucketsToDouble));
  ++counts_[std::min(bucket, kBuckets - 1)];
  sum_ += time;
  if (time > kSecond / 2) ++slow_;
}

std::optional<double> WriteTimes::TakeP99() {
  const std::array<uint64_t, kBuckets> before = std::exchange(taken_, counts_);
  uint64_t all = 0;
  for (size_t i = 0; i < kBuckets; ++i) all += counts_[i] - before[i];
  uint64_t slower = 0;
  for (size_t i = kBuckets; i-- > 0;) {
    slower += counts_[i] - before[i];
    if (slower * 100 > all) return BoundOf(i);
  }
  return std::nullopt;
}

net::Metric WriteTimes::Describe() const {
  constexpr size_t kEvery = 8;  // Prometheus stores a series for each bucket
  net::Metric metric{
      .name = "jfs_write_seconds",
      .help = "Latency of mutations, from their arrival at the leader to the response.",
      .type = net::Metric::Type::kHistogram,
      .value = static_cast<double>(sum_) / kSecond};
  uint64_t up_to = 0;
  for (size_t i = 0; i < kBuckets; ++i) {
    up_to += counts_[i];
    if (i % kEvery == 0) metric.buckets.push_back({BoundOf(i), up_to});
  }
  metric.buckets.push_back({std::numeric_limits<double>::infinity(), up_to});
  return metric;
}

}  // namespace jfs::master
