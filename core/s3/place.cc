#include "core/s3/place.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::s3 {
namespace {

absl::Status Invalid(const Address& address, std::string_view problem) {
  return absl::InvalidArgumentError(
      Concat("the address of the object store, '", address.uri, "', ", problem));
}

// Removes `prefix` from the beginning of `text`. Returns false if it is not there.
bool TakePrefix(std::string_view prefix, std::string_view* text) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

bool IsPublicCloud(std::string_view host) {
  constexpr std::string_view kDomains[] = {".amazonaws.com", ".amazonaws.com.cn",  ".aliyuncs.com",
                                           ".myqcloud.com",  ".myhuaweicloud.com", ".volces.com"};
  host = host.substr(0, host.find(':'));
  return std::any_of(std::begin(kDomains), std::end(kDomains),
                     [&](std::string_view domain) { return host.ends_with(domain); });
}

// Whether "BUCKET.host" is a host's name that the certificate of "*.host" covers.
bool FitsIntoHost(std::string_view bucket) {
  return std::all_of(bucket.begin(), bucket.end(), [](char c) {
    return c == '-' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z');
  });
}

// Returns "cn-hangzhou" for "oss-cn-hangzhou-internal.aliyuncs.com".
std::string RegionOfOss(std::string_view endpoint) {
  TakePrefix("s3.", &endpoint);
  if (!TakePrefix("oss-", &endpoint)) return "";
  std::string_view region = endpoint.substr(0, endpoint.find('.'));
  constexpr std::string_view kInternal = "-internal";
  if (region.ends_with(kInternal)) region.remove_suffix(kInternal.size());
  return std::string(region);
}

// Splits "https://host:port".
absl::Status ParseEndpoint(const Address& address, std::string_view endpoint, Place* place) {
  for (const std::string_view scheme : {"https", "http"}) {
    std::string_view host = endpoint;
    if (!TakePrefix(Concat(scheme, "://"), &host)) continue;
    if (host.ends_with('/')) host.remove_suffix(1);
    if (host.empty() || host.find_first_of("/?#@ ") != std::string_view::npos) break;
    place->scheme = scheme;
    place->host = host;
    return absl::OkStatus();
  }
  return Invalid(address, Concat("has the endpoint '", endpoint,
                                 "'; it should be like https://HOST:PORT, without a path"));
}

std::vector<std::string> FoldersOf(const Place& place) {
  std::vector<std::string> folders = absl::StrSplit(place.directory, '/', absl::SkipEmpty());
  std::erase(folders, ".");
  return folders;
}

}  // namespace

absl::StatusOr<Place> FindPlace(const Address& address) {
  std::string_view rest = address.uri;
  const bool oss = TakePrefix("oss://", &rest);
  if (!oss && !TakePrefix("s3://", &rest)) {
    return Invalid(address,
                   "should be like s3://BUCKET/DIRECTORY or oss://BUCKET.ENDPOINT/DIRECTORY");
  }
  const size_t slash = std::min(rest.find('/'), rest.size());
  std::string_view bucket = rest.substr(0, slash);
  std::string_view directory = rest.substr(slash);
  while (directory.starts_with('/')) directory.remove_prefix(1);
  while (directory.ends_with('/')) directory.remove_suffix(1);

  Place place;
  if (!directory.empty()) place.directory = Concat(directory, "/");
  place.region = address.region;
  place.policy = address.policy;
  std::string endpoint = address.endpoint;
  if (oss) {
    const size_t dot = std::min(bucket.find('.'), bucket.size());
    const std::string_view host = bucket.substr(std::min(dot + 1, bucket.size()));
    bucket = bucket.substr(0, dot);
    if (place.region.empty()) place.region = RegionOfOss(host);
    if (endpoint.empty()) {
      if (host.empty()) return Invalid(address, "has no endpoint after the bucket");
      // Alibaba's service understands S3 only under a name of its own.
      const bool alibaba = host.starts_with("oss-") && host.ends_with(".aliyuncs.com");
      endpoint = Concat("https://", alibaba ? "s3." : "", host);
    }
  }
  if (place.region.empty()) place.region = "us-east-1";
  if (endpoint.empty()) {
    endpoint = Concat("https://s3.", place.region, ".amazonaws.com",
                      place.region.starts_with("cn-") ? ".cn" : "");
  }
  if (bucket.empty()) return Invalid(address, "has no bucket");
  place.bucket = bucket;
  JFS_RETURN_IF_ERROR(ParseEndpoint(address, endpoint, &place));

  const bool in_host = address.addressing == Addressing::kAuto
                           ? oss || (IsPublicCloud(place.host) && FitsIntoHost(bucket))
                           : address.addressing == Addressing::kHost;
  if (!in_host) {
    place.bucket_path = Concat("/", bucket);
  } else {
    place.host = Concat(bucket, ".", place.host);
  }
  return place;
}

bool IsAt(const Place& place, std::string_view uri) {
  const absl::StatusOr<Place> other =
      FindPlace({.uri = std::string(uri), .endpoint = Concat(place.scheme, "://", place.host)});
  return other.ok() && other->bucket == place.bucket && FoldersOf(*other) == FoldersOf(place);
}

}  // namespace jfs::s3
