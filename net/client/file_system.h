#ifndef NET_CLIENT_FILE_SYSTEM_H_
#define NET_CLIENT_FILE_SYSTEM_H_

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/client/answer.h"
#include "net/hadoop/ipc_client.h"
#include "net/hadoop/proto/acl.pb.h"
#include "net/hadoop/proto/client_namenode.pb.h"
#include "net/hadoop/proto/xattr.pb.h"
#include "net/jindo/proto/jindo.pb.h"

// The calls of ClientProtocol that the command line and WebHDFS make.
namespace jfs::net::client {

// The bits of a mode that the masters keep.
inline constexpr uint32_t kModeBits = 01777;

using FileStatus = ::hadoop::hdfs::HdfsFileStatusProto;
using Summary = ::hadoop::hdfs::ContentSummaryProto;
using QuotaUsage = ::hadoop::hdfs::QuotaUsageProto;
using ServerDefaults = ::hadoop::hdfs::FsServerDefaultsProto;
using AclEntry = ::hadoop::hdfs::AclEntryProto;
using AclStatus = ::hadoop::hdfs::AclStatusProto;
using ExtendedAttribute = ::hadoop::hdfs::XAttrProto;
using BlockName = ::hadoop::hdfs::ExtendedBlockProto;
using LocatedBlock = ::hadoop::hdfs::LocatedBlockProto;
using LocatedBlocks = ::hadoop::hdfs::LocatedBlocksProto;
using Token = ::hadoop::common::TokenProto;
using DataServerInfo = ::hadoop::hdfs::DatanodeInfoProto;
using BlockFault = ::jfs::jindo::BlockFaultProto;
using BlockFaults = ::jfs::jindo::ListBlockFaultsResponseProto;

// Makes one call and returns its answer.
class CallChannel {
 public:
  virtual ~CallChannel() = default;
  // Returns the serialized response of `method`, or the server's refusal, or that there was no
  // answer.
  virtual Answer<std::string> Call(std::string_view method,
                                   const google::protobuf::MessageLite& request) = 0;
  // Does the same for a method of our own protocol.
  virtual Answer<std::string> CallJindo(std::string_view /*method*/,
                                        const google::protobuf::MessageLite& /*request*/) {
    return Failure{.exception_class = "java.io.IOException", .message = "there is no such call"};
  }
  // The holder of the leases of files that are created.
  virtual std::string client_name() const = 0;
};

// Calls real masters through `client`, which must outlive this object.
class IpcChannel : public CallChannel {
 public:
  explicit IpcChannel(net::hadoop::IpcClient* client) : client_(client) {}
  Answer<std::string> Call(std::string_view method,
                           const google::protobuf::MessageLite& request) override;
  Answer<std::string> CallJindo(std::string_view method,
                                const google::protobuf::MessageLite& request) override;
  std::string client_name() const override;

 private:
  net::hadoop::IpcClient* client_;
};

// Typed calls. Paths are absolute and have no scheme. Not thread-safe, like the channel.
class FileSystem {
 public:
  static constexpr uint64_t kUnchanged = ~uint64_t{0};  // tells SetTimes not to change a time

  explicit FileSystem(CallChannel* channel) : channel_(channel) {}

  // Returns the status of a path, or an empty answer if nothing is there.
  Answer<std::optional<FileStatus>> GetFileInfo(const std::string& path);
  // Does the same, and also returns where the contents of a file are. With `to_read`, a user who
  // may read them also gets the tokens for that.
  Answer<std::optional<FileStatus>> GetLocatedFileInfo(const std::string& path,
                                                       bool to_read = false);
  // Returns one page of a directory, sorted by name, starting after `start_after`. *remaining is
  // the number of entries after this page. Returns an empty answer if the directory does not exist.
  // The listing of a file is the file itself, with an empty name.
  Answer<std::optional<std::vector<FileStatus>>> ListPage(const std::string& path,
                                                          const std::string& start_after,
                                                          uint32_t* remaining,
                                                          bool with_locations = false);
  Answer<Summary> GetContentSummary(const std::string& path);
  Answer<QuotaUsage> GetQuotaUsage(const std::string& path);
  // Returns capacity, used and remaining bytes, and counts of blocks.
  Answer<::hadoop::hdfs::GetFsStatsResponseProto> GetStats();
  Answer<ServerDefaults> GetServerDefaults();
  // Returns the blocks of a file that have a byte of the range, and the data servers to ask for
  // them.
  Answer<LocatedBlocks> GetBlockLocations(const std::string& path, uint64_t offset,
                                          uint64_t length);
  // Tells the masters that a block has failed a check. A data server then checks its object.
  Outcome ReportBadBlock(const LocatedBlock& block);
  // Returns one page of the faults that the masters know. `after` is `next` of the page before, or
  // 0. Superusers only.
  Answer<BlockFaults> ListBlockFaults(uint64_t after);
  // Asks whether the user has access. `action` has the bits read (4), write (2) and execute (1). If
  // not, the failure is an AccessControlException.
  Outcome CheckAccess(const std::string& path, uint32_t action);

  // Creates a directory and its missing parents. `mode` is the mode after the umask, `unmasked` the
  // one before it. The server uses `unmasked` if the parent has a default ACL.
  Answer<bool> Mkdirs(const std::string& path, uint32_t mode, uint32_t unmasked);
  struct NewFile {
    uint32_t mode = 0644;
    uint32_t unmasked = 0666;
    std::optional<uint32_t> replication;  // by default, the server's
    std::optional<uint64_t> block_size;   // the same, in bytes
    bool overwrite = true;                // an existing file; otherwise that is a failure
    bool lazy = false;                    // the data server need not write it to a disk at once
    bool create_parent = true;
  };
  // Creates an empty, closed file. Replaces an existing file.
  Outcome CreateEmpty(const std::string& path, const NewFile& file);

