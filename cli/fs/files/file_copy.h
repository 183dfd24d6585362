#ifndef CLI_FS_FILES_FILE_COPY_H_
#define CLI_FS_FILES_FILE_COPY_H_

#include <memory>
#include <set>
#include <vector>

#include "cli/fs/files/copy_progress.h"
#include "cli/fs/files/item.h"
#include "cli/fs/files/session.h"
#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// The copy of one file, between the cluster and this machine or within one of them.
namespace jfs::cli {

// What -p keeps, by the letters of its option.
enum class Attribute : char {
  kTimes = 't',
  kOwner = 'o',
  kPermission = 'p',
  kAcl = 'a',
  kExtended = 'x',
};

struct CopyOptions {
  bool overwrite = false;
  bool direct = false;     // without a temporary file
  bool verify = true;      // the checksums of a source in the cluster
  bool checksums = false;  // written beside a target on this machine
  std::set<Attribute> keep;
  client::FileSystem::NewFile file;
  std::vector<client::ExtendedAttribute> raw_attributes;  // of the new file
};

// Opens a file to read it.
Result<std::unique_ptr<client::ByteSource>> OpenItem(const Item& item, bool verify);

// Returns the raw attributes of the source if both paths are raw. Fails if only one is, because
// ciphertext would be separated from its EDEK.
Result<std::vector<client::ExtendedAttribute>> RawAttributesToCopy(const Item& source,
                                                                   const Item& target);

// Copies a file with its attributes. Its bytes go to TARGET._COPYING_, which gets its name at the
// end, and is deleted after a failure. What is written into the cluster is compared with what the
// block store has then. Any thread may call it, if the items are its own.
Result<void> CopyFile(const Session& session, const Item& source, const Item& target,
                      const CopyOptions& options, CopyProgress* progress);
// Does the same with bytes of any kind.
Result<void> CopyBytes(const Session& session, client::ByteSource* source, const Item& target,
                       const CopyOptions& options, CopyProgress* progress);

// Returns whether the target is a complete copy of the source, so that it need not be copied again.
// If times are kept, the length and the modification time decide. Otherwise, or if the times
// differ, the length and the checksum do; then the target also gets the attributes.
Result<bool> IsCopied(const Item& source, const Item& target, const CopyOptions& options);

// Gives the target the attributes of the source that `keep` has.
Result<void> CopyAttributes(const Item& source, const Item& target,
                            const std::set<Attribute>& keep);

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_FILE_COPY_H_
