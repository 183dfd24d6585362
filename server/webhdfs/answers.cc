#include "server/webhdfs/answers.h"

#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"

#include "nlohmann/json.hpp"

namespace jfs::webhdfs {
namespace {

// All other exceptions are IOExceptions, which a NameNode answers with 403.
constexpr std::pair<std::string_view, unsigned> kStatusOfException[] = {
    {"FileNotFoundException", 404},          {"IllegalArgumentException", 400},
    {"HadoopIllegalArgumentException", 400}, {"InvalidPathException", 400},
    {"UnsupportedOperationException", 400},  {"RetriableException", 503},
};

}  // namespace

std::string FormatJson(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

net::HttpResponse AnswerJson(const char* name, Json value) {
  Json all = Json::object();
  all[name] = std::move(value);
  return {.type = net::kJsonText, .body = FormatJson(all)};
}

net::HttpResponse AnswerFailure(const Failure& failure) {
  // Not a StandbyException: the call may have been executed, so clients must not just repeat it.
  const bool unanswered = failure.exception_class.empty();
  const std::string java_class = unanswered ? "java.io.IOException" : failure.exception_class;
  const std::string name = java_class.substr(java_class.find_last_of(".$") + 1);
  net::HttpResponse out = AnswerJson(
      "RemoteException",
      {{"exception", name}, {"javaClassName", java_class}, {"message", failure.message}});
  out.status = unanswered ? 503 : 403;
  for (const auto& [exception, status] : kStatusOfException) {
    if (exception == name) out.status = status;
  }
  return out;
}

Json DescribeFile(const client::FileStatus& status) {
  Json out = {{"accessTime", status.access_time()},
              {"blockSize", status.blocksize()},
              {"childrenNum", status.childrennum()},
              {"fileId", status.fileid()},
              {"group", status.group()},
              {"length", status.length()},
              {"modificationTime", status.modification_time()},
              {"owner", status.owner()},
              {"pathSuffix", status.path()},
              {"permission", absl::StrFormat("%o", status.permission().perm() & client::kModeBits)},
              {"replication", status.block_replication()},
              {"storagePolicy", status.storagepolicy()},
              {"type", status.filetype() == client::FileStatus::IS_DIR ? "DIRECTORY" : "FILE"}};
  if ((status.flags() & client::FileStatus::HAS_ACL) != 0) out["aclBit"] = true;
  if ((status.flags() & client::FileStatus::HAS_CRYPT) != 0) out["encBit"] = true;
  if ((status.flags() & client::FileStatus::SNAPSHOT_ENABLED) != 0) out["snapshotEnabled"] = true;
  return out;
}

}  // namespace jfs::webhdfs
