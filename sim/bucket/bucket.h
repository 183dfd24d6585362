#ifndef SIM_BUCKET_BUCKET_H_
#define SIM_BUCKET_BUCKET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/s3/http.h"
#include "core/s3/place.h"
#include "core/s3/request.h"

namespace jfs::sim {

// A service with the S3 protocol, in memory, for the simulator and for tests over HTTP. It checks
// digests, but no signatures. Pages are very short. One caller at a time.
class Bucket {
 public:
  struct Upload {
    std::string path;
    WallMillis initiated;
    std::map<uint64_t, std::string> parts;
    bool is_object = false;
    bool has_crc32c = false;
  };
  // What the service does with the CRC-32C of a part.
  enum class Crc32cMode : uint8_t {
    kVerifies,
    kIgnores,
    kEchoes,   // repeats it in the answer, but does not verify it
    kRejects,  // answers 501
  };
  static constexpr uint64_t kCrc32cModes = 4;

  explicit Bucket(size_t min_part_bytes, Crc32cMode mode = Crc32cMode::kVerifies)
      : crc32c_mode(mode), min_part_bytes_(min_part_bytes) {}

  static s3::HttpAnswer Error(int http_status, std::string_view code);
  // Answers HEAD like GET.
  s3::HttpAnswer Serve(const s3::Request& request, WallMillis now);
  std::string BeginUpload(const std::string& path, WallMillis now);

  std::map<std::string, std::string> objects;  // by path, such as "/bucket/a"
  std::map<std::string, Upload> uploads;       // by id
  // The next batch of deletions that has this path fails it with this code. With an empty code, the
  // answer leaves the object out.
  std::map<std::string, std::string> refused_in_batch;
  // A completion makes the object, and then fails. The upload stays, and to abort it destroys the
  // object.
  bool completes_halfway = false;
  // Has the conditional create of Alibaba Cloud's OSS, as documented, instead of Amazon's.
  bool is_oss = false;
  Crc32cMode crc32c_mode;
  // Requests that ignore it are denied.
  s3::BucketPolicy policy;
  // Hears of each object that a request writes, or with null deletes.
  std::function<void(const std::string& path, const std::string* content)> on_change =
      [](const std::string&, const std::string*) {};

 private:
  void Put(const std::string& path, std::string content);
  void Erase(const std::string& path);
  // Returns "" for an object that no request has written.
  std::string FormatModified(const char* format, const std::string& path) const;
  s3::HttpAnswer Read(const s3::Request& request) const;
  s3::HttpAnswer ServeUpload(const s3::Request& request, const std::string& id);
  s3::HttpAnswer ListObjects(const s3::Request& request) const;
  s3::HttpAnswer ListUploads(const s3::Request& request, WallMillis now) const;
  s3::HttpAnswer DeleteObjects(const s3::Request& request);

  const size_t min_part_bytes_;
  uint64_t last_upload_ = 0;
  WallMillis now_;  // of the request that is being served
  std::map<std::string, WallMillis> modified_;
};

}  // namespace jfs::sim

#endif  // SIM_BUCKET_BUCKET_H_
