#include "core/blocks/replica_files.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/local_block.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kDataSuffix = ".data";
constexpr std::string_view kSumsSuffix = ".sums";
constexpr std::string_view kSpareSuffix = ".spare";
constexpr std::string_view kCopySuffix = ".data.copy";
constexpr std::string_view kNewSumsSuffix = ".sums.tmp";  // of ReplaceFile
constexpr uint64_t kFilePieceBytes = uint64_t{64} << 10;
constexpr uint64_t kAllocatedBytes = uint64_t{8} << 20;

std::string FileName(ns::BlockId id, std::string_view suffix) {
  return Concat(absl::Hex(id, absl::kZeroPad16), suffix);
}

// Returns the block that a name belongs to, or 0.
ns::BlockId IdOf(std::string_view name, std::string_view suffix) {
  uint64_t id = 0;
  std::from_chars(name.data(), name.data() + name.size(), id, 16);
  return FileName(id, suffix) == name ? id : 0;
}

// With the numbers as `hdfs` shows them.
std::string QuarantinedName(const OpenBlock& block, std::string_view suffix) {
  return Concat(kLostAndFound, "/inode_", block.file_id, "_blk_", block.id, "_",
                block.generation_stamp, suffix);
}

absl::Status WriteBytes(File* file, uint64_t offset, std::string_view bytes) {
  return file->Write(offset, {&bytes, 1});
}

}  // namespace

absl::Status ReplicaFiles::OpenBoth(Disk::Mode mode) {
  JFS_ASSIGN_OR_RETURN(data_, disk_->Open(FileName(id_, kDataSuffix), mode));
  JFS_ASSIGN_OR_RETURN(sums_, disk_->Open(FileName(id_, kSumsSuffix), mode));
  return absl::OkStatus();
}

