#include "core/directory/meta_layout.h"

#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::directory {
namespace {

constexpr char kIdentityFile[] = "IDENTITY";
constexpr char kNumberFile[] = "NUMBER";
constexpr char kPlaceFile[] = "PLACE";
constexpr char kRestoringFile[] = "RESTORING";
constexpr char kAsidePrefix[] = "set-aside-", kUnfinishedAside[] = "set-aside.new";
constexpr char kMagicLine[] = "jindofs-namespace-meta-dir";

// The files are readable with `cat`, and have a checksum like the binary files.
std::string WithChecksumLine(const std::string& body) {
  return absl::StrCat(body, "crc32c ", absl::Hex(Crc32c(body), absl::kZeroPad8), "\n");
}

std::string EncodeIdentity(NodeId node) {
  return WithChecksumLine(absl::StrCat(kMagicLine, "\nversion ", MetaLayout::kFormatVersion,
                                       "\nnode ", node.value, "\n"));
}

std::string EncodePlace(const std::string& birth) {
  return WithChecksumLine(absl::StrCat("this file was created at ", birth, "\n"));
}

// Reads the number after `prefix` on a line.
bool ParseLine(absl::string_view line, absl::string_view prefix, uint64_t* value) {
  return absl::ConsumePrefix(&line, prefix) && absl::SimpleAtoi(line, value);
}

}  // namespace

absl::Status MetaLayout::Replace(const std::string& name, const std::string& content) {
  return ReplaceWith(name, [&](const std::string&) { return content; });
}

absl::Status MetaLayout::ReplaceWith(const std::string& name,
                                     absl::FunctionRef<std::string(const std::string&)> encode) {
  const std::string unfinished = name + ".new";
  JFS_RETURN_IF_ERROR(files_->Remove(unfinished));
  JFS_RETURN_IF_ERROR(files_->Create(unfinished));
  JFS_RETURN_IF_ERROR(files_->Fill(unfinished, encode(files_->BirthOf(unfinished))));
  JFS_RETURN_IF_ERROR(files_->Rename(unfinished, name));
  const size_t slash = name.rfind('/');
  return files_->SyncFolder(slash == std::string::npos ? "" : name.substr(0, slash));
}

// ---- Identity ----

absl::StatusOr<NodeId> MetaLayout::ReadIdentity(const char* name) const {
  const std::string file = absl::StrCat(path(), "/", name);
  JFS_ASSIGN_OR_RETURN(const std::string content, files_->Read(name));
  const std::vector<absl::string_view> lines = absl::StrSplit(content, '\n');
  if (lines[0] != kMagicLine) {
    return absl::FailedPreconditionError(
        absl::StrCat(file, " is not the identity of a meta directory: its first line is not \"",
                     kMagicLine, "\". Point namespace.meta-dir at another directory."));
  }
  // Check the version before the checksum: a later version may use another checksum.
  uint64_t version = 0;
  if (lines.size() < 2 || !ParseLine(lines[1], "version ", &version)) {
    return absl::DataLossError(absl::StrCat(file, " names no version: it is corrupt"));
  }
  if (version != kFormatVersion) {
    return absl::FailedPreconditionError(
        absl::StrCat(path(), " has format version ", version, "; this program knows version ",
                     kFormatVersion, ". Run the program that wrote it, or a later one."));
  }
  uint64_t found = 0;
  if (lines.size() < 3 || !ParseLine(lines[2], "node ", &found) ||
      content != EncodeIdentity(NodeId(found))) {
    return absl::DataLossError(
        absl::StrCat(file,
                     " is corrupt: it does not match its own checksum. Restore the file from a "
                     "copy of this directory, or empty the directory to join with an empty disk."));
  }
  return NodeId(found);
}

absl::StatusOr<NodeId> MetaLayout::ReadNumber() const {
  absl::StatusOr<NodeId> number = ReadIdentity(kNumberFile);
  if (absl::IsNotFound(number.status())) return NodeId{};
  return number;
}

