#ifndef CLI_FS_TEXT_ACL_SPEC_H_
#define CLI_FS_TEXT_ACL_SPEC_H_

#include <string>
#include <string_view>

#include "net/hdfs/client/acl_spec.h"
#include "net/hdfs/client/file_system.h"

// Access control lists as getfacl prints them, and as setfacl takes them.
namespace jfs::cli {

using client::FormatAclEntry;
using client::ParseAclSpec;

// Returns what getfacl prints for one path: three lines of header, one line per entry, and an empty
// line. `acl` is the path's own list, or null.
std::string FormatAcl(std::string_view shown, const client::FileStatus& status,
                      const client::AclStatus* acl);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_ACL_SPEC_H_
