#ifndef CORE_NS_ROWS_RECORDS_H_
#define CORE_NS_ROWS_RECORDS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// The values of the namespace's rows (docs/internals/formats/state.md). Each starts with a version
// byte. A record has exactly one encoding. Decode returns false for all other bytes.
namespace jfs::ns {

// The upper 16 bits of an id are the lineage that gave it out, counted from 0. So the ids of the
// first lineage look like those of HDFS.
inline constexpr int kLineageShift = 48;

// How many blocks a file keeps in its entry. The others have rows of their own, so that a long file
// is not rewritten for each of its blocks.
inline constexpr uint64_t kInlineBlocks = 8;

struct FileRecord {
  InodeId id = 0;
  uint16_t mode = 0;
  std::string owner, group;
  WallMillis mtime, atime;
  uint32_t replication = 0;
  uint64_t block_size = 0;
  uint64_t length = 0;  // sum of its blocks' bytes, as far as they are known
  uint64_t block_count = 0;
  std::vector<Block> inline_blocks;  // the first min(block_count, kInlineBlocks)
  bool open = false;                 // being written by `holder`
  std::string holder, holder_address;
  // Set while the last block is being written: how many bytes of it are known.
  std::optional<uint64_t> open_block_bytes;
  // The data servers that may have bytes of the last block which are not stored yet. Empty: none.
  std::string writer;
  // They cannot have any so far: the file was opened for an append, and BeginAppend is due.
  bool awaits_appender = false;
  // The stamp that the present append gave to the last block, or 0. A stream with an older one has
  // lost the file, even if it has the name of the holder.
  uint64_t append_stamp = 0;
  // The file waits until data servers agree on the last block. Its holder is a name that belongs to
  // the master.
  bool recovering = false;
  // Set while a truncation waits for that: how many bytes of the last block will stay.
  std::optional<uint64_t> truncated_block_bytes;
  std::vector<AclEntry> acl;  // in order; without owner, mask and others
  uint32_t xattr_count = 0;   // rows of its own
  StoragePolicy policy = StoragePolicy::kNone;
  SnapshotTrace trace = {};

  void SetWriter(std::string servers) {
    writer = std::move(servers);
    awaits_appender = false;
  }
  // The bytes that count towards a space quota, for each replica. A block that is being written
  // counts as a full one.
  uint64_t charged_bytes() const {
    return open_block_bytes ? length - *open_block_bytes + block_size : length;
  }
  friend bool operator==(const FileRecord&, const FileRecord&) = default;
};

// What a name in a directory leads to.
struct EntryRecord {
  FileType type = FileType::kFile;
  InodeId directory = 0;  // of a directory; its attributes are in its own row
  FileRecord file;        // of a file
  InodeId id() const { return type == FileType::kFile ? file.id : directory; }
  friend bool operator==(const EntryRecord&, const EntryRecord&) = default;
};

// What a directory contains directly, without its subdirectories' contents.
struct DirectCounts {
  uint64_t directories = 0, files = 0;
  uint64_t bytes = 0;  // of the files
  uint64_t space = 0;  // charged bytes times replication
  friend bool operator==(const DirectCounts&, const DirectCounts&) = default;
};

// A directory is created at most kMaxNewDepth levels deep. Renames can take it down to kMaxDepth,
// which bounds every walk to the root. Trees from before 0.4.0 can be deeper.
inline constexpr uint32_t kMaxNewDepth = 1000, kMaxDepth = 2000;

// Attributes that only few directories have.
struct DirectoryFeatures {
  std::vector<AclEntry> acl;  // in order; without owner, mask and others of the access ACL
  int64_t name_quota = -1, space_quota = -1;  // -1: none
  uint32_t xattr_count = 0;                   // rows of its own
  TypeQuotas type_quotas = {};
  StoragePolicy policy = StoragePolicy::kNone;
  SnapshotTrace trace = {};
  SnapshotCounts snapshots = {};  // its own
  // There are at most kMaxNewDepth plus so many levels of directories below it. It never falls.
  uint32_t extra_levels = 0;
  bool none() const { return *this == DirectoryFeatures{}; }
  bool has_quota() const { return name_quota >= 0 || space_quota >= 0; }
  friend bool operator==(const DirectoryFeatures&, const DirectoryFeatures&) = default;
};

struct DirectoryRecord {
  InodeId parent = 0;  // 0 for a root
  std::string name;    // empty for a root
  uint16_t mode = 0;
  std::string owner, group;
  WallMillis mtime, atime;
  DirectCounts counts;
  DirectoryFeatures features;
  friend bool operator==(const DirectoryRecord&, const DirectoryRecord&) = default;
};

struct NamespaceRecord {
  std::string name;
  InodeId root = 0;
  // The names that it had before, the oldest first. No other namespace can get one of them.
  std::vector<std::string> former_names = {};
  // Those of the cluster, in its first namespace only. So mirrors and backups have them.
  Settings settings = {};

