#ifndef NET_HDFS_CLIENT_FILE_WRITER_H_
#define NET_HDFS_CLIENT_FILE_WRITER_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_cipher.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/write_pipeline.h"
#include "net/hdfs/result.h"

namespace jfs::client {

// Writes a file of the cluster, one block after the other.
//
// A new block whose pipeline cannot be set up is abandoned, and the masters choose other servers.
// After a failure, the file stays open, and only GiveUp may be called. For one thread.
class FileWriter {
 public:
  // `fs` must outlive the writer.
  static Result<std::unique_ptr<FileWriter>> Create(FileSystem* fs, const std::string& path,
                                                    const FileSystem::NewFile& file);
  // Continues an existing file. With `new_block`, the new bytes begin a block.
  static Result<std::unique_ptr<FileWriter>> Append(FileSystem* fs, const std::string& path,
                                                    bool new_block);

  // Writes all bytes of the source, and closes the file. It calls KeepAlive while the source is
  // idle. If the source fails, the file ends there, and the result is the source's failure.
  Result<void> WriteAll(ByteSource* source);

  Result<void> Write(std::string_view data);
  // hflush: new readers get all bytes.
  Result<void> Flush();
  // hsync: they are also durable, and the masters have the length. Fails if the lease is lost.
  Result<void> Sync();
  // Renews the lease and the pipeline. An idle writer calls it every BlockWriter::kHeartbeatEvery.
  Result<void> KeepAlive();
  Result<void> Close();
  // Tries to have the file closed with the bytes that data servers have.
  void GiveUp();

  const FileSystem::OpenFile& file() const { return file_; }
  // In an encryption zone, returns the CRC32C of what this writer has stored.
  std::optional<uint32_t> ciphertext_crc32c() const {
    return cipher_ != nullptr ? std::optional(ciphertext_crc32c_) : std::nullopt;
  }

 private:
  FileWriter(FileSystem* fs, FileSystem::OpenFile file)
      : fs_(fs), file_(std::move(file)), length_(file_.status.length()) {}
  // Closes the file if that fails.
  Result<void> OpenCipher();
  // Sets up the pipeline of `partly_`, if there is such a block.
  Result<void> ContinueBlock();
  Result<void> BeginBlock();
  Result<LocatedBlock> AskForBlock();
  Result<void> FinishBlock();

  FileSystem* const fs_;
  const FileSystem::OpenFile file_;
  uint64_t length_;
  std::unique_ptr<FileCipher> cipher_;  // or null
  uint32_t ciphertext_crc32c_ = 0;
  bool previous_is_own_ = false;        // the masters do not have its length yet
  std::optional<BlockName> previous_;   // the last block that is finished
  std::optional<LocatedBlock> partly_;  // the file's last block, which has room for more
  ExcludedServers excluded_;
  std::optional<WritePipeline> pipeline_;
};

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_FILE_WRITER_H_
