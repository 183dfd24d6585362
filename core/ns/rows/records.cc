#include "core/ns/rows/records.h"

#include <algorithm>

#include "core/base/codec.h"
#include "core/base/hash.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::ns {
namespace {

// The version of all records, except of blocks that have an object, renamed namespaces, and bound
// volumes.
constexpr uint8_t kRecordVersion = 2;
constexpr uint8_t kStoredBlockVersion = 3;
constexpr uint8_t kRenamedNamespaceVersion = 3;
constexpr uint8_t kSettingsNamespaceVersion = 4;
constexpr uint8_t kBoundVolumeVersion = 3;
// First byte after the version of an entry.
constexpr uint8_t kDirectoryEntry = 1;
constexpr uint8_t kFileEntry = 2;
constexpr uint8_t kOpenFileEntry = 3;

// Bits that say which optional attributes an inode has. Only those take room.
constexpr uint64_t kHasAcl = 1;
constexpr uint64_t kHasXAttrs = 2;
constexpr uint64_t kHasNameQuota = 4;     // directories
constexpr uint64_t kHasSpaceQuota = 8;    // directories
constexpr uint64_t kHasOpenBlock = 16;    // files
constexpr uint64_t kIsRecovering = 32;    // files
constexpr uint64_t kHasTruncation = 64;   // files
constexpr uint64_t kHasWriter = 128;      // files
constexpr uint64_t kHasObjects = 256;     // files
constexpr uint64_t kHasTypeQuotas = 512;  // directories
constexpr uint64_t kHasPolicy = 1024;
constexpr uint64_t kHasTrace = 2048;
constexpr uint64_t kHasSnapshots = 4096;    // directories
constexpr uint64_t kHasExtraLevels = 8192;  // directories
constexpr uint64_t kDirectoryFeatures = kHasExtraLevels | kHasPolicy | kHasTypeQuotas | kHasAcl |
                                        kHasXAttrs | kHasNameQuota | kHasSpaceQuota | kHasTrace |
                                        kHasSnapshots;
constexpr uint64_t kFileFeatures = kHasAcl | kHasXAttrs | kHasOpenBlock | kIsRecovering |
                                   kHasTruncation | kHasWriter | kHasObjects | kHasPolicy |
                                   kHasTrace;

constexpr uint64_t kRowSeed = 0x6a66732d726f77;

template <typename Write>
std::string Record(const Write& write) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  out.U8(kRecordVersion);
  write(out);
  return bytes;
}

Decoder Start(std::string_view bytes) {
  Decoder in(bytes);
  if (in.U8() != kRecordVersion) in.Fail();
  return in;
}

void PutBlock(const Block& block, Encoder& out) {
  out.Varint(block.id);
  out.Varint(block.generation_stamp);
  out.Varint(block.bytes);
}

void GetBlock(Decoder& in, Block* block) {
  block->id = in.Varint();
  block->generation_stamp = in.Varint();
  block->bytes = in.Varint();
}

void PutObject(const Object& object, Encoder& out) { WholeObjectFields(Out(&out), object); }

void GetObject(Decoder& in, Object* object) {
  WholeObjectFields(In(&in), *object);
  if (object->lost) in.Fail();
}

bool HasObjects(const FileRecord& file) {
  return std::any_of(file.inline_blocks.begin(), file.inline_blocks.end(),
                     [](const Block& block) { return block.object.exists(); });
}

template <typename Inode>
void PutAttributes(const Inode& inode, Encoder& out) {
  out.U16(inode.mode);
  out.Bytes(inode.owner);
  out.Bytes(inode.group);
  out.Varint(inode.mtime.value);
  out.Varint(inode.atime.value);
}

template <typename Inode>
void GetAttributes(Decoder& in, Inode* inode) {
  inode->mode = in.U16();
  inode->owner = std::string(in.Bytes());
  inode->group = std::string(in.Bytes());
  inode->mtime.value = in.Varint();
  inode->atime.value = in.Varint();
}

