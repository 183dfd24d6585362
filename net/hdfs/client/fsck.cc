#include "net/hdfs/client/fsck.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/blocks/block_token.h"
#include "net/hdfs/client/data_servers.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/client/tree_walk.h"
#include "net/hdfs/rpc/block_access.h"
#include "os/thread.h"

namespace jfs::client {
namespace {

using Health = BlockHealth::State;

constexpr size_t kMaxKnownFaults = 1'000'000;
// So many files and blocks are collected, then checked in parallel, and then reported in order.
constexpr size_t kFsckBatch = 1000;

// Returns the object of a block, or nothing if its token is of an unknown version.
std::optional<ns::Object> FindObjectOf(const LocatedBlock& block) {
  const std::optional<blocks::BlockToken> token =
      blocks::DecodeBlockToken(rpc::ReadLocation(block.blocktoken().identifier()));
  return token.has_value() ? std::optional(token->object) : std::nullopt;
}

std::string NameOfObject(const LocatedBlock& block, uint64_t stamp) {
  return Concat(absl::Hex(block.b().blockid()), "_", absl::Hex(stamp));
}

// Names the objects that an operator may have to put back, first the one with the stamp `marked`.
// Only data servers know the volume's folder.
std::vector<std::string> ListObjects(const LocatedBlock& block, uint64_t marked) {
  const std::optional<ns::Object> object = FindObjectOf(block);
  std::vector<std::string> names;
  if (!object.has_value() || !object->exists()) return names;
  for (const ns::Extent& extent : object->extents()) {
    names.insert(extent.stamp == marked ? names.begin() : names.end(),
                 NameOfObject(block, extent.stamp));
  }
  return names;
}

// `why` is empty unless this run has found the fault. A data server's check ends at the first bad
// object, which has the stamp `marked`. Release 0.4.0 sends 0.
std::string DescribeFault(const LocatedBlock& block, const std::vector<std::string>& names,
                          const std::string& why, uint64_t marked) {
  if (names.empty()) return why.empty() ? "marked by a data server" : why;
  const std::string all = absl::StrJoin(names, " ");
  if (!why.empty())
    return Concat(why, names.size() == 1 ? "; its object is " : "; its objects are ", all);
  if (names.size() == 1) return "a data server has marked its object " + all;
  if (names[0] != NameOfObject(block, marked))
    return "a data server has marked one of its objects " + all;
  return Concat("a data server has marked its object ", names[0],
                "; these may be bad too:", all.substr(names[0].size()));
}

bool IsBad(Health health) { return health == Health::kMissing || health == Health::kCorrupt; }

bool IsInSnapshot(const std::string& path) {
  return (path + "/").find("/.snapshot/") != std::string::npos;
}

class FsckRun {
 public:
  FsckRun(FileSystem* fs, const FsckOptions& options)
      : fs_(fs),
        options_(options),
        active_(options.depth != FsckOptions::Depth::kKnown),
        lists_files_(options.files && !options.list_corrupt) {}

  FsckResult Run(const std::string& path) {
    const Result<std::optional<FileStatus>> top = fs_->GetLocatedFileInfo(path);
    if (top.ok() && !top->has_value()) {
      NoteFinding({path, "unchecked", "does not exist"});
      Print("Path '", path, "' does not exist");
      return FsckResult::kFailed;
    }
    if (const Result<void> result = top.ok() ? LoadKnownFaults() : top.failure(); !result.ok()) {
      ReportUnchecked(path, result.failure().message);
    } else if (!options_.list_corrupt || active_ || !known_.empty()) {
      Walk(path, **top);
      Flush();
    }
    return Conclude(path);
  }

 private:
  struct Entry {
    std::string path;
    FileStatus status;
    std::vector<BlockHealth> health = {};  // of each block
    std::string failure = {};              // why it could not be listed or located
  };
  struct Job {
    const LocatedBlock* block;
    BlockHealth* health;
  };
  struct KnownFault {
    Health health;
    uint64_t stamp;  // of the marked object
  };
  struct Corruption {
    uint64_t blocks = 0, bytes = 0;
  };

