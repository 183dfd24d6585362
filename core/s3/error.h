#ifndef CORE_S3_ERROR_H_
#define CORE_S3_ERROR_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace jfs::s3 {

// An error answer.
struct Error {
  int http_status = 0;
  std::string code;     // "NoSuchKey"; empty if the answer was no error message of a store
  std::string message;  // for people
  friend bool operator==(const Error&, const Error&) = default;
};

// Returns whether a later attempt of the same request may succeed.
bool IsTemporary(const Error& error);

// Returns whether the store does not accept the credentials, whatever they may do.
bool IsAboutCredentials(const Error& error);

// Returns whether the store got another body than the request's digests describe.
bool IsDigestMismatch(const Error& error);
// The same for an MD5 or a CRC-32C, but not for the signature's digest.
bool IsChecksumMismatch(const Error& error);

// Returns whether the store may not implement this kind of request. Stores say so in many ways.
bool MayBeUnsupported(const Error& error);

// Returns "cannot <what>: <cause>", and what to do, in the codes that blocks::ObjectStore promises.
// Returns NotFound only if the store says that there is no such object: a missing bucket is
// Unavailable, because then it is not known which objects there are.
absl::Status ToStatus(const Error& error, std::string_view what);

}  // namespace jfs::s3

#endif  // CORE_S3_ERROR_H_
