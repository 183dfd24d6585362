#include "storage/state/state_directory.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

#include "core/base/check.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "os/posix.h"

namespace jfs::storage {
namespace {

constexpr char kStateMagicLine[] = "jindofs-namespace-state";
constexpr int kFormatVersion = 1;
constexpr char kGenerationPrefix[] = "generation-";
constexpr char kCheckpointPrefix[] = "checkpoint-";
constexpr char kPointer[] = "CURRENT";
constexpr char kNewPointer[] = "CURRENT.new";
constexpr char kDistrusted[] = "DISTRUSTED";
constexpr uint64_t kFirstGeneration = 1;

struct Pointer {
  uint64_t generation = 0;
  // The first database is being created. Only then may it be missing.
  bool creating = false;
};

std::string EncodePointer(const Pointer& pointer) {
  const std::string body =
      absl::StrCat(kStateMagicLine, "\nversion ", kFormatVersion, "\ngeneration ",
                   pointer.generation, pointer.creating ? " creating" : "", "\n");
  return absl::StrCat(body, absl::StrFormat("crc32c %08x\n", Crc32c(body)));
}

absl::StatusOr<Pointer> DecodePointer(const std::string& file, const std::string& content) {
  const std::vector<absl::string_view> lines = absl::StrSplit(content, '\n');
  absl::string_view version = lines.size() > 1 ? lines[1] : "";
  absl::string_view generation = lines.size() > 2 ? lines[2] : "";
  if (lines[0] != kStateMagicLine || !absl::ConsumePrefix(&version, "version ")) {
    return absl::DataLossError(absl::StrCat(file, " is corrupt: it begins with wrong text"));
  }
  if (version != absl::StrCat(kFormatVersion)) {
    return absl::FailedPreconditionError(
        absl::StrCat(file, " has format version ", version, "; this program knows version ",
                     kFormatVersion, ". Run the program that wrote it, or a later one."));
  }
  Pointer pointer;
  pointer.creating = absl::ConsumeSuffix(&generation, " creating");
  if (!absl::ConsumePrefix(&generation, "generation ") ||
      !absl::SimpleAtoi(generation, &pointer.generation) || content != EncodePointer(pointer)) {
    return absl::DataLossError(
        absl::StrCat(file, " is corrupt: it does not match its own checksum"));
  }
  return pointer;
}

}  // namespace

std::string_view Name(InstallPoint point) {
  switch (point) {
    case InstallPoint::kVerified:
      return "verified";
    case InstallPoint::kFilesSynced:
      return "files synced";
    case InstallPoint::kMoved:
      return "moved";
    case InstallPoint::kOpened:
      return "opened";
    case InstallPoint::kPointerWritten:
      return "pointer written";
    case InstallPoint::kPointerRenamed:
      return "pointer renamed";
    case InstallPoint::kPointerDurable:
      return "pointer durable";
    case InstallPoint::kOldRemoved:
      return "old removed";
  }
  return "unknown";
}

StateDirectory::StateDirectory(StateDirectoryOptions options, const std::string& path)
    : options_(std::move(options)),
      io_(options_.state.env->GetFileSystem()),
      path_(path),
      staging_(io_, os::JoinPath(path, "staging")) {}

std::string StateDirectory::GenerationPath(uint64_t generation) const {
  return os::JoinPath(path_, absl::StrFormat("%s%06d", kGenerationPrefix, generation));
}

std::string StateDirectory::CheckpointPath(uint64_t checkpoint) const {
  return os::JoinPath(path_, absl::StrCat(kCheckpointPrefix, checkpoint));
}

void StateDirectory::At(InstallPoint point) const {
  if (options_.at_install_point) options_.at_install_point(point);
}

absl::StatusOr<std::unique_ptr<StateDirectory>> StateDirectory::Open(StateDirectoryOptions options,
                                                                     const std::string& path) {
  std::unique_ptr<StateDirectory> directory(new StateDirectory(std::move(options), path));
  JFS_RETURN_IF_ERROR(directory->Begin());
  return directory;
}

absl::StatusOr<std::string> StateDirectory::FindCurrent(StateDirectoryOptions options,
                                                        const std::string& path) {
  StateDirectory directory(std::move(options), path);
  const std::string file = os::JoinPath(path, kPointer);
  JFS_ASSIGN_OR_RETURN(const std::string content, directory.io_.Read(file));
  JFS_ASSIGN_OR_RETURN(const Pointer pointer, DecodePointer(file, content));
  return directory.GenerationPath(pointer.generation);
}

absl::Status StateDirectory::Begin() {
  JFS_ASSIGN_OR_RETURN(const bool exists, io_.Exists(os::JoinPath(path_, kPointer)));
  if (!exists) JFS_RETURN_IF_ERROR(CreatePointer());
  // If CURRENT cannot be read, any generation may be the valid one. So the next one must have a new
  // number.
  const absl::StatusOr<uint64_t> last = LastGeneration();
  if (!last.ok()) return absl::UnavailableError(last.status().message());
  generation_ = *last;
  absl::Status opened = OpenCurrent();
  if (!absl::IsDataLoss(opened)) return opened;
  corruption_ = std::move(opened);
  return absl::OkStatus();
}

absl::Status StateDirectory::CreatePointer() {
  // CURRENT is written before the first generation, so a crash cannot cause this.
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, io_.List(path_));
  for (const std::string& name : names) {
    if (!absl::StartsWith(name, kGenerationPrefix)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(path_, " holds ", name, " but no ", kPointer,
                     " that names the valid generation. Restore that file, or empty the meta "
                     "directory to join with an empty disk."));
  }
  generation_ = kFirstGeneration;
  JFS_RETURN_IF_ERROR(WritePointer(generation_, true));
  return MovePointer(generation_);
}