absl::StatusOr<NodeId> MetaLayout::ReadFirstNumber() const { return ReadIdentity(kIdentityFile); }

absl::Status MetaLayout::KeepNumber(NodeId node) {
  if (node == kept_number_) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(Replace(kNumberFile, EncodeIdentity(node)));
  kept_number_ = node;
  return absl::OkStatus();
}

// Returns the name of a file that an empty meta directory cannot have, or an empty string. A crash
// during the first start may leave the lock and an unfinished identity. mkfs creates lost+found.
// Who empties the directory may keep the audit log.
absl::StatusOr<std::string> MetaLayout::FindForeign(std::string_view except) const {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, files_->List(""));
  for (const std::string& name : names) {
    if (!name.starts_with(MetaFiles::kLockFile) && name != absl::StrCat(kIdentityFile, ".new") &&
        name != "lost+found" && !name.starts_with("audit.log") && !name.starts_with(kAsidePrefix) &&
        name != except) {
      return name;
    }
  }
  return std::string();
}

absl::Status MetaLayout::CheckIdentity(NodeId node) {
  const absl::StatusOr<NodeId> identity = ReadFirstNumber();
  JFS_ASSIGN_OR_RETURN(kept_number_, ReadNumber());
  first_number_ = identity.value_or(node);
  if (kept_number_ == NodeId{} && first_number_ != node) {
    return absl::FailedPreconditionError(absl::StrCat(
        path(), " belongs to node ", identity->value, ", but this is node ", node.value,
        ": check namespace.meta-dir and namespace.backend.raft.hostname."));
  }
  if (!absl::IsNotFound(identity.status())) return identity.status();
  JFS_ASSIGN_OR_RETURN(const std::string foreign, FindForeign());
  if (files_->Exists(kUnfinishedAside)) {
    return absl::FailedPreconditionError(
        absl::StrCat("'nameraft master reset' was interrupted in ", path(), ": repeat it."));
  }
  if (!foreign.empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        path(), " has no ", kIdentityFile, " but holds \"", foreign,
        "\": it is not a meta directory. Point namespace.meta-dir at an empty directory."));
  }
  return Replace(kIdentityFile, EncodeIdentity(node));
}

// An earlier process may have died before it synced its last change, on which this one will build.
bool MetaLayout::IsRestoring() const { return files_->Exists(kRestoringFile); }

absl::Status MetaLayout::Lock() {
  JFS_RETURN_IF_ERROR(files_->Lock());
  return files_->SyncFolder("");
}

absl::Status MetaLayout::Take(NodeId node, Use use) {
  JFS_RETURN_IF_ERROR(Lock());
  JFS_RETURN_IF_ERROR(CheckIdentity(node));
  if (use == Use::kRun && IsRestoring()) {
    return absl::FailedPreconditionError(
        absl::StrCat("a restore into ", path(),
                     " has not finished: repeat it, or run 'nameraft master reset'."));
  }
  for (const char* const part : {kLog, kState}) JFS_RETURN_IF_ERROR(files_->MakeFolder(part));
  return LookAtPlace();
}

// ---- Copies ----

absl::Status MetaLayout::AcceptPlace() {
  JFS_RETURN_IF_ERROR(ReplaceWith(kPlaceFile, &EncodePlace));
  copied_ = false;
  return absl::OkStatus();
}

// A directory of an earlier version has no such file, and one with a corrupt file tells nothing.
absl::Status MetaLayout::LookAtPlace() {
  const absl::StatusOr<std::string> content = files_->Read(kPlaceFile);
  if (!content.ok() && !absl::IsNotFound(content.status())) return content.status();
  if (!content.ok() || *content != WithChecksumLine(content->substr(0, content->find('\n') + 1)))
    return AcceptPlace();
  const std::string birth = files_->BirthOf(kPlaceFile);
  copied_ = !birth.empty() && *content != EncodePlace(birth) && *content != EncodePlace("");
  if (copied_) return absl::OkStatus();
  // An older copy can be put back into the files that are there. So each start makes a new file. On
  // a full disk, the old one is better than nothing.
  const absl::Status renewed = AcceptPlace();
  return absl::IsResourceExhausted(renewed) ? absl::OkStatus() : renewed;
}

