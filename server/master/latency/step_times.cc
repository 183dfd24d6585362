#include "server/master/latency/step_times.h"

#include <limits>

namespace jfs::master {
namespace {

constexpr double kMicrosInSecond = 1'000'000;

}  // namespace

void StepTimes::Add(Duration time) {
  ++count_;
  sum_ += time;
  for (size_t i = kBounds.size(); i > 0 && time <= kBounds[i - 1]; --i) ++up_to_[i - 1];
}

net::Metric StepTimes::Describe() const {
  net::Metric metric;
  metric.name = "jfs_turn_seconds";
  metric.help = "Time that the node spent in an iteration of the event loop.";
  metric.type = net::Metric::Type::kHistogram;
  metric.value = static_cast<double>(sum_) / kMicrosInSecond;
  for (size_t i = 0; i < kBounds.size(); ++i) {
    metric.buckets.push_back({static_cast<double>(kBounds[i]) / kMicrosInSecond, up_to_[i]});
  }
  metric.buckets.push_back({std::numeric_limits<double>::infinity(), count_});
  return metric;
}

}  // namespace jfs::master
