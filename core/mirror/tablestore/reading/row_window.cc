#include "core/mirror/tablestore/reading/row_window.h"

#include <algorithm>
#include <utility>

#include "core/kv/key_order.h"

namespace jfs::mirror {
namespace {

// What a row takes in memory besides its key and its value.
constexpr uint64_t kRowOverheadBytes = 96;

constexpr auto kComesLater = [](const auto& a, const auto& b) {
  return kv::KeyOrder()(b.key, a.key);
};

}  // namespace

void RowWindow::Add(std::vector<LoadedRow> rows) {
  if (rows.empty()) return;
  // These are cheaper to move than rows.
  std::vector<Head> order;
  order.reserve(rows.size());
  for (LoadedRow& row : rows) {
    order.push_back({.key = row.key, .row = &row});
    bytes_ += kRowOverheadBytes + row.key.size() + (row.value.has_value() ? row.value->size() : 0);
  }
  std::sort(order.begin(), order.end(),
            [](const Head& a, const Head& b) { return kComesLater(b, a); });
  std::vector<LoadedRow>& page = pages_.emplace_back();
  page.reserve(order.size());
  for (const Head& one : order) page.push_back(std::move(*one.row));
  heads_.push_back({page.front().key, page.data(), page.data() + page.size()});
  std::push_heap(heads_.begin(), heads_.end(), kComesLater);
}

LoadedRow RowWindow::Pop() {
  std::pop_heap(heads_.begin(), heads_.end(), kComesLater);
  Head& head = heads_.back();
  LoadedRow row = std::move(*head.row);
  if (++head.row == head.end) {
    heads_.pop_back();
  } else {
    head.key = head.row->key;
    std::push_heap(heads_.begin(), heads_.end(), kComesLater);
  }
  return row;
}

}  // namespace jfs::mirror
