#ifndef CLI_COMMON_LOCAL_DISK_H_
#define CLI_COMMON_LOCAL_DISK_H_

#include <cstdint>
#include <memory>
#include <string>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// The files of this machine, for commands that copy. Their errors are those of Hadoop's
// LocalFileSystem. That keeps checksums in files such as ".name.crc". They are not listed here, and
// they move and vanish together with their file.
namespace jfs::cli {

// Returns the local disk. It has the calls that copying needs, and refuses all others. Any thread
// can use it.
client::FileSystem* LocalDisk();

// Opens a file to read it.
Result<std::unique_ptr<client::ByteSource>> OpenLocalFile(const std::string& path);
// Reads a descriptor that is open already. It stays open. Failures call it `name`.
std::unique_ptr<client::ByteSource> ReadDescriptor(int fd,
                                                   const std::string& name = "standard input");

// Writes all bytes of the source into a file, and replaces what it had. With `checksums`, also
// writes them.
Result<void> WriteLocalFile(const std::string& path, uint32_t mode, bool checksums,
                            client::ByteSource* source);

}  // namespace jfs::cli

#endif  // CLI_COMMON_LOCAL_DISK_H_
