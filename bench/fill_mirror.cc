#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>
#include <semaphore>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"

#include "CLI/CLI.hpp"
#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/kv/memory_store.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ns/api/codec.h"
#include "core/ns/namespace.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "storage/tablestore/client.h"

// Writes the sealed mirror of a large tree into an empty instance of Tablestore, for
// bench/recovery. Masters would need hours for a hundred million files. This program takes the rows
// from the same namespace code, and sends them in the order of the data table.
// Exit codes: 0 for success, 1 if it failed, 2 for wrong options.
namespace jfs::bench {
namespace {

constexpr WallMillis kTime(1'700'000'000'000);
constexpr ots::CallOptions kLongCall = {.deadline = 300 * kSecond};

struct Arguments {
  tablestore::ClientOptions tablestore;
  std::string secret_file, scratch;
  uint64_t directories = 0, files = 0;
};

// Sorts more rows than fit into memory, by the hash that orders the data table.
class RowSorter {
 public:
  static constexpr size_t kParts = 256;
  struct Row {
    int64_t hash;
    std::string_view key, value;
  };

  explicit RowSorter(std::string directory) : directory_(std::move(directory)) {
    for (size_t part = 0; part < kParts; ++part) files_.emplace_back(PathOf(part));
  }

  void Add(std::string_view key, std::string_view value) {
    bytes_.clear();
    Encoder(&bytes_).Bytes(key);
    Encoder(&bytes_).Bytes(value);
    // The hash has a sign.
    files_[(Hash64(key) >> 56) ^ 0x80] << bytes_;
  }

  // Returns the sorted rows of one part. They are valid until the next call.
  absl::StatusOr<std::vector<Row>> Take(size_t part) {
    const std::string path = PathOf(part);
    bytes_.resize(static_cast<size_t>(std::max<std::streamoff>(files_[part].tellp(), 0)));
    files_[part].close();
    if (files_[part].fail() ||
        !std::ifstream(path).read(bytes_.data(), static_cast<std::streamsize>(bytes_.size()))) {
      return absl::UnavailableError(Concat("cannot use ", path, ". Is there room on its disk?"));
    }
    std::filesystem::remove(path);
    std::vector<Row> rows;
    for (Decoder in(bytes_); !in.Done();) {
      const std::string_view key = in.Bytes();
      rows.push_back({static_cast<int64_t>(Hash64(key)), key, in.Bytes()});
      CHECK(in.ok()) << path << " has changed";
    }
    std::sort(rows.begin(), rows.end(), [](const Row& a, const Row& b) { return a.hash < b.hash; });
    return rows;
  }

 private:
  std::string PathOf(size_t part) const { return Concat(directory_, "/rows-", part); }

  const std::string directory_;
  std::vector<std::ofstream> files_;
  std::string bytes_;
};

// Makes the tree that `tree_load import --root /tree` makes. Only directories stay in memory.
class TreeMaker {
 public:
  explicit TreeMaker(RowSorter* rows) : rows_(rows) {}

  // Returns the fence for these rows.
  mirror::Fence Make(uint64_t directories, uint64_t files) {
    const auto directory_of = [](uint64_t number) {
      return absl::StrFormat("/tree/d-%05d", number);
    };
    Add(ns::CreateNamespace{"test"});
    for (uint64_t i = 0; i < directories; ++i) Add(ns::Mkdirs{directory_of(i)});
    Apply();
    // No later command looks for a file again, so the store does not need their rows.
    makes_files_ = true;
    const uint64_t share = (files + directories - 1) / directories;
    for (uint64_t i = 0; i < files; ++i) {
      Add(ns::ImportFile{
          .path = absl::StrFormat("%s/part-%05d", directory_of(i / share), i % share),
          .mtime = kTime,
          .atime = kTime});
    }
    Apply();
    for (const auto& [key, value] : store_.contents()) {
      if (ns::IsMirrored(key)) rows_->Add(key, value);
    }
    const ns::Namespace::Totals totals = namespace_->totals(1);
    mirror::Fence fence;
    fence.state = mirror::FenceState::kSealed;
    fence.cluster = "0000000000000001";
    fence.term = 1;
    fence.last = fence.checkpoint = namespace_->position().sequence();
    fence.carried = {.wall = kTime,
                     .next_namespace = 2,
                     .directories = totals.directories,
                     .files = totals.files,
                     .bytes = totals.bytes};
    return fence;
  }

 private:
  void Add(ns::Operation operation) {
    entry_.commands.push_back({1, {"root", {"supergroup"}, true, ""}, {}, std::move(operation)});
    if (entry_.commands.size() == 256) Apply();
  }

  void Apply() {
    if (entry_.commands.empty()) return;
    std::vector<ns::Reply> replies;
    changes_.Clear();
    const absl::Status applied =
        namespace_->Apply(store_, ++index_, ns::EncodeCommandBatch(entry_), &changes_, &replies);
    CHECK(applied.ok()) << applied;
    for (const ns::Reply& reply : replies) CHECK(reply.code == ns::Code::kOk);
    entry_.commands.clear();
    for (const kv::WriteBatch::Change& change : changes_.history()) {
      const auto kind = static_cast<ns::Prefix>(change.key[0]);
      if (makes_files_ && kind == ns::Prefix::kEntry) {
        rows_->Add(change.key, *change.value);
      } else if (kind != ns::Prefix::kFilePlace) {
        store_.Exchange(change);
      }
    }
  }

