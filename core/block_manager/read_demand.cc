#include "core/block_manager/read_demand.h"

#include "core/base/hash.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kSlots = 4096;
// A file with so many hosts keeps its slot.
constexpr size_t kPopular = 3;

}  // namespace

size_t ReadDemand::NoteReader(ns::InodeId file, std::string_view address, Micros now) {
  const uint64_t period = now.value / kPeriod;
  const auto age = [period](Entry& entry) -> Entry& {
    if (entry.period == period) return entry;
    return entry = {entry.file, period, {}, entry.period + 1 == period ? entry.current : Hosts()};
  };
  const auto count = [](const Entry& entry) { return (entry.current | entry.previous).count(); };
  // With a choice of two slots, popular files seldom keep each other out.
  Entry& first = age(entries_[HashCombine(file, 1) % kSlots]);
  Entry& second = age(entries_[HashCombine(file, 2) % kSlots]);
  const bool in_second =
      second.file == file || (first.file != file && count(second) < count(first));
  Entry& entry = in_second ? second : first;
  if (entry.file != file) {
    if (count(entry) >= kPopular) return 1;
    entry = {file, period};
  }
  entry.current.set(Hash64(address) % entry.current.size());
  return count(entry);
}

}  // namespace jfs::blocks
