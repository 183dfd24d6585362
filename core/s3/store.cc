#include "core/s3/store.h"

#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "core/s3/abandoned_uploads.h"
#include "core/s3/answer.h"
#include "core/s3/deletion.h"
#include "core/s3/request.h"
#include "core/s3/upload.h"

namespace jfs::s3 {

std::unique_ptr<Store::Upload> Store::StartUpload(const std::string& name,
                                                  const blocks::LocalFile& file) {
  CHECK(blocks::IsObjectName(name)) << name;
  return std::make_unique<FileUpload>(&client_, name, file);
}

absl::Status Store::Put(const std::string& name, std::string_view bytes) {
  CHECK(blocks::IsObjectName(name)) << name;
  Action call{.request = PutObject(client_.place(), name), .what = Concat("write ", name)};
  call.request.body = bytes;
  return client_.Call(call, {}).status;
}

absl::Status Store::Read(const std::string& name, uint64_t offset, uint64_t length, char* to) {
  CHECK(blocks::IsObjectName(name)) << name;
  const std::string what = Concat("read ", length, " bytes at ", offset, " of ", name);
  const Outcome answer = client_.Call({.request = GetRange(client_.place(), name, offset, length),
                                       .what = what,
                                       .to = {to, length}},
                                      {});
  JFS_RETURN_IF_ERROR(answer.status);
  const HttpAnswer& http = answer.http;
  // A store that ignores ranges sends the whole object with status 200.
  const bool expected = http.status == 206
                            ? http.content_range.starts_with(Concat("bytes ", offset, "-"))
                            : offset == 0;
  if (!expected) {
    return absl::DataLossError(
        Concat("cannot ", what, ": the store sent other bytes, '", http.content_range, "'"));
  }
  if (http.received < length) {
    return absl::OutOfRangeError(
        Concat("cannot ", what, ": it ends ", length - http.received, " bytes too early"));
  }
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> Store::SizeOf(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  return client_.SizeOf(name, {});
}

absl::Status Store::Probe(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  return client_.SizeOf(name, {.until = env_->Now() + kProbeTimeout}).status();
}

std::vector<absl::Status> Store::Delete(std::span<const std::string> names) {
  for (const std::string& name : names) CHECK(blocks::IsObjectName(name)) << name;
  return DeleteFromBucket(&client_, names);
}

absl::StatusOr<uint64_t> Store::AbortAbandonedUploads(const std::string& prefix) {
  return AbortOldUploads(&client_, prefix);
}

bool Store::IsAt(std::string_view uri) const { return s3::IsAt(client_.place(), uri); }

absl::Status Store::List(const std::string& prefix,
                         absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) {
  CHECK(prefix.empty() || blocks::IsObjectName(prefix + "a")) << prefix;
  const std::string_view directory = client_.place().directory;
  std::string token;
  do {
    const Outcome answer =
        client_.Call({.request = ListObjects(client_.place(), prefix, token),
                      .what = Concat("list the names that begin with '", prefix, "'")},
                     {});
    JFS_RETURN_IF_ERROR(answer.status);
    JFS_ASSIGN_OR_RETURN(Page page, ParsePage(answer.http.body));
    for (const Listed& listed : page.objects) {
      if (!listed.path.starts_with(Concat(directory, prefix))) {
        return absl::DataLossError(Concat("the store's list of names that begin with '", directory,
                                          prefix, "' has '", listed.path, "'"));
      }
      const std::string name = listed.path.substr(directory.size());
      if (blocks::IsObjectName(name)) found(name, listed.bytes);
    }
    if (!page.next_token.empty() && page.next_token == token) {
      return absl::DataLossError("the store's list of names does not end");
    }
    token = std::move(page.next_token);
  } while (!token.empty());
  return absl::OkStatus();
}

}  // namespace jfs::s3
