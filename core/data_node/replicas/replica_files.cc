#include "core/data_node/replicas/replica_files.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/local_block.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kDataSuffix = ".data";
constexpr std::string_view kSumsSuffix = ".sums";
constexpr std::string_view kJournalSuffix = ".journal";
constexpr std::string_view kSpareSuffix = ".spare";
constexpr std::string_view kCopySuffix = ".data.copy";
constexpr std::string_view kNewSumsSuffix = ".sums.tmp";  // of ReplaceFile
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

absl::StatusOr<std::string> MakeQuarantineFolder(Disk* disk) {
  if (disk->MakeFolder(kLostAndFound).ok()) return kLostAndFound;
  JFS_RETURN_IF_ERROR(disk->MakeFolder(kOwnLostAndFound));
  return kOwnLostAndFound;
}

// With the numbers as `hdfs` shows them.
std::string QuarantinedStem(const std::string& folder, const OpenBlock& block, uint64_t start) {
  return Concat(folder, "/inode_", block.file_id, "_blk_", block.id, "_", block.generation_stamp,
                start > 0 ? Concat("_from_", start) : "");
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
  files.start_ = header.prefix.bytes;
  std::string bytes = EncodeLocalId(header.id == 0 ? OpenBlock() : header);
  bytes.resize(kLocalHeaderBytes);
  bytes += EncodeLocalPrefix(header.prefix);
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
  JFS_ASSIGN_OR_RETURN(const std::string header, files.ReadHeaderBytes());
  if (const auto check = LocalBlockCheck::Begin(header)) files.start_ = check->block().prefix.bytes;
  return files;
}

