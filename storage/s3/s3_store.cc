#include "storage/s3/s3_store.h"

#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "core/s3/answer.h"
#include "core/s3/request.h"
#include "net/event_loop.h"
#include "storage/s3/abandoned_uploads.h"
#include "storage/s3/deletion.h"
#include "storage/s3/upload.h"

namespace jfs::storage {
namespace {

constexpr Duration kFarewell = 5 * kSecond;

}  // namespace

absl::StatusOr<std::unique_ptr<S3Store>> S3Store::Create(const S3Options& options) {
  JFS_RETURN_IF_ERROR(S3Client::CheckOptions(options));
  JFS_ASSIGN_OR_RETURN(s3::Place place, s3::FindPlace(options.address));
  return std::unique_ptr<S3Store>(new S3Store(options, std::move(place)));
}

S3Store::S3Store(const S3Options& options, s3::Place place)
    : client_(options, std::move(place)),
      threads_({.name = "s3-upload",
                .max_threads = static_cast<size_t>(options.upload_threads),
                .drain = true}) {}

S3Store::~S3Store() { client_.EndBy(net::EventLoop::Now() + kFarewell); }

std::unique_ptr<S3Store::Upload> S3Store::StartUpload(const std::string& name,
                                                      const blocks::LocalFile& file) {
  CHECK(blocks::IsObjectName(name)) << name;
  return std::make_unique<S3Upload>(&client_, &threads_, name, file);
}

absl::Status S3Store::Put(const std::string& name, std::string_view bytes) {
  CHECK(blocks::IsObjectName(name)) << name;
  S3Call call{.request = s3::PutObject(client_.place(), name), .what = Concat("write ", name)};
  call.request.body = bytes;
  return client_.Call(call, {}).status;
}

absl::Status S3Store::Read(const std::string& name, uint64_t offset, uint64_t length, char* to) {
  CHECK(blocks::IsObjectName(name)) << name;
  const std::string what = Concat("read ", length, " bytes at ", offset, " of ", name);
  const S3Answer answer =
      client_.Call({.request = s3::GetRange(client_.place(), name, offset, length),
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

absl::StatusOr<uint64_t> S3Store::SizeOf(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  return client_.SizeOf(name, {});
}

absl::Status S3Store::Probe(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  return client_.SizeOf(name, {.until = net::EventLoop::Now() + kProbeTimeout}).status();
}

std::vector<absl::Status> S3Store::Delete(std::span<const std::string> names) {
  for (const std::string& name : names) CHECK(blocks::IsObjectName(name)) << name;
  return DeleteFromBucket(&client_, names);
}

absl::StatusOr<uint64_t> S3Store::AbortAbandonedUploads(const std::string& prefix) {
  return AbortOldUploads(&client_, prefix);
}

bool S3Store::IsAt(std::string_view uri) const { return s3::IsAt(client_.place(), uri); }

absl::Status S3Store::List(const std::string& prefix,
                           absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) {
  CHECK(prefix.empty() || blocks::IsObjectName(prefix + "a")) << prefix;
  const std::string_view directory = client_.place().directory;
  std::string token;
  do {
    const S3Answer answer =
        client_.Call({.request = s3::ListObjects(client_.place(), prefix, token),
                      .what = Concat("list the names that begin with '", prefix, "'")},
                     {});
    JFS_RETURN_IF_ERROR(answer.status);
    JFS_ASSIGN_OR_RETURN(s3::Page page, s3::ParsePage(answer.http.body));
    for (const s3::Listed& listed : page.objects) {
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

}  // namespace jfs::storage
