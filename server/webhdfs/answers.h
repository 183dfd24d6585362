#ifndef SERVER_WEBHDFS_ANSWERS_H_
#define SERVER_WEBHDFS_ANSWERS_H_

#include <string>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/http/message.h"
#include "nlohmann/json_fwd.hpp"

// Answers in the form that a NameNode gives them.
namespace jfs::webhdfs {

using Json = nlohmann::json;

// Bytes that are not UTF-8 become U+FFFD.
std::string FormatJson(const Json& value);
// Returns {"NAME": value}.
net::HttpResponse AnswerJson(const char* name, Json value);
// Returns a RemoteException. Its class decides the status. A failure without a class means that no
// master has answered.
net::HttpResponse AnswerFailure(const Failure& failure);

Json DescribeFile(const client::FileStatus& status);

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_ANSWERS_H_
