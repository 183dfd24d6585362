#include "data_server/staged_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/local_block.h"
#include "storage/objects/file_copy.h"

namespace jfs::data_server {
namespace {

constexpr std::string_view kDataSuffix = ".data";
constexpr std::string_view kSumsSuffix = ".sums";
constexpr std::string_view kSpareSuffix = ".spare";
constexpr std::string_view kCopySuffix = ".data.copy";
constexpr uint64_t kPieceBytes = uint64_t{1} << 20;
constexpr mode_t kFileMode = 0640;
constexpr int64_t kAllocatedBytes = int64_t{8} << 20;

std::string NameOf(ns::BlockId id) { return absl::StrFormat("%016x", id); }

// Returns the block that a name belongs to, or 0.
ns::BlockId IdOf(std::string_view name, std::string_view suffix) {
  uint64_t id = 0;
  if (!name.ends_with(suffix)) return 0;
  name.remove_suffix(suffix.size());
  return absl::SimpleHexAtoi(ToAbsl(name), &id) && NameOf(id) == name ? id : 0;
}

bool RenameToFreeName(const std::string& from, const std::string& to) {
  return renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0;
}

absl::Status ReadAll(int fd, const std::string& path, uint64_t offset, uint64_t bytes, char* to) {
  uint64_t got = 0;
  if (const int error = storage::ReadAt(fd, offset, to, bytes, &got)) {
    return storage::ErrnoStatus(error, "read", path);
  }
  if (got == bytes) return absl::OkStatus();
  return absl::DataLossError(Concat(path, " ends after ", offset + got, " bytes"));
}

}  // namespace

StagedFiles::StagedFiles(std::string directory, ns::BlockId id)
    : directory_(std::move(directory)),
      id_(id),
      data_path_(storage::JoinPath(directory_, Concat(NameOf(id), kDataSuffix))),
      sums_path_(storage::JoinPath(directory_, Concat(NameOf(id), kSumsSuffix))) {}

absl::Status StagedFiles::OpenBoth(int flags) {
  for (const auto& [path, fd] : {std::pair{&data_path_, &data_}, {&sums_path_, &sums_}}) {
    *fd = storage::UniqueFd(open(path->c_str(), O_RDWR | O_CLOEXEC | flags, kFileMode));
    if (!fd->valid()) return storage::ErrnoStatus(errno, "open", *path);
  }
  return absl::OkStatus();
}

// Returns false if anything is unusual. Then Create begins again without a spare file.
bool StagedFiles::Adopt(SpareFiles::File spare, std::string_view header) {
  data_ =
      storage::UniqueFd(open(data_path_.c_str(), O_RDWR | O_CLOEXEC | O_CREAT | O_EXCL, kFileMode));
  sums_ = std::move(spare.fd);
  const bool adopted = data_.valid() && ftruncate(sums_.get(), blocks::kLocalHeaderBytes) == 0 &&
                       storage::WriteAt(sums_.get(), 0, header.data(), header.size()) == 0 &&
                       RenameToFreeName(spare.path, sums_path_);
  if (!adopted) unlink(spare.path.c_str());
  return adopted;
}

absl::StatusOr<StagedFiles> StagedFiles::Create(const std::string& directory,
                                                const blocks::OpenBlock& block,
                                                SpareFiles* spares) {
  StagedFiles files(directory, block.id);
  files.created_ = true;
  std::string header = blocks::EncodeLocalId(block);
  header.resize(blocks::kLocalHeaderBytes);
  auto spare = spares == nullptr ? std::nullopt : spares->Take(directory, block.id);
  if (spare && files.Adopt(*std::move(spare), header)) return files;
  absl::Status opened = files.OpenBoth(O_CREAT | O_EXCL);
  if (absl::IsAlreadyExists(opened)) {
    // An object can share the old file, so it must not be cut.
    JFS_RETURN_IF_ERROR(files.Remove());
    opened = files.OpenBoth(O_CREAT | O_EXCL);
  }
  JFS_RETURN_IF_ERROR(opened);
  if (const int error = storage::WriteAt(files.sums_.get(), 0, header.data(), header.size())) {
    return storage::ErrnoStatus(error, "write", files.sums_path_);
  }
  return files;
}

absl::StatusOr<StagedFiles> StagedFiles::Open(const std::string& directory, ns::BlockId id,
                                              blocks::OpenBlock* block) {
  StagedFiles files(directory, id);
  JFS_RETURN_IF_ERROR(files.OpenBoth(0));
  std::string header(blocks::kLocalHeaderBytes, '\0');
  JFS_RETURN_IF_ERROR(
      ReadAll(files.sums_.get(), files.sums_path_, 0, header.size(), header.data()));
  const std::optional<blocks::LocalBlockCheck> check = blocks::LocalBlockCheck::Begin(header);
  if (check) *block = check->block();
  if (!check || block->id != id) {
    return absl::DataLossError(Concat(files.sums_path_, " does not say that it is block ", id));
  }
  return files;
}

absl::StatusOr<std::vector<ns::BlockId>> StagedFiles::List(const std::string& directory) {
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(opendir(directory.c_str()), closedir);
  if (entries == nullptr) return storage::ErrnoStatus(errno, "open", directory);
  std::set<ns::BlockId> data, sums;
  std::vector<std::string> useless;
  while (const dirent* entry = readdir(entries.get())) {
    const std::string_view name = entry->d_name;
    if (const ns::BlockId id = IdOf(name, kDataSuffix)) data.insert(id);
    if (const ns::BlockId id = IdOf(name, kSumsSuffix)) sums.insert(id);
    if (IdOf(name, kCopySuffix) != 0 || IdOf(name, kSpareSuffix) != 0) useless.emplace_back(name);
  }
  std::vector<ns::BlockId> both;
  std::set_intersection(data.begin(), data.end(), sums.begin(), sums.end(),
                        std::back_inserter(both));
  for (const ns::BlockId id : data) {
    if (!sums.contains(id)) useless.push_back(Concat(NameOf(id), kDataSuffix));
  }
  for (const ns::BlockId id : sums) {
    if (!data.contains(id)) useless.push_back(Concat(NameOf(id), kSumsSuffix));
  }
  for (const std::string& name : useless) unlink(storage::JoinPath(directory, name).c_str());
  return both;
}

absl::StatusOr<blocks::OpenBlock> StagedFiles::Check() const {
  std::string header(blocks::kLocalHeaderBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadAll(sums_.get(), sums_path_, 0, header.size(), header.data()));
  std::optional<blocks::LocalBlockCheck> check = blocks::LocalBlockCheck::Begin(header);
  if (!check) return absl::DataLossError(Concat(sums_path_, " is damaged"));
  std::string data(kPieceBytes, '\0');
  std::string sums(kPieceBytes / blocks::kChunkBytes * blocks::kSumBytes, '\0');
  for (uint64_t offset = 0;; offset += kPieceBytes) {
    uint64_t data_bytes = 0, sum_bytes = 0;
    const uint64_t sums_offset =
        blocks::kLocalHeaderBytes + offset / blocks::kChunkBytes * blocks::kSumBytes;
    if (const int error =
            storage::ReadAt(data_.get(), offset, data.data(), data.size(), &data_bytes)) {
      return storage::ErrnoStatus(error, "read", data_path_);
    }
    if (const int error =
            storage::ReadAt(sums_.get(), sums_offset, sums.data(), sums.size(), &sum_bytes)) {
      return storage::ErrnoStatus(error, "read", sums_path_);
    }
    Decoder in(std::string_view(sums).substr(0, sum_bytes));
    std::string_view rest = std::string_view(data).substr(0, data_bytes);
    while (!rest.empty()) {
      const std::string_view chunk = rest.substr(0, blocks::kChunkBytes);
      const uint32_t sum = in.U32();
      if (!in.ok() || !check->Add(chunk, sum)) return check->block();
      rest.remove_prefix(chunk.size());
    }
    if (data_bytes < kPieceBytes) return check->block();
  }
}

absl::StatusOr<StagedFiles> StagedFiles::Continue(uint64_t bytes) {
  JFS_RETURN_IF_ERROR(lost_);
  // The kernel tells these descriptors about lost bytes, and not the new ones.
  if (fdatasync(data_.get()) != 0) return lost_ = storage::ErrnoStatus(errno, "sync", data_path_);
  struct stat info;
  if (fstat(data_.get(), &info) != 0) return storage::ErrnoStatus(errno, "look at", data_path_);
  if (info.st_nlink > 1) {
    const std::string copy_path = storage::JoinPath(directory_, Concat(NameOf(id_), kCopySuffix));
    const storage::UniqueFd copy(
        open(copy_path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, kFileMode));
    if (!copy.valid()) return storage::ErrnoStatus(errno, "create", copy_path);
    if (const int error = storage::CopyRange(data_.get(), copy.get(), 0, bytes)) {
      return storage::ErrnoStatus(error, "write", copy_path);
    }
    // What was synced must stay durable.
    if (fdatasync(copy.get()) != 0) return storage::ErrnoStatus(errno, "sync", copy_path);
    if (rename(copy_path.c_str(), data_path_.c_str()) != 0) {
      return storage::ErrnoStatus(errno, "rename", copy_path);
    }
  }
  StagedFiles files(directory_, id_);
  // Otherwise the name of the copy is new.
  files.names_are_durable_ = names_are_durable_ && info.st_nlink == 1;
  JFS_RETURN_IF_ERROR(files.OpenBoth(0));
  if (ftruncate(files.data_.get(), static_cast<off_t>(bytes)) != 0) {
    return storage::ErrnoStatus(errno, "cut", data_path_);
  }
  return files;
}

absl::Status StagedFiles::WriteId(const blocks::OpenBlock& block) {
  const std::string id = blocks::EncodeLocalId(block);
  const int error = storage::WriteAt(sums_.get(), 0, id.data(), id.size());
  return error == 0 ? absl::OkStatus() : storage::ErrnoStatus(error, "write", sums_path_);
}

absl::Status StagedFiles::SyncId() {
  if (fdatasync(sums_.get()) == 0) return absl::OkStatus();
  return lost_ = storage::ErrnoStatus(errno, "sync", sums_path_);
}

// Asks for space in large steps. Then the kernel needs half the time for the writes. Small blocks
// get none in advance. What is left over goes back when the block is complete.
void StagedFiles::Preallocate(uint64_t end) {
  if (end <= kAllocatedBytes / 8) return;
  while (allocated_ < end) {
    // Not every file system can do it. If the disk is full, the write says so.
    (void)fallocate(data_.get(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(allocated_),
                    kAllocatedBytes);
    allocated_ += kAllocatedBytes;
  }
}

absl::Status StagedFiles::Write(uint64_t offset, std::span<const blocks::Addition> additions) {
  std::vector<std::string_view> data;
  uint64_t end = offset;
  std::string sums;
  const uint64_t first_chunk = additions.front().first_chunk;
  for (const blocks::Addition& addition : additions) {
    data.push_back(addition.data);
    end += addition.data.size();
    // An addition can change the last checksum of the one before it.
    sums.resize((addition.first_chunk - first_chunk) * blocks::kSumBytes);
    sums += addition.sums;
  }
  Preallocate(end);
  if (const int error = storage::WritePartsAt(data_.get(), offset, data)) {
    return storage::ErrnoStatus(error, "write", data_path_);
  }
  const uint64_t at = blocks::kLocalHeaderBytes + first_chunk * blocks::kSumBytes;
  if (const int error = storage::WriteAt(sums_.get(), at, sums.data(), sums.size())) {
    return storage::ErrnoStatus(error, "write", sums_path_);
  }
  return absl::OkStatus();
}

absl::Status StagedFiles::Sync(uint64_t mark_offset, std::string_view mark) {
  // The mark says that these bytes are durable.
  if (fdatasync(data_.get()) != 0) return lost_ = storage::ErrnoStatus(errno, "sync", data_path_);
  if (const int error = storage::WriteAt(sums_.get(), mark_offset, mark.data(), mark.size())) {
    return storage::ErrnoStatus(error, "write", sums_path_);
  }
  if (fdatasync(sums_.get()) != 0) return lost_ = storage::ErrnoStatus(errno, "sync", sums_path_);
  if (names_are_durable_) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const storage::UniqueFd directory, storage::OpenDirectory(directory_));
  JFS_RETURN_IF_ERROR(storage::SyncDirectory(directory.get(), directory_));
  names_are_durable_ = true;
  return absl::OkStatus();
}

absl::Status StagedFiles::AddFooter(const blocks::Footer& footer) {
  JFS_RETURN_IF_ERROR(lost_);
  std::string end(blocks::ChunksOf(footer.bytes) * blocks::kSumBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadSums(0, blocks::ChunksOf(footer.bytes), end.data()));
  end += blocks::EncodeFooter(footer);
  if (const int error = storage::WriteAt(data_.get(), footer.bytes, end.data(), end.size())) {
    return storage::ErrnoStatus(error, "write", data_path_);
  }
  if (allocated_ == 0) return absl::OkStatus();
  if (ftruncate(data_.get(), static_cast<off_t>(blocks::ObjectBytes(footer.bytes))) != 0) {
    return storage::ErrnoStatus(errno, "cut", data_path_);
  }
  return absl::OkStatus();
}

absl::Status StagedFiles::Read(uint64_t offset, uint64_t bytes, char* to) const {
  return ReadAll(data_.get(), data_path_, offset, bytes, to);
}

absl::Status StagedFiles::ReadSums(uint64_t first_chunk, uint64_t chunks, char* to) const {
  return ReadAll(sums_.get(), sums_path_,
                 blocks::kLocalHeaderBytes + first_chunk * blocks::kSumBytes,
                 chunks * blocks::kSumBytes, to);
}

absl::Status StagedFiles::Retire(SpareFiles* spares) {
  // A power cut must not bring back a name that is durable with the contents of another block.
  if (!created_ || names_are_durable_ || !lost_.ok()) return Remove();
  const std::string path = storage::JoinPath(directory_, Concat(NameOf(id_), kSpareSuffix));
  if (!RenameToFreeName(sums_path_, path)) return Remove();
  spares->Put({directory_, path, id_, std::move(sums_)});
  if (unlink(data_path_.c_str()) == 0) return absl::OkStatus();
  return storage::ErrnoStatus(errno, "remove", data_path_);
}

absl::Status StagedFiles::Remove() {
  // The checksums go first. Without them, List removes the bytes too.
  for (const std::string* path : {&sums_path_, &data_path_}) {
    if (unlink(path->c_str()) != 0 && errno != ENOENT) {
      return storage::ErrnoStatus(errno, "remove", *path);
    }
  }
  return absl::OkStatus();
}

}  // namespace jfs::data_server