void PutAcl(const std::vector<AclEntry>& acl, Encoder& out) {
  out.Varint(acl.size());
  for (const AclEntry& entry : acl) {
    out.U8(static_cast<uint8_t>(entry.scope));
    out.U8(static_cast<uint8_t>(entry.type));
    out.Bytes(entry.name);
    out.U8(entry.permission);
  }
}

void GetAcl(Decoder& in, std::vector<AclEntry>* acl) {
  const uint64_t count = in.VarintUpTo(in.rest().size());
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    AclEntry& entry = acl->emplace_back();
    const uint8_t scope = in.U8();
    const uint8_t type = in.U8();
    entry.name = std::string(in.Bytes());
    entry.permission = in.U8();
    if (scope > 1 || type > 3 || entry.permission > 7) in.Fail();
    entry.scope = static_cast<AclScope>(scope);
    entry.type = static_cast<AclType>(type);
  }
  // An empty list has no bit. Otherwise it would have two encodings.
  if (acl->empty()) in.Fail();
}

uint32_t GetCount(Decoder& in) {
  const auto count = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  if (count == 0) in.Fail();
  return count;
}

StoragePolicy GetPolicy(Decoder& in) {
  const uint64_t id = in.VarintUpTo(static_cast<uint8_t>(StoragePolicy::kLast));
  if (id == 0) in.Fail();
  return static_cast<StoragePolicy>(id);
}

template <typename Archive, typename T>
void TraceFields(Archive a, T& trace) {
  a.Number(trace.moved);
  SnapshotSetFields(a, trace.snapshot_set);
  a.Number(trace.digest);
  if constexpr (!std::is_const_v<T>) {
    if (trace == T()) a.Fail();
  }
}

uint64_t Bit(bool set, uint64_t bit) { return set ? bit : 0; }

void PutFeatures(const DirectoryFeatures& features, Encoder& out) {
  uint64_t bits = 0;
  bits |= Bit(!features.acl.empty(), kHasAcl);
  bits |= Bit(features.xattr_count != 0, kHasXAttrs);
  bits |= Bit(features.name_quota >= 0, kHasNameQuota);
  bits |= Bit(features.space_quota >= 0, kHasSpaceQuota);
  bits |= Bit(!features.type_quotas.empty(), kHasTypeQuotas);
  bits |= Bit(features.trace != SnapshotTrace(), kHasTrace);
  bits |= Bit(features.snapshots != SnapshotCounts(), kHasSnapshots);
  bits |= Bit(features.extra_levels != 0, kHasExtraLevels);
  bits |= Bit(features.policy != StoragePolicy::kNone, kHasPolicy);
  out.Varint(bits);
  if ((bits & kHasTrace) != 0) TraceFields(Out(&out), features.trace);
  if ((bits & kHasSnapshots) != 0) SnapshotCountsFields(Out(&out), features.snapshots);
  if ((bits & kHasExtraLevels) != 0) out.Varint(features.extra_levels);
  if ((bits & kHasPolicy) != 0) out.Varint(static_cast<uint8_t>(features.policy));
  if ((bits & kHasAcl) != 0) PutAcl(features.acl, out);
  if ((bits & kHasXAttrs) != 0) out.Varint(features.xattr_count);
  if ((bits & kHasNameQuota) != 0) out.Varint(static_cast<uint64_t>(features.name_quota));
  if ((bits & kHasSpaceQuota) != 0) out.Varint(static_cast<uint64_t>(features.space_quota));
  if ((bits & kHasTypeQuotas) == 0) return;
  out.Varint(features.type_quotas.size());
  for (const auto& [type, quota] : features.type_quotas) {
    out.U8(type);
    out.Varint(static_cast<uint64_t>(quota));
  }
}

void GetTypeQuotas(Decoder& in, TypeQuotas* quotas) {
  const uint64_t count = in.VarintUpTo(kLastStorageType);
  if (count == 0) in.Fail();
  uint8_t before = 0;
  for (uint64_t i = 0; i < count; ++i) {
    const uint8_t type = in.U8();
    if (type <= before || type > kLastStorageType) in.Fail();
    (*quotas)[type] = static_cast<int64_t>(in.VarintUpTo(INT64_MAX));
    before = type;
  }
}

