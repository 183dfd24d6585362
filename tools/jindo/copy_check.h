#ifndef TOOLS_JINDO_COPY_CHECK_H_
#define TOOLS_JINDO_COPY_CHECK_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "tools/jindo/answer.h"
#include "tools/jindo/file_system.h"

namespace jfs::tools {

// Hands on the bytes of another source, and computes their checksum.
class CheckedSource : public ByteSource {
 public:
  explicit CheckedSource(ByteSource* source) : source_(source) {}
  Answer<std::string_view> Next() override;
  bool Await(Duration patience) override { return source_->Await(patience); }

  uint64_t bytes() const { return bytes_; }
  uint32_t crc32c() const { return crc32c_; }

 private:
  ByteSource* const source_;
  uint64_t bytes_ = 0;  // that are in the checksum
  uint32_t crc32c_ = 0;
};

// Compares a closed file of the cluster with the bytes that were written into it. The data servers
// know the checksums of stored blocks. If they do not answer, this tries again for 23 seconds. If
// the user may not read the file, there is nothing to compare, and that is no failure.
Outcome CheckCopy(FileSystem* fs, const std::string& path, const CheckedSource& written);

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_COPY_CHECK_H_
