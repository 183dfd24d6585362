#include "cli/import/import_command.h"

#include <grp.h>
#include <pwd.h>
#include <signal.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "absl/strings/str_format.h"

#include "cli/admin/cluster_report.h"
#include "cli/common/complain.h"
#include "cli/common/target.h"
#include "cli/import/ack_log.h"
#include "cli/import/batch_channel.h"
#include "cli/import/content_import.h"
#include "cli/import/import_progress.h"
#include "cli/import/importer.h"
#include "cli/import/walker.h"
#include "core/base/concat.h"
#include "core/import/import_plan.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/socket.h"
#include "net/thread_monitor.h"

namespace jfs::cli {
namespace {

using net::EventLoop;

// Copies mostly wait for disks, also on small machines.
constexpr uint32_t kUsualCopies = 8;
constexpr uint32_t kUsualConnections = 4;

constexpr std::string_view kImport = "import";

// Set by the first SIGINT or SIGTERM. The import then ends in order, with its log and its summary.
// A second signal ends the process at once.
std::atomic<bool> interrupted = false;
void OnSignal(int) { interrupted.store(true, std::memory_order_relaxed); }
void CatchSignals() {
  struct sigaction action = {};
  action.sa_handler = &OnSignal;
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
}

// The names of users or groups. Each number is looked up once. A number without a name stands for
// itself.
class NameCache {
 public:
  explicit NameCache(std::optional<std::string> (*look_up)(uint32_t)) : look_up_(look_up) {}
  std::string operator()(uint32_t id) {
    const auto it = names_.find(id);
    if (it != names_.end()) return it->second;
    return names_[id] = look_up_(id).value_or(std::to_string(id));
  }

 private:
  std::optional<std::string> (*look_up_)(uint32_t);
  std::map<uint32_t, std::string> names_;
};

std::optional<std::string> UserOf(uint32_t uid) {
  const passwd* const entry = getpwuid(uid);
  return entry == nullptr ? std::nullopt : std::optional<std::string>(entry->pw_name);
}
std::optional<std::string> GroupOf(uint32_t gid) {
  const group* const entry = getgrgid(gid);
  return entry == nullptr ? std::nullopt : std::optional<std::string>(entry->gr_name);
}

// The entries that are not imported: on standard error, in the file of --skipped, and as counts by
// reason. Any thread may call it.
class MissingEntries {
 public:
  explicit MissingEntries(std::string source) : source_(std::move(source)) {}
  // Returns false if the file cannot be written.
  bool Open(const std::string& file) {
    list_.open(file, std::ios::trunc);
    return list_.good();
  }
  bool Close() {
    if (!list_.is_open()) return true;
    list_.close();
    return list_.good();
  }
  // HDFS cannot hold the entry.
  void Skip(const std::string& path, std::string_view reason) {
    const std::lock_guard lock(mutex_);
    ++reasons_[std::string(reason)];
    List(path, reason);
  }
  void Fail(const std::string& path, std::string_view reason) {
    const std::lock_guard lock(mutex_);
    List(path, reason);
    Complain(kImport, Concat(source_, "/", path, ": ", reason));
  }
  const std::map<std::string, uint64_t>& reasons() const { return reasons_; }

