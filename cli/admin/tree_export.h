#ifndef CLI_ADMIN_TREE_EXPORT_H_
#define CLI_ADMIN_TREE_EXPORT_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"

#include "core/kv/view.h"
#include "core/ns/rows/records.h"

// Turns the rows of a master's state into lines of text. docs/operating/audit.md describes both
// formats.
namespace jfs::cli {

// A file or a directory. Exactly one of the two pointers is set.
struct ExportedInode {
  std::string_view path;
  ns::InodeId id = 0;
  const ns::FileRecord* file = nullptr;
  const ns::DirectoryRecord* directory = nullptr;
};

// Visits the root and everything below it: a directory first, then its entries in the order of
// their names. Memory grows only with the depth of the tree. Stops at the first error, also at one
// of `visit`. Returns DataLoss if the rows are corrupt.
absl::Status VisitTree(const kv::View& rows, ns::InodeId root,
                       absl::FunctionRef<absl::Status(const ExportedInode&)> visit);

// These return one line, without a line feed.
std::string FormatJsonLine(const ExportedInode& inode);
std::string FormatDelimitedHeader(std::string_view delimiter);
std::string FormatDelimitedLine(const ExportedInode& inode, std::string_view delimiter,
                                absl::TimeZone zone);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_TREE_EXPORT_H_
