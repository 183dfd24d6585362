#ifndef CORE_NS_TREE_XATTR_ROWS_H_
#define CORE_NS_TREE_XATTR_ROWS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "core/ns/api/xattr.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/state.h"

// Extended attributes as they are stored: each has a row. The inode has their number, so that an
// inode without attributes costs no search for rows.
namespace jfs::ns {

struct XAttrRow {
  std::string value;
  uint64_t hash = 0;  // of the row
};

// Returns nothing if the inode has no such attribute. A status is a read error or a corrupt row,
// and is terminal.
absl::StatusOr<std::optional<XAttrRow>> ReadXAttr(const kv::View& view, InodeId inode,
                                                  const XAttrName& name);
// Returns all attributes of an inode, in the order of namespaces and names.
absl::StatusOr<std::vector<XAttr>> ReadXAttrs(const kv::View& view, InodeId inode);

// Return the id and the number of attributes of the inode that a path leads to. REQUIRES:
// at.exists().
InodeId InodeOf(const Resolved& at);
uint32_t XAttrCountOf(const Resolved& at);

// Write or remove one attribute, and adjust the inode's number of attributes. `old` is the row as
// it was before. `at` is out of date afterwards: do not use it for a second change. REQUIRES:
// at.exists().
void PutXAttr(Transaction* tx, const Resolved& at, const XAttr& xattr,
              const std::optional<XAttrRow>& old);
void DropXAttr(Transaction* tx, const Resolved& at, const XAttrName& name, const XAttrRow& old);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_XATTR_ROWS_H_
