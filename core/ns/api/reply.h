#ifndef CORE_NS_API_REPLY_H_
#define CORE_NS_API_REPLY_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/time.h"
#include "core/ns/api/file_event.h"
#include "core/ns/api/large_variant.h"
#include "core/ns/api/request.h"

namespace jfs::ns {

// A position in the history of mutations. The lineage (16 bits) is the generation of the cluster.
// The sequence (48 bits) counts mutations, and continues after a recovery. Clients get both as one
// number in `stateId`.
struct Position {
  // No state reaches it. A witness reports it when it has seen another history.
  static constexpr uint64_t kDiverged = (uint64_t{1} << 48) - 1;

  uint64_t packed = 0;
  static constexpr Position Of(uint16_t lineage, uint64_t sequence) {
    return Position{uint64_t{lineage} << 48 | sequence};
  }
  constexpr uint16_t lineage() const { return static_cast<uint16_t>(packed >> 48); }
  constexpr uint64_t sequence() const { return packed & ((uint64_t{1} << 48) - 1); }

  static void Fields(auto& a, auto& self) { a(self.packed); }
  friend constexpr auto operator<=>(const Position&, const Position&) = default;
};

// The outcome of a call. The numbers are in retry rows and in messages between nodes: never use one
// again. The text that a Hadoop client sees is made from the code and `arguments` when the reply
// leaves (error_text.h).
enum class Code : uint8_t {
  kOk = 0,
// One code for each exception class and message template of HDFS.
#define JFS_NS_CODE(name, number, java_class, text) name = number,
#include "core/ns/api/codes.inc"
#undef JFS_NS_CODE
};

enum class FileType : uint8_t { kDirectory = 1, kFile = 2 };

// Mirrors HdfsFileStatusProto; `name` is empty except for a listing's entries.
struct FileStatus {
  FileType type = FileType::kFile;
  std::string name;
  uint64_t length = 0;
  uint16_t mode = 0;
  std::string owner, group;
  WallMillis mtime, atime;
  uint32_t replication = 0;  // 0 for directories
  uint64_t block_size = 0;   // 0 for directories
  InodeId id = 0;
  uint64_t children = 0;
  bool has_acl = false;
  // Its own or the inherited one.
  StoragePolicy policy = StoragePolicy::kNone;
  bool snapshottable = false;  // not encoded: no remembered answer describes a directory
  bool in_zone = false;
  // See EncodeEncryptionInfo. Empty unless it is an encrypted file in a zone, and its path not raw.
  std::string encryption = {};

  static void Fields(auto& a, auto& self) {
    constexpr int kInZoneBit = 8, kPolicyShift = 4;
    auto head = static_cast<uint8_t>(static_cast<int>(self.policy) << kPolicyShift |
                                     (self.in_zone ? kInZoneBit : 0) | static_cast<int>(self.type));
    a.Fixed(head);
    a.Assign(self.policy, static_cast<StoragePolicy>(head >> kPolicyShift));
    a.Assign(self.in_zone, (head & kInZoneBit) != 0);
    a.Assign(self.type, static_cast<FileType>(head & (kInZoneBit - 1)));
    a.Require(self.type == FileType::kDirectory || self.type == FileType::kFile);
    if (self.in_zone) a(self.encryption);
    AttributeFields(a, self);
  }
  // The row of a snapshot has these, too.
  static void AttributeFields(auto& a, auto& self) {
    a(self.name, self.length, self.mode, self.owner, self.group, self.mtime, self.atime,
      self.replication, self.block_size, self.id, self.children, self.has_acl);
  }
  friend bool operator==(const FileStatus&, const FileStatus&) = default;
};

struct BlockLocations {
  uint64_t file_length = 0;
  uint64_t block_size = 0;
  bool under_construction = false;
  std::vector<Block> blocks;  // those in the requested range
  uint64_t first_offset = 0;  // where the first of them begins in the file
  std::optional<Block> last_block;
  bool last_block_complete = false;
  InodeId file_id = 0;
  WallMillis atime;
  StoragePolicy policy = StoragePolicy::kNone;  // as in FileStatus, but not encoded
  uint32_t replication = 0;                     // not encoded either
  std::string encryption = {};                  // as in FileStatus, but not encoded
  // The rest is for a file in a snapshot, and not encoded.
  SnapshotId snapshot = 0;
  bool captured = false;                        // its last block is a Capture
  std::optional<std::string> unstored_at = {};  // if that is not stored: Capture::writers
  bool partly_stored = false;                   // but its first bytes are

