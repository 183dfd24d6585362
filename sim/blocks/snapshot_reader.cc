#include "sim/blocks/snapshot_reader.h"

#include <cstdint>
#include <map>

#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/pipeline/file_prefetcher.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// *seen is the last block as it was first read.
void ReadSnapshotFile(Site* site, Dice* dice, ContentOracle::Tick start, const std::string& path,
                      std::string* seen) {
  const auto answer =
      site->masters->Ask([&](auto&) { return MasterGroup::Plan(ns::GetBlockLocations{path}); });
  const auto locations = MasterGroup::ValueOf<ns::BlockLocations>(answer);
  if (!locations.ok()) return;
  const auto last =
      blocks::LocateFile(*answer->manager, 1, *locations, answer->reply.server, {}).last;
  if (!last.has_value() || last->servers.empty()) return;
  DataServer* const server =
      site->servers.at(last->servers[dice->Between(0, last->servers.size() - 1)]->id);
  Sleep(dice->Between(0, dice->Percent(20) ? 2 * kSecond : kMillisecond));
  const auto read = server->Serve(
      [last](const blocks::Context& context) { return ReadLocated(context, *last); }, 5 * kSecond);
  if (absl::IsOutOfRange(read.status()) ||
      (absl::IsNotFound(read.status()) && last->token.object.exists()))
    Violate("reader", path + ": " + MessageOf(read.status()));
  if (!read.ok()) return;
  if (locations->captured) site->probes->Hit(Probe::kCapturesRead);
  site->oracle->CheckBytes(last->block.id, *read, start);
  if (seen->empty()) *seen = *read;
  if (*seen != *read) Violate("reader", path + " has changed");
}

}  // namespace

absl::StatusOr<std::string> ReadLocated(const blocks::Context& context,
                                        const blocks::LocatedBlock& located,
                                        std::string_view scanner) {
  const ns::Block& block = located.block;
  const blocks::BlockToken token =
      blocks::DecodeBlockToken(blocks::EncodeBlockToken(located.token)).value();
  JFS_ASSIGN_OR_RETURN(
      blocks::BlockReader reader,
      blocks::BlockReader::Open(context, token, block.id, block.generation_stamp, block.bytes));
  if (reader.bytes() < block.bytes) return absl::OutOfRangeError("the block is shorter");
  if (!scanner.empty()) context.prefetcher->NoteRead(scanner, reader);
  blocks::BlockReader::Piece piece;
  JFS_RETURN_IF_ERROR(reader.Read(0, block.bytes, &piece));
  JFS_RETURN_IF_ERROR(reader.Verify(0, piece));
  return std::string(piece.data);
}

void WatchSnapshot(Site* site, Dice dice) {
  MasterGroup& masters = *site->masters;
  const ContentOracle::Tick start = site->oracle->Now();
  const auto open = masters.Read<ns::OpenFileList>(ns::ListOpenFiles{});
  if (!open.ok() || open->files.empty() || !masters.Do(ns::AllowSnapshots{"/"}).ok()) return;
  // Its captures then continue those of an earlier snapshot, which goes first.
  if (dice.Percent(50) && masters.Do<ns::NewSnapshot>(ns::CreateSnapshot{"/", "r"}).ok())
    Sleep(dice.Between(0, 3 * site->options.poll_interval));
  const bool taken = masters.Do<ns::NewSnapshot>(ns::CreateSnapshot{"/", "s"}).ok();
  (void)masters.Do(ns::DeleteSnapshot{"/", "r"});
  if (taken) {
    std::map<std::string, std::string> seen;
    for (uint64_t left = dice.Between(2, 12); left > 0; --left) {
      const std::string& path = open->files[dice.Between(0, open->files.size() - 1)].path;
      ReadSnapshotFile(site, &dice, start, "/.snapshot/s" + path, &seen[path]);
      if (seen[path].empty() && dice.Percent(50)) break;
      Sleep(dice.Between(0, kSecond / 4));
    }
  }
  while (masters.state().snapshots().counts.snapshots > 0) {
    for (const char* const name : {"r", "s"}) (void)masters.Do(ns::DeleteSnapshot{"/", name});
    Sleep(10 * kMillisecond);
  }
}

}  // namespace jfs::sim
