#ifndef CORE_NS_TREE_XATTR_RULES_H_
#define CORE_NS_TREE_XATTR_RULES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/api/xattr.h"

// HDFS's rules for extended attributes, as far as they depend only on names and values
// (docs/reference/hdfs-semantics.md, "Extended attributes").
namespace jfs::ns {

// Returns the name with its prefix: "user.a".
std::string PrefixedName(const XAttrName& name);

// Returns whether attributes of this namespace count towards SitePolicy::max_xattrs.
bool CountsAsVisible(XAttrNamespace space);

// Returns the name of an attribute without a value that keeps superusers from reading a file. Every
// caller that can reach the file may set it. It cannot be removed.
XAttrName UnreadableBySuperuser();

// Returns whether `path` begins with /.reserved/raw. Only such calls may use the namespace raw.
bool IsRawPath(std::string_view path);

// Returns whether attributes of this name are visible to the caller.
bool MaySee(const Caller& caller, const XAttrName& name, bool raw_path);
// Refuses a call that names an attribute which the caller may not use. `has_value`: the call sets
// the attribute to a value that is not empty.
std::optional<Reply> CheckXAttrName(const Caller& caller, const XAttrName& name, bool has_value,
                                    bool raw_path);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_XATTR_RULES_H_