absl::StatusOr<std::vector<ns::BlockId>> ReplicaFiles::List(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk->List(""));
  const std::set<std::string> all(names.begin(), names.end());
  const auto is_whole = [&](ns::BlockId id) {
    return all.contains(FileName(id, kDataSuffix)) && all.contains(FileName(id, kSumsSuffix));
  };
  std::vector<ns::BlockId> both;
  for (const std::string& name : all) {
    const ns::BlockId data = IdOf(name, kDataSuffix);
    const ns::BlockId companion = std::max(IdOf(name, kSumsSuffix), IdOf(name, kJournalSuffix));
    if (data != 0 && is_whole(data)) {
      both.push_back(data);
    } else if (data != 0 || (companion != 0 && !is_whole(companion)) ||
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
  JFS_RETURN_IF_ERROR(disk->Remove(FileName(id, kJournalSuffix)));
  return disk->Remove(FileName(id, kDataSuffix));
}

absl::StatusOr<std::string> ReplicaFiles::Quarantine(Disk* disk, const OpenBlock& block) {
  JFS_ASSIGN_OR_RETURN(const std::string folder, MakeQuarantineFolder(disk));
  // The bytes are safe before the checksums go, because List removes bytes without checksums.
  std::string stem = QuarantinedStem(folder, block, block.prefix.bytes);
  if (block.file_id == 0) {
    JFS_ASSIGN_OR_RETURN(const std::string header,
                         ReadSmallFile(disk, FileName(block.id, kSumsSuffix)));
    if (MayHavePrefix(header)) stem += "_from_unknown";
  }
  // Bytes that were synced through the journal must not depend on it any longer.
  if (const auto data = disk->Open(FileName(block.id, kDataSuffix), Disk::Mode::kExisting);
      !absl::IsNotFound(data.status())) {
    JFS_RETURN_IF_ERROR(data.ok() ? (*data)->Sync() : data.status());
  }
  while (true) {
    const absl::Status moved =
        disk->Rename(FileName(block.id, kDataSuffix), Concat(stem, kDataSuffix), Disk::Mode::kNew);
    if (moved.ok() || absl::IsNotFound(moved)) break;
    if (!absl::IsAlreadyExists(moved)) return moved;
    // That file can have more, such as a copy from before a recovery has cut the replica.
    stem += "+";
  }
  // It has the only copy of them if the header is corrupt, or the sync above has lost them.
  const absl::Status kept = disk->Rename(FileName(block.id, kJournalSuffix),
                                         Concat(stem, kJournalSuffix), Disk::Mode::kExisting);
  if (!absl::IsNotFound(kept)) JFS_RETURN_IF_ERROR(kept);
  JFS_RETURN_IF_ERROR(disk->SyncNames(folder));
  JFS_RETURN_IF_ERROR(disk->Rename(FileName(block.id, kSumsSuffix), Concat(stem, kSumsSuffix),
                                   Disk::Mode::kExisting));
  return Concat(disk->path(), "/", stem, kDataSuffix);
}

absl::StatusOr<std::string> ReplicaFiles::QuarantineCopy(const OpenBlock& block,
                                                         const PrefixWriter& write_prefix) const {
  JFS_ASSIGN_OR_RETURN(const std::string folder, MakeQuarantineFolder(disk_));
  const std::string stem = QuarantinedStem(folder, block, write_prefix ? 0 : start_);
  const std::string name = Concat(stem, kDataSuffix);
  const std::string copy = FileName(id_, kCopySuffix);
  JFS_RETURN_IF_ERROR(CopyData(disk_, copy, UINT64_MAX, write_prefix));
  // An earlier attempt may have saved more, and then cut the replica.
  const absl::Status moved = disk_->Rename(copy, name, Disk::Mode::kNew);
  JFS_RETURN_IF_ERROR(absl::IsAlreadyExists(moved) ? disk_->Remove(copy) : moved);
  // The records after a corrupt one were not restored. Not every file system can keep them so.
  if (block.corrupt && journaled_) {
    (void)disk_->Link(Concat(disk_->path(), "/", FileName(id_, kJournalSuffix)),
                      Concat(stem, kJournalSuffix));
  }
  JFS_RETURN_IF_ERROR(disk_->SyncNames(folder));
  return Concat(disk_->path(), "/", name);
}

absl::StatusOr<uint32_t> ReplicaFiles::CountQuarantined(Disk* disk) {
  uint32_t count = 0;
  for (const char* const folder : {kLostAndFound, kOwnLostAndFound}) {
    const absl::StatusOr<std::vector<std::string>> names = disk->List(folder);
    // It belongs to somebody else, or is no directory.
    if (absl::IsPermissionDenied(names.status()) || absl::IsFailedPrecondition(names.status()))
      continue;
    JFS_RETURN_IF_ERROR(names.status());
    for (const std::string& name : *names) {
      if (name.starts_with("inode_") && name.ends_with(kDataSuffix)) ++count;
    }
  }
  return count;
}

uint64_t ReplicaFiles::SumOffset(uint64_t chunk) const {
  return LocalHeaderBytes(start_) + (chunk - start_ / kChunkBytes) * kSumBytes;
}

absl::StatusOr<std::string> ReplicaFiles::ReadHeaderBytes() const {
  std::string header(kLocalHeaderBytes + kLocalPrefixBytes, '\0');
  JFS_ASSIGN_OR_RETURN(const uint64_t got, sums_->Read(0, header.size(), header.data()));
  header.resize(got);
  return header;
}

absl::StatusOr<OpenBlock> ReplicaFiles::ReadHeader() const {
  JFS_ASSIGN_OR_RETURN(const std::string header, ReadHeaderBytes());
  const std::optional<LocalBlockCheck> check = LocalBlockCheck::Begin(header);
  if (check && check->block().id == id_) return check->block();
  const std::string path = Concat(disk_->path(), "/", FileName(id_, kSumsSuffix));
  // After a power cut, a file that was never synced can be short, zeros, or its old self as a
  // spare.
  if (check || header.size() < kLocalHeaderBytes ||
      header.find_first_not_of('\0') >= kLocalIdBytes) {
    return absl::NotFoundError(Concat(path, " has no header of block ", id_));
  }
  return absl::DataLossError(Concat("the header of ", path, " is corrupt"));
}

absl::StatusOr<OpenBlock> ReplicaFiles::Check(PlantedBugs bugs) const {
  JFS_ASSIGN_OR_RETURN(const std::string header, ReadHeaderBytes());
  std::optional<LocalBlockCheck> check = LocalBlockCheck::Begin(header, bugs);
  if (!check) return absl::DataLossError(Concat("the header of block ", id_, " is corrupt"));
  std::string data(LimitOf(Knob::kFilePieceBytes), '\0');
  std::string sums(LimitOf(Knob::kFilePieceBytes) / kChunkBytes * kSumBytes, '\0');
  for (uint64_t offset = 0;; offset += LimitOf(Knob::kFilePieceBytes)) {
    JFS_ASSIGN_OR_RETURN(const uint64_t data_bytes, data_->Read(offset, data.size(), data.data()));
    JFS_ASSIGN_OR_RETURN(
        const uint64_t sum_bytes,
        sums_->Read(SumOffset((start_ + offset) / kChunkBytes), sums.size(), sums.data()));
    Decoder in(std::string_view(sums).substr(0, sum_bytes));
    std::string_view rest = std::string_view(data).substr(0, data_bytes);
    while (!rest.empty()) {
      const std::string_view chunk = rest.substr(0, kChunkBytes);
      const uint32_t sum = in.U32();
      if (!in.ok() || !check->Add(chunk, sum)) return check->block();
      rest.remove_prefix(chunk.size());
    }
    if (!Reaches(Knob::kFilePieceBytes, data_bytes)) return check->block();
  }
}

absl::StatusOr<OpenBlock> ReplicaFiles::Recover(PlantedBugs bugs) {
  JFS_ASSIGN_OR_RETURN(const OpenBlock intact, Check(bugs));
  const auto file = disk_->Open(FileName(id_, kJournalSuffix), Disk::Mode::kExisting);
  if (absl::IsNotFound(file.status())) return intact;
  JFS_RETURN_IF_ERROR(file.status());
  journaled_ = true;
  JFS_ASSIGN_OR_RETURN(const SyncJournal::Contents journal,
                       SyncJournal::Read(**file, intact.generation_stamp));
  // After a crash of the process alone, the files have more than the journal.
  if (journal.offset + journal.chunks.data.size() <= intact.bytes) return intact;
  // Objects must not change.
  JFS_ASSIGN_OR_RETURN(const bool shared, data_->IsShared());
  if (shared) {
    JFS_RETURN_IF_ERROR(Unshare(UINT64_MAX));
    JFS_ASSIGN_OR_RETURN(data_, disk_->Open(FileName(id_, kDataSuffix), Disk::Mode::kExisting));
  }
  // Bytes behind a corruption are restored, too, because a copy in lost+found must have them.
  const uint64_t chunk = std::max(intact.bytes, journal.offset) / kChunkBytes;
  const uint64_t skipped = chunk - journal.offset / kChunkBytes;
  const Addition lost{std::string_view(journal.chunks.data).substr(skipped * kChunkBytes), chunk,
                      journal.chunks.sums.substr(skipped * kSumBytes)};
  JFS_RETURN_IF_ERROR(Write(chunk * kChunkBytes, {&lost, 1}));
  return Check(bugs);
}

absl::Status ReplicaFiles::Unshare(uint64_t end) {
  const std::string copy = FileName(id_, kCopySuffix);
  JFS_RETURN_IF_ERROR(CopyData(disk_, copy, end));
  return disk_->Rename(copy, FileName(id_, kDataSuffix), Disk::Mode::kExisting);
}

absl::Status ReplicaFiles::CopyData(Disk* disk, const std::string& name, uint64_t end,
                                    const PrefixWriter& write_prefix) const {
  JFS_RETURN_IF_ERROR(disk->Remove(name));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<File> copy, disk->Open(name, Disk::Mode::kNew));
  if (write_prefix) JFS_RETURN_IF_ERROR(write_prefix(copy.get()));
  const uint64_t bytes = end - start_, shift = write_prefix ? start_ : 0;
  std::string piece(Capped(Knob::kFilePieceBytes, bytes), '\0');
  for (uint64_t at = 0, got = 1; at < bytes && got > 0; at += got) {
    const uint64_t wanted = std::min<uint64_t>(piece.size(), bytes - at);
    JFS_ASSIGN_OR_RETURN(got, data_->Read(at, wanted, piece.data()));
    JFS_RETURN_IF_ERROR(WriteBytes(copy.get(), shift + at, std::string_view(piece).substr(0, got)));
  }
  return copy->Sync();
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::Continue(const OpenBlock& block) {
  // The kernel tells these descriptors about lost bytes, and not the new ones.
  (void)SyncFile(data_.get());
  JFS_ASSIGN_OR_RETURN(const bool shared, data_->IsShared());
  ReplicaFiles files(disk_, id_);
  files.start_ = start_;
  files.names_are_durable_ = names_are_durable_;
  // Objects must not change.
  if (shared || distrusted_) {
    JFS_RETURN_IF_ERROR(Unshare(block.bytes));
    files.names_are_durable_ = false;
  }
  JFS_RETURN_IF_ERROR(files.OpenBoth(Disk::Mode::kExisting));
  if (distrusted_) {
    std::string sums(SumOffset(block.bytes / kChunkBytes), '\0');
    JFS_RETURN_IF_ERROR(ReadExactly(*sums_, 0, sums.size(), sums.data()));
    JFS_RETURN_IF_ERROR(WriteBytes(files.sums_.get(), 0, sums));
  }
  JFS_RETURN_IF_ERROR(files.data_->Truncate(block.bytes - start_));
  const Addition last_sum = LastSumOf(block);
  JFS_RETURN_IF_ERROR(files.Write(block.bytes, {&last_sum, 1}));
  // The new stamp makes the journal void, so the files must have its bytes first.
  if (journaled_) {
    if (!block.corrupt) JFS_RETURN_IF_ERROR(files.WriteMark(block));
    JFS_RETURN_IF_ERROR(SyncFile(files.sums_.get()));
    JFS_RETURN_IF_ERROR(files.SyncNames());
    JFS_RETURN_IF_ERROR(disk_->Remove(FileName(id_, kJournalSuffix)));
  }
  JFS_RETURN_IF_ERROR(files.WriteHeader(block));
  JFS_RETURN_IF_ERROR(SyncFile(files.sums_.get()));
  return files;
}

absl::StatusOr<ReplicaFiles> ReplicaFiles::ContinueOn(Disk* disk, const OpenBlock& block) const {
  std::string sums(SumOffset(block.bytes / kChunkBytes), '\0');
  JFS_RETURN_IF_ERROR(ReadExactly(*sums_, 0, sums.size(), sums.data()));
  sums.replace(0, kLocalIdBytes, EncodeLocalId(block));
  JFS_RETURN_IF_ERROR(Remove(disk, id_));
  // The checksums come last, because List removes bytes without them.
  JFS_RETURN_IF_ERROR(CopyData(disk, FileName(id_, kDataSuffix), block.bytes));
  JFS_RETURN_IF_ERROR(ReplaceFile(disk, FileName(id_, kSumsSuffix), sums + LastSumOf(block).sums));
  return Open(disk, id_);
}

absl::Status ReplicaFiles::WriteHeader(const OpenBlock& block) {
  if (start_ > 0) {
    JFS_RETURN_IF_ERROR(
        WriteBytes(sums_.get(), kLocalHeaderBytes, EncodeLocalPrefix(block.prefix)));
  }
  return WriteBytes(sums_.get(), 0, EncodeLocalId(block));
}

absl::Status ReplicaFiles::EndCopy(OpenBlock* block) {
  // Otherwise a server that starts after a crash could take an incomplete copy for the replica.
  JFS_RETURN_IF_ERROR(Sync(block));
  // The next sync has to make the header durable, which the journal would not.
  synced_.reset();
  return WriteHeader(*block);
}

absl::Status ReplicaFiles::WriteMark(const OpenBlock& block) {
  return WriteBytes(sums_.get(), SyncMarkOffset(block), EncodeSyncMark(block));
}

absl::Status ReplicaFiles::SyncNames() {
  if (!names_are_durable_) JFS_RETURN_IF_ERROR(disk_->SyncNames(""));
  names_are_durable_ = true;
  return absl::OkStatus();
}

absl::Status ReplicaFiles::Write(uint64_t offset, std::span<const Addition> additions) {
  std::vector<std::string_view> data;
  uint64_t end = offset - start_;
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
  JFS_RETURN_IF_ERROR(data_->Write(offset - start_, data));
  return WriteBytes(sums_.get(), SumOffset(first_chunk), sums);
}

absl::Status ReplicaFiles::SyncFile(File* file) {
  absl::Status synced = file->Sync();
  if (!synced.ok()) distrusted_ = true;
  return synced;
}

absl::Status ReplicaFiles::SyncJournaled(const OpenBlock& block, uint64_t journal_bytes) {
  if (!journal_.has_value()) {
    const std::string name = FileName(id_, kJournalSuffix);
    journaled_ = true;
    JFS_RETURN_IF_ERROR(disk_->Remove(name));
    JFS_ASSIGN_OR_RETURN(std::unique_ptr<File> file, disk_->Open(name, Disk::Mode::kNew));
    JFS_RETURN_IF_ERROR(disk_->SyncNames(""));
    journal_.emplace(std::move(file), journal_bytes);
  }
  const uint64_t chunk = *synced_ / kChunkBytes, bytes = block.bytes - chunk * kChunkBytes;
  Chunks added{std::string(bytes, '\0'), std::string(ChunksOf(bytes) * kSumBytes, '\0')};
  JFS_RETURN_IF_ERROR(Read(chunk * kChunkBytes, bytes, added.data.data()));
  JFS_RETURN_IF_ERROR(ReadSums(chunk, ChunksOf(bytes), added.sums.data()));
  JFS_RETURN_IF_ERROR(journal_->Append(block.generation_stamp, chunk * kChunkBytes, added));
  // It need not be durable: it only reveals a corrupt journal. The other slot keeps its mark.
  return WriteMark(block);
}

absl::Status ReplicaFiles::Sync(OpenBlock* block, uint64_t journal_bytes) {
  if (journal_bytes > 0 && synced_.has_value()) {
    if (block->bytes == *synced_) return absl::OkStatus();
    const uint64_t bytes = block->bytes - *synced_ / kChunkBytes * kChunkBytes;
    if (SyncJournal::Suits(bytes, journal_bytes) && (!journal_ || journal_->HasRoomFor(bytes))) {
      absl::Status synced = SyncJournaled(*block, journal_bytes);
      synced_ = synced.ok() ? std::optional(block->bytes) : std::nullopt;
      return synced;
    }
  }
  synced_.reset();
  // The mark says that these bytes are durable.
  JFS_RETURN_IF_ERROR(SyncFile(data_.get()));
  JFS_RETURN_IF_ERROR(WriteMark(*block));
  JFS_RETURN_IF_ERROR(SyncFile(sums_.get()));
  block->second_mark_next = !block->second_mark_next;
  JFS_RETURN_IF_ERROR(SyncNames());
  if (distrusted_) return absl::OkStatus();
  synced_ = block->bytes;
  if (journal_.has_value()) journal_->Rewind();
  return absl::OkStatus();
}

absl::StatusOr<std::string> ReplicaFiles::AddFooter(const Footer& footer) {
  std::string sums(ChunksOf(footer.bytes) * kSumBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadSums(start_ / kChunkBytes, ChunksOf(footer.bytes), sums.data()));
  const std::string encoded = EncodeFooter(footer);
  const std::array<std::string_view, 2> end = {sums, encoded};
  JFS_RETURN_IF_ERROR(data_->Write(footer.bytes, end));
  if (allocated_ > 0) JFS_RETURN_IF_ERROR(data_->Truncate(ObjectBytes(footer.bytes)));
  return sums;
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
  return ReadExactly(*data_, offset - start_, bytes, to);
}

absl::Status ReplicaFiles::ReadSums(uint64_t first_chunk, uint64_t chunks, char* to) const {
  return ReadExactly(*sums_, SumOffset(first_chunk), chunks * kSumBytes, to);
}

LocalFile ReplicaFiles::file() const {
  return {data_->descriptor(), Concat(disk_->path(), "/", FileName(id_, kDataSuffix))};
}

absl::Status ReplicaFiles::Retire(SpareFiles* spares) {
  // A power cut must not bring back a name that is durable with the contents of another block.
  if (!created_ || names_are_durable_ || distrusted_) return Remove(disk_, id_);
  const std::string name = FileName(spares->TakeNumber(), kSpareSuffix);
  if (!disk_->Rename(FileName(id_, kSumsSuffix), name, Disk::Mode::kNew).ok()) {
    return Remove(disk_, id_);
  }
  spares->Put({disk_, name, id_, std::move(sums_)});
  return disk_->Remove(FileName(id_, kDataSuffix));
}

}  // namespace jfs::blocks
