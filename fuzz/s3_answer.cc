// Bodies of answers that a data server receives from an object store.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/check.h"
#include "core/s3/answer.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  if (const auto deletions = jfs::s3::ParseDeletions(body); deletions.ok()) {
    for (const auto& [path, error] : *deletions) {
      CHECK(!error.has_value() || !jfs::s3::ToStatus(*error, "delete").ok());
    }
  }
  if (const auto page = jfs::s3::ParsePage(body); page.ok()) {
    for (const jfs::s3::Listed& listed : page->objects) CHECK(!listed.path.empty());
  }
  if (const auto page = jfs::s3::ParseUploadPage(body); page.ok()) {
    for (const jfs::s3::OpenUpload& upload : page->uploads) CHECK(!upload.id.empty());
  }
  const auto id = jfs::s3::ParseUploadId(body);
  CHECK(!id.ok() || !id->empty());
  const auto late = jfs::s3::FindLateError(body);
  CHECK(!late.has_value() || !jfs::s3::ToStatus(*late, "write").ok());
  return 0;
}
