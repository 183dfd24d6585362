#include "core/ns/rows/records.h"

#include <algorithm>

#include "core/base/archive.h"
#include "core/base/codec.h"
#include "core/base/hash.h"
#include "core/ns/api/codec.h"

namespace jfs::ns {
namespace {

// The first version of all records.
constexpr uint8_t kRecordVersion = 2;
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
constexpr uint64_t kHasSnapshots = 4096;     // directories
constexpr uint64_t kHasExtraLevels = 8192;   // directories
constexpr uint64_t kHasOrigins = 16384;      // files
constexpr uint64_t kAwaitsAppender = 32768;  // files
constexpr uint64_t kHasAppendStamp = 65536;  // files
constexpr uint64_t kDirectoryFeatures = kHasExtraLevels | kHasPolicy | kHasTypeQuotas | kHasAcl |
                                        kHasXAttrs | kHasNameQuota | kHasSpaceQuota | kHasTrace |
                                        kHasSnapshots;
constexpr uint64_t kFileFeatures = kHasAcl | kHasXAttrs | kHasOpenBlock | kIsRecovering |
                                   kHasTruncation | kHasWriter | kHasObjects | kHasPolicy |
                                   kHasTrace | kHasOrigins | kAwaitsAppender | kHasAppendStamp;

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

void PutObject(const Object& object, Encoder& out) {
  Object::WholeFields(OutArchive(&out), object);
}

void GetObject(Decoder& in, Object* object) {
  Object::WholeFields(InArchive(&in), *object);
  if (object->lost) in.Fail();
}

bool HasObjects(const FileRecord& file) {
  return std::any_of(file.inline_blocks.begin(), file.inline_blocks.end(),
                     [](const Block& block) { return block.object.exists(); });
}

bool HasOrigins(const FileRecord& file) {
  return std::any_of(file.inline_blocks.begin(), file.inline_blocks.end(),
                     [](const Block& block) { return block.origin != SourceBlock(); });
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
  if ((bits & kHasTrace) != 0) OutArchive{&out}(features.trace);
  if ((bits & kHasSnapshots) != 0) OutArchive{&out}(features.snapshots);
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
  if ((bits & kHasTrace) != 0) InArchive{&in}(features->trace);
  if ((bits & kHasSnapshots) != 0) InArchive{&in}(features->snapshots);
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
  bits |= Bit(file.awaits_appender, kAwaitsAppender);
  bits |= Bit(file.append_stamp != 0, kHasAppendStamp);
  bits |= Bit(HasObjects(file), kHasObjects);
  bits |= Bit(HasOrigins(file), kHasOrigins);
  bits |= Bit(file.trace != SnapshotTrace(), kHasTrace);
  bits |= Bit(file.policy != StoragePolicy::kNone, kHasPolicy);
  out.Varint(bits);
  if ((bits & kHasTrace) != 0) OutArchive{&out}(file.trace);
  if ((bits & kHasPolicy) != 0) out.Varint(static_cast<uint8_t>(file.policy));
  if ((bits & kHasAcl) != 0) PutAcl(file.acl, out);
  if ((bits & kHasXAttrs) != 0) out.Varint(file.xattr_count);
  if ((bits & kHasOpenBlock) != 0) out.Varint(*file.open_block_bytes);
  if ((bits & kHasTruncation) != 0) out.Varint(*file.truncated_block_bytes);
  if ((bits & kHasWriter) != 0) out.Bytes(file.writer);
  if ((bits & kHasAppendStamp) != 0) out.Varint(file.append_stamp);
}

// Returns the bits, which also say what follows the inline blocks.
uint64_t GetFeatures(Decoder& in, FileRecord* file) {
  const uint64_t bits = in.Varint();
  if ((bits & ~kFileFeatures) != 0) in.Fail();
  if ((bits & kHasTrace) != 0) InArchive{&in}(file->trace);
  if ((bits & kHasPolicy) != 0) file->policy = GetPolicy(in);
  if ((bits & kHasAcl) != 0) GetAcl(in, &file->acl);
  if ((bits & kHasXAttrs) != 0) file->xattr_count = GetCount(in);
  if ((bits & kHasOpenBlock) != 0) file->open_block_bytes = in.Varint();
  if ((bits & kHasTruncation) != 0) file->truncated_block_bytes = in.Varint();
  if ((bits & kHasWriter) != 0) {
    file->writer = std::string(in.Bytes());
    if (file->writer.empty()) in.Fail();
  }
  if ((bits & kHasAppendStamp) != 0) {
    file->append_stamp = in.Varint();
    if (file->append_stamp == 0) in.Fail();
  }
  file->recovering = (bits & kIsRecovering) != 0;
  file->awaits_appender = (bits & kAwaitsAppender) != 0;
  if (file->awaits_appender && file->writer.empty()) in.Fail();
  return bits;
}

// Unlike a block in a command, it has its object.
struct BlockLayout {
  static void Fields(auto& a, auto& self) {
    a(self);
    if (a.Since(3, self.object.exists())) Object::WholeFields(a, self.object);
    a.Require(!self.object.lost);
    if (a.Since(4, self.origin != SourceBlock())) a(self.origin);
  }
};

// Unlike the command, the row has only one version.
struct LimitsLayout {
  static void Fields(auto& a, auto& self) {
    SetLimits::FirstFields(a, self);
    // Rows from before kVersion040 end earlier.
    const bool has_version = a.Tail(self.version != 0 || self.site != SitePolicy());
    a.Assign(self.version, 0u);
    if (has_version) a(self.version);
    if (self.version >= 5) a(self.max_snapshots, self.event_bytes);
    const bool has_site = a.Tail(self.site != SitePolicy());
    if (has_site) a(self.site);
    a.Require(has_site ? self.site != SitePolicy() : has_version == (self.version != 0));
  }
};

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
    if (HasOrigins(file)) {
      for (const Block& block : file.inline_blocks) OutArchive{&out}(block.origin);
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
  const uint64_t bits = GetFeatures(in, &file);
  file.replication = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  file.block_size = in.Varint();
  file.length = in.Varint();
  file.block_count = in.Varint();
  const uint64_t inline_blocks = std::min(file.block_count, kInlineBlocks);
  for (uint64_t i = 0; i < inline_blocks && in.ok(); ++i) {
    GetBlock(in, &file.inline_blocks.emplace_back());
  }
  if ((bits & kHasObjects) != 0) {
    for (Block& block : file.inline_blocks) GetObject(in, &block.object);
    // Without any object there is no bit. Otherwise the record would have two encodings.
    if (!HasObjects(file)) in.Fail();
  }
  if ((bits & kHasOrigins) != 0) {
    for (Block& block : file.inline_blocks) InArchive{&in}(block.origin);
    if (!HasOrigins(file)) in.Fail();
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
  return EncodeVersioned<Block, BlockLayout>(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, Block* record) {
  return DecodeVersioned<Block, BlockLayout>(kRecordVersion, bytes, record);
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
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, NamespaceRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const FilePlaceRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, FilePlaceRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const OpenFileRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, OpenFileRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const VolumeRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, VolumeRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const HoldRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, HoldRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const FaultRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, FaultRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const PendingObject& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, PendingObject* record) {
  return DecodeVersioned(kRecordVersion, bytes, record) && !record->contents.empty() &&
         record->contents.size() <= kMaxPendingObjectBytes;
}

std::string EncodeRecord(const DeadObjectRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, DeadObjectRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const PendingDeleteRecord& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, PendingDeleteRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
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
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, CountersRecord* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const Reencryption& record) {
  return EncodeVersioned(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, Reencryption* record) {
  return DecodeVersioned(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const SetLimits& record) {
  return EncodeVersioned<SetLimits, LimitsLayout>(kRecordVersion, record);
}

bool DecodeRecord(std::string_view bytes, SetLimits* record) {
  return DecodeVersioned<SetLimits, LimitsLayout>(kRecordVersion, bytes, record);
}

std::string EncodeRecord(const RetryRecord& record) {
  std::string bytes = EncodeVersioned(kRecordVersion, record);
  Encoder out(&bytes);
  EncodeReply(record.reply, &out);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, RetryRecord* record) {
  Decoder in(bytes);
  GetVersioned(kRecordVersion, &in, record);
  record->reply = DecodeReply(&in);
  return in.Done();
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