absl::Status StateDirectory::OpenCurrent() {
  const std::string file = os::JoinPath(path_, kPointer);
  JFS_ASSIGN_OR_RETURN(const std::string content, io_.Read(file));
  JFS_ASSIGN_OR_RETURN(const Pointer pointer, DecodePointer(file, content));
  generation_ = pointer.generation;
  JFS_RETURN_IF_ERROR(RemoveLeftovers());

  const std::string state_path = GenerationPath(generation_);
  JFS_ASSIGN_OR_RETURN(const bool present, io_.Exists(os::JoinPath(state_path, "CURRENT")));
  if (!present && !pointer.creating) {
    return absl::DataLossError(
        absl::StrCat(file, " names ", state_path, ", which holds no database any more"));
  }
  if (!pointer.creating) JFS_RETURN_IF_ERROR(VerifyIfDistrusted(state_path));
  absl::StatusOr<std::unique_ptr<RocksdbState>> store =
      RocksdbState::Open(options_.state, state_path, pointer.creating);
  // RocksDB says so if a file is missing that others name.
  if (absl::IsNotFound(store.status())) return absl::DataLossError(store.status().message());
  if (!store.ok()) return store.status();
  store_ = *std::move(store);
  if (!pointer.creating) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(io_.SyncDirectory(path_));
  JFS_RETURN_IF_ERROR(WritePointer(generation_, false));
  return MovePointer(generation_);
}

absl::Status StateDirectory::Distrust() {
  JFS_RETURN_IF_ERROR(io_.WriteNew(os::JoinPath(path_, kDistrusted), ""));
  return io_.SyncDirectory(path_);
}

absl::Status StateDirectory::VerifyIfDistrusted(const std::string& state_path) const {
  const std::string mark = os::JoinPath(path_, kDistrusted);
  JFS_ASSIGN_OR_RETURN(const bool distrusted, io_.Exists(mark));
  if (!distrusted) return absl::OkStatus();
  const absl::Status verified = RocksdbState::Verify(options_.state, state_path).status();
  if (verified.ok()) return io_.RemoveFile(mark);
  if (!absl::IsDataLoss(verified) && !absl::IsNotFound(verified)) return verified;
  return absl::DataLossError(absl::StrCat(verified.message(),
                                          " (if no other master has a state, remove ", mark,
                                          " and restart to use the rest of this one)"));
}

absl::StatusOr<uint64_t> StateDirectory::LastGeneration() const {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, io_.List(path_));
  uint64_t last = 0;
  for (const std::string& name : names) {
    absl::string_view number = name;
    uint64_t generation = 0;
    if (!absl::ConsumePrefix(&number, kGenerationPrefix)) continue;
    if (absl::SimpleAtoi(number, &generation)) last = std::max(last, generation);
  }
  return last;
}

