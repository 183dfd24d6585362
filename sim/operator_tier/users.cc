#include "sim/operator_tier/users.h"

#include <algorithm>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr const char* kSnapshotNames[] = {"a", "b", "c"};
// So many that the contents identify the file.
constexpr size_t kLeastBytes = 16;

bool Agree(const std::string& a, const std::string& b) {
  return a.starts_with(b) || b.starts_with(a);
}

std::string SnapshotPath(const std::string& name = "") {
  return Concat(kFilesRoot, "/.snapshot/", name);
}

void ExpectDone(const absl::Status& status, const char* verb, const std::string& path) {
  if (!status.ok()) Violate("files", Concat("cannot ", verb, " ", path, ": ", MessageOf(status)));
}

}  // namespace

Users Users::Fork() const {
  Users fork(dice_, faults_, skips_syncs_);
  fork.files_ = files_;
  fork.versions_ = versions_;
  return fork;
}

void Users::ConnectTo(const Site& site) {
  client_.emplace(&site, Concat("client-", dice_->Between(0, UINT32_MAX)));
}

void Users::GoBackTo(const FileRecords& files, bool keeps_synced) {
  files_ = files;
  for (auto& [path, file] : files_) file.staging.given_up |= !keeps_synced;
}

void Users::Work() {
  for (uint64_t left = dice_->Between(1, 6); left > 0; --left) {
    const std::string path = Concat(kFilesRoot, "/f", dice_->Between(0, 4));
    if (dice_->Percent(20)) {
      Delete(path);
      continue;
    }
    if (!client_->Writes(path) || dice_->Percent(50)) Close(path);
    if (!files_.contains(path) && dice_->Percent(50))
      ConcatToNew(Concat(kFilesRoot, "/f", dice_->Between(0, 4)), path);
    if (files_.contains(path) && !files_[path].open() && dice_->Percent(30)) Truncate(path);
    while (skips_syncs_ && dice_->Percent(60)) Write(path);
    if (!skips_syncs_ || !files_.contains(path) || dice_->Percent(50)) Sync(path);
    if (dice_->Percent(25)) ChangeSnapshot();
    // The next snapshot continues what this one has stored of the file.
    if (client_->Writes(path) && files_[path].in_snapshot && dice_->Percent(40)) {
      AwaitSnapshotsStored();
      Sync(path);
      ChangeSnapshot();
    }
    if (dice_->Percent(60)) Close(path);
  }
  // Otherwise the next procedure may come before they are stored.
  if (dice_->Percent(50) || !AwaitSnapshotsStored()) return;
  for (auto& [path, file] : files_) file.unstored = false;
}

bool Users::AwaitSnapshotsStored() {
  const auto lost = [](const auto& one) {
    return one.second.unstored && one.second.staging.MayBeLost();
  };
  if (std::ranges::any_of(files_, lost)) return false;
  const absl::Status stored = Retry([&] { return client_->AwaitSnapshotsStored(); });
  if (std::ranges::none_of(files_, lost)) ExpectDone(stored, "store", "the snapshots");
  return stored.ok();
}

bool Users::DeleteSnapshot(const std::string& name) {
  const std::string root = SnapshotPath(name);
  if (std::erase_if(files_, [&](const auto& one) { return one.first.starts_with(root); }) == 0)
    return false;
  ExpectDone(client_->DeleteSnapshot(name), "delete", root);
  return true;
}

void Users::ChangeSnapshot() {
  const std::string name = kSnapshotNames[dice_->Between(0, std::size(kSnapshotNames) - 1)];
  if (DeleteSnapshot(name)) return;
  // Only the writer of a file knows which length the masters have.
  for (const auto& [path, unused] : versions_) {
    if (!client_->Writes(path)) Close(path);
  }
  ExpectDone(client_->CreateSnapshot(name), "take snapshot", name);
  for (const auto& [path, file] : FileRecords(files_)) {
    if (path.starts_with(SnapshotPath())) continue;
    const std::string copy = SnapshotPath(name) + path.substr(path.rfind('/'));
    files_[path].in_snapshot = files_[path].reported = true;
    files_[copy] = {.synced = file.synced,
                    .closed_bytes = file.synced.size(),
                    .unstored = file.open(),
                    .stored_bytes = file.closed_bytes,
                    .staging = file.staging};
    versions_[copy].push_back(file.synced);
    if (file.open() && dice_->Percent(30)) Delete(path);
    if (!file.open()) continue;
    const absl::StatusOr<std::string> read = Read(copy);
    if (!file.staging.MayBeLost()) ExpectDone(read.status(), "read the open file", copy);
    if (read.ok() && *read != file.synced) Violate("files", copy + " differs from its file");
  }
}

