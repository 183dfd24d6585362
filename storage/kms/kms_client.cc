#include "storage/kms/kms_client.h"

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "net/event_loop.h"

namespace jfs::storage {

absl::StatusOr<zones::KmsResponse> KmsClient::Ask(const zones::KmsRequest& request) {
  absl::Status failure = absl::UnavailableError("there is no KMS");
  const size_t first = preferred_;
  for (size_t i = 0; i < options_.servers.size(); ++i) {
    const size_t index = (first + i) % options_.servers.size();
    absl::StatusOr<zones::KmsResponse> response = AskServer(options_.servers[index], request);
    if (response.ok()) {
      preferred_ = index;
      return response;
    }
    // One server may have lost its database. If all fail, a refusal says more than a timeout.
    if (absl::IsUnavailable(failure)) failure = response.status();
  }
  return failure;
}

absl::StatusOr<zones::KmsResponse> KmsClient::AskServer(const KmsServer& server,
                                                        const zones::KmsRequest& request) {
  const KmsCall call = EncodeKmsRequest(request, options_.user);
  // A cached response would give two files the same key.
  OutgoingRequest http{
      .method = call.body.empty() ? "GET" : "POST",
      .url = server.url + call.target,
      .headers = {{"Content-Type", "application/json"}, {"Cache-Control", "no-cache"}},
      .body = call.body};
  const Deadline deadline{.until = net::EventLoop::Now() + 10 * kSecond};
  absl::StatusOr<HttpAnswer> answer = http_.Exchange(http, deadline);
  // libcurl's own SPNEGO knows only the ticket cache of the process.
  if (answer.ok() && answer->status == 401 && options_.keytab.has_value()) {
    const absl::StatusOr<std::string> token =
        security::StartKerberos({.server = "HTTP/_HOST", .own = *options_.keytab})(server.host)
            ->Step("");
    if (token.ok())
      http.headers.push_back({"Authorization", "Negotiate " + absl::Base64Escape(*token)});
    answer = token.ok() ? http_.Exchange(http, deadline) : token.status();
  }
  if (!answer.ok())
    return absl::UnavailableError(
        Concat("the KMS at ", server.url, ": ", answer.status().message()));
  return ParseKmsResponse(request, answer->status, answer->body);
}

}  // namespace jfs::storage