absl::Status StateDirectory::RemoveLeftovers() const {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, io_.List(path_));
  for (const std::string& name : names) {
    const std::string path = os::JoinPath(path_, name);
    absl::Status status;
    if (name == kNewPointer) {
      status = io_.RemoveFile(path);
    } else if (absl::StartsWith(name, kCheckpointPrefix) ||
               (absl::StartsWith(name, kGenerationPrefix) && path != GenerationPath(generation_))) {
      status = io_.RemoveTree(path);
    }
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status StateDirectory::WritePointer(uint64_t generation, bool creating) {
  return io_.WriteNew(os::JoinPath(path_, kNewPointer),
                      EncodePointer({.generation = generation, .creating = creating}));
}

absl::Status StateDirectory::MovePointer(uint64_t generation) {
  absl::Status status = io_.Rename(os::JoinPath(path_, kNewPointer), os::JoinPath(path_, kPointer));
  if (status.ok()) {
    if (generation != generation_) At(InstallPoint::kPointerRenamed);
    status = io_.SyncDirectory(path_);
  }
  // Only the next start can see whether a failed rename or sync has taken effect on the disk.
  if (!status.ok()) failed_ = status;
  return status;
}

absl::StatusOr<StateDirectory::Checkpoint> StateDirectory::TakeCheckpoint(uint64_t checkpoint) {
  if (checkpoints_.contains(checkpoint)) {
    return absl::AlreadyExistsError(absl::StrCat("checkpoint ", checkpoint, " exists already"));
  }
  if (store_ == nullptr) return corruption_;
  const std::string path = CheckpointPath(checkpoint);
  const auto take = [&]() -> absl::StatusOr<Checkpoint> {
    JFS_RETURN_IF_ERROR(store_->Checkpoint(path));
    return DescribeCheckpoint(path);
  };
  absl::StatusOr<Checkpoint> taken = take();
  if (!taken.ok()) {
    // Ignore errors: the next start removes what is left.
    io_.RemoveTree(path).IgnoreError();
    return taken.status();
  }
  checkpoints_.emplace(checkpoint, taken->files);
  return taken;
}

absl::StatusOr<StateDirectory::Checkpoint> StateDirectory::DescribeCheckpoint(
    const std::string& path) const {
  Checkpoint result;
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, io_.List(path));
  for (const std::string& name : names) {
    const std::string file = os::JoinPath(path, name);
    JFS_ASSIGN_OR_RETURN(const uint64_t bytes, io_.Size(file));
    JFS_ASSIGN_OR_RETURN(const uint32_t crc, io_.Checksum(file));
    result.files.push_back({.name = name, .bytes = bytes, .crc32c = crc});
  }
  // These checksums are of the bytes that the disk gives. Only RocksDB knows whether they are still
  // those that were written: a corrupt block must not get to another master with a right checksum.
  JFS_ASSIGN_OR_RETURN(result.at, RocksdbState::Verify(options_.state, path));
  return result;
}

absl::StatusOr<std::unique_ptr<RocksdbState>> StateDirectory::OpenCheckpoint(
    uint64_t checkpoint) const {
  return RocksdbState::OpenReadOnly(options_.state, CheckpointPath(checkpoint));
}

absl::StatusOr<std::string> StateDirectory::ReadCheckpoint(uint64_t checkpoint,
                                                           const std::string& file, uint64_t offset,
                                                           uint64_t bytes) {
  const auto it = checkpoints_.find(checkpoint);
  if (it == checkpoints_.end()) {
    return absl::NotFoundError(absl::StrCat("there is no checkpoint ", checkpoint));
  }
  for (const node::SnapshotFile& known : it->second) {
    if (known.name != file) continue;
    if (offset > known.bytes || bytes > known.bytes - offset) {
      return absl::OutOfRangeError(absl::StrCat("file ", file, " of checkpoint ", checkpoint,
                                                " has ", known.bytes, " bytes, not ",
                                                offset + bytes));
    }
    return io_.ReadRange(os::JoinPath(CheckpointPath(checkpoint), file), offset, bytes);
  }
  return absl::NotFoundError(absl::StrCat("checkpoint ", checkpoint, " has no such file"));
}

absl::Status StateDirectory::DropCheckpoint(uint64_t checkpoint) {
  if (checkpoints_.erase(checkpoint) == 0) return absl::OkStatus();
  return io_.RemoveTree(CheckpointPath(checkpoint));
}