  static void Fields(auto& a, auto& self) {
    a(self.name, self.root);
    if (a.Since(3, !self.former_names.empty())) a(self.former_names);
    if (a.Since(4, !self.settings.empty())) a(self.settings);
  }
};

// Leads from a file's id to its entry. A directory's own row names its parent.
struct FilePlaceRecord {
  InodeId directory = 0;
  std::string name;

  static void Fields(auto& a, auto& self) { a(self.directory, self.name); }
};

struct OpenFileRecord {
  InodeId directory = 0;
  std::string name;
  std::string holder;
  LeaseId lease = 0;  // the lease of the holder

  static void Fields(auto& a, auto& self) { a(self.directory, self.name, self.holder, self.lease); }
};

// A branch is a BeginLineage::skip, plus the stamps that an earlier build has handed out since.
inline constexpr uint64_t kMaxBranch = 2 * kMostSkipped;

// A place in a block store (Volume in reply.h). The number is in the key.
struct VolumeRecord {
  std::string id;
  std::string uri;
  // As in VolumeInfo. Without namespaces, the numbers are 0.
  std::vector<NamespaceId> namespaces = {};
  uint64_t branch = 0, origin = 0;

  bool bound() const { return !namespaces.empty(); }

  static void Fields(auto& a, auto& self) {
    a(self.id, self.uri);
    if (!a.Since(3, self.bound())) return;
    a(self.namespaces);
    a.Choice(self.branch, kMaxBranch);
    a.Choice(self.origin, kMaxBranch);
  }
  friend bool operator==(const VolumeRecord&, const VolumeRecord&) = default;
};

// What HoldObjects has placed. Its id is in the key.
struct HoldRecord {
  uint64_t placed = 0;  // the sequence of that mutation
  uint64_t since = 0;
  // The first block id and the first stamp that were not handed out then.
  BlockId next_block = 0;
  uint64_t next_stamp = 0;
  WallMillis expires;
  // Its duration, and in which lineage and at which log time it began. 0 in rows of 0.3.0.
  uint64_t millis = 0;
  uint16_t lineage = 0;
  uint64_t log_time_millis = 0;

  bool Covers(const DeadObjectId& id) const {
    return id.died > since && id.block < next_block && id.stamp < next_stamp;
  }

  static void Fields(auto& a, auto& self) {
    a(self.placed, self.since, self.next_block, self.next_stamp, self.expires);
    if (!a.Tail(self.millis != 0)) return;
    a(self.millis);
    a.Fixed(self.lineage);
    a(self.log_time_millis);
    a.Require(self.millis != 0);
  }
  friend bool operator==(const HoldRecord&, const HoldRecord&) = default;
};

// What is wrong with a block. The key has its id and a stamp: that of the missing or corrupt
// object, or the last generation stamp at the time of the forced recovery.
struct FaultRecord {
  BlockFault fault = BlockFault::kMissing;  // never kNone
  InodeId file_id = 0;
  uint64_t index = 0;  // of the block in the file
  // Only for kIncomplete: the length that the block got, and when.
  uint64_t bytes = 0;
  WallMillis time = {};
  uint64_t log_time_millis = 0;  // 0 before version 0.5.0

  static void Fields(auto& a, auto& self) {
    a.Choice(self.fault, BlockFault::kIncomplete);
    a.Require(self.fault != BlockFault::kNone);
    a(self.file_id, self.index, self.bytes, self.time);
    if (a.Since(3, self.log_time_millis != 0)) a(self.log_time_millis);
  }
  friend bool operator==(const FaultRecord&, const FaultRecord&) = default;
};

// An object that no block needs any more. Its stamp is in the key.
struct DeadObjectRecord {
  uint32_t volume = 0;
  uint64_t bytes = 0;
  uint64_t log_time_millis = 0;  // when the block lost it

  static void Fields(auto& a, auto& self) { a(self.volume, self.bytes, self.log_time_millis); }
  friend bool operator==(const DeadObjectRecord&, const DeadObjectRecord&) = default;
};

struct PendingDeleteRecord {
  bool directory = false;  // false: a file with rows of blocks or attributes
  std::string cursor;      // entries up to this name are removed already
  // Only for a file that snapshots contain.
  SnapshotSet snapshot_set = {};
  uint32_t replication = 0;

  static void Fields(auto& a, auto& self) {
    a(self.directory, self.cursor);
    if (!a.Tail(!self.snapshot_set.empty())) return;
    a(self.snapshot_set, self.replication);
    a.Require(!self.snapshot_set.empty());
  }
};

struct SchemaRecord {
  static constexpr uint8_t kVersion = 3;
  uint8_t version = kVersion;
  // Keeps older releases from opening the state. See cluster_version.h.
  uint64_t feature_level = kNewestVersion;
};

struct CountersRecord {
  uint16_t lineage = 1;
  uint64_t sequence = 0;
  // The next ids, without their lineage. They start where HDFS's start.
  uint64_t next_inode = 16385;
  uint64_t next_block = (uint64_t{1} << 30) + 1;
  uint64_t next_stamp = 1001;
  LeaseId next_lease = 1;
  NamespaceId next_namespace = 1;
  WallMillis wall;
  uint64_t log_time_millis = 0;
  bool safe_mode = false;
  // These two stay 0 until a volume is bound.
  uint64_t lineage_began_millis = 0;  // in log time
  BlockId highest_moved_block = 0;    // that a concat has moved to another file
  // The packed position of the newest event, or of a later moment before which events are unknown;
  // and the bytes that the event log has ever had.
  uint64_t last_event = 0, event_bytes = 0;
  // Readers of events see positions plus this random number. Two restores of one state come to the
  // same lineage and positions, and a reader of one must not go on in the other.
  uint64_t event_offset = 0;