void Users::Sync(const std::string& path) { Append(path, /*sync=*/true); }

void Users::Write(const std::string& path) {
  Close(path);
  Append(path, /*sync=*/false);
}

void Users::Append(const std::string& path, bool sync) {
  const auto attempt = [&] {
    const uint64_t salt = dice_->Between(0, UINT32_MAX);
    const std::string bytes = BlockContent(salt, path, 0, dice_->Between(kLeastBytes, 1200));
    versions_[path].push_back(files_[path].synced + bytes);
    absl::Status written = sync ? client_->Sync(path, bytes) : client_->Write(path, bytes);
    if (!written.ok()) {
      ResolveWrite(path, bytes);
      return written;
    }
    FileRecord& file = files_[path];
    file.synced += bytes;
    file.staging = sync ? client_->StagingOf(path) : Staging();
    if (!sync) file.closed_bytes = file.synced.size();
    return written;
  };
  ExpectDone(RetryWrite(path, attempt), "write", path);
}

void Users::ResolveWrite(const std::string& path, const std::string& bytes) {
  FileRecord& file = files_[path];
  // Nobody was promised any of it.
  if (file.synced.empty()) return Delete(path);
  ExpectDone(Retry([&] { return client_->Close(path); }), "recover", path);
  const std::string read = ReadAtLeast(path, file.Owed());
  if (!(file.synced + bytes).starts_with(read))
    Violate("open-files", path + " has other bytes than those of the failed write");
  file.synced = read;
  file.closed_bytes = read.size();
  if (read.size() < kLeastBytes) Delete(path);
}

void Users::Close(const std::string& path) {
  if (!files_.contains(path) || !files_[path].open()) return;
  FileRecord& file = files_[path];
  const bool recovers = !client_->Writes(path);
  // Until its lease is recovered, the file may be unreadable, but must not show other bytes.
  const std::string early = recovers ? client_->Read(path).value_or("") : "";
  if (!Agree(early, file.synced)) {
    Violate("open-files", path + " shows other bytes before its lease is recovered");
  }
  ExpectDone(RetryWrite(path, [&] { return client_->Close(path); }), "close", path);
  if (recovers || file.staging.MayBeLost()) {
    const std::string read = ReadAtLeast(path, file.Owed());
    if (!Agree(read, file.synced))
      Violate("open-files", path + " has other bytes in place of lost ones");
    file.synced = read;
  }
  file.closed_bytes = file.synced.size();
  if (file.synced.size() < kLeastBytes) Delete(path);
}

void Users::ConcatToNew(const std::string& source, const std::string& target) {
  Close(source);
  if (!files_.contains(source) || files_[source].in_snapshot) return;
  ExpectDone(client_->ConcatToNew(source, target), "concat", source);
  files_[target] = files_.extract(source).mapped();
  versions_[target].push_back(files_[target].synced);
}

void Users::Put(const std::string& path) {
  Sync(path);
  Close(path);
}

void Users::Truncate(const std::string& path) {
  FileRecord& file = files_[path];
  file.closed_bytes = dice_->Between(kLeastBytes, file.synced.size());
  file.synced.resize(file.closed_bytes);
  ExpectDone(client_->Truncate(path, file.closed_bytes), "truncate", path);
}

void Users::Rewrite(const std::string& path) {
  Close(path);
  if (!files_.contains(path)) return;
  Truncate(path);
  Put(path);
}

void Users::RecoverPipelines() {
  for (auto& one : files_) {
    const std::string& path = one.first;
    one.second.reported |= client_->Writes(path);
    // After an error, the file stays open without a writer.
    const auto recover = [&] {
      return client_->Writes(path) ? client_->RecoverPipeline(path) : absl::OkStatus();
    };
    ExpectDone(RetryWrite(path, recover), "recover the pipeline of", path);
  }
}

