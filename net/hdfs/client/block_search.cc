#include "net/hdfs/client/block_search.h"

#include <set>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "net/hdfs/client/block_check.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/client/tree_walk.h"

namespace jfs::client {
namespace {

const char* CheckStoredBlock(const LocatedBlock& block) {
  switch (BlockChecker(/*read_all=*/true).Check(block).state) {
    case BlockHealth::State::kHealthy:
      return "HEALTHY";
    case BlockHealth::State::kUnchecked:
      return "UNCHECKED";
    default:
      return "CORRUPT";
  }
}

// Also the last block, which an open file may not list yet.
std::vector<LocatedBlock> AllBlocksOf(const LocatedBlocks& file) {
  std::vector<LocatedBlock> blocks(file.blocks().begin(), file.blocks().end());
  if (blocks.empty() && file.has_lastblock()) blocks.push_back(file.lastblock());
  return blocks;
}

}  // namespace

void SearchBlocks(FileSystem* fs, const std::string& path, const std::string& names,
                  const FsckOptions& options) {
  const auto print = [&](const auto&... parts) {
    options.print(WithoutUnprintable(Concat(parts...)));
  };
  std::set<uint64_t> wanted;
  for (const absl::string_view name : absl::StrSplit(names, ' ', absl::SkipEmpty())) {
    const std::vector<absl::string_view> parts = absl::StrSplit(name, '_');
    uint64_t id = 0;
    if (parts.size() < 2 || parts[0] != "blk" || !absl::SimpleAtoi(parts[1], &id))
      return print("Incorrect blockId format: ", ToStd(name));
    wanted.insert(id);
  }

  bool complete = true;
  const auto fail = [&](const std::string& at, const std::string& why) {
    complete = false;
    print(at, ": could not be searched: ", why);
  };
  const auto describe = [&](const std::string& at) {
    // A listing has no tokens with which the blocks can be read.
    const Result<std::optional<FileStatus>> found = fs->GetLocatedFileInfo(at, /*to_read=*/true);
    if (!found.ok()) return fail(at, found.failure().message);
    const FileStatus file = found->value_or(FileStatus());
    for (const LocatedBlock& block : AllBlocksOf(file.locations())) {
      if (wanted.erase(block.b().blockid()) == 0) continue;
      print("Block Id: blk_", block.b().blockid());
      print("Block belongs to: ", at);
      print("No. of Expected Replica: ", file.block_replication());
      const char* const state =
          IsBeingWritten(file.locations(), block) ? "HEALTHY" : CheckStoredBlock(block);
      for (const DataServerInfo& server : block.locs())
        print("Block replica on datanode/rack: ", server.id().hostname(), server.location(), " is ",
              state);
    }
  };
  const auto visit = [&](const std::string& at, const FileStatus& status) {
    if (std::ranges::any_of(AllBlocksOf(status.locations()), [&](const LocatedBlock& block) {
          return wanted.contains(block.b().blockid());
        }))
      describe(at);
    return !wanted.empty() && options.progress([] { return std::string("still searching"); });
  };

  const Result<std::optional<FileStatus>> top = fs->GetLocatedFileInfo(path);
  if (top.ok() && top->has_value()) {
    WalkTree(fs, path, **top, {.visit = visit, .fail = fail, .with_locations = true});
  } else {
    fail(path, top.ok() ? "it does not exist" : top.failure().message);
  }
  // `hdfs fsck` takes its exit code from the end of the last line.
  for (const uint64_t id : wanted)
    print("Block blk_", id, " under path '", path,
          complete ? "' does not exist" : "': the search FAILED");
}

}  // namespace jfs::client
