#ifndef CORE_MIRROR_TABLESTORE_READING_ROW_WINDOW_H_
#define CORE_MIRROR_TABLESTORE_READING_ROW_WINDOW_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>
#include <vector>

#include "core/mirror/loader.h"

namespace jfs::mirror {

// Takes the rows of many pages, and gives them out in the order of their keys. It sorts each page
// when it comes, and merges the pages row by row. So no call takes longer than one page does.
class RowWindow {
 public:
  void Add(std::vector<LoadedRow> rows);
  // Returns about how much memory all rows have taken that were added.
  uint64_t bytes() const { return bytes_; }

  bool empty() const { return heads_.empty(); }
  // These return the row with the smallest key. REQUIRES: !empty().
  const LoadedRow& front() const { return *heads_.front().row; }
  LoadedRow Pop();

 private:
  // What is left of a page.
  struct Head {
    std::string_view key;
    LoadedRow* row = nullptr;
    LoadedRow* end = nullptr;
  };

  std::deque<std::vector<LoadedRow>> pages_;
  std::vector<Head> heads_;  // a heap
  uint64_t bytes_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_ROW_WINDOW_H_
