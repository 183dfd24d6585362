#include "core/s3/error.h"

#include <algorithm>
#include <iterator>

#include "core/base/concat.h"

namespace jfs::s3 {
namespace {

using Code = absl::StatusCode;

struct Known {
  std::string_view code;
  absl::StatusCode status;
  bool temporary;
  std::string_view advice;
};

constexpr Known kKnown[] = {
    // Rights and settings.
    {"AccessDenied", Code::kPermissionDenied, false,
     "The access key may not do this. Allow it to read, write, delete and list objects in the "
     "bucket. Its owner may also demand store.encryption or store.requester-pays"},
    {"SignatureDoesNotMatch", Code::kPermissionDenied, false,
     "The secret does not belong to the access key. Check both"},
    {"InvalidAccessKeyId", Code::kPermissionDenied, false,
     "The store does not know the access key. Check its id, and whether it has expired"},
    {"ExpiredToken", Code::kPermissionDenied, false,
     "The temporary access key has expired. Get a new one"},
    {"InvalidToken", Code::kPermissionDenied, false,
     "The security token does not belong to the access key. Check both"},
    {"RequestTimeTooSkewed", Code::kPermissionDenied, false,
     "The clock of this machine differs from the store's by more than 15 minutes. Set it, and keep "
     "it right with NTP"},
    {"AuthorizationHeaderMalformed", Code::kPermissionDenied, false,
     "The store does not accept the signature. Check the region"},
    {"PermanentRedirect", Code::kUnavailable, false,
     "The bucket is in another region. Correct region and endpoint"},
    {"InvalidObjectState", Code::kPermissionDenied, false,
     "The object is archived. Restore it, then it can be read"},
    {"NoSuchBucket", Code::kUnavailable, false,
     "There is no such bucket. Create it, or correct the store's address"},
    {"InvalidBucketName", Code::kUnavailable, false,
     "No bucket can have this name. Correct the store's address"},
    // Objects.
    {"NoSuchKey", Code::kNotFound, false, "There is no such object"},
    {"InvalidRange", Code::kOutOfRange, false, "The object is shorter"},
    // Space.
    {"QuotaExceeded", Code::kResourceExhausted, false, "The store is full. Make room there"},
    {"XMinioStorageFull", Code::kResourceExhausted, false, "The store is full. Make room there"},
    {"XMinioAdminBucketQuotaExceeded", Code::kResourceExhausted, false,
     "The bucket has reached its quota. Raise it"},
    // Corruption on the way, and trouble of the store. Most of these have a status below 500.
    {"BadDigest", Code::kUnavailable, true, "The data was corrupted on its way to the store"},
    {"XAmzContentSHA256Mismatch", Code::kUnavailable, true,
     "The data was corrupted on its way to the store"},
    {"XAmzContentChecksumMismatch", Code::kUnavailable, true,
     "The data was corrupted on its way to the store"},
    {"IncompleteBody", Code::kUnavailable, true, "The data did not arrive completely"},
    {"RequestTimeout", Code::kUnavailable, true, "The data did not arrive in time"},
    {"OperationAborted", Code::kUnavailable, true, "The store is busy with the same object"},
    {"SlowDown", Code::kUnavailable, true, "The store gets too many requests"},
};

const Known* Find(const Error& error) {
  const auto* const found = std::find_if(std::begin(kKnown), std::end(kKnown),
                                         [&](const Known& one) { return one.code == error.code; });
  return found == std::end(kKnown) ? nullptr : found;
}

absl::StatusCode CodeOf(int http_status) {
  switch (http_status) {
    case 401:
    case 403:
      return Code::kPermissionDenied;
    case 416:
      return Code::kOutOfRange;
    case 507:
      return Code::kResourceExhausted;
    default:
      return Code::kUnavailable;
  }
}

}  // namespace

bool IsTemporary(const Error& error) {
  const Known* const known = Find(error);
  if (known != nullptr) return known->temporary;
  return error.http_status == 408 || error.http_status == 429 ||
         (error.http_status >= 500 && error.http_status != 501 && error.http_status != 507);
}

bool IsAboutCredentials(const Error& error) {
  return error.code == "InvalidAccessKeyId" || error.code == "SignatureDoesNotMatch" ||
         error.code.find("Token") != std::string::npos;
}

bool IsDigestMismatch(const Error& error) {
  return IsChecksumMismatch(error) || error.code == "XAmzContentSHA256Mismatch";
}

bool IsChecksumMismatch(const Error& error) {
  return error.code == "BadDigest" || error.code == "XAmzContentChecksumMismatch";
}

bool MayBeUnsupported(const Error& error) {
  const int status = error.http_status;
  return Find(error) == nullptr &&
         (status == 400 || status == 404 || status == 405 || status == 501);
}

absl::Status ToStatus(const Error& error, std::string_view what) {
  const Known* const known = Find(error);
  const std::string source = Concat(error.code.empty() ? "no code of S3" : error.code,
                                    ", HTTP status ", error.http_status);
  if (known != nullptr) {
    return absl::Status(known->status,
                        Concat("cannot ", what, ". ", known->advice, " (", source, ")"));
  }
  return absl::Status(CodeOf(error.http_status),
                      Concat("cannot ", what, ": ", error.message, " (", source, ")"));
}

}  // namespace jfs::s3
