#ifndef CLI_COMMON_COPY_CHECK_H_
#define CLI_COMMON_COPY_CHECK_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// Hands on the bytes of another source, and computes their checksum.
class CheckedSource : public client::ByteSource {
 public:
  explicit CheckedSource(client::ByteSource* source) : source_(source) {}
  Result<std::string_view> Next() override;
  bool Await(Duration timeout) override { return source_->Await(timeout); }

  uint64_t bytes() const { return bytes_; }
  uint32_t crc32c() const { return crc32c_; }

 private:
  client::ByteSource* const source_;
  uint64_t bytes_ = 0;  // that are in the checksum
  uint32_t crc32c_ = 0;
};

// Compares a closed file of the cluster with the bytes that were written into it. The data servers
// know the checksums of stored blocks. If they do not answer, this tries again for 23 seconds. If
// the user may not read the file, there is nothing to compare, and that is no failure.
Result<void> CheckCopy(client::FileSystem* fs, const std::string& path,
                       const CheckedSource& written);

}  // namespace jfs::cli

#endif  // CLI_COMMON_COPY_CHECK_H_
