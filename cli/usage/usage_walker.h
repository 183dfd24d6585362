#ifndef CLI_USAGE_USAGE_WALKER_H_
#define CLI_USAGE_USAGE_WALKER_H_

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"

#include "cli/usage/usage_tally.h"
#include "net/hdfs/client/file_system.h"

namespace jfs::cli {

// Lists a tree into a tally, with the calls and permissions of any client. It follows directories
// by inode id, so it does not lose one that is renamed meanwhile.
class UsageWalker {
 public:
  struct Denied {
    uint64_t directories = 0;
    std::string first;  // a path
  };

  UsageWalker(rpc::IpcClient::Options options, UsageTally* tally)
      : options_(std::move(options)), tally_(tally) {}

  // `top` is the status of `path`. Calls `progress` a few times each second, and it may read the
  // tally. Returns the directories that the user may not list.
  Result<Denied> Walk(const std::string& path, const client::FileStatus& top,
                      absl::FunctionRef<void()> progress);

 private:
  struct Directory {
    std::string path;
    uint64_t id = 0;
    UsageTally::Place place;
  };

  void Work();
  Result<void> List(client::FileSystem* fs, const Directory& directory);
  // These REQUIRE the mutex.
  void AddEntry(const Directory& parent, const client::FileStatus& entry, FileUsage* small);
  bool IsOver() const { return failure_.has_value() || (waiting_.empty() && listing_ == 0); }

  const rpc::IpcClient::Options options_;
  std::string top_;
  std::mutex mutex_;  // guards all below
  std::condition_variable changed_, ended_;
  UsageTally* const tally_;
  std::vector<Directory> waiting_;  // the last one is next, so it stays short
  size_t listing_ = 0;
  Denied denied_;
  std::optional<Failure> failure_;
};

}  // namespace jfs::cli

#endif  // CLI_USAGE_USAGE_WALKER_H_
