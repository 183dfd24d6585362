#include "sim/namespace_tier/bad_state.h"

#include <iterator>
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/kv/watched/watched_view.h"
#include "core/ns/rows/index_rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void FailEachRead(const kv::View& view, const std::string& what, Random* random,
                  absl::FunctionRef<absl::Status(const kv::View&)> use) {
  for (uint64_t read = 0; true; read += 1 + random->Below(1 + read / 4)) {
    // The other reads succeed, so that an error which is ignored leads to a result.
    const kv::WatchedView failing(&view, [read](uint64_t number) { return number == read; });
    const absl::Status status = use(failing);
    if (failing.reads() <= read) return;
    if (status.ok()) Violate("read-error", Concat(what, " ignores that its read ", read, " fails"));
  }
}

std::string CorruptOneRow(Random* random, kv::MemoryStore::Map* rows) {
  // Each kind of row has the same chance, although some are rare.
  auto row = std::next(rows->begin(), static_cast<ptrdiff_t>(random->Below(rows->size())));
  if (random->Chance(2, 3)) {
    const auto of_kind =
        rows->lower_bound(std::string(1, static_cast<char>(random->Between('b', 'x'))));
    if (of_kind != rows->end()) row = of_kind;
    for (uint64_t left = random->Below(6); left > 0 && std::next(row) != rows->end(); --left) ++row;
  }
  const auto [key, value] = *row;
  if (key == ns::kSummaryKey) return "";  // without it, the indexes are only stale
  const auto alter = [&](std::string text) {
    if (text.empty()) return text;
    char& byte = text[random->Chance(1, 3) ? text.size() - 1 : random->Below(text.size())];
    byte = static_cast<char>(random->Chance(1, 4) ? 0 : byte ^ (1 << random->Below(7)));
    return text;
  };
  const std::string name = "row " + absl::CHexEscape(key);
  const uint64_t kind = random->Below(10);
  if (kind < 2) {
    rows->erase(row);
    return name + " is removed";
  }
  if (kind < 4) {
    // Rows of other kinds are not the namespace's.
    const std::string other =
        key.front() +
        (random->Chance(1, 3) ? key.substr(1, random->Below(key.size())) : alter(key.substr(1)));
    if (!rows->emplace(other, value).second) return "";
    if (kind == 2) rows->erase(key);
    return Concat(name, kind == 2 ? " is moved to " : " is copied to ", absl::CHexEscape(other));
  }
  if (kind == 4 && std::next(row) != rows->end()) {
    row->second = std::next(row)->second;
  } else {
    row->second = kind == 5 ? value.substr(0, value.size() / 2) : alter(value);
  }
  return row->second == value ? "" : Concat(name, " becomes ", absl::CHexEscape(row->second));
}

}  // namespace jfs::sim