  // File names come from other users. They must not forge lines or control the terminal.
  template <typename... Parts>
  void Print(const Parts&... parts) {
    if (!options_.print(WithoutUnprintable(Concat(parts...)))) cancelled_ = true;
  }

  void NoteFinding(const FsckFinding& finding) {
    if (options_.on_finding) options_.on_finding(finding);
  }

  void ShowProgress() {
    const auto describe = [this] {
      return Concat(files_, " files so far",
                    active_ ? Concat(", ", checked_.load(), " blocks") : "");
    };
    if (options_.progress && !options_.progress(describe)) cancelled_ = true;
  }

  Result<void> LoadKnownFaults() {
    for (uint64_t after = 0; !cancelled_; ShowProgress()) {
      const Result<BlockFaults> page = fs_->ListBlockFaults(after);
      if (!page.ok()) {
        if (!page.failure().exception_class.ends_with(".AccessControlException")) {
          return page.failure();
        }
        active_ = true;
        knows_faults_ = false;
        break;
      }
      for (const BlockFault& fault : page->faults()) Remember(fault);
      if (!page->has_next()) break;
      if (known_.size() + incomplete_.size() >= kMaxKnownFaults) {
        ReportUnchecked("/", "the masters know more bad blocks than one run can report");
        break;
      }
      after = page->next();
    }
    return {};
  }

  void Remember(const BlockFault& fault) {
    if (fault.fault() == BlockFault::INCOMPLETE) {
      incomplete_.insert(fault.fileid());
    } else {
      known_[{fault.block(), IsInSnapshot(fault.path())}] = {
          fault.fault() == BlockFault::MISSING ? Health::kMissing : Health::kCorrupt,
          fault.objectstamp()};
    }
  }

  const KnownFault* FindMark(const std::string& path, const LocatedBlock& block) const {
    auto known = known_.find({block.b().blockid(), false});
    if (known == known_.end() && IsInSnapshot(path))
      known = known_.find({block.b().blockid(), true});
    return known == known_.end() ? nullptr : &known->second;
  }

  std::optional<Health> FindKnownFault(const std::string& path, const LocatedBlock& block) {
    const KnownFault* const known = FindMark(path, block);
    if (known == nullptr) return std::nullopt;
    if (!IsInSnapshot(path)) return known->health;
    // Each snapshot may have other objects of the block. Only this call tells if they are affected.
    const Result<LocatedBlocks> own = fs_->GetBlockLocations(path, block.offset(), 1);
    if (!own.ok() || own->blocks().empty()) return known->health;
    const std::optional<ns::Object> object = FindObjectOf(own->blocks(0));
    return object.has_value() && !object->lost ? std::nullopt : std::optional(known->health);
  }

  void Walk(const std::string& path, const FileStatus& top) {
    WalkTree(fs_, path, top,
             {.visit =
                  [this](auto& at, auto& status) {
                    Visit(at, status);
                    if (options_.snapshots &&
                        (status.flags() & FileStatus::SNAPSHOT_ENABLED) != 0 && !IsInSnapshot(at))
                      WalkSnapshots(at);
                    return !cancelled_;
                  },
              .fail = [this](auto& at, auto& why) { Add({.path = at, .failure = why}); },
              .with_locations = !active_});
  }

  void WalkSnapshots(const std::string& root) {
    const auto listing = fs_->ListSnapshots(root);
    if (!listing.ok()) return Add({.path = root, .failure = listing.failure().message});
    for (const auto& one : listing->snapshotlisting()) {
      if (cancelled_) return;
      const std::string path =
          Concat(root == "/" ? "" : root, "/.snapshot/", one.dirstatus().path());
      if (one.unstoredfiles() > 0 && !options_.list_corrupt) {
        const std::string what = Concat("the block store lacks the end of ", one.unstoredfiles(),
                                        " file(s) that were open");
        NoteFinding({path, "unstored", what});
        Print(path, ": WARNING ", what);
      }
      Walk(path, one.dirstatus());
    }
  }