 private:
  void List(const std::string& path, std::string_view reason) {
    if (list_.is_open()) list_ << reason << '\t' << EscapePath(path) << '\n';
  }
  const std::string source_;
  std::mutex mutex_;
  std::ofstream list_;
  std::map<std::string, uint64_t> reasons_;
};

// Compares the counts of the namespace with what was imported. Returns false if they differ, or if
// this cannot be found out.
bool CompareCounts(client::FileSystem* fs, const std::string& path, uint64_t directories,
                   uint64_t files, uint64_t bytes, std::string_view imported) {
  const auto summary = fs->GetContentSummary(path);
  if (!summary.ok()) {
    Complain(kImport, Concat("the counts cannot be compared: ", summary.failure().message));
    return false;
  }
  std::cout << absl::StrFormat(
      "counts: %u directories, %u files, %u bytes in the namespace; %u, %u, %u %s: ",
      summary->directorycount(), summary->filecount(), summary->length(), directories, files, bytes,
      std::string(imported));
  const bool equal = summary->directorycount() == directories && summary->filecount() == files &&
                     summary->length() == bytes;
  std::cout << (equal ? "equal" : "DIFFERENT") << std::endl;
  return equal;
}

// Says what the masters answered, if only names were imported.
void PrintNames(const ImportLedger::Totals& totals, Micros begun, double seconds,
                uint64_t failovers) {
  const uint64_t entries = totals.directories + totals.files;
  std::cout << absl::StrFormat(
      "imported: %u directories, %u files, %u bytes in %.1f s, %.0f entries/s\n",
      totals.directories, totals.files, totals.bytes, seconds,
      seconds > 0 ? static_cast<double>(entries) / seconds : 0.0);
  std::cout << absl::StrFormat("operations: %u acknowledged, %u refused, %u without an answer\n",
                               totals.acknowledged, totals.refused, totals.unknown);
  std::cout << absl::StrFormat(
      "largest gap between acknowledgements: %u ms, ended %.1f s after the start; %u failover "
      "attempts\n",
      totals.largest_gap / kMillisecond,
      totals.largest_gap == 0 ? 0.0 : static_cast<double>(totals.largest_gap_end - begun) / kSecond,
      failovers);
}

void PrintContents(const ContentLedger::Totals& totals, uint64_t directories, double seconds) {
  constexpr double kMegabyte = 1e6;
  const double speed = static_cast<double>(totals.copied_bytes) / kMegabyte / seconds;
  std::cout << absl::StrFormat("copied: %u files, %u bytes in %.1f s, %.1f MB/s; %u directories\n",
                               totals.copied, totals.copied_bytes, seconds, speed, directories);
  std::cout << absl::StrFormat("there already: %u files, %u bytes\n", totals.there,
                               totals.there_bytes);
  std::cout << absl::StrFormat("failed: %u files\n", totals.failed);
}

// One run of the command, when the masters are found.
class ImportRun {
 public:
  ImportRun(const ServiceFlags& flags, const ImportCommandOptions& options, const Target& target,
            std::vector<net::HostPort> masters)
      : flags_(flags),
        options_(options),
        target_(target),
        masters_(std::move(masters)),
        parallel_(options.parallel != 0 ? options.parallel
                                        : (options.names_only ? kUsualConnections : kUsualCopies)),
        missing_(options.source) {}

  int Run() {
    if (!LookAtDestination() || !OpenLogs()) return 1;
    net::RaiseOpenFileLimit();  // the walk needs one descriptor for each level of the tree
    CatchSignals();
    const Micros begun = EventLoop::Now();
    ImportPlan plan = MakePlan();
    ImportLedger ledger(log_.get());
    ContentLedger contents(
        [&](const std::string& path, const std::string& problem) { missing_.Fail(path, problem); });
    const absl::Status walked = Import(&plan, &ledger, &contents);
    const double seconds = static_cast<double>(EventLoop::Now() - begun) / kSecond;
    if (!walked.ok()) Complain(kImport, ToStd(walked.message()));
    const bool closed = CloseLogs();
    return Summarize(plan.counts(), ledger.totals(), contents.totals(), begun, seconds) &&
                   walked.ok() && closed
               ? 0
               : 1;
  }

 private:
  // Prints why the import cannot begin.
  bool LookAtDestination() {
    const auto before = fs_.GetFileInfo(target_.path);
    if (!before.ok()) {
      Complain(kImport, before.failure().message);
      return false;
    }
    existed_ = before->has_value();
    if (existed_ && (*before)->filetype() != client::FileStatus::IS_DIR) {
      Complain(kImport, Concat("`", target_.shown, "': Is not a directory"));
      return false;
    }
    if (options_.names_only) return true;
    const Result<ClusterReport> report = GetClusterReport(&client_);
    if (!report.ok()) {
      Complain(kImport, report.failure().message);
      return false;
    }
    if (CountLive(*report) > 0) return true;
    Complain(kImport,
             "no data server is alive, so contents cannot be copied. Start one (nameraft data "
             "run), or give "
             "--names-only to import everything but the contents");
    return false;
  }