  RowSorter* const rows_;
  kv::MemoryStore store_;
  const std::unique_ptr<ns::Namespace> namespace_ = *ns::Namespace::Open(store_, PlantedBugs());
  ns::CommandBatch entry_{.wall = kTime};
  kv::WriteBatch changes_;
  uint64_t index_ = 0;
  bool makes_files_ = false;
};

absl::Status Ask(tablestore::Client* tablestore, ots::Request request) {
  const ots::Outcome outcome = tablestore->CallAndWait(std::move(request), kLongCall);
  if (outcome.kind == ots::Outcome::Kind::kDone) return absl::OkStatus();
  return absl::UnavailableError(Concat("Tablestore: ", ots::FormatOutcome(outcome)));
}

bool AreAllWritten(const ots::Outcome& outcome) {
  if (outcome.kind != ots::Outcome::Kind::kDone) return false;
  const auto tables = ots::ReadBatchWriteRow(outcome.body);
  return tables.ok() && tables->size() == 1 &&
         std::none_of(tables->front().begin(), tables->front().end(),
                      [](const ots::RowResult& row) { return row.has_value(); });
}

absl::Status SendRows(tablestore::Client* tablestore, std::span<const RowSorter::Row> rows,
                      uint64_t position) {
  constexpr int kCallsAtOnce = 4;
  // The last callback may still use these when the function returns.
  const auto free = std::make_shared<std::counting_semaphore<>>(kCallsAtOnce);
  const auto failed = std::make_shared<std::atomic<bool>>(false);
  while (!rows.empty() && !*failed) {
    ots::TableChanges batch{.table = std::string(mirror::kDataTable)};
    for (; !rows.empty() && batch.rows.size() < ots::kMaxBatchWriteRows; rows = rows.subspan(1)) {
      batch.rows.push_back(
          mirror::TableChange({std::string(rows[0].key), std::string(rows[0].value), position}));
      batch.rows.back().condition = {};  // the table is new
    }
    free->acquire();
    tablestore->Call(ots::BatchWriteRow(std::span(&batch, 1)), kLongCall,
                     [free, failed](const ots::Outcome& outcome) {
                       if (!AreAllWritten(outcome)) *failed = true;
                       free->release();
                     });
  }
  for (int call = 0; call < kCallsAtOnce; ++call) free->acquire();
  return *failed ? absl::UnavailableError("Tablestore did not take all rows") : absl::OkStatus();
}

absl::Status FillMirror(Arguments in) {
  std::ifstream(in.secret_file) >> in.tablestore.credentials.fixed.secret;
  JFS_ASSIGN_OR_RETURN(const auto tablestore, tablestore::Client::Create(in.tablestore));
  // This fails if the instance has a mirror already.
  for (const ots::TableDefinition& table : mirror::TableDefinitions()) {
    JFS_RETURN_IF_ERROR(Ask(tablestore.get(), ots::CreateTable(table)));
  }
  std::fputs("fill_mirror: makes the rows\n", stderr);
  RowSorter sorter(in.scratch);
  const mirror::Fence fence = TreeMaker(&sorter).Make(in.directories, in.files);
  for (size_t part = 0; part < RowSorter::kParts; ++part) {
    if (part % 64 == 0) {
      std::fprintf(stderr, "fill_mirror: has sent %zu %%\n", part * 100 / RowSorter::kParts);
    }
    JFS_ASSIGN_OR_RETURN(const std::vector<RowSorter::Row> rows, sorter.Take(part));
    JFS_RETURN_IF_ERROR(
        SendRows(tablestore.get(), rows, mirror::PositionOf(fence.lineage, fence.last)));
  }
  return Ask(tablestore.get(), ots::WriteRow(mirror::kJournalTable, mirror::CreateFence(fence)));
}

int Run(int argc, char** argv) {
  Arguments in;
  CLI::App app("Writes the sealed mirror of a large tree into an empty instance of Tablestore.");
  app.add_option("--endpoint", in.tablestore.endpoint, "http://HOST:PORT")->required();
  app.add_option("--instance", in.tablestore.instance)->required();
  app.add_option("--access-key", in.tablestore.credentials.fixed.access_key_id)->required();
  app.add_option("--secret-file", in.secret_file)->required()->check(CLI::ExistingFile);
  app.add_option("--scratch", in.scratch, "needs 80 bytes for each file")
      ->required()
      ->check(CLI::ExistingDirectory);
  app.add_option("--directories", in.directories)->required()->check(CLI::Range(1, 1'000'000));
  app.add_option("--files", in.files)->required()->check(CLI::Range(1, 1'000'000'000));
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 2;
  }
  const absl::Status filled = FillMirror(std::move(in));
  if (!filled.ok()) std::fputs(Concat("fill_mirror: ", MessageOf(filled), "\n").c_str(), stderr);
  return filled.ok() ? 0 : 1;
}

}  // namespace
}  // namespace jfs::bench

int main(int argc, char** argv) { return jfs::bench::Run(argc, argv); }