// Returns false if anything is unusual. Then Create begins again without a spare file.
bool ReplicaFiles::Adopt(SpareFiles::Spare spare, std::string_view header) {
  absl::StatusOr<std::unique_ptr<File>> data =
      disk_->Open(FileName(id_, kDataSuffix), Disk::Mode::kNew);
  sums_ = std::move(spare.file);
  if (data.ok() && sums_->Truncate(kLocalHeaderBytes).ok() &&
      WriteBytes(sums_.get(), 0, header).ok() &&
      disk_->Rename(spare.name, FileName(id_, kSumsSuffix), Disk::Mode::kNew).ok()) {
    data_ = *std::move(data);
    return true;
  }
  (void)disk_->Remove(spare.name);
  return false;
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::Create(Disk* disk, ns::BlockId id,
                                                  const OpenBlock& header, SpareFiles* spares) {
  ReplicaFiles files(disk, id);
  files.created_ = true;
  std::string bytes = EncodeLocalId(header);
  bytes.resize(kLocalHeaderBytes);
  auto spare = spares == nullptr ? std::nullopt : spares->Take(disk, id);
  if (spare && files.Adopt(*std::move(spare), bytes)) return files;
  absl::Status opened = files.OpenBoth(Disk::Mode::kNew);
  if (absl::IsAlreadyExists(opened)) {
    // An object can share the old file, so it must not be cut.
    JFS_RETURN_IF_ERROR(Remove(disk, id));
    opened = files.OpenBoth(Disk::Mode::kNew);
  }
  JFS_RETURN_IF_ERROR(opened);
  JFS_RETURN_IF_ERROR(WriteBytes(files.sums_.get(), 0, bytes));
  return files;
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::Open(Disk* disk, ns::BlockId id) {
  ReplicaFiles files(disk, id);
  JFS_RETURN_IF_ERROR(files.OpenBoth(Disk::Mode::kExisting));
  return files;
}

absl::StatusOr<std::vector<ns::BlockId>> ReplicaFiles::List(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk->List(""));
  const std::set<std::string> all(names.begin(), names.end());
  std::vector<ns::BlockId> both;
  for (const std::string& name : all) {
    const ns::BlockId data = IdOf(name, kDataSuffix), sums = IdOf(name, kSumsSuffix);
    if (data != 0 && all.contains(FileName(data, kSumsSuffix))) {
      both.push_back(data);
    } else if (data != 0 || (sums != 0 && !all.contains(FileName(sums, kDataSuffix))) ||
               IdOf(name, kCopySuffix) != 0 || IdOf(name, kNewSumsSuffix) != 0 ||
               IdOf(name, kSpareSuffix) != 0) {
      (void)disk->Remove(name);
    }
  }
  return both;
}

absl::Status ReplicaFiles::Remove(Disk* disk, ns::BlockId id) {
  // The checksums go first. Without them, List removes the bytes too.
  JFS_RETURN_IF_ERROR(disk->Remove(FileName(id, kSumsSuffix)));
  return disk->Remove(FileName(id, kDataSuffix));
}

absl::StatusOr<std::string> ReplicaFiles::Quarantine(Disk* disk, const OpenBlock& block) {
  JFS_RETURN_IF_ERROR(disk->MakeFolder(kLostAndFound));
  // The bytes are safe before the checksums go, because List removes bytes without checksums.
  std::string stem = QuarantinedName(block, "");
  while (true) {
    const absl::Status moved =
        disk->Rename(FileName(block.id, kDataSuffix), Concat(stem, kDataSuffix), Disk::Mode::kNew);
    if (moved.ok() || absl::IsNotFound(moved)) break;
    if (!absl::IsAlreadyExists(moved)) return moved;
    // That file can have more, such as a copy from before a recovery has cut the replica.
    stem += "+";
  }
  JFS_RETURN_IF_ERROR(disk->SyncNames(kLostAndFound));
  JFS_RETURN_IF_ERROR(disk->Rename(FileName(block.id, kSumsSuffix), Concat(stem, kSumsSuffix),
                                   Disk::Mode::kExisting));
  return Concat(disk->path(), "/", stem, kDataSuffix);
}

absl::StatusOr<std::string> ReplicaFiles::QuarantineCopy(const OpenBlock& block) const {
  const std::string name = QuarantinedName(block, kDataSuffix);
  const std::string copy = FileName(id_, kCopySuffix);
  JFS_RETURN_IF_ERROR(disk_->MakeFolder(kLostAndFound));
  JFS_RETURN_IF_ERROR(CopyData(disk_, copy, UINT64_MAX));
  // An earlier attempt may have saved more, and then cut the replica.
  const absl::Status moved = disk_->Rename(copy, name, Disk::Mode::kNew);
  JFS_RETURN_IF_ERROR(absl::IsAlreadyExists(moved) ? disk_->Remove(copy) : moved);
  JFS_RETURN_IF_ERROR(disk_->SyncNames(kLostAndFound));
  return Concat(disk_->path(), "/", name);
}

absl::StatusOr<uint32_t> ReplicaFiles::CountQuarantined(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk->List(kLostAndFound));
  return static_cast<uint32_t>(std::count_if(names.begin(), names.end(), [](const auto& name) {
    return name.starts_with("inode_") && name.ends_with(kDataSuffix);
  }));
}

absl::StatusOr<OpenBlock> ReplicaFiles::ReadHeader() const {
  std::string header(kLocalHeaderBytes, '\0');
  JFS_ASSIGN_OR_RETURN(const uint64_t got, sums_->Read(0, header.size(), header.data()));
  const std::optional<LocalBlockCheck> check = LocalBlockCheck::Begin(header);
  if (check && check->block().id == id_) return check->block();
  const std::string path = Concat(disk_->path(), "/", FileName(id_, kSumsSuffix));
  // After a power cut, a file that was never synced can be short, zeros, or its old self as a
  // spare.
  if (check || got < header.size() || header.find_first_not_of('\0') >= kLocalIdBytes) {
    return absl::NotFoundError(Concat(path, " has no header of block ", id_));
  }
  return absl::DataLossError(Concat("the header of ", path, " is corrupt"));
}

