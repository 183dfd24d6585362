#ifndef NET_WEBHDFS_FSCK_PAGE_H_
#define NET_WEBHDFS_FSCK_PAGE_H_

#include <string_view>

#include "net/client/answer.h"
#include "net/http/message.h"
#include "net/webhdfs/operations.h"
#include "net/webhdfs/request.h"

// What `hdfs fsck` asks a NameNode for: GET /fsck?ugi=USER&path=PATH, and NAME=1 for each option.
namespace jfs::net::webhdfs {

inline constexpr std::string_view kFsckPath = "/fsck";

// Refuses options that do not exist here. REQUIRES: the path of `target` is kFsckPath.
client::Answer<Request> ParseFsckRequest(std::string_view target);

// Without `lists_files`, the report names only files that have a fault.
const Operation& FsckOperation(bool lists_files);

// Returns a refusal in the form in which `hdfs fsck` prints it, and fails.
HttpResponse RefuseFsck(const HttpRequest& request, const client::Failure& failure);

}  // namespace jfs::net::webhdfs

#endif  // NET_WEBHDFS_FSCK_PAGE_H_
