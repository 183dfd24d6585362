#ifndef NET_HDFS_CLIENT_BYTE_SOURCE_H_
#define NET_HDFS_CLIENT_BYTE_SOURCE_H_

#include <cstdint>
#include <string_view>

#include "core/base/time.h"
#include "net/hdfs/result.h"

namespace jfs::client {

// Bytes that come one after another: those of a file, or of standard input.
class ByteSource {
 public:
  virtual ~ByteSource() = default;
  // Returns the next bytes. They are valid until the next call, and empty at the end.
  virtual Result<std::string_view> Next() = 0;
  // Waits until there is something for Next, or for `timeout`. Returns false if there is still
  // nothing.
  virtual bool Await(Duration /*timeout*/) { return true; }
  // Goes on at this place, counted from the beginning. Returns false if that is impossible, as for
  // a pipe.
  virtual bool GoTo(uint64_t /*offset*/) { return false; }
};

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_BYTE_SOURCE_H_
