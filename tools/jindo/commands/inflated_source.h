#ifndef TOOLS_JINDO_COMMANDS_INFLATED_SOURCE_H_
#define TOOLS_JINDO_COMMANDS_INFLATED_SOURCE_H_

#include <zlib.h>

#include <memory>
#include <string>
#include <string_view>

#include "tools/jindo/file_system.h"

namespace jfs::tools {

// The uncompressed bytes of a source in gzip or zlib format. Several gzip files in a row count as
// one.
class InflatedSource : public ByteSource {
 public:
  explicit InflatedSource(std::unique_ptr<ByteSource> compressed);
  ~InflatedSource() override;
  InflatedSource(const InflatedSource&) = delete;
  InflatedSource& operator=(const InflatedSource&) = delete;

  Answer<std::string_view> Next() override;

 private:
  const std::unique_ptr<ByteSource> compressed_;
  z_stream stream_ = {};
  bool between_ = true;  // two gzip files, or before the first one
  std::string buffer_;
};

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_COMMANDS_INFLATED_SOURCE_H_
