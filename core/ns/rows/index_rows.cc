#include "core/ns/rows/index_rows.h"

#include <utility>

#include "core/base/archive.h"
#include "core/base/codec.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kSummaryVersion = 1;

std::string IndexKey(IndexPrefix prefix, InodeId id) {
  std::string key(1, static_cast<char>(prefix));
  Encoder(&key).U64(id);
  return key;
}

}  // namespace

RecursiveTotals& RecursiveTotals::operator+=(const RecursiveTotals& other) {
  directories += other.directories;
  files += other.files;
  bytes += other.bytes;
  space += other.space;
  restricted += other.restricted;
  snapshots.Add(other.snapshots);
  return *this;
}

RecursiveTotals& RecursiveTotals::operator-=(const RecursiveTotals& other) {
  directories -= other.directories;
  files -= other.files;
  bytes -= other.bytes;
  space -= other.space;
  restricted -= other.restricted;
  snapshots.Add(other.snapshots, -1);
  return *this;
}

RecursiveTotals OwnTotals(const DirectCounts& counts, uint16_t mode,
                          const DirectoryFeatures& features) {
  const bool access_acl = !features.acl.empty() && features.acl.front().scope == AclScope::kAccess;
  return {1,
          counts.files,
          counts.bytes,
          counts.space,
          (mode & 0555) != 0555 || access_acl,
          features.snapshots};
}

std::string TotalsKey(InodeId directory) { return IndexKey(IndexPrefix::kTotals, directory); }

std::string EncodeTotals(const RecursiveTotals& below) {
  std::string value;
  Encoder out(&value);
  for (const uint64_t number :
       {below.directories, below.files, below.bytes, below.space, below.restricted}) {
    out.Varint(number);
  }
  if (below.snapshots != SnapshotCounts()) OutArchive{&out}(below.snapshots);
  return value;
}

absl::StatusOr<RecursiveTotals> ReadTotalsBelow(const kv::View& view, InodeId directory) {
  const std::string key = TotalsKey(directory);
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadRow(view, key));
  if (!value.has_value()) return RecursiveTotals{};
  Decoder in(*value);
  RecursiveTotals below{in.Varint(), in.Varint(), in.Varint(), in.Varint(), in.Varint()};
  if (!in.rest().empty()) InArchive{&in}(below.snapshots);
  if (!in.Done()) return CorruptRow(key);
  return below;
}

void WriteTotalsBelow(InodeId directory, const RecursiveTotals& below, kv::WriteBatch* batch) {
  if (below == RecursiveTotals{}) return batch->Delete(TotalsKey(directory));
  batch->Put(TotalsKey(directory), EncodeTotals(below));
}

std::string SubdirectoryKey(InodeId parent, std::string_view name, InodeId id) {
  std::string key = IndexKey(IndexPrefix::kSubdirectory, parent);
  key.reserve(key.size() + name.size() + 2 + sizeof(id));
  for (const char byte : name) {
    key.push_back(static_cast<char>(~byte));
    if (byte == '\0') key.push_back('\0');  // so that it sorts before the terminator
  }
  key.append("\xff\xff");
  // While a mirror is loaded, two directories may have the same parent and name.
  Encoder(&key).U64(id);
  return key;
}

absl::StatusOr<std::vector<std::pair<InodeId, std::string>>> ReadSubdirectories(
    const kv::View& view, InodeId parent, std::string_view before, size_t limit) {
  const std::string all = IndexKey(IndexPrefix::kSubdirectory, parent);
  const auto at =
      view.Scan(before.empty() ? all : SubdirectoryKey(parent, before, UINT64_MAX), EndOf(all));
  std::vector<std::pair<InodeId, std::string>> children;
  for (; at->Valid() && children.size() < limit; at->Next()) {
    const std::string_view key = at->key();
    std::string name;
    for (size_t i = all.size(); i + 2 + sizeof(InodeId) < key.size(); ++i) {
      name.push_back(static_cast<char>(~key[i]));
      if (name.back() == '\0') ++i;
    }
    const InodeId id = Decoder(key.substr(key.size() - sizeof(InodeId))).U64();
    // Such a name would not move the caller's cursor past this row.
    if (name.empty() || SubdirectoryKey(parent, name, id) != key) return CorruptRow(key);
    children.emplace_back(id, std::move(name));
  }
  JFS_RETURN_IF_ERROR(at->status());
  return children;
}

std::optional<IndexSummary> DecodeSummary(std::string_view value) {
  Decoder in(value);
  if (in.U8() != kSummaryVersion) return std::nullopt;
  IndexSummary summary{in.U64(), {in.Varint(), in.Varint(), in.Varint()}};
  while (!in.rest().empty()) summary.detached.insert(in.Varint());
  if (!in.Done()) return std::nullopt;
  return summary;
}

void WriteHashAndSummary(const IndexSummary& summary, kv::WriteBatch* batch) {
  std::string value;
  Encoder out(&value);
  out.U8(kSummaryVersion);
  out.U64(summary.state_hash);
  batch->Put(MetaKey(MetaRow::kStateHash), std::string_view(value).substr(1));
  out.Varint(summary.retries.rows);
  out.Varint(summary.retries.bytes);
  out.Varint(summary.retries.from_index);
  for (const InodeId id : summary.detached) out.Varint(id);
  batch->Put(kSummaryKey, value);
}

absl::StatusOr<uint64_t> ReadStateHash(const kv::View& view) {
  const std::string key = MetaKey(MetaRow::kStateHash);
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadRow(view, key));
  if (!value.has_value()) return uint64_t{0};
  Decoder in(*value);
  const uint64_t hash = in.U64();
  if (!in.Done()) return CorruptRow(key);
  return hash;
}

absl::StatusOr<std::optional<IndexSummary>> ReadSummary(const kv::View& view) {
  JFS_ASSIGN_OR_RETURN(const uint64_t hash, ReadStateHash(view));
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadRow(view, kSummaryKey));
  std::optional<IndexSummary> summary = value.has_value() ? DecodeSummary(*value) : IndexSummary();
  if (summary.has_value() && summary->state_hash != hash) summary.reset();
  return summary;
}

absl::StatusOr<IndexSummary> RequireSummary(const kv::View& view) {
  JFS_ASSIGN_OR_RETURN(std::optional<IndexSummary> summary, ReadSummary(view));
  if (!summary.has_value()) return absl::FailedPreconditionError("the state's indexes are stale");
  return *std::move(summary);
}

}  // namespace jfs::ns
