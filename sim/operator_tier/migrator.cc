#include "sim/operator_tier/migrator.h"

#include <optional>
#include <string>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

ns::MigrationPage ReadMigration(const Production& cluster, ns::InodeId after = 0) {
  ns::MigrationPage page;
  CHECK(DecodeRecord(
      std::get<ns::EncodedMigration>(cluster.Require(ns::GetMigration{after, 4})).bytes, &page));
  return page;
}

void SendStep(const Production& cluster, const ns::MigrationStep& step) {
  cluster.Require(ns::EncodeStep(ReadMigration(cluster).migration.id, step));
}

// An operator plans the cutover by this figure, so it must not promise a pause without a basis.
void CheckEstimate(const Production& cluster) {
  const ns::MigrationPage page = ReadMigration(cluster);
  const bool unknown =
      !page.files.empty() && page.migration.backlog.blocks > 0 && page.migration.copied_blocks == 0;
  const std::optional<uint64_t> pause = page.migration.ExpectedPauseSeconds();
  if (pause == 0 || (unknown && pause.has_value()))
    Violate("migration", "the pause of a cutover is estimated without a basis");
}

}  // namespace

Migrator::Migrator(Dice dice) : dice_(dice) {
  for (uint64_t left = dice_.Between(0, 60); left > 0; --left) source_.Change();
  source_.Roll();
  image_ = source_.Image();
  image_txid_ = source_.finalized();
}

void Migrator::Follow(const Production& cluster) {
  cluster.masters.AbandonModel();  // it does not replay edits
  for (uint64_t left = dice_.Between(0, 30); left > 0; --left) source_.Change();
  source_.Roll();
  Replay(cluster);
  CheckEstimate(cluster);
  Copy(cluster, /*percent=*/70);
  CheckEstimate(cluster);
  if (cluster.Call(ns::Mkdirs{"/too-early"}).code == ns::Code::kOk)
    Violate("migration", "a client writes before the cutover");
}

void Migrator::Replay(const Production& cluster) const {
  using enum ns::Migration::Phase;
  if (ReadMigration(cluster).migration.phase == kNone)
    SendStep(cluster, ns::BeginMigration{"hdfs://source", "pool", image_txid_});
  if (ReadMigration(cluster).migration.phase == kLoading) {
    ns::ReplayEdits image{.to = image_.size(), .edits = image_};
    image.origin = ns::ReplayEdits::Origin::kEndOfImage;
    SendStep(cluster, image);
  }
  ns::ReplayEdits run{.from = ReadMigration(cluster).migration.txid, .to = source_.finalized()};
  for (uint64_t i = run.from; i < run.to; ++i) {
    if (!source_.log()[i].changes.empty()) run.edits.push_back(source_.log()[i]);
  }
  SendStep(cluster, run);
}

void Migrator::Copy(const Production& cluster, uint64_t percent) {
  FileClient worker(&cluster.site, "worker");
  ns::MigrationPage page;
  do {
    page = ReadMigration(cluster, page.next);
    for (const ns::MigrationPage::File& file : page.files) {
      for (const ns::MissingBlock& block : file.blocks) {
        if (!dice_.Percent(percent)) continue;
        const std::string bytes = source_.Read(block).value();
        const std::string path = Concat("/.reserved/raw", ns::kStagingDirectory, "/", ++staged_);
        cluster.Put(&worker, path, bytes);
        const auto staged = std::get<ns::FileStatus>(cluster.Require(ns::GetFileInfo{path}));
        SendStep(cluster, ns::AdoptBlock{block, staged.id, Crc32c(bytes), 1});
      }
    }
  } while (page.next != 0);
}

void Migrator::CutOver(const Production& cluster) {
  Replay(cluster);
  const uint64_t attempt = ReadMigration(cluster).migration.attempt + 1;
  SendStep(cluster, ns::SetCutover{attempt, true, 1});
  source_.RecoverLeases();
  source_.Roll();
  Replay(cluster);
  Copy(cluster, /*percent=*/100);
  SendStep(cluster, ns::FinishMigration{attempt, source_.txid()});
  cluster.faults.Await("the mirror of the cutover",
                       [&] { return !ReadMigration(cluster).unmirrored; });
  // The users need the root.
  cluster.Require(ns::SetQuota{"/", -1, -1});
  cluster.Require(ns::SetPermission{"/", 0755});
}

void Migrator::Verify(const Production& cluster) const {
  const FileClient reader(&cluster.site, "verify");
  for (const auto& [path, inode] : source_.tree()) {
    if (path.empty()) continue;
    const ns::Value found = cluster.Require(ns::GetFileInfo{path});
    const auto* const status = std::get_if<ns::FileStatus>(&found);
    if (status == nullptr ||
        !inode.HasAttributes(*status, std::get<ns::XAttrs>(cluster.Require(ns::ListXAttrs{path}))))
      Violate("migration", path + " is missing, or has other attributes than on the source");
    if (inode.block_size == 0) continue;
    const auto file = std::get<ns::BlockLocations>(cluster.Require(ns::GetBlockLocations{path}));
    std::string contents;
    for (const ns::Block& block : file.blocks) {
      absl::StatusOr<std::string> read;
      cluster.faults.Retry([&] { return (read = reader.ReadOldBlock(status->id, block)).ok(); });
      contents += read.value_or("?");
    }
    if (contents != inode.Contents())
      Violate("migration", Concat(path, " has ", contents, " instead of ", inode.Contents()));
  }
  cluster.site.probes->Hit(Probe::kMigrationsCompared);
}

}  // namespace jfs::sim