  static void Fields(auto& a, auto& self) {
    a(self.file_length, self.block_size, self.under_construction, self.blocks, self.first_offset,
      self.last_block, self.last_block_complete, self.file_id, self.atime);
  }
  friend bool operator==(const BlockLocations&, const BlockLocations&) = default;
};

struct Listing {
  std::vector<FileStatus> entries;
  uint64_t remaining = 0;
  // One for each entry, if the client asked for them. Those of directories are empty.
  std::vector<BlockLocations> locations = {};
  // If set, the read has only passed entries that its snapshot lacks, up to this one: see
  // ContinueRead.
  std::string passed = {};

  static void Fields(auto& a, auto& self) { a(self.entries, self.remaining, self.locations); }
  friend bool operator==(const Listing&, const Listing&) = default;
};

struct ContentSummary {
  uint64_t length = 0, files = 0, directories = 0, space_consumed = 0;
  int64_t name_quota = -1, space_quota = -1;  // -1: none
  TypeQuotas type_quotas = {};                // not encoded: answers to reads are not remembered
  SnapshotUsage snapshots = {};               // in addition to the counts above; not encoded

  static void Fields(auto& a, auto& self) {
    a(self.length, self.files, self.directories, self.space_consumed, self.name_quota,
      self.space_quota);
  }
  friend bool operator==(const ContentSummary&, const ContentSummary&) = default;
};

struct QuotaUsage {
  uint64_t names = 0;  // files and directories, the directory itself included
  uint64_t space_consumed = 0;
  int64_t name_quota = -1, space_quota = -1;  // -1: none
  TypeQuotas type_quotas = {};                // not encoded: answers to reads are not remembered
  SnapshotUsage snapshots = {};               // as in ContentSummary

  static void Fields(auto& a, auto& self) {
    a(self.names, self.space_consumed, self.name_quota, self.space_quota);
  }
  friend bool operator==(const QuotaUsage&, const QuotaUsage&) = default;
};

struct LocatedStatus {
  FileStatus status;
  std::optional<BlockLocations> locations;  // only for a file

  static void Fields(auto& a, auto& self) { a(self.status, self.locations); }
  friend bool operator==(const LocatedStatus&, const LocatedStatus&) = default;
};

// Where an append continues. `last_block` is set if the writer fills it, or must name it as
// `previous`. `offset` is where it begins in the file.
struct AppendPoint {
  std::optional<Block> last_block;
  uint64_t offset = 0;
  FileStatus status;

  static void Fields(auto& a, auto& self) { a(self.last_block, self.offset, self.status); }
  friend bool operator==(const AppendPoint&, const AppendPoint&) = default;
};

// For "/.snapshot", owner and group are empty, and the mode is 0.
struct AclStatus {
  std::string owner, group;
  uint16_t mode = 0;              // with an access ACL, its group bits are the mask
  std::vector<AclEntry> entries;  // without owner, mask and others of the access ACL

  static void Fields(auto& a, auto& self) { a(self.owner, self.group, self.mode, self.entries); }
  friend bool operator==(const AclStatus&, const AclStatus&) = default;
};

struct XAttrs {
  std::vector<XAttr> xattrs;  // by name

  static void Fields(auto& a, auto& self) { a(self.xattrs); }
  friend bool operator==(const XAttrs&, const XAttrs&) = default;
};

struct OpenFileList {
  struct File {
    InodeId id = 0;
    std::string path, holder, holder_address;

    static void Fields(auto& a, auto& self) {
      a(self.id, self.path, self.holder, self.holder_address);
    }
    friend bool operator==(const File&, const File&) = default;
  };
  std::vector<File> files;
  bool more = false;

