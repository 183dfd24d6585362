#ifndef NET_HDFS_OWNER_NAMES_H_
#define NET_HDFS_OWNER_NAMES_H_

#include <cstddef>
#include <optional>
#include <string>

#include "core/ns/api/request.h"

namespace jfs::net {

// Limit for the name of an owner, of a group, and of an entry in an access control list. Linux
// allows 32 bytes.
//
// All names of an inode are in one row of the state. The mirror stores each row as one cell, and
// Tablestore limits the cell (ots::kMaxAttributeBytes, 2 MiB). A longer row would stop the mirror
// for good. An inode has at most 64 entries, so at most 66 such names: 66 KiB.
inline constexpr size_t kMaxOwnerNameBytes = 1024;

// Returns why an operation from a client must be refused, if it contains such a name that is too
// long: "The name of the group is 1025 bytes long; the limit is 1024." Call this wherever
// operations come from clients.
//
// The names of the caller itself need no check. Its user name was checked when the connection was
// set up. Its groups come from the configuration or the system of this master; they have at most 1
// MiB, and only one is in a row.
std::optional<std::string> TooLongOwnerName(const ns::Operation& operation);

}  // namespace jfs::net

#endif  // NET_HDFS_OWNER_NAMES_H_