  void Visit(const std::string& path, const FileStatus& status) {
    // A listing does not say who writes a file.
    const bool lacks_writers = options_.locations && status.locations().underconstruction();
    if (!(active_ || lacks_writers) || status.filetype() == FileStatus::IS_DIR)
      return Add({.path = path, .status = status});
    // A listing has no tokens with which the blocks can be read.
    Result<std::optional<FileStatus>> located = fs_->GetLocatedFileInfo(path, /*to_read=*/true);
    if (!located.ok()) return Add({.path = path, .failure = located.failure().message});
    if (located->has_value()) Add({.path = path, .status = **std::move(located)});
  }

  void Add(Entry entry) {
    batch_size_ += 1 + entry.status.locations().blocks_size();
    batch_.push_back(std::move(entry));
    ShowProgress();
    if (batch_size_ >= kFsckBatch) Flush();
  }

  void Flush() {
    std::vector<Job> jobs;
    for (Entry& entry : batch_) PlanChecks(&entry, &jobs);
    RunChecks(jobs);
    for (Entry& entry : batch_) {
      if (!cancelled_) Report(&entry);
    }
    batch_.clear();
    batch_size_ = 0;
  }

  void PlanChecks(Entry* entry, std::vector<Job>* jobs) {
    const LocatedBlocks& file = entry->status.locations();
    entry->health.resize(file.blocks_size());
    for (int i = 0; i < file.blocks_size(); ++i) {
      const LocatedBlock& block = file.blocks(i);
      const std::optional<ns::Object> object = FindObjectOf(block);
      if (const std::optional<Health> known = FindKnownFault(entry->path, block)) {
        entry->health[i] = {.state = *known};
      } else if (IsBeingWritten(file, block) || block.b().numbytes() == 0) {
        continue;
      } else if (object.has_value() && !object->exists()) {
        ++without_object_;
        if (IsInSnapshot(entry->path) && block.locs().empty())
          entry->health[i] = {Health::kUnchecked, "it is not stored, and on no live data server"};
        // The scrub does not see these bytes.
        if (IsInSnapshot(entry->path) && !block.locs().empty())
          jobs->push_back({&block, &entry->health[i]});
      } else if (active_) {
        jobs->push_back({&block, &entry->health[i]});
      }
    }
  }

  void RunChecks(const std::vector<Job>& jobs) {
    std::deque<BlockChecker> checkers;
    while (checkers.size() < std::min(options_.parallel, jobs.size()))
      checkers.emplace_back(options_.depth == FsckOptions::Depth::kBytes);
    const auto check = [&](size_t job, size_t thread) {
      if (cancelled_) return;
      const LocatedBlock& block = *jobs[job].block;
      *jobs[job].health =
          options_.check_block ? options_.check_block(block) : checkers[thread].Check(block);
      ++checked_;
    };
    os::RunInParallel(jobs.size(), checkers.size(), check, [this] { ShowProgress(); });
  }

  // The objects of a file that was deleted or rewritten during the check may be gone by right.
  // Wrong checksums are reported, because the data server may not have noticed them.
  void ConfirmFindings(Entry* entry) {
    const auto is_finding = [](const BlockHealth& one) { return !one.why.empty(); };
    if (std::none_of(entry->health.begin(), entry->health.end(), is_finding)) return;
    const Result<std::optional<FileStatus>> now = fs_->GetLocatedFileInfo(entry->path);
    if (!now.ok()) return;
    const LocatedBlocks current = now->value_or(FileStatus()).locations();
    for (int i = 0; i < entry->status.locations().blocks_size(); ++i) {
      const LocatedBlock& block = entry->status.locations().blocks(i);
      if (!is_finding(entry->health[i])) continue;
      if (i >= current.blocks_size() || FindObjectOf(current.blocks(i)) != FindObjectOf(block)) {
        entry->health[i] = {};
      } else if (entry->health[i].state == Health::kCorrupt) {
        (void)fs_->ReportBadBlock(block);
      }
    }
  }

