#include "server/master/config/storage_options.h"

#include <algorithm>
#include <csignal>
#include <optional>
#include <random>
#include <string>
#include <string_view>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/tables/index_builder.h"
#include "spdlog/spdlog.h"
#include "storage/free_space.h"

namespace jfs::master {

uint64_t TrueRandom() {
  std::random_device device;
  const uint64_t high = device();
  const uint64_t low = device();
  return high << 32 | low;
}

storage::StateDirectoryOptions StateOptions(const Config& config) {
  storage::StateDirectoryOptions options;
  options.room = [directory = config.meta_dir,
                  reserve = config.disk_reserve_bytes]() -> absl::StatusOr<uint64_t> {
    JFS_ASSIGN_OR_RETURN(const uint64_t free, storage::FreeBytes(directory));
    return free - std::min(free, reserve);
  };
  options.state.block_cache_bytes = config.state_cache_bytes;
  options.state.write_buffer_bytes = config.FitToMemory(options.state.write_buffer_bytes);
  options.state.applied_key = std::string(node::kAppliedKey);
  options.state.decode_applied = [](std::string_view bytes) -> absl::StatusOr<raft::EntryId> {
    absl::StatusOr<node::AppliedRow> row = node::DecodeAppliedRow(bytes);
    if (!row.ok()) return row.status();
    return row->at;
  };
  options.state.warn = [](std::string_view line) { spdlog::warn(Concat("RocksDB: ", line)); };
  return options;
}

storage::LogDisk::Writer LogWriter(const Config& config) {
  if (config.log_writer == "io_uring") return storage::LogDisk::Writer::kIoUring;
  if (config.log_writer == "thread") return storage::LogDisk::Writer::kThread;
  return storage::LogDisk::Writer::kAuto;
}

absl::Status BuildIndexes(kv::StateStore* store) {
  constexpr uint64_t kDirectoriesPerLine = 500'000;
  std::optional<uint64_t> done;
  JFS_RETURN_IF_ERROR(ns::EnsureIndexes(store, [&](uint64_t directories) {
    if (!done.has_value()) {
      spdlog::info("an older version has written the state: indexing it once");
    } else if (directories / kDirectoriesPerLine > *done / kDirectoriesPerLine) {
      spdlog::info(Concat("indexed ", directories, " directories so far"));
    }
    done = directories;
    // The event loop, which would take these signals, does not run yet.
    sigset_t pending;
    sigpending(&pending);
    if (sigismember(&pending, SIGTERM) == 0 && sigismember(&pending, SIGINT) == 0)
      return absl::OkStatus();
    return absl::CancelledError("stopped while indexing the state; the next start begins again");
  }));
  if (done.has_value()) spdlog::info(Concat("indexed all ", *done, " directories"));
  return absl::OkStatus();
}

}  // namespace jfs::master
