#ifndef CORE_S3_ANSWER_H_
#define CORE_S3_ANSWER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/s3/error.h"

// Bodies of answers, which are XML. The functions that return a StatusOr return DataLoss if
// something is missing.
namespace jfs::s3 {

// The format of the headers Date and Last-Modified, for absl::ParseTime.
inline constexpr char kHttpDate[] = "%a, %d %b %Y %H:%M:%S GMT";

struct Listed {
  std::string path;  // in the bucket, so with Place::directory
  uint64_t bytes = 0;
  std::string modified = {};  // RFC 3339, by the store's clock
  friend bool operator==(const Listed&, const Listed&) = default;
};

struct Page {
  std::vector<Listed> objects;
  std::string next_token;  // empty: this is the last page
};

// Decodes the answer to ListObjects.
absl::StatusOr<Page> ParsePage(std::string_view body);

struct OpenUpload {
  std::string path;  // in the bucket
  std::string id;
  std::string initiated;  // RFC 3339, by the store's clock; some stores leave it out
};

struct UploadPage {
  std::vector<OpenUpload> uploads;
  bool truncated = false;
  std::string path_marker, id_marker;  // where the next page begins
};

// Decodes the answer to ListUploads.
absl::StatusOr<UploadPage> ParseUploadPage(std::string_view body);

// By path in the bucket: why the object was not deleted, or nothing if it was.
using Deletions = std::map<std::string, std::optional<Error>>;

// Decodes the answer to DeleteObjects. Nothing is known about an object that it leaves out.
absl::StatusOr<Deletions> ParseDeletions(std::string_view body);

// Returns the upload's id from the answer to CreateUpload.
absl::StatusOr<std::string> ParseUploadId(std::string_view body);

// Decodes an answer to CompleteUpload with status 200. Such an answer can still hold an error,
// because stores send the status before they know the outcome.
std::optional<Error> FindLateError(std::string_view body);

// Decodes an answer with another status.
Error ParseError(int http_status, std::string_view body);

}  // namespace jfs::s3

#endif  // CORE_S3_ANSWER_H_
