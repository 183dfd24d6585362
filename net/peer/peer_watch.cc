#include "net/peer/peer_watch.h"

#include "core/base/concat.h"
#include "spdlog/spdlog.h"

namespace jfs::net {
namespace {

// So many replacements of one lane, each within kRivalGap of the one before, take two processes.
constexpr int kRivalReplacements = 3;
constexpr Duration kRivalGap = 5 * kSecond;

}  // namespace

void PeerWatch::NoteHello(const node::PeerHello& hello, std::string_view address, Micros now) {
  const Incarnation before = std::exchange(peers_[hello.from].incarnation, hello.incarnation);
  if (before == Incarnation{} || before == hello.incarnation) return;
  Report(Concat("disk ", hello.from.value),
         Concat("Master ", hello.from.value, " came with another disk, from ", address,
                ". That is right if its meta directory was emptied, corrupted or moved. Otherwise "
                "another process has taken its place."),
         now);
}

bool PeerWatch::AdmitReplacement(const node::PeerHello& hello, std::string_view address,
                                 std::string_view holder, Micros now) {
  Replacements& lane = peers_[hello.from].lanes[static_cast<int>(hello.lane)];
  if (now - lane.last > kRivalGap) lane.in_a_row = 0;
  if (lane.in_a_row >= kRivalReplacements && now - lane.last < kTurn) return false;
  lane.last = now;
  if (++lane.in_a_row >= kRivalReplacements) {
    Report(Concat("rivals ", hello.from.value),
           Concat("Two processes say that they are master ", hello.from.value, ", from ", holder,
                  " and from ", address, ". Stop one of them."),
           now);
  }
  return true;
}

std::vector<std::string> PeerWatch::Describe(Micros now) const {
  std::vector<std::string> out;
  for (const auto& [key, event] : events_) {
    const Duration age = now - event.first;
    if (age < kMemory) out.push_back(Concat(event.second, " (", age / kSecond, " s ago)"));
  }
  return out;
}

void PeerWatch::Report(const std::string& key, std::string text, Micros now) {
  if (const auto more = log_limit_.Admit(key, now)) spdlog::warn(Concat(text, *more));
  events_[key] = {now, std::move(text)};
}

}  // namespace jfs::net