// ---- Procedures ----

bool MetaLayout::HasLog() const {
  const absl::StatusOr<std::vector<std::string>> names = files_->List(kLog);
  return names.ok() && !names->empty();
}

absl::StatusOr<bool> MetaLayout::IsUsed() const {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> log, files_->List(kLog));
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> state, files_->List(kState));
  return !log.empty() || !state.empty();
}

absl::Status MetaLayout::Restore(absl::FunctionRef<absl::Status()> fill) {
  if (IsRestoring()) {
    for (const char* const part : {kLog, kState}) {
      JFS_RETURN_IF_ERROR(files_->Remove(part));
      JFS_RETURN_IF_ERROR(files_->MakeFolder(part));
    }
  }
  JFS_ASSIGN_OR_RETURN(const bool used, IsUsed());
  if (used) {
    return absl::FailedPreconditionError(
        absl::StrCat(path(), " is not empty. 'nameraft master reset' sets its content aside"));
  }
  JFS_RETURN_IF_ERROR(Replace(kRestoringFile, "see namespaced --restore\n"));
  JFS_RETURN_IF_ERROR(fill());
  JFS_RETURN_IF_ERROR(files_->Remove(kRestoringFile));
  return files_->SyncFolder("");
}

absl::Status MetaLayout::Rescue(NodeId place, absl::FunctionRef<absl::Status()> found) {
  JFS_ASSIGN_OR_RETURN(const bool used, IsUsed());
  if (!used) return absl::FailedPreconditionError(absl::StrCat(path(), " is empty"));
  JFS_RETURN_IF_ERROR(found());
  if (kept_number_ != NodeId{}) JFS_RETURN_IF_ERROR(KeepNumber(place));
  // The disk is prepared already. At worst, the other masters admit it again after its next start.
  AcceptPlace().IgnoreError();
  return absl::OkStatus();
}

absl::StatusOr<std::string> MetaLayout::SetAside(const std::string& suffix) {
  JFS_ASSIGN_OR_RETURN(std::string name, FindForeign());
  if (name.empty()) {
    // An earlier attempt may have died right before this.
    JFS_RETURN_IF_ERROR(files_->SyncFolder(""));
    return name;
  }
  const bool has_identity = files_->Exists(kIdentityFile);
  if (!has_identity && !files_->Exists(kUnfinishedAside))
    return absl::FailedPreconditionError(absl::StrCat(path(), " is not a meta directory"));
  JFS_RETURN_IF_ERROR(Lock());
  JFS_RETURN_IF_ERROR(files_->MakeFolder(kUnfinishedAside));
  const std::string unfinished = absl::StrCat(kUnfinishedAside, "/");
  const auto move = [&](const std::string& from, const std::string& to) {
    JFS_RETURN_IF_ERROR(files_->Rename(from, to));
    return files_->SyncFolder("");
  };
  // The identity goes first, so that no master starts on the rest.
  if (has_identity) JFS_RETURN_IF_ERROR(move(kIdentityFile, unfinished + kIdentityFile));
  while (true) {
    JFS_ASSIGN_OR_RETURN(name, FindForeign(kUnfinishedAside));
    if (name.empty()) break;
    JFS_RETURN_IF_ERROR(move(name, unfinished + name));
  }
  // A new file, because a master that gets this content back must count as a copy.
  JFS_RETURN_IF_ERROR(Replace(unfinished + kPlaceFile, EncodePlace("an earlier time")));
  JFS_RETURN_IF_ERROR(files_->Remove(kAsidePrefix + suffix));
  JFS_RETURN_IF_ERROR(move(kUnfinishedAside, kAsidePrefix + suffix));
  return absl::StrCat(path(), "/", kAsidePrefix, suffix);
}

}  // namespace jfs::directory
