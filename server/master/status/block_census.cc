#include "server/master/status/block_census.h"

#include <algorithm>
#include <utility>

#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"

namespace jfs::master {

void BlockCensus::Step(const kv::View& rows, uint64_t version) {
  if (next_.empty() && std::exchange(version_, version) == version) return;
  constexpr ns::Prefix kCounted[] = {ns::Prefix::kEntry, ns::Prefix::kKeptExtent,
                                     ns::Prefix::kDeadObject};
  static_assert(std::ranges::is_sorted(kCounted));
  int left = kRowsPerStep;
  for (const ns::Prefix prefix : kCounted) {
    const std::string begin = std::max(ns::PrefixOf(prefix), next_),
                      end = ns::EndOf(ns::PrefixOf(prefix));
    if (begin >= end) continue;
    for (const auto at = rows.Scan(begin, end); at->Valid(); at->Next()) {
      if (left-- == 0) {
        next_ = at->key();
        return;
      }
      if (prefix == ns::Prefix::kDeadObject) {
        ++running_.dead_objects;
      } else if (prefix == ns::Prefix::kKeptExtent) {
        ++running_.kept_objects;
      } else if (ns::EntryRecord entry; ns::DecodeRecord(at->value(), &entry)) {
        running_.blocks += entry.file.block_count;
      }
    }
  }
  last_ = std::exchange(running_, {});
  next_.clear();
}

}  // namespace jfs::master
