#include "core/node/state_rows.h"

#include <string_view>

#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"

namespace jfs::node {

absl::Status StateRows::ReadOutbox(uint64_t first, uint64_t max_bytes,
                                   std::vector<std::string>* rows) {
  // A row is filed under its last sequence, which is the first that is not smaller than `first`.
  const auto row = store_.Scan(ns::OutboxKey(first), ns::EndOf(ns::PrefixOf(ns::Prefix::kOutbox)));
  uint64_t bytes = 0;
  for (; row->Valid() && bytes <= max_bytes; row->Next()) {
    bytes += row->value().size();
    rows->emplace_back(row->value());
  }
  return row->status();
}

absl::Status StateRows::ReadRows(const std::string& after, uint32_t max_rows, uint64_t max_bytes,
                                 std::vector<mirror::StateRow>* rows, bool* end) {
  uint64_t bytes = 0;
  *end = true;
  return ns::VisitMirroredRows(store_, after, new_inodes_,
                               [&](std::string_view key, std::string_view value) {
                                 *end = rows->size() < max_rows && bytes <= max_bytes;
                                 if (!*end) return false;
                                 bytes += key.size() + value.size();
                                 rows->push_back({std::string(key), std::string(value)});
                                 return true;
                               });
}

}  // namespace jfs::node