  static void Fields(auto& a, auto& self) { a(self.files, self.more); }
  friend bool operator==(const OpenFileList&, const OpenFileList&) = default;
};

// The answer of calls that return true or false.
struct Truth {
  bool value = false;

  static void Fields(auto& a, auto& self) { a(self.value); }
  friend bool operator==(const Truth&, const Truth&) = default;
};
// There is no such file, and HDFS answers without a status or listing, not with an exception.
struct Absent {
  static void Fields(auto&, auto&) {}
  friend bool operator==(const Absent&, const Absent&) = default;
};
struct NewNamespace {
  NamespaceId id = 0;

  static void Fields(auto& a, auto& self) { a(self.id); }
  friend bool operator==(const NewNamespace&, const NewNamespace&) = default;
};

// A place in a block store. Objects of different volumes never have the same name, even if both
// are at one address.
struct Volume {
  uint32_t number = 0;
  std::string id;  // 16 random bytes
  std::string uri;

  static void Fields(auto& a, auto& self) { a(self.number, self.id, self.uri); }
  friend bool operator==(const Volume&, const Volume&) = default;
};
// A volume, with what data servers need to know about it.
struct VolumeInfo {
  uint32_t number = 0;
  std::string id;
  std::string uri;
  // Whose new blocks it gets. Empty if only earlier builds have opened it.
  std::vector<NamespaceId> namespaces = {};
  // Tells apart the clusters that descend from one state. It is 0 in a new cluster. Each restore,
  // rescue and recovery draws another one (BeginLineage::skip).
  uint64_t branch = 0;
  uint64_t origin = 0;  // the branch that created the volume

  static void Fields(auto& a, auto& self) {
    a(self.number, self.id, self.uri, self.namespaces, self.branch, self.origin);
  }
  friend bool operator==(const VolumeInfo&, const VolumeInfo&) = default;
};
// What a cluster records in the block store for a later owner (core/blocks/ownership.h).
struct ClusterMarker {
  FencingToken mirror;  // whoever fences it off there inherits the store
  // For how much longer backups and retained moments need the objects that exist now.
  uint64_t hold_seconds = 0, retention_seconds = 0;
  friend bool operator==(const ClusterMarker&, const ClusterMarker&) = default;
};
// Whether the responding cluster is live, and so may have data deleted (core/blocks/authority.h).
// It is part of every response to a data server.
struct ClusterMode {
  enum class Kind : uint8_t {
    kLive = 0,
    kSafeMode = 1,
    kSuperseded = 2,
    kPast = 3,  // a clone, or a recovery before its claim
  };
  Kind kind = Kind::kLive;
  uint64_t branch = 0;
  uint64_t last_stamp = 0;  // that it has handed out
  bool mirrored = false;    // a recovery can bring back an earlier state
  bool captures = false;    // ListCaptures has some

  friend bool operator==(const ClusterMode&, const ClusterMode&) = default;
};
// Each leader skips a random number of stamps. Two histories that go on from one snapshot of the
// disks reach the same positions, but with different stamps.
struct StampGap {
  Position at;
  uint64_t before = 0, after = 0;  // the last stamp that was handed out

  static void Fields(auto& a, auto& self) { a(self.at, self.before, self.after); }
  friend bool operator==(const StampGap&, const StampGap&) = default;
};
struct VolumeList {
  std::vector<VolumeInfo> volumes;  // by number
  struct Name {
    std::string name;  // present or former
    NamespaceId ns = 0;

    static void Fields(auto& a, auto& self) { a(self.name, self.ns); }
    friend bool operator==(const Name&, const Name&) = default;
  };
  std::vector<Name> names;
  // The rest is encoded only for data servers.
  ClusterMarker cluster_marker = {};
  uint64_t marker_version = 0;      // rises at least whenever the cluster marker changes
  FencingToken fenced = {};         // as in AuthorityRecord
  uint64_t epoch = 0;               // likewise
  std::vector<StampGap> gaps = {};  // likewise
  uint64_t last_stamp = 0;          // at the position of this reply