void GetFeatures(Decoder& in, DirectoryFeatures* features) {
  const uint64_t bits = in.Varint();
  if ((bits & ~kDirectoryFeatures) != 0) in.Fail();
  if ((bits & kHasTrace) != 0) TraceFields(In(&in), features->trace);
  if ((bits & kHasSnapshots) != 0) SnapshotCountsFields(In(&in), features->snapshots);
  if ((bits & kHasExtraLevels) != 0) features->extra_levels = GetCount(in);
  if ((bits & kHasPolicy) != 0) features->policy = GetPolicy(in);
  if ((bits & kHasAcl) != 0) GetAcl(in, &features->acl);
  if ((bits & kHasXAttrs) != 0) features->xattr_count = GetCount(in);
  if ((bits & kHasNameQuota) != 0) {
    features->name_quota = static_cast<int64_t>(in.VarintUpTo(INT64_MAX));
  }
  if ((bits & kHasSpaceQuota) != 0) {
    features->space_quota = static_cast<int64_t>(in.VarintUpTo(INT64_MAX));
  }
  if ((bits & kHasTypeQuotas) != 0) GetTypeQuotas(in, &features->type_quotas);
}

void PutFeatures(const FileRecord& file, Encoder& out) {
  uint64_t bits = 0;
  bits |= Bit(!file.acl.empty(), kHasAcl);
  bits |= Bit(file.xattr_count != 0, kHasXAttrs);
  bits |= Bit(file.open_block_bytes.has_value(), kHasOpenBlock);
  bits |= Bit(file.recovering, kIsRecovering);
  bits |= Bit(file.truncated_block_bytes.has_value(), kHasTruncation);
  bits |= Bit(!file.writer.empty(), kHasWriter);
  bits |= Bit(HasObjects(file), kHasObjects);
  bits |= Bit(file.trace != SnapshotTrace(), kHasTrace);
  bits |= Bit(file.policy != StoragePolicy::kNone, kHasPolicy);
  out.Varint(bits);
  if ((bits & kHasTrace) != 0) TraceFields(Out(&out), file.trace);
  if ((bits & kHasPolicy) != 0) out.Varint(static_cast<uint8_t>(file.policy));
  if ((bits & kHasAcl) != 0) PutAcl(file.acl, out);
  if ((bits & kHasXAttrs) != 0) out.Varint(file.xattr_count);
  if ((bits & kHasOpenBlock) != 0) out.Varint(*file.open_block_bytes);
  if ((bits & kHasTruncation) != 0) out.Varint(*file.truncated_block_bytes);
  if ((bits & kHasWriter) != 0) out.Bytes(file.writer);
}

// Sets *has_objects if the objects of the inline blocks follow them.
void GetFeatures(Decoder& in, FileRecord* file, bool* has_objects) {
  const uint64_t bits = in.Varint();
  if ((bits & ~kFileFeatures) != 0) in.Fail();
  if ((bits & kHasTrace) != 0) TraceFields(In(&in), file->trace);
  if ((bits & kHasPolicy) != 0) file->policy = GetPolicy(in);
  if ((bits & kHasAcl) != 0) GetAcl(in, &file->acl);
  if ((bits & kHasXAttrs) != 0) file->xattr_count = GetCount(in);
  if ((bits & kHasOpenBlock) != 0) file->open_block_bytes = in.Varint();
  if ((bits & kHasTruncation) != 0) file->truncated_block_bytes = in.Varint();
  if ((bits & kHasWriter) != 0) {
    file->writer = std::string(in.Bytes());
    if (file->writer.empty()) in.Fail();
  }
  file->recovering = (bits & kIsRecovering) != 0;
  *has_objects = (bits & kHasObjects) != 0;
}