absl::StatusOr<OpenBlock> ReplicaFiles::Check(PlantedBugs bugs) const {
  std::string header(kLocalHeaderBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadExactly(*sums_, 0, header.size(), header.data()));
  std::optional<LocalBlockCheck> check = LocalBlockCheck::Begin(header, bugs);
  if (!check) return absl::DataLossError(Concat("the header of block ", id_, " is corrupt"));
  std::string data(kFilePieceBytes, '\0');
  std::string sums(kFilePieceBytes / kChunkBytes * kSumBytes, '\0');
  for (uint64_t offset = 0;; offset += kFilePieceBytes) {
    JFS_ASSIGN_OR_RETURN(const uint64_t data_bytes, data_->Read(offset, data.size(), data.data()));
    JFS_ASSIGN_OR_RETURN(const uint64_t sum_bytes,
                         sums_->Read(kLocalHeaderBytes + offset / kChunkBytes * kSumBytes,
                                     sums.size(), sums.data()));
    Decoder in(std::string_view(sums).substr(0, sum_bytes));
    std::string_view rest = std::string_view(data).substr(0, data_bytes);
    while (!rest.empty()) {
      const std::string_view chunk = rest.substr(0, kChunkBytes);
      const uint32_t sum = in.U32();
      if (!in.ok() || !check->Add(chunk, sum)) return check->block();
      rest.remove_prefix(chunk.size());
    }
    if (data_bytes < kFilePieceBytes) return check->block();
  }
}