  bool OpenLogs() {
    if (!options_.log.empty()) {
      auto created = AckLogWriter::Create(
          options_.log, Concat("import of ", EscapePath(options_.source), " to ",
                               EscapePath(target_.path), " as ", UserName(flags_)));
      if (!created.ok()) {
        Complain(kImport, ToStd(created.status().message()));
        return false;
      }
      log_ = *std::move(created);
    }
    if (options_.skipped.empty() || missing_.Open(options_.skipped)) return true;
    Complain(kImport, Concat(options_.skipped, ": cannot be written"));
    return false;
  }
  bool CloseLogs() {
    bool fine = true;
    if (log_ != nullptr) {
      if (const absl::Status synced = log_->Sync(); !synced.ok()) {
        Complain(kImport, ToStd(synced.message()));
        fine = false;
      }
    }
    if (!missing_.Close()) {
      Complain(kImport, Concat(options_.skipped, ": cannot be written"));
      fine = false;
    }
    return fine;
  }

  ImportPlan MakePlan() {
    return ImportPlan(
        {.destination = target_.path,
         .keep_owner = options_.keep_owner,
         .replication = options_.replication,
         .block_size = options_.block_size,
         .user_name = [this](uint32_t id) { return users_(id); },
         .group_name = [this](uint32_t id) { return groups_(id); },
         .copies_contents = !options_.names_only,
         .interrupted = [] { return interrupted.load(std::memory_order_relaxed); }},
        size_t{parallel_} * options_.in_flight * options_.batch,
        [this](const std::string& path, std::string_view reason, bool is_skip) {
          is_skip ? missing_.Skip(path, reason) : missing_.Fail(path, reason);
        },
        net::NewThreadMonitor());
  }

  // Walks, and has the rest done by other threads. Returns the status of the walk.
  absl::Status Import(ImportPlan* plan, ImportLedger* ledger, ContentLedger* contents) {
    std::atomic<uint64_t> sent_bytes = 0;
    const ContentCopyOptions copying = {.overwrite = options_.overwrite,
                                        .new_tree = !existed_,
                                        .interrupted = &interrupted,
                                        .copied_bytes = &sent_bytes};
    const WalkOptions walk = {.one_file_system = options_.one_file_system};
    std::optional<ImportProgress> progress;
    if (!options_.quiet && options_.names_only) {
      progress.emplace(options_.source, walk, ImportProgress::Measure::kEntries, [ledger] {
        const ImportLedger::Totals totals = ledger->totals();
        return ImportProgress::Amounts{totals.directories + totals.files, totals.bytes};
      });
    } else if (!options_.quiet) {
      progress.emplace(options_.source, walk, ImportProgress::Measure::kBytes,
                       [ledger, contents, &sent_bytes] {
                         const ContentLedger::Totals totals = contents->totals();
                         return ImportProgress::Amounts{
                             ledger->totals().directories + totals.copied + totals.there,
                             sent_bytes + totals.there_bytes};
                       });
    }
    // Directories alone need only one connection.
    const uint32_t connections = options_.names_only ? parallel_ : 1;
    std::vector<std::thread> threads;
    for (uint32_t i = 0; i < connections; ++i) {
      channels_.push_back(std::make_unique<IpcBatchChannel>(ClientOptions(flags_, masters_)));
      threads.emplace_back([this, plan, ledger, channel = channels_.back().get()] {
        SendPlanned({.batch = options_.batch, .in_flight = options_.in_flight}, channel, plan,
                    ledger, interrupted);
      });
    }
    for (uint32_t i = 0; i < parallel_ && !options_.names_only; ++i) {
      threads.emplace_back([this, plan, contents, &copying] {
        rpc::IpcClient client(ClientOptions(flags_, masters_));
        client::IpcChannel calls(&client);
        client::FileSystem fs(&calls);
        IpcBatchChannel batches(ClientOptions(flags_, masters_));
        ContentCopier copier(copying, &fs, &batches);
        CopyPlanned(options_.source, &copier, plan, contents);
      });
    }
    const absl::Status walked = Walk(options_.source, walk, plan);
    plan->WalkEnded();
    for (std::thread& thread : threads) thread.join();
    return walked;
  }