  void Report(Entry* entry) {
    if (!entry->failure.empty()) return ReportUnchecked(entry->path, entry->failure);
    if (entry->status.filetype() == FileStatus::IS_DIR) {
      ++directories_;
      if (lists_files_) Print(entry->path, " <dir>");
      return;
    }
    ConfirmFindings(entry);
    const LocatedBlocks& file = entry->status.locations();
    const auto any = [entry](auto matches) {
      return std::any_of(entry->health.begin(), entry->health.end(),
                         [&](const BlockHealth& one) { return matches(one.state); });
    };
    ++files_;
    bytes_ += entry->status.length();
    blocks_ += file.blocks_size();
    open_files_ += file.underconstruction() ? 1 : 0;
    if (options_.open_files && file.underconstruction()) NoteFinding({entry->path, "open"});
    corrupt_files_ += any(IsBad) ? 1 : 0;
    if (lists_files_ ||
        (options_.open_files && file.underconstruction() && !options_.list_corrupt)) {
      const bool healthy = !any([](Health state) { return state != Health::kHealthy; });
      Print(entry->path, " ", entry->status.length(), " bytes, ", file.blocks_size(), " block(s)",
            file.underconstruction() ? ", OPENFORWRITE" : "", ":", healthy ? "  OK" : "");
    }
    for (int i = 0; i < file.blocks_size(); ++i) {
      if (lists_files_ && options_.blocks) PrintBlock(i, file, file.blocks(i));
      ReportBlock(entry->path, file.blocks(i), entry->health[i]);
    }
    // The masters need not know of any bytes in the first block yet.
    if (lists_files_ && options_.blocks && file.blocks().empty() && file.has_lastblock())
      PrintBlock(0, file, file.lastblock());
    if (incomplete_.contains(entry->status.fileid()) && !options_.list_corrupt) {
      ++incomplete_files_;
      NoteFinding({entry->path, "forced_recovery"});
      Print(entry->path, ": WARNING closed by a forced recovery; flushed bytes may be absent");
    }
  }

  void PrintBlock(int index, const LocatedBlocks& file, const LocatedBlock& block) {
    if (IsBeingWritten(file, block)) Print("Under Construction Block:");
    std::string servers;
    for (const DataServerInfo& server : block.locs()) {
      servers += Concat(servers.empty() ? "" : ", ", DataAddressOf(server).ToString());
    }
    Print(index, ". ", ShownBlock(block.b()), " len=", block.b().numbytes(),
          options_.locations ? Concat(" [", servers, "]") : "");
  }

  void ReportBlock(const std::string& path, const LocatedBlock& block, const BlockHealth& health) {
    if (health.state == Health::kHealthy) return;
    const std::string name = Concat("blk_", block.b().blockid());
    if (health.state == Health::kUnchecked)
      return ReportUnchecked(path, Concat(name, ": ", health.why));
    const bool missing = health.state == Health::kMissing;
    Corruption& corruption = missing ? missing_ : corrupt_;
    const KnownFault* const known = health.why.empty() ? FindMark(path, block) : nullptr;
    const uint64_t marked = known != nullptr ? known->stamp : 0;
    const std::vector<std::string> objects = ListObjects(block, marked);
    NoteFinding({path, missing ? "missing" : "corrupt", name, objects});
    ++corruption.blocks;
    corruption.bytes += block.b().numbytes();
    if (!options_.list_corrupt) {
      Print(path, missing ? ": MISSING" : ": CORRUPT", " block ", name, " of ",
            block.b().numbytes(), " B at offset ", block.offset(), ": ",
            DescribeFault(block, objects, health.why, marked));
    } else if (!options_.print(Concat(name, "\t", WithoutUnprintable(path)))) {
      cancelled_ = true;
    }
  }