  static void Fields(auto& a, auto& self) { a(self.volumes, self.names); }
  friend bool operator==(const VolumeList&, const VolumeList&) = default;
};
struct NewStamps {
  uint64_t first = 0;
  uint32_t count = 0;

  static void Fields(auto& a, auto& self) { a(self.first, self.count); }
  friend bool operator==(const NewStamps&, const NewStamps&) = default;
};
struct DeadObjects {
  struct One {
    DeadObjectId id;
    Object object;

    static void Fields(auto& a, auto& self) { a(self.id, self.object); }
    friend bool operator==(const One&, const One&) = default;
  };
  std::vector<One> objects;
  DeadObjectId last = {};  // the last row that was listed or held; the query's `after` if none
  bool more = false;       // the page ended at its limit
  bool waits = false;      // the next row needs more log time
  uint32_t held = 0;       // rows that were left out because of a hold
  uint64_t holds = 0;      // changes when a hold ends or covers less

  static void Fields(auto& a, auto& self) {
    a(self.objects, self.last, self.more, self.waits, self.held, self.holds);
  }
  friend bool operator==(const DeadObjects&, const DeadObjects&) = default;
};

// A block as the masters know it.
struct BlockState {
  InodeId file_id = 0;
  NamespaceId ns = 0;  // 0: there is no such file
  // The id is 0 if the file does not have the block. `bytes` can exceed those of the object while
  // the block is open, but never if the object has truncated bytes there.
  Block block = {};
  bool open = false;         // it is the last block of an open file, and may still grow
  bool recovering = false;   // it is open, and its writer has lost it
  std::string writers = {};  // the data servers that may have bytes which are not stored
  // After a forced recovery: the last generation stamp at that time, and the length that the block
  // got. Also set if the block or its file has been removed since. Otherwise both are 0.
  uint64_t forced_stamp = 0, forced_bytes = 0;
  StoragePolicy policy = StoragePolicy::kNone;  // of the file; only in the answer to FindBlock
  // The length of its shortest capture that is not stored, or 0. Also only from FindBlock.
  uint64_t captured_bytes = 0;
  // Set while the block has a pending object, even a replaced one. The store has the block's bytes
  // before this offset. Also only from FindBlock.
  std::optional<uint64_t> pending_from = {};
  // It is open for an append, and `writers` have acknowledged nothing. See BeginAppend. Data
  // servers get this only from FindBlock.
  bool awaits_appender = false;

  // Returns whether a snapshot may still need a replica of this length.
  bool IsCapturedIn(uint64_t bytes) const { return captured_bytes != 0 && bytes >= captured_bytes; }
  // Returns how many bytes of the block are in its object.
  uint64_t stored_bytes() const { return std::min(block.bytes, block.object.bytes); }

  static void Fields(auto& a, auto& self) {
    a(self.file_id, self.ns, self.block, self.block.object, self.open, self.recovering,
      self.writers, self.forced_stamp, self.forced_bytes);
  }
  friend bool operator==(const BlockState&, const BlockState&) = default;
};

// Also the value of its row.
struct PendingObject {
  uint32_t volume = 0;
  std::string contents = {};  // all bytes of the object

  static void Fields(auto& a, auto& self) { a(self.volume, self.contents); }
  friend bool operator==(const PendingObject&, const PendingObject&) = default;
};

struct NextFiles {
  std::vector<BlockState> blocks;  // in the order of their files' names, with their policies
  uint32_t entries = 0;            // that were read for this

  static void Fields(auto& a, auto& self) { a(self.blocks, self.entries); }
  friend bool operator==(const NextFiles&, const NextFiles&) = default;
};
struct BlockRecoveries {
  std::vector<BlockState> blocks;
  InodeId next = 0;  // 0: this is the last page

