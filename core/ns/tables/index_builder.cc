#include "core/ns/tables/index_builder.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/base/status_macros.h"
#include "core/kv/overlay.h"
#include "core/ns/rows/call_index.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tables/tree_indexer.h"

namespace jfs::ns {
namespace {

constexpr size_t kRowsPerSlice = 4096;

using Slice = std::vector<CopiedRow>;
using SliceHandler =
    absl::FunctionRef<absl::Status(const Slice&, const kv::View&, kv::WriteBatch*)>;

// Passes the rows of [lower, upper) to `handle` in slices, and writes one batch for each.
absl::Status ForEachSlice(kv::StateStore* store, std::string lower, const std::string& upper,
                          SliceHandler handle) {
  while (true) {
    JFS_ASSIGN_OR_RETURN(const Slice slice, CopyRows(*store, lower, upper, kRowsPerSlice));
    if (slice.empty()) return absl::OkStatus();
    kv::WriteBatch batch;
    JFS_RETURN_IF_ERROR(handle(slice, kv::Overlay(store, &batch), &batch));
    JFS_RETURN_IF_ERROR(store->Write(batch));
    lower = slice.back().key + '\0';
  }
}

absl::Status ForEachSlice(kv::StateStore* store, Prefix prefix, SliceHandler handle) {
  return ForEachSlice(store, PrefixOf(prefix), EndOf(PrefixOf(prefix)), handle);
}

absl::Status RemoveRows(const Slice& slice, const kv::View&, kv::WriteBatch* batch) {
  for (const auto& [key, value] : slice) batch->Delete(key);
  return absl::OkStatus();
}

}  // namespace

absl::Status EnsureIndexes(kv::StateStore* store,
                           const std::function<absl::Status(uint64_t directories)>& progress) {
  JFS_RETURN_IF_ERROR(CheckSchema(*store));
  JFS_ASSIGN_OR_RETURN(const std::optional<IndexSummary> current, ReadSummary(*store));
  if (current.has_value()) return absl::OkStatus();
  uint64_t directories = 0;
  if (progress) JFS_RETURN_IF_ERROR(progress(directories));
  JFS_RETURN_IF_ERROR(ForEachSlice(store, "A", EndOf("Z"), RemoveRows));

  IndexSummary summary;
  const auto add_directories = [&](const Slice& slice, const kv::View& view,
                                   kv::WriteBatch* batch) {
    InodeId first = 0;
    if (!ParseInodeKey(slice[0].key, Prefix::kDirectory, &first)) {
      return CorruptRow(slice[0].key);
    }
    TreeIndexer indexer(&view, batch, &summary.detached, first);
    for (const auto& [key, value] : slice) JFS_RETURN_IF_ERROR(indexer.BeforeWrite(key, value));
    if (progress) JFS_RETURN_IF_ERROR(progress(directories += slice.size()));
    return indexer.Finish();
  };
  JFS_RETURN_IF_ERROR(ForEachSlice(store, Prefix::kDirectory, add_directories));

  CallIndex calls;
  const auto add_calls = [&](const Slice& slice, const kv::View& view,
                             kv::WriteBatch* batch) -> absl::Status {
    for (const auto& [key, value] : slice) {
      JFS_ASSIGN_OR_RETURN(const CallIndex::Row row, CallIndex::Parse(key, value));
      JFS_RETURN_IF_ERROR(calls.Add(view, row, batch));
    }
    return absl::OkStatus();
  };
  JFS_RETURN_IF_ERROR(ForEachSlice(store, Prefix::kRetry, add_calls));

  summary.retries = calls.totals();
  JFS_ASSIGN_OR_RETURN(summary.state_hash, ReadStateHash(*store));
  kv::WriteBatch batch;
  WriteHashAndSummary(summary, &batch);
  return store->Write(batch);
}

}  // namespace jfs::ns
