#ifndef NET_HDFS_CLIENT_FILE_WRITER_H_
#define NET_HDFS_CLIENT_FILE_WRITER_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/write_pipeline.h"
#include "net/hdfs/result.h"

namespace jfs::client {

// Writes a file of the cluster, one block after the other.
//
// A new block whose pipeline cannot be set up is abandoned, and the masters choose other servers.
// While the source is idle, the writer sends heartbeats to the pipeline and renews its lease.
class FileWriter {
 public:
  // `fs` must outlive the writer. The file is open until WriteAll returns.
  static Result<std::unique_ptr<FileWriter>> Create(FileSystem* fs, const std::string& path,
                                                    const FileSystem::NewFile& file);
  // Continues an existing file. With `new_block`, the new bytes begin a block.
  static Result<std::unique_ptr<FileWriter>> Append(FileSystem* fs, const std::string& path,
                                                    bool new_block);

  // Writes all bytes of the source, and closes the file. Call it once. If the source fails, the
  // file ends there, and the result is the source's failure. After other failures, the file stays
  // open.
  Result<void> WriteAll(ByteSource* source);
  // Tries to have a file closed that WriteAll has left open.
  void GiveUp();

 private:
  FileWriter(FileSystem* fs, FileSystem::OpenFile file) : fs_(fs), file_(std::move(file)) {}
  Result<void> Write(std::string_view data);
  Result<void> BeginBlock();
  Result<LocatedBlock> AskForBlock();
  Result<void> FinishBlock();
  // Waits for the source. A failure is that of the pipeline.
  Result<void> Await(ByteSource* source);
  Result<void> Close();

  FileSystem* const fs_;
  const FileSystem::OpenFile file_;
  std::optional<BlockName> previous_;   // the last block that is finished
  std::optional<LocatedBlock> partly_;  // the file's last block, which has room for more
  ExcludedServers excluded_;
  std::optional<WritePipeline> pipeline_;
};

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_FILE_WRITER_H_
