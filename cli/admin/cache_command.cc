#include "cli/admin/cache_command.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "cli/common/complain.h"
#include "cli/common/progress_line.h"
#include "cli/common/shown_size.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/storage_policy.h"
#include "net/hdfs/client/connection_pool.h"
#include "net/hdfs/client/data_servers.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/client/tree_walk.h"
#include "net/hdfs/transfer/block_reader.h"
#include "os/thread.h"

namespace jfs::cli {
namespace {

using client::FileStatus;
using client::LocatedBlock;

constexpr size_t kCacheBatch = 1000;  // blocks
constexpr uint64_t kShownFailures = 20;

// Sends a read of no bytes, whose client name is the request.
absl::Status AskServer(const LocatedBlock& block, std::string_view name, uint64_t offset,
                       transfer::Connection* connection) {
  JFS_ASSIGN_OR_RETURN(transfer::BlockReader reader,
                       transfer::BlockReader::Begin({.block = client::BlockOf(block.b()),
                                                     .client_name = std::string(name),
                                                     .token = block.blocktoken().identifier(),
                                                     .password = block.blocktoken().password(),
                                                     .offset = offset,
                                                     .length = 0},
                                                    connection));
  return reader.Next().status();
}

// One tree.
class CacheRun {
 public:
  CacheRun(client::FileSystem* fs, const CacheCommandOptions& options)
      : fs_(fs),
        options_(options),
        command_(options.evict ? "uncache" : "cache"),
        pools_(options.parallel) {}

  bool Run(const std::string& path) {
    const Result<std::optional<FileStatus>> top = fs_->GetFileInfo(path);
    if (!top.ok() || !top->has_value()) {
      NoteFailure(path, top.ok() ? "No such file or directory" : top.failure().message);
      return false;
    }
    if (const auto summary = fs_->GetContentSummary(path); summary.ok())
      total_bytes_ = summary->length();
    client::WalkTree(fs_, path, **top,
                     {.visit =
                          [this](auto& at, auto& status) {
                            Visit(at, status);
                            return true;
                          },
                      .fail = [this](auto& at, auto& why) { NoteFailure(at, why); },
                      .with_locations = options_.evict});
    Flush();
    progress_.reset();
    std::cout << path << ": " << (options_.evict ? "evicted " : "cached ") << ShownSize(done_bytes_)
              << " in " << done_blocks_ << " block(s)";
    if (skipped_ > 0)
      std::cout << "; skipped " << skipped_ << (options_.evict ? " HOT" : " COLD") << " file(s)";
    if (failures_ > 0) std::cout << "; " << failures_ << " failure(s)";
    std::cout << '\n';
    return failures_ == 0;
  }

 private:
  struct Job {
    std::string path;
    LocatedBlock block;
    absl::Status status = {};
  };

  void Visit(const std::string& path, const FileStatus& status) {
    ShowProgress();
    if (status.filetype() == FileStatus::IS_DIR) return;
    const auto forbidding = options_.evict ? ns::StoragePolicy::kHot : ns::StoragePolicy::kCold;
    if (status.storagepolicy() == static_cast<uint32_t>(forbidding)) {
      ++skipped_;
      total_bytes_ -= std::min(total_bytes_, status.length());
      return;
    }
    if (status.length() == 0) return;
    // Without Kerberos, no token says whether the user may read the file.
    if (const Result<void> readable = fs_->CheckAccess(path, /*action=*/4); !readable.ok()) {
      return NoteFailure(path, readable.failure().message);
    }
    const auto located = fs_->GetLocatedFileInfo(path, /*to_read=*/true);
    if (!located.ok()) return NoteFailure(path, located.failure().message);
    if (!located->has_value()) return;
    client::LocatedBlocks file = (*located)->locations();
    if (options_.evict)
      AddHolders(status.has_locations() ? status.locations() : ListLocations(path), &file);
    for (const LocatedBlock& block : file.blocks()) {
      if (!client::IsBeingWritten(file, block) && block.b().numbytes() > 0)
        jobs_.push_back({path, block});
    }
    if (jobs_.size() >= kCacheBatch) Flush();
  }

