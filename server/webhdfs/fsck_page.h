#ifndef SERVER_WEBHDFS_FSCK_PAGE_H_
#define SERVER_WEBHDFS_FSCK_PAGE_H_

#include <string_view>

#include "net/hdfs/result.h"
#include "net/http/message.h"
#include "server/webhdfs/operations.h"
#include "server/webhdfs/request.h"

// What `hdfs fsck` asks a NameNode for: GET /fsck?ugi=USER&path=PATH, and NAME=1 for each option.
namespace jfs::webhdfs {

inline constexpr std::string_view kFsckPath = "/fsck";

// Refuses options that do not exist here. REQUIRES: the path of `target` is kFsckPath.
Result<Request> ParseFsckRequest(std::string_view target);

// Without `lists_files`, the report names only files that have a fault.
const Operation& FsckOperation(bool lists_files);

// Returns a refusal in the form in which `hdfs fsck` prints it, and fails.
net::HttpResponse RefuseFsck(const net::HttpRequest& request, const Failure& failure);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_FSCK_PAGE_H_
