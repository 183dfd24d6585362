#include "core/s3/store.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "core/s3/answer.h"
#include "core/s3/client.h"
#include "core/s3/deletion.h"
#include "core/s3/request.h"
#include "core/s3/upload.h"

namespace jfs::s3 {
namespace {

// `date` is the Date header of the list. An upload of unknown age is not old.
bool IsOlder(const OpenUpload& upload, const std::string& date, Duration age) {
  absl::Time initiated, now;
  return absl::ParseTime(absl::RFC3339_full, upload.initiated, &initiated, nullptr) &&
         absl::ParseTime(kHttpDate, date, &now, nullptr) && initiated > absl::UnixEpoch() &&
         now - initiated > absl::Microseconds(age);
}

// Returns false if it has left the upload alone.
absl::StatusOr<bool> AbortUnlessStored(Client* client, const std::string& name,
                                       const std::string& id) {
  // A completion may have failed halfway. In some stores the object then shares the upload's parts.
  const absl::Status found = client->SizeOf(name, {}).status();
  if (found.ok()) return false;
  if (!absl::IsNotFound(found)) return found;
  const Outcome aborted = client->Call({.request = AbortUpload(client->place(), name, id),
                                        .what = Concat("abort the upload of ", name)},
                                       {});
  if (aborted.error.code == "NoSuchUpload") return false;
  JFS_RETURN_IF_ERROR(aborted.status);
  return true;
}

// Aborts the multipart uploads whose names begin with `prefix`, and that the store's own clock
// shows to be twice as old as Options::upload_lifetime. Returns how many there were.
absl::StatusOr<uint64_t> AbortOldUploads(Client* client, const std::string& prefix) {
  const Place& place = client->place();
  uint64_t count = 0;
  UploadPage last{.truncated = true};
  while (last.truncated) {
    const Outcome answer =
        client->Call({.request = ListUploads(place, prefix, last.path_marker, last.id_marker),
                      .what = "list the multipart uploads"},
                     {});
    JFS_RETURN_IF_ERROR(answer.status);
    JFS_ASSIGN_OR_RETURN(UploadPage page, ParseUploadPage(answer.http.body));
    for (const OpenUpload& upload : page.uploads) {
      if (!upload.path.starts_with(place.directory + prefix) ||
          !IsOlder(upload, answer.http.date, 2 * client->options().upload_lifetime)) {
        continue;
      }
      const std::string name = upload.path.substr(place.directory.size());
      if (!blocks::IsObjectName(name)) continue;
      JFS_ASSIGN_OR_RETURN(const bool aborted, AbortUnlessStored(client, name, upload.id));
      count += aborted;
    }
    if (page.truncated && page.path_marker == last.path_marker &&
        page.id_marker == last.id_marker) {
      return absl::DataLossError("the store's list of multipart uploads does not end");
    }
    last = std::move(page);
  }
  return count;
}

}  // namespace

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