  client::LocatedBlocks ListLocations(const std::string& file) {
    uint32_t remaining = 0;
    const auto page = fs_->ListPage(file, "", &remaining, /*with_locations=*/true);
    if (!page.ok()) NoteFailure(file, page.failure().message);
    if (!page.ok() || !page->has_value() || (*page)->empty()) return {};
    return (*page)->front().locations();
  }

  // A reader gets three locations, but a listing names all servers that have cached a block.
  static void AddHolders(const client::LocatedBlocks& listed, client::LocatedBlocks* file) {
    for (int i = 0; i < std::min(file->blocks_size(), listed.blocks_size()); ++i) {
      auto& known = *file->mutable_blocks(i)->mutable_locs();
      for (const client::DataServerInfo& server : listed.blocks(i).locs()) {
        const auto same = [&](const auto& other) {
          return other.id().datanodeuuid() == server.id().datanodeuuid();
        };
        if (std::none_of(known.begin(), known.end(), same)) *known.Add() = server;
      }
    }
  }

  void Flush() {
    const auto change = [this](size_t job, size_t thread) {
      jobs_[job].status = Change(jobs_[job].block, &pools_[thread]);
    };
    os::RunInParallel(jobs_.size(), pools_.size(), change, [this] { ShowProgress(); });
    for (const Job& job : std::exchange(jobs_, {})) {
      if (!job.status.ok()) NoteFailure(job.path, MessageOf(job.status));
    }
  }

  // A preload needs one location, and an eviction all of them.
  absl::Status Change(const LocatedBlock& block, client::ConnectionPool* pool) {
    if (block.locs().empty()) return absl::UnavailableError("no data server has its blocks");
    absl::Status result;
    for (const client::DataServerInfo& server : block.locs()) {
      const absl::Status status = pool->Use(server, [&](transfer::Connection* connection) {
        if (options_.evict) return AskServer(block, transfer::kEvictClient, 0, connection);
        for (uint64_t at = 0; at < block.b().numbytes(); at += transfer::kPreloadBytes) {
          JFS_RETURN_IF_ERROR(AskServer(block, transfer::kPreloadClient, at, connection));
        }
        return absl::OkStatus();
      });
      if (!status.ok()) {
        result.Update(
            {status.code(), Concat("data server ", client::DataAddressOf(server).ToString(), ": ",
                                   status.message())});
      } else if (!options_.evict) {
        result = status;
        break;
      }
    }
    JFS_RETURN_IF_ERROR(result);
    ++done_blocks_;
    done_bytes_ += block.b().numbytes();
    return result;
  }

  void ShowProgress() {
    if (!progress_.has_value())
      progress_.emplace(command_,
                        PacedProgress::Pauses{.first = kSecond, .on_terminal = kSecond / 4});
    progress_->Show(
        [this] { return Concat(ShownSize(done_bytes_), " of ", ShownSize(total_bytes_)); },
        done_bytes_, total_bytes_);
  }

  void NoteFailure(const std::string& path, const std::string& why) {
    if (++failures_ > kShownFailures) return;
    progress_.reset();
    (void)Fail(command_, absl::UnknownError(client::WithoutUnprintable(Concat(path, ": ", why))));
  }

  client::FileSystem* const fs_;
  const CacheCommandOptions options_;
  const std::string_view command_;
  std::vector<client::ConnectionPool> pools_;  // one for each thread
  std::vector<Job> jobs_;
  std::optional<PacedProgress> progress_;
  std::atomic<uint64_t> done_blocks_ = 0, done_bytes_ = 0;
  uint64_t total_bytes_ = 0, skipped_ = 0, failures_ = 0;
};

}  // namespace

int ChangeCache(const ServiceFlags& flags, const std::vector<std::string>& paths,
                const CacheCommandOptions& options) {
  int code = 0;
  for (const std::string& path : paths) {
    const absl::StatusOr<ServedPath> target = FindServedPath(flags, path);
    if (!target.ok())
      return Fail(options.evict ? "uncache" : "cache", target.status(), kUsageError);
    rpc::IpcClient client(ClientOptions(flags, target->masters));
    client::IpcChannel channel(&client);
    client::FileSystem fs(&channel);
    if (!CacheRun(&fs, options).Run(target->path)) code = 1;
  }
  return code;
}

}  // namespace jfs::cli
