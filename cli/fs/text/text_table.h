#ifndef CLI_FS_TEXT_TEXT_TABLE_H_
#define CLI_FS_TEXT_TEXT_TABLE_H_

#include <string>
#include <vector>

namespace jfs::cli {

// Rows with aligned columns, separated by two blanks: the output of -df and -du.
class TextTable {
 public:
  // `right` says which columns are aligned to the right. The others are aligned to the left.
  explicit TextTable(std::vector<bool> right) : right_(std::move(right)) {}
  void AddRow(std::vector<std::string> cells) { rows_.push_back(std::move(cells)); }
  bool empty() const { return rows_.empty(); }
  // Returns the lines. The last column has no trailing blanks.
  std::string Format() const;

 private:
  std::vector<bool> right_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_TEXT_TABLE_H_
