#include "server/master/status/last_hour.h"

#include <algorithm>
#include <utility>

namespace jfs::master {

using net::Plot;

LastHour::LastHour()
    : plots_(std::make_shared<std::vector<Plot>>(std::vector<Plot>{
          {"Write rate", Plot::Unit::kCount, ""},
          {"Write latency (p99)", Plot::Unit::kSeconds, "No writes on this master."},
          {"Mirror lag", Plot::Unit::kCount, "There is no mirror."},
          {"Total file size", Plot::Unit::kBytes, "This master has no state."},
          {"Data server free space", Plot::Unit::kBytes, "No data server has reported."},
          {"Master free space", Plot::Unit::kBytes, "Unknown."}})) {}

void LastHour::Note(Micros now, const Sample& sample, WriteTimes* writes) {
  highest_lag_ = std::max(highest_lag_, sample.mirror_lag);
  if (began_.has_value() && now - *began_ < Plot::kStep) return;
  const std::optional<Micros> began = std::exchange(began_, now);
  const uint64_t before = std::exchange(commands_before_, sample.commands);
  if (!began.has_value()) return;
  const double seconds = static_cast<double>(now - *began) / kSecond;
  // In the order of the plots.
  const std::optional<double> values[] = {
      static_cast<double>(sample.commands - std::min(before, sample.commands)) / seconds,
      writes->TakeP99(),
      std::exchange(highest_lag_, std::nullopt),
      sample.file_bytes,
      sample.free_on_data_servers,
      sample.free_on_master};
  auto plots = std::make_shared<std::vector<Plot>>(*plots_);
  for (size_t i = 0; i < plots->size(); ++i) (*plots)[i].Add(now, values[i]);
  plots_ = std::move(plots);
}

}  // namespace jfs::master