  // ---- The steps of a writer. FileWriter makes them in the right order. ----

  // A file that this client writes.
  struct OpenFile {
    std::string path;
    uint64_t id = 0;
    uint64_t block_size = 0;
  };
  Answer<OpenFile> Create(const std::string& path, const NewFile& file);
  // Opens an existing file. *last is its last block if there is room in it, and otherwise has no
  // locations. With `new_block`, the room is not used.
  Answer<OpenFile> Append(const std::string& path, bool new_block, LocatedBlock* last);
  // Returns a new block, which comes after `previous`. That is null for the first one. The data
  // servers in `excluded` get it only if there are no others.
  Answer<LocatedBlock> AddBlock(const OpenFile& file, const BlockName* previous,
                                const std::vector<DataServerInfo>& excluded);
  // Removes a block that was not finished.
  Outcome AbandonBlock(const OpenFile& file, const BlockName& block);
  // The three calls of a pipeline recovery. The first returns a new generation stamp and token.
  Answer<LocatedBlock> UpdateBlockForPipeline(const BlockName& block);
  // Records that the locations of `pipeline` go on with its block, which is `renewed` from now on.
  Outcome UpdatePipeline(const LocatedBlock& pipeline, const BlockName& renewed);
  // Returns `pipeline` with one more location, if there is a server that is not `excluded`.
  Answer<LocatedBlock> GetAdditionalDatanode(const OpenFile& file, const LocatedBlock& pipeline,
                                             const std::vector<DataServerInfo>& excluded);
  // Closes the file. `last` is null if it has no blocks. Returns false if it has to be tried again.
  Answer<bool> Complete(const OpenFile& file, const BlockName* last);
  // Renews the lease of the open files if that is due. Call it at least every 30 s while one is
  // open. If the lease is lost, the next call for the file says so.
  void KeepLease();
  std::string client_name() const { return channel_->client_name(); }

  Answer<bool> Rename(const std::string& source, const std::string& target);
  // Renames, but refuses if the target exists. With `to_trash` the server words refusals as for the
  // trash.
  Outcome RenameStrictly(const std::string& source, const std::string& target, bool to_trash);
  // Renames a file, and replaces an existing one in the same step.
  Outcome RenameOver(const std::string& source, const std::string& target);
  Answer<bool> Delete(const std::string& path, bool recursive);
  Answer<bool> Truncate(const std::string& path, uint64_t length);
  Outcome Concat(const std::string& target, const std::vector<std::string>& sources);

  Outcome SetPermission(const std::string& path, uint32_t mode);
  // Sets the owner and the group. An empty name changes nothing.
  Outcome SetOwner(const std::string& path, const std::string& owner, const std::string& group);
  Answer<bool> SetReplication(const std::string& path, uint32_t replication);
  // Sets the times: milliseconds since 1970, or kUnchanged.
  Outcome SetTimes(const std::string& path, uint64_t mtime, uint64_t atime);

  // Sets the quotas of names and of bytes. -1 removes one, and INT64_MAX leaves it as it is.
  Outcome SetQuota(const std::string& path, int64_t names, int64_t bytes);

  Answer<AclStatus> GetAclStatus(const std::string& path);
  Outcome ModifyAclEntries(const std::string& path, const std::vector<AclEntry>& entries);
  Outcome RemoveAclEntries(const std::string& path, const std::vector<AclEntry>& entries);
  Outcome RemoveDefaultAcl(const std::string& path);
  Outcome RemoveAcl(const std::string& path);
  Outcome SetAcl(const std::string& path, const std::vector<AclEntry>& entries);

  // Returns the named attributes, which must all exist. Returns all attributes if none is named.
  Answer<std::vector<ExtendedAttribute>> GetAttributes(const std::string& path,
                                                       const std::vector<ExtendedAttribute>& named);
  // Returns all attributes without their values.
  Answer<std::vector<ExtendedAttribute>> ListAttributes(const std::string& path);
  // `flags` say whether the attribute may be new, and whether it may exist.
  Outcome SetAttribute(const std::string& path, const ExtendedAttribute& attribute,
                       uint32_t flags = ::hadoop::hdfs::XATTR_CREATE |
                                        ::hadoop::hdfs::XATTR_REPLACE);
  Outcome RemoveAttribute(const std::string& path, const ExtendedAttribute& attribute);

  // Returns no token if the service has no Kerberos.
  Answer<std::optional<Token>> GetDelegationToken(const std::string& renewer);
  // Returns when the token expires now, in milliseconds since 1970.
  Answer<uint64_t> RenewDelegationToken(const Token& token);
  Outcome CancelDelegationToken(const Token& token);

  // Creates a snapshot and returns its path. If `name` is empty, the server chooses one.
  Answer<std::string> CreateSnapshot(const std::string& root, const std::string& name);
  Outcome DeleteSnapshot(const std::string& root, const std::string& name);
  Outcome RenameSnapshot(const std::string& root, const std::string& old_name,
                         const std::string& new_name);

 private:
  template <typename Response>
  Answer<Response> Call(std::string_view method, const google::protobuf::MessageLite& request);
  template <typename Response>
  Outcome Do(std::string_view method, const google::protobuf::MessageLite& request);
  CallChannel* channel_;
  std::chrono::steady_clock::time_point lease_renewed_;
};

// Returns the failure of a call, or nothing if it succeeded.
std::optional<Failure> FailureOf(const net::hadoop::IpcClient::Result& result);

}  // namespace jfs::net::client

#endif  // NET_CLIENT_FILE_SYSTEM_H_