template <typename Archive, typename R>
void ReencryptionFields(Archive a, R& record) {
  a.Choice(record.state, Reencryption::State::kCanceled);
  a.Number(record.began);
  a.Text(record.version);
  a.Text(record.cursor);
  a.Number(record.files);
  a.Number(record.failures);
  Wall(a, record.submitted);
  Wall(a, record.ended);
}

uint8_t VersionOfNamespace(const NamespaceRecord& record) {
  if (!record.settings.empty()) return kSettingsNamespaceVersion;
  return record.former_names.empty() ? kRecordVersion : kRenamedNamespaceVersion;
}

template <typename Archive, typename R>
void NamespaceFields(Archive a, uint8_t version, R& record) {
  a.Text(record.name);
  a.Number(record.root);
  if (version != kRecordVersion) a.List(record.former_names, [&a](auto& name) { a.Text(name); });
  if (version == kSettingsNamespaceVersion) SettingsFields(a, record.settings);
}

}  // namespace

std::string EncodeRecord(const EntryRecord& record) {
  return Record([&](Encoder& out) {
    if (record.type == FileType::kDirectory) {
      out.U8(kDirectoryEntry);
      out.Varint(record.directory);
      return;
    }
    const FileRecord& file = record.file;
    out.U8(file.open ? kOpenFileEntry : kFileEntry);
    out.Varint(file.id);
    PutAttributes(file, out);
    PutFeatures(file, out);
    out.Varint(file.replication);
    out.Varint(file.block_size);
    out.Varint(file.length);
    out.Varint(file.block_count);
    for (const Block& block : file.inline_blocks) PutBlock(block, out);
    if (HasObjects(file)) {
      for (const Block& block : file.inline_blocks) PutObject(block.object, out);
    }
    if (file.open) {
      out.Bytes(file.holder);
      out.Bytes(file.holder_address);
    }
  });
}

bool DecodeRecord(std::string_view bytes, EntryRecord* record) {
  *record = EntryRecord{};
  Decoder in = Start(bytes);
  const uint8_t kind = in.U8();
  if (kind == kDirectoryEntry) {
    record->type = FileType::kDirectory;
    record->directory = in.Varint();
    return in.Done();
  }
  if (kind != kFileEntry && kind != kOpenFileEntry) return false;
  FileRecord& file = record->file;
  file.open = kind == kOpenFileEntry;
  file.id = in.Varint();
  GetAttributes(in, &file);
  bool has_objects = false;
  GetFeatures(in, &file, &has_objects);
  file.replication = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  file.block_size = in.Varint();
  file.length = in.Varint();
  file.block_count = in.Varint();
  const uint64_t inline_blocks = std::min(file.block_count, kInlineBlocks);
  for (uint64_t i = 0; i < inline_blocks && in.ok(); ++i) {
    GetBlock(in, &file.inline_blocks.emplace_back());
  }
  if (has_objects) {
    for (Block& block : file.inline_blocks) GetObject(in, &block.object);
    // Without any object there is no bit. Otherwise the record would have two encodings.
    if (!HasObjects(file)) in.Fail();
  }
  if (file.open) {
    file.holder = std::string(in.Bytes());
    file.holder_address = std::string(in.Bytes());
  }
  return in.Done();
}

std::string EncodeRecord(const DirectoryRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.parent);
    out.Bytes(record.name);
    PutAttributes(record, out);
    PutFeatures(record.features, out);
    out.Varint(record.counts.directories);
    out.Varint(record.counts.files);
    out.Varint(record.counts.bytes);
    out.Varint(record.counts.space);
  });
}

bool DecodeRecord(std::string_view bytes, DirectoryRecord* record) {
  Decoder in = Start(bytes);
  record->parent = in.Varint();
  record->name = std::string(in.Bytes());
  GetAttributes(in, record);
  GetFeatures(in, &record->features);
  record->counts.directories = in.Varint();
  record->counts.files = in.Varint();
  record->counts.bytes = in.Varint();
  record->counts.space = in.Varint();
  return in.Done();
}

