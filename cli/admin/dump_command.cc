#include <cerrno>
#include <cstdio>
#include <optional>
#include <string>

#include "cli/admin/jfs_commands.h"
#include "cli/admin/scratch_directory.h"
#include "cli/admin/tree_export.h"
#include "cli/common/complain.h"
#include "cli/common/progress_line.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/find_namespace.h"
#include "core/mirror/position.h"
#include "net/event_loop.h"
#include "os/time_zone.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/storage_options.h"
#include "storage/state/rocksdb_state.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kDump = "dumpMetadata";

absl::Status FailToPrint() { return os::ErrnoStatus(errno, "write", "the standard output"); }

absl::Status PrintLine(const std::string& line) {
  const bool printed = std::fwrite(line.data(), 1, line.size(), stdout) == line.size() &&
                       std::fputc('\n', stdout) != EOF;
  return printed ? absl::OkStatus() : FailToPrint();
}

// Returns the number of files and directories.
absl::StatusOr<uint64_t> PrintTree(const kv::View& rows, const DumpOptions& options) {
  JFS_ASSIGN_OR_RETURN(const history::FoundNamespace found,
                       history::FindNamespace(rows, options.name));
  const bool json = options.format == "json";
  if (!json) JFS_RETURN_IF_ERROR(PrintLine(FormatDelimitedHeader(options.delimiter)));
  const absl::TimeZone zone = os::LocalZone();
  // The tree may go to the same terminal.
  PacedProgress progress(kDump, {.first = 10 * kSecond, .on_terminal = 10 * kSecond});
  uint64_t count = 0;
  JFS_RETURN_IF_ERROR(VisitTree(rows, found.root, [&](const ExportedInode& inode) {
    if (++count % 4096 == 0) progress.Show([&] { return Concat(count, " files and directories"); });
    return PrintLine(json ? FormatJsonLine(inode)
                          : FormatDelimitedLine(inode, options.delimiter, zone));
  }));
  if (std::fflush(stdout) != 0) return FailToPrint();
  return count;
}

absl::Status PrintBackup(const std::string& directory, const DumpOptions& options) {
  JFS_ASSIGN_OR_RETURN(const storage::BackupManifest manifest, master::ReadManifest(directory));
  storage::StateOptions state = master::StateOptions({}).state;
  state.warn = nullptr;  // it would write to the standard output
  JFS_ASSIGN_OR_RETURN(
      const std::unique_ptr<storage::RocksdbState> rows,
      storage::RocksdbState::OpenReadOnly(state, os::JoinPath(directory, storage::kBackupFiles)));
  JFS_ASSIGN_OR_RETURN(const uint64_t count, PrintTree(*rows, options));
  Complain(kDump, Concat(count, " files and directories at position ",
                         mirror::PositionText(manifest.position)));
  return absl::OkStatus();
}

int ToExitCode(const absl::Status& status) {
  if (!status.ok()) Complain(kDump, MessageOf(status));
  return status.ok() ? 0 : 1;
}

}  // namespace

int DumpMetadata(const ServiceFlags& flags, const DumpOptions& options) {
  if (options.delimiter.empty()) return Fail(kDump, "-delimiter must not be empty", kUsageError);
  if (!options.backup.empty()) return ToExitCode(PrintBackup(options.backup, options));
  const std::string directory = ScratchDirectory::NewName(options.work_directory, "dump");
  storage::BackupManifest manifest;
  if (const int code = DownloadBackup(kDump, flags, directory, options.from, &manifest))
    return code;
  const ScratchDirectory scratch(directory);
  return ToExitCode(PrintBackup(directory, options));
}

}  // namespace jfs::cli