  static void Fields(auto& a, auto& self) { a(self.blocks, self.next); }
  friend bool operator==(const BlockRecoveries&, const BlockRecoveries&) = default;
};
struct BlockFaults {
  struct One {
    NamespaceId ns = 0;
    InodeId file_id = 0;
    std::string path;
    Block block;  // only the id if a forced recovery has removed it
    BlockFault fault = BlockFault::kNone;
    uint64_t stamp = 0;  // of the extent that is missing or corrupt; not encoded

    static void Fields(auto& a, auto& self) {
      a(self.ns, self.file_id, self.path, self.block, self.block.object);
      a.Choice(self.fault, BlockFault::kIncomplete);
    }
    friend bool operator==(const One&, const One&) = default;
  };
  std::vector<One> blocks;  // without those of deleted files
  BlockId next = 0;         // 0: this is the last page

  static void Fields(auto& a, auto& self) { a(self.blocks, self.next); }
  friend bool operator==(const BlockFaults&, const BlockFaults&) = default;
};

struct UsedObjects {
  struct One {
    BlockId block = 0;
    uint64_t stamp = 0;  // 0: the block is being written, and may get any object
    // Only set for the last extent of a block.
    InodeId file_id = 0;
    Object object = {};

    static void Fields(auto& a, auto& self) {
      a(self.block, self.stamp, self.file_id, self.object);
    }
    friend bool operator==(const One&, const One&) = default;
  };
  std::vector<One> objects;
  std::string next;  // where the next page begins; empty: this is the last one
  // No block has moved from one file to another after this position.
  Position moved;
  // When this mutation was made, no other cluster had been recovered from the mirror of this one.
  // The greatest position: there is no mirror.
  Position alone;

  static void Fields(auto& a, auto& self) { a(self.objects, self.next, self.moved, self.alone); }
  friend bool operator==(const UsedObjects&, const UsedObjects&) = default;
};

struct NewSnapshot {
  std::string path;

  static void Fields(auto& a, auto& self) { a(self.path); }
  friend bool operator==(const NewSnapshot&, const NewSnapshot&) = default;
};

struct SnapshotList {
  struct Root {
    std::string path;
    FileStatus status;
    SnapshotCounts counts;
    SnapshotSchedule schedule;
    WallMillis taken = {};  // the last scheduled snapshot, or when the schedule was set

    friend bool operator==(const Root&, const Root&) = default;
  };
  struct One {
    SnapshotId id = 0;
    FileStatus status;  // with the snapshot's name
    bool scheduled = false;
    uint64_t unstored = 0;  // open files with bytes that only data servers have
    bool durable = false;   // the block store and the mirror have all of it
    bool damaged = false;   // one of its files has an object that is marked as missing or corrupt

    friend bool operator==(const One&, const One&) = default;
  };

  std::vector<Root> roots;          // by path; only one if the query has named it
  std::vector<One> snapshots = {};  // of that one, by name
  bool mirrored = false;            // the cluster has a current mirror

  static void Fields(auto& a, auto&) { a.Require(false); }  // never encoded
  friend bool operator==(const SnapshotList&, const SnapshotList&) = default;
};

struct SnapshotDiff {
  std::vector<SnapshotChange> changes;
  bool reversed = false;    // `from` is the later snapshot
  std::string cursor = {};  // empty: this is the last page

  static void Fields(auto& a, auto&) { a.Require(false); }  // never encoded
  friend bool operator==(const SnapshotDiff&, const SnapshotDiff&) = default;
};

// All events of a namespace at the packed positions [first, last], which is empty if there is
// nothing new. If `first` is later than what was asked for, the events before it are lost.
struct EventPage {
  uint64_t first = 0, last = 0;
  std::vector<FileEvent> events = {};
  uint64_t newest = 0;  // of the cluster; like all positions here, it is as in ListEvents

  static void Fields(auto& a, auto&) { a.Require(false); }  // never encoded
  friend bool operator==(const EventPage&, const EventPage&) = default;
};

// The last block of a file that was open when a snapshot was taken, if the masters knew of more
// bytes than the block store had.
struct Capture {
  SnapshotId snapshot = 0;
  NamespaceId ns = 0;
  InodeId file_id = 0;
  uint32_t replication = 0;
  Block block;                // with its length and generation stamp in the snapshot
  uint64_t stored_bytes = 0;  // so many of them are in block.object
  std::string writers = {};   // the data servers with the rest
  // Replicas with a later generation stamp belong to another writer. 0: there has been none.
  uint64_t last_stamp = 0;

