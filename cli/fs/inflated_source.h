#ifndef CLI_FS_INFLATED_SOURCE_H_
#define CLI_FS_INFLATED_SOURCE_H_

#include <zlib.h>

#include <memory>
#include <string>
#include <string_view>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// The uncompressed bytes of a source in gzip or zlib format. Several gzip files in a row count as
// one.
class InflatedSource : public client::ByteSource {
 public:
  explicit InflatedSource(std::unique_ptr<client::ByteSource> compressed);
  ~InflatedSource() override;
  InflatedSource(const InflatedSource&) = delete;
  InflatedSource& operator=(const InflatedSource&) = delete;

  Result<std::string_view> Next() override;

 private:
  const std::unique_ptr<client::ByteSource> compressed_;
  z_stream stream_ = {};
  bool between_ = true;  // two gzip files, or before the first one
  std::string buffer_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_INFLATED_SOURCE_H_
