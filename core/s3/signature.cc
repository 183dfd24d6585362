#include "core/s3/signature.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"

namespace jfs::s3 {
namespace {

constexpr std::string_view kAlgorithm = "AWS4-HMAC-SHA256";

std::string Hex(std::string_view bytes) { return absl::BytesToHexString(ToAbsl(bytes)); }

// Returns a time such as "20240506T070809Z".
std::string FormatTime(int64_t milliseconds) {
  return absl::FormatTime("%Y%m%dT%H%M%SZ", absl::FromUnixMillis(milliseconds),
                          absl::UTCTimeZone());
}

}  // namespace

std::string PayloadDigest(std::string_view body) { return Hex(Sha256(body)); }

absl::StatusOr<std::vector<Header>> SignedHeaders(const Credentials& credentials,
                                                  const Place& place, const Request& request,
                                                  std::string_view payload_digest,
                                                  int64_t milliseconds) {
  const std::string time = FormatTime(milliseconds);
  const std::string_view day = std::string_view(time).substr(0, 8);
  std::vector<Header> headers = request.headers;
  headers.push_back({"Host", place.host});
  headers.push_back({"x-amz-content-sha256", std::string(payload_digest)});
  headers.push_back({"x-amz-date", time});
  if (!credentials.security_token.empty()) {
    headers.push_back({"x-amz-security-token", credentials.security_token});
  }

  // The canonical request: method, path, query, headers sorted by name, and the body's digest.
  std::map<std::string, std::string> sorted;
  for (const Header& header : headers) {
    sorted[absl::AsciiStrToLower(header.name)] = header.value;
  }
  std::string canonical_headers;
  std::string names;
  for (const auto& [name, value] : sorted) {
    canonical_headers += Concat(name, ":", value, "\n");
    names += Concat(names.empty() ? "" : ";", name);
  }
  const std::string target = EncodeTarget(request);
  const size_t path_end = std::min(target.find('?'), target.size());
  const std::string_view query = std::string_view(target).substr(path_end);
  const std::string canonical = Concat(request.method, "\n", target.substr(0, path_end), "\n",
                                       query.empty() ? query : query.substr(1), "\n",
                                       canonical_headers, "\n", names, "\n", payload_digest);

  const std::string scope = Concat(day, "/", place.region, "/s3/aws4_request");
  const std::string to_sign =
      Concat(kAlgorithm, "\n", time, "\n", scope, "\n", Hex(Sha256(canonical)));
  std::string key = Concat("AWS4", credentials.secret);
  for (const std::string_view part : {day, std::string_view(place.region), std::string_view("s3"),
                                      std::string_view("aws4_request")}) {
    JFS_ASSIGN_OR_RETURN(key, HmacSha256(key, part));
  }
  JFS_ASSIGN_OR_RETURN(const std::string signature, HmacSha256(key, to_sign));
  headers.push_back(
      {"Authorization", Concat(kAlgorithm, " Credential=", credentials.access_key_id, "/", scope,
                               ", SignedHeaders=", names, ", Signature=", Hex(signature))});
  return headers;
}

}  // namespace jfs::s3