  bool stored() const { return stored_bytes >= block.bytes; }

  static void Fields(auto& a, auto& self) {
    a(self.snapshot, self.ns, self.file_id, self.replication, self.block);
    Object::WholeFields(a, self.block.object);
    a(self.stored_bytes, self.writers, self.last_stamp);
  }
  friend bool operator==(const Capture&, const Capture&) = default;
};

struct Captures {
  std::vector<Capture> captures;
  std::string next = {};  // empty: this is the last page

  static void Fields(auto& a, auto& self) { a(self.captures, self.next); }
  friend bool operator==(const Captures&, const Captures&) = default;
};

struct ZoneList {
  std::vector<Zone> zones;
  bool more = false;

  static void Fields(auto& a, auto&) { a.Require(false); }  // never encoded
  friend bool operator==(const ZoneList&, const ZoneList&) = default;
};

struct OldEdeks {
  std::vector<FileEdek> files;  // may be empty before the end
  uint64_t began = 0;           // these three are for ReplaceEdeks
  std::string from = {}, to = {};

  static void Fields(auto& a, auto&) { a.Require(false); }  // never encoded
  friend bool operator==(const OldEdeks&, const OldEdeks&) = default;
};

// A MigrationPage, an InodePage or a CutoverOrder (migration.h), as it is sent to the tool.
struct EncodedMigration {
  std::string bytes;

  static void Fields(auto& a, auto& self) { a(self.bytes); }
  friend bool operator==(const EncodedMigration&, const EncodedMigration&) = default;
};

// The index of an alternative is its number in retry rows, so add new ones at the end. An answer
// needs no encoding if it is neither remembered nor sent to another server.
using ValueVariant =
    std::variant<std::monostate, Truth, Absent, FileStatus, Listing, ContentSummary, BlockLocations,
                 Block, NewNamespace, AppendPoint, LocatedStatus, QuotaUsage, AclStatus, XAttrs,
                 OpenFileList, Volume, NewStamps, DeadObjects, BlockRecoveries, UsedObjects, Token,
                 TokenExpiry, VolumeList, BlockState, BlockFaults, NewSnapshot, Captures,
                 SnapshotList, SnapshotDiff, EventPage, ZoneList, OldEdeks, EncodedMigration,
                 NextFiles, PendingObject>;
using Value = LargeVariant<ValueVariant>;

// For the audit log.
struct PolicyTrace {
  uint64_t generation = 0;  // of the set; 0: policies do not apply to the call
  uint64_t policy = 0;      // of the last policy::Decision; 0: none

  friend bool operator==(const PolicyTrace&, const PolicyTrace&) = default;
};

struct Reply {
  Code code = Code::kOk;
  std::vector<std::string> arguments;  // for the message template of `code`
  Value value;                         // if `code` is kOk
  // The last mutation that this reply includes.
  Position position;
  // For calls about a file that is being written: the data servers that write its last block, as
  // in Append, and the id of the file. Both are empty if there is no such server.
  std::string server = {};
  InodeId file_id = 0;
  PolicyTrace trace = {};  // not encoded, so a retry has none

  static void Fields(auto& a, auto& self) {
    auto number = static_cast<uint8_t>(self.code);
    a.Fixed(number);
    a.Assign(self.code, static_cast<Code>(number));
    a(self.position, self.arguments, self.value);
    if (a.Since(3, self.file_id != 0)) a(self.server, self.file_id);
  }
  friend bool operator==(const Reply&, const Reply&) = default;
};

// Of the file that a command has changed, right after it. It is for the audit log, and not stored.
struct Ownership {
  std::string owner, group;
  uint16_t mode = 0;
};
using Ownerships = std::vector<std::optional<Ownership>>;

}  // namespace jfs::ns

#endif  // CORE_NS_API_REPLY_H_