  static void Fields(auto& a, auto& self) {
    a.Fixed(self.lineage);
    a(self.sequence, self.next_inode, self.next_block, self.next_stamp, self.next_lease,
      self.next_namespace, self.wall, self.log_time_millis, self.safe_mode);
    const auto has_tail = [&self] {
      return self.lineage_began_millis != 0 || self.highest_moved_block != 0 ||
             self.last_event != 0;
    };
    if (!a.Tail(has_tail())) return;
    a(self.lineage_began_millis, self.highest_moved_block);
    if (a.Tail(self.last_event != 0)) {
      a(self.last_event, self.event_bytes);
      a.Require(self.last_event != 0);
      if (a.Tail(self.event_offset != 0)) {
        a(self.event_offset);
        a.Require(self.event_offset != 0);
      }
    }
    a.Require(has_tail());
  }
  friend bool operator==(const CountersRecord&, const CountersRecord&) = default;
};

struct RetryRecord {
  CallId call;
  // The user, and the operation's number. A different call with the same id is not a retry.
  std::string user;
  uint8_t operation = 0;
  uint64_t log_time_millis = 0;  // when it was applied
  Reply reply;

  // The reply follows, with a version byte of its own.
  static void Fields(auto& a, auto& self) {
    a(self.call, self.user);
    a.Fixed(self.operation);
    a(self.log_time_millis);
  }
};

// Adds the present and the former names of a namespace to *taken. Returns one that was there
// already, or an empty text.
std::string TakeNames(const NamespaceRecord& record, std::set<std::string>* taken);

std::string EncodeRecord(const EntryRecord& record);
std::string EncodeRecord(const DirectoryRecord& record);
std::string EncodeRecord(const Block& record);
std::string EncodeRecord(const NamespaceRecord& record);
std::string EncodeRecord(const FilePlaceRecord& record);
std::string EncodeRecord(const OpenFileRecord& record);
std::string EncodeRecord(const VolumeRecord& record);
std::string EncodeRecord(const HoldRecord& record);
std::string EncodeRecord(const FaultRecord& record);
std::string EncodeRecord(const DeadObjectRecord& record);
std::string EncodeRecord(const PendingObject& record);
std::string EncodeRecord(const PendingDeleteRecord& record);
std::string EncodeRecord(const SchemaRecord& record);
std::string EncodeRecord(const CountersRecord& record);
std::string EncodeRecord(const SetLimits& record);
std::string EncodeRecord(const RetryRecord& record);
std::string EncodeRecord(const Reencryption& record);
// Returns the value of an extended attribute's row. The attribute's name is in the key.
std::string EncodeXAttrValue(const std::string& value);

bool DecodeRecord(std::string_view bytes, EntryRecord* record);
bool DecodeRecord(std::string_view bytes, DirectoryRecord* record);
bool DecodeRecord(std::string_view bytes, Block* record);
bool DecodeRecord(std::string_view bytes, NamespaceRecord* record);
bool DecodeRecord(std::string_view bytes, FilePlaceRecord* record);
bool DecodeRecord(std::string_view bytes, OpenFileRecord* record);
bool DecodeRecord(std::string_view bytes, VolumeRecord* record);
bool DecodeRecord(std::string_view bytes, HoldRecord* record);
bool DecodeRecord(std::string_view bytes, FaultRecord* record);
bool DecodeRecord(std::string_view bytes, DeadObjectRecord* record);
bool DecodeRecord(std::string_view bytes, PendingObject* record);
bool DecodeRecord(std::string_view bytes, PendingDeleteRecord* record);
// Accepts every schema version, so that the caller can tell an unknown version from corruption.
bool DecodeRecord(std::string_view bytes, SchemaRecord* record);
bool DecodeRecord(std::string_view bytes, CountersRecord* record);
bool DecodeRecord(std::string_view bytes, SetLimits* record);
bool DecodeRecord(std::string_view bytes, RetryRecord* record);
bool DecodeRecord(std::string_view bytes, Reencryption* record);
bool DecodeXAttrValue(std::string_view bytes, std::string* value);

// Returns how many bytes a retry row counts towards the replicated limit: its own, and a fixed
// amount for the index in memory.
inline constexpr uint64_t kRetryRowOverheadBytes = 64;
inline uint64_t RetryRowBytes(std::string_view key, std::string_view value) {
  return key.size() + value.size() + kRetryRowOverheadBytes;
}

// Returns what a row adds to the state hash.
uint64_t RowHash(std::string_view key, std::string_view value);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_RECORDS_H_