std::string EncodeRecord(const Block& record) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(record.object.exists() ? kStoredBlockVersion : kRecordVersion);
  PutBlock(record, out);
  if (record.object.exists()) PutObject(record.object, out);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, Block* record) {
  *record = Block{};
  Decoder in(bytes);
  const uint8_t version = in.U8();
  if (version != kRecordVersion && version != kStoredBlockVersion) in.Fail();
  GetBlock(in, record);
  if (version == kStoredBlockVersion) {
    GetObject(in, &record->object);
    if (!record->object.exists()) in.Fail();
  }
  return in.Done();
}

std::string TakeNames(const NamespaceRecord& record, std::set<std::string>* taken) {
  std::string twice;
  const auto take = [&](const std::string& name) {
    if (!taken->insert(name).second) twice = name;
  };
  take(record.name);
  for (const std::string& name : record.former_names) take(name);
  return twice;
}

std::string EncodeRecord(const NamespaceRecord& record) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(VersionOfNamespace(record));
  NamespaceFields(Out(&out), VersionOfNamespace(record), record);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, NamespaceRecord* record) {
  *record = NamespaceRecord{};
  Decoder in(bytes);
  const uint8_t version = in.U8();
  NamespaceFields(In(&in), version, *record);
  return in.Done() && version == VersionOfNamespace(*record);
}

std::string EncodeRecord(const FilePlaceRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.directory);
    out.Bytes(record.name);
  });
}

bool DecodeRecord(std::string_view bytes, FilePlaceRecord* record) {
  Decoder in = Start(bytes);
  record->directory = in.Varint();
  record->name = std::string(in.Bytes());
  return in.Done();
}

std::string EncodeRecord(const OpenFileRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.directory);
    out.Bytes(record.name);
    out.Bytes(record.holder);
    out.Varint(record.lease);
  });
}

bool DecodeRecord(std::string_view bytes, OpenFileRecord* record) {
  Decoder in = Start(bytes);
  record->directory = in.Varint();
  record->name = std::string(in.Bytes());
  record->holder = std::string(in.Bytes());
  record->lease = in.Varint();
  return in.Done();
}

std::string EncodeRecord(const VolumeRecord& record) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(record.bound() ? kBoundVolumeVersion : kRecordVersion);
  out.Bytes(record.id);
  out.Bytes(record.uri);
  if (!record.bound()) return bytes;
  out.Varint(record.namespaces.size());
  for (const NamespaceId id : record.namespaces) out.Varint(id);
  out.Varint(record.branch);
  out.Varint(record.origin);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, VolumeRecord* record) {
  *record = VolumeRecord{};
  Decoder in(bytes);
  const uint8_t version = in.U8();
  if (version != kRecordVersion && version != kBoundVolumeVersion) in.Fail();
  record->id = std::string(in.Bytes());
  record->uri = std::string(in.Bytes());
  if (version != kBoundVolumeVersion) return in.Done();
  const uint32_t count = GetCount(in);
  for (uint32_t i = 0; i < count && in.ok(); ++i) {
    record->namespaces.push_back(static_cast<NamespaceId>(in.VarintUpTo(UINT32_MAX)));
  }
  record->branch = in.VarintUpTo(kMaxBranch);
  record->origin = in.VarintUpTo(kMaxBranch);
  return in.Done();
}

std::string EncodeRecord(const HoldRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.placed);
    out.Varint(record.since);
    out.Varint(record.next_block);
    out.Varint(record.next_stamp);
    out.Varint(record.expires.value);
    if (record.millis == 0) return;
    out.Varint(record.millis);
    out.U16(record.lineage);
    out.Varint(record.log_time_millis);
  });
}

bool DecodeRecord(std::string_view bytes, HoldRecord* record) {
  *record = {};
  Decoder in = Start(bytes);
  record->placed = in.Varint();
  record->since = in.Varint();
  record->next_block = in.Varint();
  record->next_stamp = in.Varint();
  record->expires.value = in.Varint();
  if (in.rest().empty()) return in.Done();
  record->millis = in.Varint();
  record->lineage = in.U16();
  record->log_time_millis = in.Varint();
  return in.Done() && record->millis != 0;
}

