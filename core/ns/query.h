#ifndef CORE_NS_QUERY_H_
#define CORE_NS_QUERY_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/ns/token.h"
#include "core/ns/xattr.h"

// The calls that only read. request.h has those that change something.
namespace jfs::ns {

using InodeId = uint64_t;

struct GetFileInfo {
  // If the path is missing, kAnything answers Absent. kFile and kInode refuse the call. The same
  // holds for superusers if a name on the way is a file. kFile also refuses directories.
  enum class Wanted : uint8_t { kAnything, kInode, kFile };
  std::string path;
  Wanted wanted = Wanted::kAnything;
};
struct GetListing {
  std::string path;
  std::string start_after;
  uint32_t limit = 1000;
  // Adds each file's blocks. A page then also ends when its blocks, times their replication, reach
  // `limit`.
  bool need_locations = false;
};
struct GetContentSummary {
  std::string path;
};
struct GetBlockLocations {
  std::string path;
  uint64_t offset = 0;
  uint64_t length = UINT64_MAX;
};

// The same as GetFileInfo, with the file's blocks.
struct GetLocatedFileInfo {
  std::string path;
};
struct GetQuotaUsage {
  std::string path;
};
struct IsFileClosed {
  std::string path;
};
// Asks whether the caller has these rights: 4 read, 2 write, 1 execute.
struct CheckAccess {
  std::string path;
  uint8_t access = 0;
};
struct GetAclStatus {
  std::string path;
};
struct GetXAttrs {
  std::string path;
  std::vector<XAttrName> names;  // empty: all that the caller may see
};
// Asks for all attributes that the caller may see. As in HDFS, the answer has their values too,
// although clients show only the names.
struct ListXAttrs {
  std::string path;
};
// Lists the files that are being written, in the order of their ids. Superuser only.
struct ListOpenFiles {
  InodeId start_after = 0;
  std::string below = "/";
  uint32_t limit = 1000;
};
struct GetSafeMode {};

// Lists objects that may be deleted from the store now, the oldest first. Superuser only.
//
// An object is listed once no recovery can need it any more: its death is in the mirror, and no
// mirror was given up that still has the object alive. It must also have been dead for some log
// time, because clients may still read with old locations.
struct ListDeadObjects {
  uint32_t limit = 1000;
  uint64_t dead_for_millis = 10 * 60 * 1000;
};
// Lists the objects that files need, and those that wait to be deleted, page by page. Superuser
// only.
//
// It serves to find objects that nothing needs. List the objects in the store first, and ask for
// all pages after that. The tree may change meanwhile. An object that is in no page is useless,
// unless blocks have moved from one file to another since the first page (UsedObjects::moved).
struct ListUsedObjects {
  std::string from;       // UsedObjects::next of the page before; empty: the first page
  uint32_t limit = 1000;  // rows to look at, above 0
};
// Lists blocks whose recovery this data server has to end. It is the first of the block's writers
// that is alive. If all of them are gone for good, any server ends it. Superuser only.
struct ListBlockRecoveries {
  std::string server;             // that asks, so it is alive
  std::vector<std::string> live;  // others that are known to be alive
  // Those that are alive or may come back. Empty: it is not known whether any server is gone.
  std::vector<std::string> not_gone;
  uint32_t limit = 1000;
};

using Query = std::variant<GetFileInfo, GetListing, GetContentSummary, GetBlockLocations,
                           GetLocatedFileInfo, GetQuotaUsage, IsFileClosed, CheckAccess,
                           GetAclStatus, GetXAttrs, ListXAttrs, ListOpenFiles, GetSafeMode,
                           ListDeadObjects, ListBlockRecoveries, ListUsedObjects, FindToken>;

}  // namespace jfs::ns

#endif  // CORE_NS_QUERY_H_