void Users::Delete(const std::string& path) {
  // Its bytes may go before the response comes.
  const auto forgotten = files_.extract(path);
  ExpectDone(client_->Delete(path), "delete", path);
}

FileRecords Users::ResumeAll() {
  FileRecords cut_short;
  for (const auto& [path, file] : FileRecords(files_)) {
    if (!file.open()) continue;
    // After a way back, the bytes may have left their replicas long ago.
    const bool staged = client_->Writes(path);
    client_->Abandon(path);
    Close(path);
    if (staged && !files_[path].synced.starts_with(file.synced)) cut_short[path] = file;
    Sync(path);
    if (dice_->Percent(70)) Close(path);
  }
  return cut_short;
}

void Users::CloseAll() {
  for (const auto& [path, unused] : versions_) Close(path);
}

void Users::DeleteAll() {
  for (const char* const name : kSnapshotNames) DeleteSnapshot(name);
  for (const auto& [path, unused] : versions_) {
    if (!path.starts_with(SnapshotPath())) Delete(path);
  }
}

absl::Status Users::Retry(absl::FunctionRef<absl::Status()> call) const {
  absl::Status status;
  faults_->Retry([&] {
    status = call();
    return status.ok() || absl::IsNotFound(status);
  });
  return status;
}

absl::Status Users::RetryWrite(const std::string& path,
                               absl::FunctionRef<absl::Status()> call) const {
  // A pipeline may have broken long ago, while it was idle. Corruption shows only at its end.
  const bool suspect =
      client_->Writes(path) &&
      (faults_->Excuses(client_->LastAcknowledged(path)) || client_->StagingOf(path).AnyDamaged());
  return suspect && call().ok() ? absl::OkStatus() : Retry(call);
}

absl::StatusOr<std::string> Users::Read(const std::string& path, uint64_t bytes) const {
  absl::StatusOr<std::string> read;
  Retry([&] { return (read = client_->Read(path, bytes)).status(); }).IgnoreError();
  return read;
}

std::string Users::ReadAtLeast(const std::string& path, const std::string& least) const {
  const absl::StatusOr<std::string> read = Read(path);
  ExpectDone(read.status(), "read the open file", path);
  const bool written = std::ranges::any_of(
      versions_.at(path), [&](const std::string& version) { return version.starts_with(*read); });
  if (!written || !read->starts_with(least)) {
    Violate("open-files", Concat(path, " was open with ", least.size(), " durable bytes, and has ",
                                 read->size(), least.starts_with(*read) ? "" : " other ones"));
  }
  return *read;
}

void Users::Verify() const {
  for (const auto& [path, unused] : versions_) {
    const auto file = files_.find(path);
    if (file != files_.end() && file->second.open()) continue;
    const absl::StatusOr<std::string> read = Read(path);
    if (file == files_.end()) {
      if (!absl::IsNotFound(read.status())) Violate("files", path + " should not exist");
      continue;
    }
    if (file->second.unstored && !read.ok()) {
      VerifyStoredBytes(path, file->second);
      continue;
    }
    ExpectDone(read.status(), "read", path);
    const std::string& expected = file->second.synced;
    if (*read == expected) continue;
    Violate("files", Concat(path, " has ", read->size(), " bytes for ", expected.size(),
                            ", and differs at offset ",
                            std::ranges::mismatch(*read, expected).in1 - read->begin()));
  }
}

void Users::VerifyStoredBytes(const std::string& path, const FileRecord& file) const {
  if (file.stored_bytes == 0) return;
  const absl::StatusOr<std::string> read = Read(path, file.stored_bytes);
  ExpectDone(read.status(), "read the stored bytes of", path);
  if (*read != file.synced.substr(0, file.stored_bytes))
    Violate("files", path + " has other stored bytes");
}

void Users::VerifyReadOnly() const {
  Verify();
  for (const auto& [path, file] : files_) {
    // A clone has only the stored bytes.
    if (file.open() && file.reported && !Read(path).ok()) {
      VerifyStoredBytes(path, {.synced = file.synced, .stored_bytes = file.closed_bytes});
      continue;
    }
    if (file.open()) ReadAtLeast(path, file.synced.substr(0, file.closed_bytes));
  }
}

}  // namespace jfs::sim