  void ReportUnchecked(const std::string& path, const std::string& why) {
    ++unchecked_;
    NoteFinding({path, "unchecked", why});
    Print(path, ": could not be checked: ", why);
  }

  void PrintSummary(std::string_view status) {
    const auto row = [this](const char* key, std::string_view name, uint64_t count,
                            std::string_view unit = "") {
      if (options_.on_total) options_.on_total(key, count);
      Print(" ", PadRight(Concat(name, ":"), 28), count, unit);
    };
    Print("");
    Print("Status: ", status);
    row("bytes", "Total size", bytes_, " B");
    row("directories", "Total dirs", directories_);
    row("files", "Total files", files_);
    row("open_files", "Files being written", open_files_);
    row("blocks", "Total blocks", blocks_);
    row("blocks_without_object", "Blocks without an object", without_object_);
    if (active_) row("checked_blocks", "Blocks checked now", checked_);
    row("missing_blocks", "Missing blocks", missing_.blocks);
    row("corrupt_blocks", "Corrupt blocks", corrupt_.blocks);
    if (corrupt_files_ > 0) {
      row("corrupt_files", "CORRUPT FILES", corrupt_files_);
      row("missing_bytes", "MISSING SIZE", missing_.bytes, " B");
      row("corrupt_bytes", "CORRUPT SIZE", corrupt_.bytes, " B");
    }
    if (incomplete_files_ > 0)
      row("forced_recoveries", "Forced recoveries", incomplete_files_, " files");
    if (unchecked_ > 0) row("unchecked", "Could not be checked", unchecked_);
    if (options_.on_total) options_.on_total("includes_scrub", knows_faults_ ? 1 : 0);
    if (!options_.snapshots &&
        std::ranges::any_of(known_, [](const auto& one) { return one.first.second; }))
      Print(" Snapshots in this namespace have bad blocks: see -includeSnapshots.");
    if (!knows_faults_) Print(" Only superusers also see what the scrub has found.");
    Print("");
  }

  // `hdfs fsck` takes its exit code from the end of the last line.
  FsckResult Conclude(const std::string& path) {
    const uint64_t bad = missing_.blocks + corrupt_.blocks;
    const bool failed = bad == 0 && (unchecked_ > 0 || cancelled_ || !options_.incomplete.empty());
    const std::string_view status = bad > 0 ? "CORRUPT" : failed ? "FAILED" : "HEALTHY";
    if (!options_.list_corrupt) PrintSummary(status);
    if (!options_.incomplete.empty()) Print(options_.incomplete);
    if (failed) {
      Print("Fsck on path '", path, "' FAILED");
      return FsckResult::kFailed;
    }
    Print("The filesystem under path '", path, "' ",
          options_.list_corrupt ? Concat("has ", bad, " CORRUPT blocks") : Concat("is ", status));
    return bad > 0 ? FsckResult::kCorrupt : FsckResult::kHealthy;
  }

  FileSystem* const fs_;
  const FsckOptions& options_;
  bool active_;  // data servers are asked
  const bool lists_files_;
  bool knows_faults_ = true;
  std::atomic<bool> cancelled_ = false;

  // By block, and by whether only snapshots have the bad object.
  std::map<std::pair<uint64_t, bool>, KnownFault> known_;
  std::set<uint64_t> incomplete_;  // ids of files
  std::vector<Entry> batch_;
  size_t batch_size_ = 0;  // its entries and their blocks

  uint64_t directories_ = 0, files_ = 0, open_files_ = 0, bytes_ = 0, blocks_ = 0;
  uint64_t without_object_ = 0, corrupt_files_ = 0, incomplete_files_ = 0, unchecked_ = 0;
  Corruption missing_, corrupt_;
  std::atomic<uint64_t> checked_ = 0;
};

}  // namespace

FsckResult RunFsck(FileSystem* fs, const std::string& path, const FsckOptions& options) {
  return FsckRun(fs, options).Run(path);
}

}  // namespace jfs::client