std::string EncodeRecord(const FaultRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(static_cast<uint8_t>(record.fault));
    out.Varint(record.file_id);
    out.Varint(record.index);
    out.Varint(record.bytes);
    out.Varint(record.time.value);
  });
}

bool DecodeRecord(std::string_view bytes, FaultRecord* record) {
  Decoder in = Start(bytes);
  record->fault =
      static_cast<BlockFault>(in.VarintUpTo(static_cast<uint8_t>(BlockFault::kIncomplete)));
  record->file_id = in.Varint();
  record->index = in.Varint();
  record->bytes = in.Varint();
  record->time.value = in.Varint();
  return in.Done() && record->fault != BlockFault::kNone;
}

std::string EncodeRecord(const DeadObjectRecord& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.volume);
    out.Varint(record.bytes);
    out.Varint(record.log_time_millis);
  });
}

bool DecodeRecord(std::string_view bytes, DeadObjectRecord* record) {
  Decoder in = Start(bytes);
  record->volume = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->bytes = in.Varint();
  record->log_time_millis = in.Varint();
  return in.Done();
}

std::string EncodeRecord(const PendingDeleteRecord& record) {
  return Record([&](Encoder& out) {
    out.Bool(record.directory);
    out.Bytes(record.cursor);
    if (record.snapshot_set.empty()) return;
    SnapshotSetFields(Out(&out), record.snapshot_set);
    out.Varint(record.replication);
  });
}

bool DecodeRecord(std::string_view bytes, PendingDeleteRecord* record) {
  Decoder in = Start(bytes);
  record->directory = in.Bool();
  record->cursor = std::string(in.Bytes());
  if (in.rest().empty()) return in.Done();
  SnapshotSetFields(In(&in), record->snapshot_set);
  In(&in).Number(record->replication);
  return in.Done() && !record->snapshot_set.empty();
}

std::string EncodeRecord(const SchemaRecord& record) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(record.version);
  out.Varint(record.feature_level);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, SchemaRecord* record) {
  Decoder in(bytes);
  record->version = in.U8();
  if (in.ok() && record->version != SchemaRecord::kVersion) return true;
  record->feature_level = in.Varint();
  return in.Done();
}

std::string EncodeRecord(const CountersRecord& record) {
  return Record([&](Encoder& out) {
    out.U16(record.lineage);
    out.Varint(record.sequence);
    out.Varint(record.next_inode);
    out.Varint(record.next_block);
    out.Varint(record.next_stamp);
    out.Varint(record.next_lease);
    out.Varint(record.next_namespace);
    out.Varint(record.wall.value);
    out.Varint(record.log_time_millis);
    out.Bool(record.safe_mode);
    if (record.lineage_began_millis == 0 && record.highest_moved_block == 0 &&
        record.last_event == 0)
      return;
    out.Varint(record.lineage_began_millis);
    out.Varint(record.highest_moved_block);
    if (record.last_event == 0) return;
    out.Varint(record.last_event);
    out.Varint(record.event_bytes);
  });
}

bool DecodeRecord(std::string_view bytes, CountersRecord* record) {
  Decoder in = Start(bytes);
  record->lineage = in.U16();
  record->sequence = in.Varint();
  record->next_inode = in.Varint();
  record->next_block = in.Varint();
  record->next_stamp = in.Varint();
  record->next_lease = in.Varint();
  record->next_namespace = static_cast<NamespaceId>(in.VarintUpTo(UINT32_MAX));
  record->wall.value = in.Varint();
  record->log_time_millis = in.Varint();
  record->safe_mode = in.Bool();
  record->lineage_began_millis = record->highest_moved_block = 0;
  record->last_event = record->event_bytes = 0;
  if (in.rest().empty()) return in.Done();
  record->lineage_began_millis = in.Varint();
  record->highest_moved_block = in.Varint();
  if (!in.rest().empty()) {
    record->last_event = in.Varint();
    record->event_bytes = in.Varint();
    return in.Done() && record->last_event != 0;
  }
  return in.Done() && (record->lineage_began_millis != 0 || record->highest_moved_block != 0);
}