  // Prints what was done. Returns true if everything is there.
  bool Summarize(const importer::WalkCounts& counts, const ImportLedger::Totals& names,
                 const ContentLedger::Totals& contents, Micros begun, double seconds) {
    uint64_t failovers = 0;
    for (const auto& channel : channels_) failovers += channel->failovers();
    if (options_.names_only) {
      PrintNames(names, begun, seconds, failovers);
    } else {
      PrintContents(contents, names.directories, seconds);
    }
    std::cout << absl::StrFormat(
        "skipped: %u entries that HDFS cannot hold, %u that could not be read\n", counts.skipped,
        counts.unreadable);
    for (const auto& [reason, count] : missing_.reasons()) {
      std::cout << "  " << count << " " << reason << '\n';
    }
    if (names.refused > 0) Complain(kImport, Concat("first refusal: ", names.first_refusal));
    const std::string trouble =
        contents.trouble.empty() ? std::string(names.trouble.message()) : contents.trouble;
    if (!trouble.empty() && !interrupted) Complain(kImport, Concat("given up: ", trouble));
    const bool ended = trouble.empty() && !interrupted;
    if (!ended) ExplainHowToGoOn();
    bool fine = ended && names.refused == 0 && names.unknown == 0 && contents.failed == 0 &&
                counts.unreadable == 0;
    if (existed_) {
      std::cout << "counts: not compared, because " << target_.shown << " existed before\n";
    } else if (names.directories > 0 && ended) {
      fine =
          (options_.names_only ? CompareCounts(&fs_, target_.path, names.directories, names.files,
                                               names.bytes, "acknowledged")
                               : CompareCounts(&fs_, target_.path, names.directories,
                                               contents.copied, contents.copied_bytes, "copied")) &&
          fine;
    }
    std::cout.flush();
    return fine;
  }

  void ExplainHowToGoOn() const {
    const std::string_view why = interrupted ? "interrupted. " : "";
    Complain(kImport, options_.names_only
                          ? Concat(why, "What was acknowledged stays")
                          : Concat(why, "What is copied stays. The same command goes on there"));
  }

  const ServiceFlags& flags_;
  const ImportCommandOptions& options_;
  const Target& target_;
  const std::vector<net::HostPort> masters_;
  const uint32_t parallel_;
  rpc::IpcClient client_{ClientOptions(flags_, masters_)};
  client::IpcChannel channel_{&client_};
  client::FileSystem fs_{&channel_};
  bool existed_ = false;
  std::unique_ptr<AckLogWriter> log_;
  MissingEntries missing_;
  NameCache users_{&UserOf}, groups_{&GroupOf};
  std::vector<std::unique_ptr<IpcBatchChannel>> channels_;
};

}  // namespace

int ImportTree(const ServiceFlags& flags, const ImportCommandOptions& options) {
  if (!options.names_only && !options.log.empty()) {
    return Fail(kImport, "--log needs --names-only: it is about names, not about contents",
                kUsageError);
  }
  const absl::StatusOr<Service> service = FindService(flags);
  const absl::StatusOr<Target> target = ParseTarget(options.destination, UserName(flags));
  if (!service.ok() || !target.ok()) {
    return Fail(kImport, (service.ok() ? target.status() : service.status()), kUsageError);
  }
  const absl::StatusOr<std::vector<net::HostPort>> masters = MastersOf(*service, *target);
  if (!masters.ok()) return Fail(kImport, masters.status(), kUsageError);
  return ImportRun(flags, options, *target, *masters).Run();
}

}  // namespace jfs::cli
