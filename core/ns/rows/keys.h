#ifndef CORE_NS_ROWS_KEYS_H_
#define CORE_NS_ROWS_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/ns/api/request.h"

// The keys of the namespace's rows: one prefix byte, then big-endian numbers
// (docs/internals/formats/state.md). All prefixes from 'a' to 'z' belong to the namespace, and
// those from 'A' to 'Z' to its indexes (index_rows.h). Other users of the same column family have
// prefixes outside these ranges.
namespace jfs::ns {

enum class Prefix : char {
  kBlock = 'b',          // file id, index            -> a block beyond those in the file's entry
  kDirectory = 'd',      // directory id              -> its attributes, and counts of its entries
  kEntry = 'e',          // directory id, name        -> a file's inode, or a directory's id
  kFilePlace = 'f',      // file id                   -> where its entry is
  kPendingDelete = 'g',  // inode id                  -> a deleted inode that still has rows
  kHold = 'h',           // id of the hold            -> which dead objects it keeps, and how long
  kDeadObject = 'k',     // position, block, stamp    -> an object that no block needs any more
  kFault = 'l',          // block, stamp              -> what is wrong with the block
  kMeta = 'm',           // one of MetaRow            -> allocators, times, limits, ...
  kNamespace = 'n',      // namespace id              -> name, root
  kOpenFile = 'o',       // file id                   -> where its entry is, who writes it
  kRetry = 'r',          // log index, ordinal        -> a remembered call and its reply
  kToken = 't',          // position of its issue     -> a delegation token
  kOutbox = 'u',         // last sequence in it       -> how a log entry changed the mirrored rows
  kVolume = 'v',         // number                    -> where objects are stored
  kXAttr = 'x',          // inode id, space, name     -> the value of an extended attribute
  kEvents = 'w',         // last position in it       -> events for inotify
  kZone = 'z',           // directory id              -> the re-encryption of an encryption zone
  kMigration = 'y',      // 0, or a file id           -> the migration, or a file of its backlog

  // Snapshots (snapshot_rows.h).
  kKeptNames = 'a',      // snapshot set              -> how many deleted inodes they contain
  kCapture = 'c',        // block, snapshot           -> a Capture that is not stored yet
  kKeptIndex = 'i',      // range, key of a kept row  -> nothing
  kKeptExtent = 'j',     // block, stamp              -> an extent that only snapshots need
  kSavedRow = 'p',       // key of a row, snapshot    -> an earlier value of that row
  kStoredCapture = 'q',  // block, snapshot           -> a Capture that is stored
  kSnapshot = 's',       // directory id, snapshot    -> a snapshot, or a snapshottable directory
};

enum class MetaRow : uint8_t {
  kSchema = 0,     // schema version and feature level
  kCounters = 1,   // lineage, sequence, allocators, times
  kLimits = 2,     // SetLimits
  kStateHash = 3,  // the sum of the hashes of all other rows
  kMirror = 4,     // whether there is a mirror, and how far it is
  kRecovery = 5,   // the recovery from a mirror; missing in an ordinary store
  kAuthority = 6,  // succession and replicated settings; missing until there are any
};

std::string MetaKey(MetaRow row);
std::string NamespaceKey(NamespaceId id);
std::string EntryKey(InodeId directory, std::string_view name);
std::string DirectoryKey(InodeId id);
std::string BlockKey(InodeId file, uint32_t index);
std::string FilePlaceKey(InodeId file);
std::string OpenFileKey(InodeId file);
std::string PendingDeleteKey(InodeId id);
std::string XAttrKey(InodeId inode, const XAttrName& name);
std::string RetryKey(uint64_t index, uint32_t ordinal);
std::string OutboxKey(uint64_t last_sequence);
std::string TokenKey(uint64_t id);
std::string VolumeKey(uint32_t number);
std::string DeadObjectKey(const DeadObjectId& id);
std::string HoldKey(uint64_t id);
std::string ZoneRowKey(InodeId root);
std::string FaultKey(BlockId block, uint64_t stamp);

// Returns the first key after all keys that start with `prefix`, for scans. REQUIRES: `prefix` has
// a byte below 0xff.
std::string EndOf(std::string prefix);
std::string PrefixOf(Prefix prefix);
// Returns the beginning of all keys of this kind that go on with this id.
std::string PrefixOf(Prefix prefix, InodeId id);
std::string EntriesOf(InodeId directory);  // the beginning of the keys of all entries
std::string BlocksOf(InodeId file);
std::string XAttrsOf(InodeId inode);

// Take a key apart. Return false if it is not a key of that kind.
bool ParseEntryKey(std::string_view key, InodeId* directory, std::string_view* name);
bool ParseNamespaceKey(std::string_view key, NamespaceId* id);
bool ParseInodeKey(std::string_view key, Prefix prefix, InodeId* id);
bool ParseBlockKey(std::string_view key, InodeId* file, uint32_t* index);
bool ParseXAttrKey(std::string_view key, InodeId* inode, XAttrName* name);
bool ParseRetryKey(std::string_view key, uint64_t* index, uint32_t* ordinal);
bool ParseOutboxKey(std::string_view key, uint64_t* last_sequence);
bool ParseVolumeKey(std::string_view key, uint32_t* number);
bool ParseDeadObjectKey(std::string_view key, DeadObjectId* id);
bool ParseHoldKey(std::string_view key, uint64_t* id);
bool ParseFaultKey(std::string_view key, BlockId* block, uint64_t* stamp);

// Returns the key for messages: the prefix letter and the rest in hex. Names of entries are shown
// as they are.
std::string KeyText(std::string_view key);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_KEYS_H_
