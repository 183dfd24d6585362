#ifndef CLI_IMPORT_CONTENT_COPIER_H_
#define CLI_IMPORT_CONTENT_COPIER_H_

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/import/batch_channel.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::cli {

// What the copiers of one import share.
struct ContentCopyOptions {
  bool overwrite = false;  // files that are there and differ from their source
  bool new_tree = false;   // nothing can be there already
  const std::atomic<bool>* interrupted = nullptr;
  std::atomic<uint64_t>* copied_bytes = nullptr;  // counts the bytes that are sent
};

// Copies files of this machine into the cluster, with their contents. Not thread-safe.
//
// A file gets its name only when it has all bytes and attributes, and when its checksum is right.
// Before that, it is NAME._COPYING_. So whatever ends an import, a file with its right name is
// complete.
class ContentCopier {
 public:
  using File = ::jfs::jindo::OperationProto::ImportFile;
  enum class Fate {
    kCopied,
    kWasThere,
    kVanished,    // from this machine, since the directory was read
    kUnreadable,  // on this machine, or it changed while it was copied
    kDiffers,     // from what is there, and may not replace it
    kForbidden,   // by permissions
    kRefused,     // by the masters or the data servers
    kUnanswered,  // the masters are away
    kInterrupted,
  };
  struct Copied {
    Fate fate = Fate::kCopied;
    std::string problem = {};  // for people, if something went wrong
    uint64_t bytes = 0;        // of the file, if it is there now
  };

  // The file system and the channel must outlive the copier.
  ContentCopier(const ContentCopyOptions& options, client::FileSystem* fs, BatchChannel* channel)
      : options_(options), fs_(fs), channel_(channel) {}

  // Copies the file `source`, with the attributes of `file`. If it has changed since they were
  // read, its present length and modification time count.
  Copied Copy(const std::string& source, File file);

 private:
  // Looks whether something has the name of the file. Returns a result if nothing is to be copied.
  std::optional<Copied> LookAt(const File& file, bool* exists);
  Result<void> CopyTo(const std::string& copy, int fd, const std::string& source, const File& file,
                      bool* changed);
  Copied ResultOf(const Failure& failure) const;
  // Executes operations in order. Returns the first failure.
  Result<void> Execute(BatchChannel::Batch batch);

  const ContentCopyOptions options_;
  client::FileSystem* const fs_;
  BatchChannel* const channel_;
};

// Returns whether the cluster has this file already: the same length and modification time, and
// contents. An import sets the modification time of a file before it gives it its name.
bool IsComplete(const client::FileStatus& found, const ContentCopier::File& file);
// Returns whether only the name of the file was imported, so that nothing can be lost with it.
bool LacksContents(const client::FileStatus& found);

// Returns the name of a file while it is copied. Names have at most 255 bytes.
std::string NameWhileCopied(const std::string& path);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_CONTENT_COPIER_H_
