#include "core/node/raft/clock_agreement.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace jfs::node {
namespace {

constexpr Duration kFresh = 4 * ClockAgreement::kInterval;
constexpr uint64_t kToleranceMillis = 10'000;
constexpr Duration kComplaintInterval = 600 * kSecond;

}  // namespace

void ClockAgreement::Hear(NodeId from, WallMillis wall, Micros now) {
  heard_[from] = Heard{wall, now};
}

ClockAgreement::Readings ClockAgreement::Clocks(WallMillis own, Micros now) const {
  Readings clocks = {{own, self_}};
  // After a long pause nothing is fresh. Then old news are still better than one clock alone.
  const bool any_fresh = std::any_of(heard_.begin(), heard_.end(), [now](const auto& heard) {
    return now <= heard.second.at + kFresh;
  });
  for (const auto& [node, heard] : heard_) {
    if (any_fresh && now > heard.at + kFresh) continue;
    clocks.emplace_back(WallMillis(heard.wall.value + (now - heard.at) / kMillisecond), node);
  }
  std::sort(clocks.begin(), clocks.end());
  return clocks;
}

WallMillis ClockAgreement::Agree(WallMillis own, Micros now) const {
  if (heard_.empty()) return own;
  return Middle(Clocks(own, now));
}

std::string ClockAgreement::Complain(WallMillis own, Micros now) {
  const auto clocks = Clocks(own, now);
  const WallMillis agreed = Middle(clocks);
  std::string text;
  for (const auto& [wall, node] : clocks) {
    const bool ahead = wall > agreed;
    const uint64_t off = ahead ? wall.value - agreed.value : agreed.value - wall.value;
    if (off <= kToleranceMillis) continue;
    absl::StrAppend(&text, text.empty() ? "" : "; ", "the clock of master ", node.value, " is ",
                    off / 1000, " s ", ahead ? "ahead" : "late");
  }
  if (text.empty()) return text;
  if (complained_at_ != Micros{} && now < complained_at_ + kComplaintInterval) return "";
  complained_at_ = now;
  return absl::StrCat(
      text,
      clocks.size() > 2 ? ", compared with most others" : ", or that of the other master is wrong",
      ". Files do not get its time. Set it right");
}

}  // namespace jfs::node