absl::Status ReplicaFiles::CopyData(Disk* disk, const std::string& name, uint64_t bytes) const {
  JFS_RETURN_IF_ERROR(disk->Remove(name));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<File> copy, disk->Open(name, Disk::Mode::kNew));
  std::string piece(std::min(bytes, kFilePieceBytes), '\0');
  for (uint64_t at = 0, got = 1; at < bytes && got > 0; at += got) {
    const uint64_t wanted = std::min<uint64_t>(piece.size(), bytes - at);
    JFS_ASSIGN_OR_RETURN(got, data_->Read(at, wanted, piece.data()));
    JFS_RETURN_IF_ERROR(WriteBytes(copy.get(), at, std::string_view(piece).substr(0, got)));
  }
  return copy->Sync();
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::Continue(const OpenBlock& block) {
  // The kernel tells these descriptors about lost bytes, and not the new ones.
  (void)SyncFile(data_.get());
  JFS_ASSIGN_OR_RETURN(const bool shared, data_->IsShared());
  ReplicaFiles files(disk_, id_);
  files.names_are_durable_ = names_are_durable_;
  // Objects must not change.
  if (shared || distrusted_) {
    const std::string copy = FileName(id_, kCopySuffix);
    JFS_RETURN_IF_ERROR(CopyData(disk_, copy, block.bytes));
    JFS_RETURN_IF_ERROR(disk_->Rename(copy, FileName(id_, kDataSuffix), Disk::Mode::kExisting));
    files.names_are_durable_ = false;
  }
  JFS_RETURN_IF_ERROR(files.OpenBoth(Disk::Mode::kExisting));
  if (distrusted_) {
    std::string sums(kLocalHeaderBytes + block.bytes / kChunkBytes * kSumBytes, '\0');
    JFS_RETURN_IF_ERROR(ReadExactly(*sums_, 0, sums.size(), sums.data()));
    JFS_RETURN_IF_ERROR(WriteBytes(files.sums_.get(), 0, sums));
  }
  JFS_RETURN_IF_ERROR(files.data_->Truncate(block.bytes));
  JFS_RETURN_IF_ERROR(files.WriteHeader(block));
  const Addition last_sum = LastSumOf(block);
  JFS_RETURN_IF_ERROR(files.Write(block.bytes, {&last_sum, 1}));
  JFS_RETURN_IF_ERROR(SyncFile(files.sums_.get()));
  return files;
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::ContinueOn(Disk* disk, const OpenBlock& block) const {
  std::string sums(kLocalHeaderBytes + block.bytes / kChunkBytes * kSumBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadExactly(*sums_, 0, sums.size(), sums.data()));
  sums.replace(0, kLocalIdBytes, EncodeLocalId(block));
  JFS_RETURN_IF_ERROR(Remove(disk, id_));
  // The checksums come last, because List removes bytes without them.
  JFS_RETURN_IF_ERROR(CopyData(disk, FileName(id_, kDataSuffix), block.bytes));
  JFS_RETURN_IF_ERROR(ReplaceFile(disk, FileName(id_, kSumsSuffix), sums + LastSumOf(block).sums));
  return Open(disk, id_);
}

absl::Status ReplicaFiles::WriteHeader(const OpenBlock& block) {
  return WriteBytes(sums_.get(), 0, EncodeLocalId(block));
}

absl::Status ReplicaFiles::Write(uint64_t offset, std::span<const Addition> additions) {
  std::vector<std::string_view> data;
  uint64_t end = offset;
  std::string sums;
  const uint64_t first_chunk = additions.front().first_chunk;
  for (const Addition& addition : additions) {
    data.push_back(addition.data);
    end += addition.data.size();
    // An addition can change the last checksum of the one before it.
    sums.resize((addition.first_chunk - first_chunk) * kSumBytes);
    sums += addition.sums;
  }
  // With space that is allocated in large steps, the kernel needs half the time for the writes.
  // Small blocks get none in advance.
  for (; end > kAllocatedBytes / 8 && allocated_ < end; allocated_ += kAllocatedBytes) {
    data_->Preallocate(allocated_, kAllocatedBytes);
  }
  JFS_RETURN_IF_ERROR(data_->Write(offset, data));
  return WriteBytes(sums_.get(), kLocalHeaderBytes + first_chunk * kSumBytes, sums);
}

absl::Status ReplicaFiles::SyncFile(File* file) {
  absl::Status synced = file->Sync();
  if (!synced.ok()) distrusted_ = true;
  return synced;
}

absl::Status ReplicaFiles::Sync(OpenBlock* block) {
  // The mark says that these bytes are durable.
  JFS_RETURN_IF_ERROR(SyncFile(data_.get()));
  JFS_RETURN_IF_ERROR(WriteBytes(sums_.get(), SyncMarkOffset(*block), EncodeSyncMark(*block)));
  JFS_RETURN_IF_ERROR(SyncFile(sums_.get()));
  block->second_mark_next = !block->second_mark_next;
  if (!names_are_durable_) JFS_RETURN_IF_ERROR(disk_->SyncNames(""));
  names_are_durable_ = true;
  return absl::OkStatus();
}

absl::Status ReplicaFiles::AddFooter(const Footer& footer) {
  std::string end(ChunksOf(footer.bytes) * kSumBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadSums(0, ChunksOf(footer.bytes), end.data()));
  end += EncodeFooter(footer);
  JFS_RETURN_IF_ERROR(WriteBytes(data_.get(), footer.bytes, end));
  return allocated_ == 0 ? absl::OkStatus() : data_->Truncate(ObjectBytes(footer.bytes));
}

absl::Status ReplicaFiles::ReadExactly(const File& file, uint64_t offset, uint64_t bytes,
                                       char* to) const {
  JFS_ASSIGN_OR_RETURN(const uint64_t got, file.Read(offset, bytes, to));
  if (got == bytes) return absl::OkStatus();
  return absl::DataLossError(Concat(disk_->path(), "/",
                                    FileName(id_, &file == data_.get() ? kDataSuffix : kSumsSuffix),
                                    " ends after ", offset + got, " bytes"));
}

absl::Status ReplicaFiles::Read(uint64_t offset, uint64_t bytes, char* to) const {
  return ReadExactly(*data_, offset, bytes, to);
}

absl::Status ReplicaFiles::ReadSums(uint64_t first_chunk, uint64_t chunks, char* to) const {
  return ReadExactly(*sums_, kLocalHeaderBytes + first_chunk * kSumBytes, chunks * kSumBytes, to);
}

LocalFile ReplicaFiles::file() const {
  return {data_->descriptor(), Concat(disk_->path(), "/", FileName(id_, kDataSuffix))};
}

absl::Status ReplicaFiles::Retire(SpareFiles* spares) {
  // A power cut must not bring back a name that is durable with the contents of another block.
  if (!created_ || names_are_durable_ || distrusted_) return Remove(disk_, id_);
  const std::string name = FileName(id_, kSpareSuffix);
  if (!disk_->Rename(FileName(id_, kSumsSuffix), name, Disk::Mode::kNew).ok()) {
    return Remove(disk_, id_);
  }
  spares->Put({disk_, name, id_, std::move(sums_)});
  return disk_->Remove(FileName(id_, kDataSuffix));
}

}  // namespace jfs::blocks
