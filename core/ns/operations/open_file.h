#ifndef CORE_NS_OPERATIONS_OPEN_FILE_H_
#define CORE_NS_OPERATIONS_OPEN_FILE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/permission.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/state.h"

// Helpers for files that are being written. They find the file that a writer means, change its
// blocks, and take it away from its writer.
namespace jfs::ns {

// A file, and where its entry is.
struct FileAt {
  std::string path;  // its present path; the path that was given if nothing is there
  Directory* parent = nullptr;
  std::string name;
  std::optional<EntryRow> file;
  bool is_directory = false;
};

// Finds the file that a writer means. If the writer gives an id, the file is found by it, even
// after a rename. Its holder needs no rights on the way; for other clients without them it does not
// exist. `operation` is HDFS's name of the call. Refuses only a path that cannot be resolved: if
// there is no such file, at->file is missing.
absl::StatusOr<std::optional<Reply>> FindFile(Transaction* tx, const CallContext& call,
                                              const std::string& path, InodeId id,
                                              const std::string& client, const char* operation,
                                              FileAt* at);

// Finds an open file by its id, in any namespace. Returns nothing if no such file is open, or if it
// was deleted.
absl::StatusOr<std::optional<FileAt>> FindOpenFile(Transaction* tx, InodeId id);

// Returns the file at the end of a path. REQUIRES: at.is_file().
FileAt FileOf(Resolved at);

// Finds the file at `path` for a call that needs `access` to it. Refuses the call if there is none,
// or if the caller has no right. at->path is set then too.
absl::StatusOr<std::optional<Reply>> FindExistingFile(Transaction* tx, const CallContext& call,
                                                      const std::string& path,
                                                      const char* operation, Access access,
                                                      FileAt* at);

// Checks that the file exists, is open, and is written by this client. HDFS calls this checkLease.
std::optional<Reply> CheckLease(Transaction* tx, const FileAt& at, InodeId given_id,
                                const std::string& client);

struct StoredBlock {
  Block block;
  uint64_t row_hash = 0;
};
// Returns the block that is number `back` from the end (1: the last), or nothing if there are
// fewer.
absl::StatusOr<std::optional<StoredBlock>> BlockFromEnd(Transaction* tx, const FileRecord& file,
                                                        uint64_t back);

// Returns whether id and generation stamp are the same, or both blocks are missing.
bool SameBlock(const std::optional<Block>& given, const std::optional<StoredBlock>& stored);

// Returns how many bytes of the last block are in its object. The object may have more, which a
// truncation has removed from the block.
uint64_t StoredBytes(const FileRecord& file, const Block& last);

// Returns whether the store has `bytes` of the last block, as far as that is needed. Without a data
// server that writes the block, only its name is kept.
bool IsStored(const FileRecord& file, const Block& last, uint64_t bytes);

// Returns how many bytes of the last block data servers may take for known. Behind a truncation,
// the object has old bytes. So bytes that only the writer has reported do not count there.
uint64_t KnownBytes(const FileRecord& file, const Block& last);

// Finishes the last block, with this many bytes.
void CommitLastBlock(Transaction* tx, FileRecord* file, const StoredBlock& last, uint64_t bytes);
// Appends a block that is being written. `block.bytes` of it are known.
void AddOpenBlock(Transaction* tx, FileRecord* file, const Block& block);

// Opens the file for `client`. The caller must set what is known of the last block.
void Open(FileRecord* file, const std::string& client, const std::string& address);
// Closes the file, and sets its modification time to now.
void Close(FileRecord* file, WallMillis now);
void AddCloseEvent(Transaction* tx, const FileAt& at, const FileRecord& closed);

// The holder of files that no client writes, while their last block waits for data servers.
inline constexpr char kRecoveryHolder[] = "HDFS_NameNode";

// Takes the file away from its writer, and writes its entry. Returns whether the file is closed
// now.
//
// If a data server may have more of the last block than is stored, it must first store that
// (EndBlockRecovery). Until then `recovery_holder` has the file (empty: the old holder keeps it).
// Without any volume, this holds for every last block with known bytes.
absl::StatusOr<bool> ReleaseFromWriter(Transaction* tx, const FileAt& at,
                                       const std::string& recovery_holder);

// Writes the last block, which the caller has changed.
void UpdateLastBlock(Transaction* tx, FileRecord* file, StoredBlock* last);

// Gives the last block a new generation stamp, because its writer has lost it. Data servers can
// still have copies, and their reports can be under way. All of these are old from now on.
void RenewGenerationStamp(Transaction* tx, FileRecord* file, StoredBlock* last);

// Returns whether this cluster has handed out a stamp, and neither an ancestor nor another branch.
bool IsOwnStamp(const State& state, uint64_t stamp);

// Returns whether the last block is open for an append, and no data server can have acknowledged a
// byte of it. Servers that have restarted cannot tell that by themselves.
bool AwaitsAppender(const State& state, const FileRecord& file, const Block& last);

// Returns whether a writer got its stamp for the block after the moment that this cluster has
// loaded. A truncation may lie in between, so only block recovery may use its bytes.
bool IsUnknownWriter(Transaction* tx, uint64_t stamp, const Block& block);

// Closes a file, and keeps `bytes` of its last block, which was being written. Without any, that
// block is removed. The caller must then write the record back.
void CloseWithBytes(Transaction* tx, FileRecord* file, const StoredBlock& last, uint64_t bytes);

// Returns how many bytes of the last block remain if its writer has stored nothing more.
uint64_t BytesThatRemain(const FileRecord& file, const Block& last);

// Prepares an existing file for a call that opens it, or that would create a file in its place.
// Does nothing if the file is closed. Updates *at.
//
// If a client is writing the file, the call is refused. There is one exception: the leader says
// that the lease is past its soft limit (`expired`), and the file can be closed. `call_name` is
// HDFS's word for the call.
absl::StatusOr<std::optional<Reply>> TakeFromWriter(Transaction* tx, const Caller& caller,
                                                    const char* call_name,
                                                    const std::string& client, LeaseId expired,
                                                    FileAt* at);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_OPEN_FILE_H_