std::string EncodeRecord(const Reencryption& record) {
  return Record([&](Encoder& out) { ReencryptionFields(Out(&out), record); });
}

bool DecodeRecord(std::string_view bytes, Reencryption* record) {
  Decoder in = Start(bytes);
  ReencryptionFields(In(&in), *record);
  return in.Done();
}

std::string EncodeRecord(const SetLimits& record) {
  return Record([&](Encoder& out) {
    out.Varint(record.retry_cache_bytes);
    out.Varint(record.retry_cache_millis);
    out.Varint(record.max_name_bytes);
    out.Varint(record.max_path_characters);
    out.Varint(record.max_path_depth);
    out.Varint(record.max_directory_items);
    out.Varint(record.max_blocks_per_file);
    out.Varint(record.min_block_size);
    out.Varint(record.min_replication);
    out.Varint(record.max_replication);
    out.Varint(record.access_time_precision_millis);
    const bool has_site = record.site != SitePolicy();
    if (record.rules != kFirstRules || has_site) out.Varint(record.rules);
    if (record.rules >= kSnapshotRules) {
      out.Varint(record.max_snapshots);
      out.Varint(record.event_bytes);
    }
    if (Out archive(&out); has_site) SitePolicyFields(archive, record.site);
  });
}

bool DecodeRecord(std::string_view bytes, SetLimits* record) {
  Decoder in = Start(bytes);
  record->retry_cache_bytes = in.Varint();
  record->retry_cache_millis = in.Varint();
  record->max_name_bytes = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->max_path_characters = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->max_path_depth = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->max_directory_items = in.Varint();
  record->max_blocks_per_file = in.Varint();
  record->min_block_size = in.Varint();
  record->min_replication = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->max_replication = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  record->access_time_precision_millis = in.Varint();
  const bool has_rules = !in.rest().empty();
  record->rules = has_rules ? in.Varint() : kFirstRules;
  if (record->rules >= kSnapshotRules) {
    In(&in).Number(record->max_snapshots);
    record->event_bytes = in.Varint();
  }
  const bool has_site = !in.rest().empty();
  record->site = {};
  if (In archive(&in); has_site) SitePolicyFields(archive, record->site);
  if (has_site ? record->site == SitePolicy() : has_rules && record->rules == kFirstRules)
    in.Fail();
  return in.Done();
}

std::string EncodeRecord(const RetryRecord& record) {
  return Record([&](Encoder& out) {
    out.Bytes(record.call.client);
    out.Varint(static_cast<uint32_t>(record.call.call));
    out.Bytes(record.user);
    out.U8(record.operation);
    out.Varint(record.log_time_millis);
    EncodeReply(record.reply, &out);
  });
}

bool DecodeRecord(std::string_view bytes, RetryRecord* record) {
  Decoder in = Start(bytes);
  record->call.client = std::string(in.Bytes());
  record->call.call = static_cast<int32_t>(in.VarintUpTo(INT32_MAX));
  record->user = std::string(in.Bytes());
  record->operation = in.U8();
  record->log_time_millis = in.Varint();
  record->reply = DecodeReply(&in);
  return in.Done() && record->call.remembered();
}

std::string EncodeXAttrValue(const std::string& value) {
  return Record([&](Encoder& out) { out.Bytes(value); });
}

bool DecodeXAttrValue(std::string_view bytes, std::string* value) {
  Decoder in = Start(bytes);
  *value = std::string(in.Bytes());
  return in.Done();
}

uint64_t RowHash(std::string_view key, std::string_view value) {
  return Hash64(value, Hash64(key, kRowSeed));
}

}  // namespace jfs::ns
