#include "sim/operator_tier/promises.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/blocks/object_format.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Returns the start and end of the part of a block that an object has.
std::optional<std::pair<size_t, size_t>> FindPart(std::string_view block, std::string_view object) {
  const std::optional<blocks::Footer> footer = blocks::DecodeFooter(
      object.substr(object.size() - std::min(object.size(), blocks::kFooterBytes)));
  if (!footer.has_value() || footer->prefix.bytes > block.size()) return std::nullopt;
  const size_t start = footer->prefix.bytes;
  const size_t end =
      std::ranges::mismatch(block.substr(start), object.substr(0, footer->bytes)).in1 -
      block.begin();
  if (end == start || Crc32c(block.substr(0, start)) != footer->prefix.crc32c) return std::nullopt;
  return std::pair(start, end);
}

}  // namespace

Promises::Promises(const World* world, BlockStore* store, const FileRecords* live)
    : world_(world), store_(store), live_(live) {
  store->WatchDeletions([this](const std::string& object) { Check(&object); });
}

void Promises::Watch(Rack* rack) {
  rack_ = rack;
  rack->WatchRemovals([this](const DataServer& server, ns::BlockId, const std::string& replica) {
    CheckRemoval(server, replica, *live_);
    for (const WayBack& way : ways_) {
      if (!way.backup.has_value() && world_->now() < way.until)
        CheckRemoval(server, replica, way.files);
    }
  });
}

// Each server of a pipeline must keep its own copy, since the others may yet be lost.
void Promises::CheckRemoval(const DataServer& server, const std::string& replica,
                            const FileRecords& files) const {
  constexpr size_t kTailBytes = 16;
  for (const auto& [path, file] : files) {
    const Staging& staging = file.staging;
    if (file.synced.size() < file.Stored().size() + kTailBytes || staging.given_up ||
        std::ranges::count(staging.servers, &server) == 0 || server.LostDataSince(staging.since))
      continue;
    const std::string tail = file.synced.substr(file.synced.size() - kTailBytes);
    if (replica.find(tail) == std::string::npos || server.Has(tail) ||
        CountStored(file.synced) == file.synced.size())
      continue;
    Violate("promise",
            Concat(server.id(), " removes synced bytes of ", path, " that are not stored"));
  }
}

void Promises::ForgetMoments() {
  std::erase_if(ways_, [](const WayBack& one) { return !one.backup.has_value(); });
}

size_t Promises::CountStored(const std::string& bytes) const {
  std::set<std::pair<size_t, size_t>> ranges;
  for (const auto& [name, object] : store_->objects()) {
    if (const auto part = FindPart(bytes, object)) ranges.insert(*part);
  }
  // Whether the masters keep these shows when a file is read.
  for (const auto& [id, offered] : store_->offered()) {
    if (const auto part = FindPart(bytes, offered.contents)) ranges.insert(*part);
  }
  size_t stored = 0;
  for (const auto& [start, end] : ranges) {
    if (start <= stored) stored = std::max(stored, end);
  }
  return stored;
}

bool Promises::IsStoredOrStaged(const std::string& bytes) const {
  const size_t stored = CountStored(bytes);
  if (stored == bytes.size()) return true;
  // After a power cut, the last chunks may be in a journal.
  for (size_t at = stored - stored % blocks::kChunkBytes; at < bytes.size();
       at += blocks::kChunkBytes) {
    if (!rack_->Has(bytes.substr(at, blocks::kChunkBytes), /*anywhere=*/true)) return false;
  }
  return true;
}

void Promises::CheckQuarantined(const std::string& path, const FileRecord& file) {
  // After a power cut, the last chunk may be in a journal.
  const std::string last_chunk =
      file.synced.substr((file.synced.size() - 1) / blocks::kChunkBytes * blocks::kChunkBytes);
  for (const DataServer* const server : file.staging.servers) {
    if (!server->LostDataSince(file.staging.since) && !server->Has(last_chunk))
      Violate("lost-and-found", Concat("a late server has dropped synced bytes of ", path));
  }
}

void Promises::Check(const std::string* deleted) const {
  for (const auto& [path, file] : *live_) {
    if (going_back_ || deleted == nullptr || !FindPart(file.Stored(), *deleted)) continue;
    if (CountStored(file.Stored()) < file.Stored().size())
      Violate("promise", "a deletion takes bytes of " + path);
  }
  for (const WayBack& way : ways_) {
    if (world_->now() >= way.until) continue;
    for (const auto& [path, file] : way.files) {
      const std::string stored = file.Stored(), owed = way.backup ? stored : file.Owed();
      if (deleted != nullptr && !FindPart(owed, *deleted)) continue;
      if (owed == stored ? CountStored(owed) == owed.size() : IsStoredOrStaged(owed)) continue;
      Violate("promise", Concat(way.backup ? "a backup" : "a retained moment", " has lost the ",
                                file.open() ? "open" : "closed", " file ", path));
    }
  }
}

}  // namespace jfs::sim
