#include "core/s3/mirror_store.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "core/s3/answer.h"
#include "core/s3/deletion.h"

namespace jfs::s3 {
namespace {

using mirror::ObjectOutcome;
using mirror::ObjectRequest;

constexpr uint64_t kMaxObjectBytes = 256 << 20;

WallMillis ParseStoreTime(const char* format, const std::string& text) {
  absl::Time time;
  if (!absl::ParseTime(format, text, &time, nullptr) || time < absl::UnixEpoch()) return {};
  return WallMillis(static_cast<uint64_t>(absl::ToUnixMillis(time)));
}

}  // namespace

MirrorStore::MirrorStore(Client* client, std::string_view uri, std::function<bool()> cancelled)
    : client_(client),
      condition_(uri.starts_with("oss://") ? Header{"x-oss-forbid-overwrite", "true"}
                                           : Header{"If-None-Match", "*"}),
      cancelled_(std::move(cancelled)) {}

Outcome MirrorStore::Call(const Action& action) {
  return client_->Call(action, {.cancelled = cancelled_});
}

ObjectOutcome MirrorStore::Execute(const ObjectRequest& request) {
  if (request.kind == ObjectRequest::Kind::kCreate) return Create(request);
  if (request.kind == ObjectRequest::Kind::kRead) return Read(request);
  ObjectOutcome out{.kind = ObjectOutcome::Kind::kDone};
  const absl::Status status = request.reads() ? List(request, &out) : Delete(request);
  return status.ok() ? out : ObjectOutcome{.problem = std::string(status.message())};
}

ObjectOutcome MirrorStore::Create(const ObjectRequest& request) {
  Action action{.request = PutObject(client_->place(), request.name),
                .what = Concat("create ", request.name),
                .body_options = {.hold = request.hold}};
  action.request.headers.push_back(condition_);
  action.request.body = request.body.view();
  const Outcome answer = Call(action);
  if (answer.status.ok()) return {.kind = ObjectOutcome::Kind::kDone};
  ObjectOutcome out{.problem = std::string(answer.status.message()),
                    .full = absl::IsResourceExhausted(answer.status)};
  // Amazon's 409 means that a conflict is not decided yet.
  if (answer.error.http_status == 412 || answer.error.code == "FileAlreadyExists") {
    out.kind = ObjectOutcome::Kind::kExists;
  } else if (answer.error.http_status == 501 || answer.error.code == "NotImplemented") {
    out.kind = ObjectOutcome::Kind::kUnsupported;
  }
  return out;
}

ObjectOutcome MirrorStore::Read(const ObjectRequest& request) {
  const Place& place = client_->place();
  Outcome answer = Call({.request = request.limit == UINT64_MAX
                                        ? GetObject(place, request.name)
                                        : GetRange(place, request.name, 0, request.limit),
                         .what = Concat("read ", request.name),
                         .body_options = {.max_answer_bytes = kMaxObjectBytes}});
  // An empty object has no range.
  if (!answer.status.ok() && answer.error.http_status != 416) {
    return {.kind = absl::IsNotFound(answer.status) ? ObjectOutcome::Kind::kMissing
                                                    : ObjectOutcome::Kind::kFailed,
            .problem = std::string(answer.status.message())};
  }
  if (answer.http.body.size() > request.limit) answer.http.body.resize(request.limit);
  return {.kind = ObjectOutcome::Kind::kDone,
          .body = std::move(answer.http.body),
          .modified = ParseStoreTime(kHttpDate, answer.http.last_modified)};
}

absl::Status MirrorStore::List(const ObjectRequest& request, ObjectOutcome* out) {
  const Place& place = client_->place();
  std::string token;
  // A page may be empty although there are further names.
  do {
    Action action{.request = ListObjects(place, request.name, token),
                  .what = Concat("list ", request.name)};
    action.request.query.push_back({"max-keys", Concat(std::min<uint64_t>(request.limit, 1000))});
    if (!request.after.empty() && token.empty())
      action.request.query.push_back({"start-after", place.directory + request.after});
    const Outcome answer = Call(action);
    JFS_RETURN_IF_ERROR(answer.status);
    JFS_ASSIGN_OR_RETURN(Page page, ParsePage(answer.http.body));
    for (const Listed& listed : page.objects) {
      // Some stores list folders, or `after` itself.
      if (!listed.path.starts_with(place.directory + request.name) || listed.path.ends_with('/') ||
          listed.path <= place.directory + request.after)
        continue;
      out->listed.push_back({listed.path.substr(place.directory.size()), listed.bytes,
                             ParseStoreTime(absl::RFC3339_full, listed.modified)});
    }
    if (!page.next_token.empty() && page.next_token == token)
      return absl::DataLossError("the store's list of names does not end");
    token = std::move(page.next_token);
  } while (out->listed.empty() && !token.empty());
  out->more = !token.empty() || out->listed.size() > request.limit;
  if (out->listed.size() > request.limit) out->listed.resize(request.limit);
  return absl::OkStatus();
}

absl::Status MirrorStore::Delete(const ObjectRequest& request) {
  absl::Status all;
  for (const absl::Status& one : DeleteFromBucket(client_, request.names)) all.Update(one);
  return all;
}

}  // namespace jfs::s3