absl::StatusOr<std::vector<uint64_t>> StateDirectory::PrepareStaging(
    raft::EntryId at, const std::vector<node::SnapshotFile>& files) {
  JFS_ASSIGN_OR_RETURN(std::vector<uint64_t> have, staging_.Prepare(at, files));
  if (!options_.room) return have;
  JFS_ASSIGN_OR_RETURN(const uint64_t room, options_.room());
  uint64_t missing = 0;
  for (size_t i = 0; i < files.size(); ++i) missing += files[i].bytes - have[i];
  if (missing <= room) return have;
  JFS_RETURN_IF_ERROR(staging_.Remove());
  return absl::ResourceExhaustedError(absl::StrCat("the snapshot needs ", missing >> 20,
                                                   " MiB more in ", path_, ", but only ",
                                                   room >> 20, " MiB are free beyond the reserve"));
}

absl::Status StateDirectory::WriteStaged(const std::string& file, uint64_t offset,
                                         std::string_view data) {
  absl::Status status = staging_.Write(file, offset, data);
  // The log and the present state need the space.
  if (absl::IsResourceExhausted(status)) staging_.Remove().IgnoreError();
  return status;
}

absl::StatusOr<std::unique_ptr<RocksdbState>> StateDirectory::OpenNext(uint64_t generation) {
  // Let RocksDB open the copy for writing before CURRENT names it. If anything is wrong with the
  // copy, the old state can still be used.
  const std::string path = GenerationPath(generation);
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<RocksdbState> next,
                       RocksdbState::Open(options_.state, path, /*create=*/false));
  JFS_ASSIGN_OR_RETURN(const raft::EntryId at, next->Persisted());
  if (at != staging_.at()) {
    return absl::DataLossError(absl::StrCat("the snapshot was announced at index ",
                                            staging_.at().index.value, ", term ",
                                            staging_.at().term.value, ", but its last index is ",
                                            at.index.value, ", term ", at.term.value));
  }
  return next;
}

absl::StatusOr<RocksdbState*> StateDirectory::Install() {
  if (!failed_.ok()) return failed_;
  JFS_RETURN_IF_ERROR(staging_.Verify());
  At(InstallPoint::kVerified);
  if (absl::Status status = staging_.Sync(); !status.ok()) {
    // A second sync could report success although the pages were not written. So the files must be
    // sent again.
    if (absl::Status removed = staging_.Remove(); !removed.ok()) failed_ = removed;
    return status;
  }
  At(InstallPoint::kFilesSynced);

  const uint64_t next_generation = generation_ + 1;
  const std::string next_path = GenerationPath(next_generation);
  absl::Status status = io_.RemoveTree(next_path);
  if (status.ok()) status = io_.Rename(staging_.files_path(), next_path);
  if (status.ok()) status = io_.SyncDirectory(path_);
  if (!status.ok()) return status;
  At(InstallPoint::kMoved);

  absl::StatusOr<std::unique_ptr<RocksdbState>> next = OpenNext(next_generation);
  status = next.status();
  if (status.ok()) {
    At(InstallPoint::kOpened);
    status = WritePointer(next_generation, /*creating=*/false);
  }
  if (!status.ok()) {
    if (next.ok()) (*next)->Abandon();
    // Ignore errors: the next attempt and the next start remove these directories first.
    io_.RemoveTree(next_path).IgnoreError();
    staging_.Remove().IgnoreError();
    return status;
  }
  At(InstallPoint::kPointerWritten);
  if (status = MovePointer(next_generation); !status.ok()) {
    (*next)->Abandon();
    return status;
  }
  At(InstallPoint::kPointerDurable);

  const std::string old_path = GenerationPath(generation_);
  if (store_ != nullptr) {
    store_->Abandon();
    replaced_.push_back(std::move(store_));
  }
  store_ = *std::move(next);
  corruption_ = absl::OkStatus();
  // Usually there is none, and one that stays only slows down the next start.
  io_.RemoveFile(os::JoinPath(path_, kDistrusted)).IgnoreError();
  generation_ = next_generation;
  // Ignore errors: the new state is valid even if the old one cannot be removed. The next start
  // tries again.
  io_.RemoveTree(old_path).IgnoreError();
  staging_.Remove().IgnoreError();
  At(InstallPoint::kOldRemoved);
  return store_.get();
}

}  // namespace jfs::storage
