#include "cli/recovery/rehearse_command.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"

#include "cli/admin/mirror_access.h"
#include "cli/admin/scratch_directory.h"
#include "cli/common/complain.h"
#include "cli/common/moment.h"
#include "cli/common/shown_size.h"
#include "cli/recovery/load_with_progress.h"
#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "core/blocks/object_format.h"
#include "core/data_node/store/stored_object.h"
#include "core/mirror/bucket/bucket_inspector.h"
#include "core/mirror/position.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/rows/snapshot_rows.h"
#include "os/posix.h"
#include "server/master/config/config.h"
#include "server/master/config/storage_options.h"
#include "storage/mirror/mirror_client.h"
#include "storage/state/rocksdb_state.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kRehearse = "rehearse";

struct SampledBlock {
  std::string file;  // its name and inode id
  ns::Block block;
};

// Reservoir sampling. Returns where candidate number `seen` goes, or null.
SampledBlock* DrawPlace(uint64_t seen, uint64_t count, Random* random,
                        std::vector<SampledBlock>* sample) {
  if (seen <= count) return &sample->emplace_back();
  const uint64_t place = random->Below(seen);
  return place < count ? &(*sample)[place] : nullptr;
}

// Draws one stored block each from `count` random files.
absl::StatusOr<std::vector<SampledBlock>> SampleBlocks(const kv::View& rows, uint64_t count) {
  Random random(master::TrueRandom());
  std::vector<SampledBlock> sample;
  const std::string lower = ns::PrefixOf(ns::Prefix::kEntry);
  const auto at = rows.Scan(lower, ns::EndOf(lower));
  for (uint64_t seen = 0; count > 0 && at->Valid(); at->Next()) {
    ns::EntryRecord entry;
    if (!ns::DecodeRecord(at->value(), &entry) || entry.file.block_count == 0) continue;
    uint64_t hash = 0;
    JFS_ASSIGN_OR_RETURN(
        const ns::Block block,
        ns::ReadBlock(rows, entry.file, random.Below(entry.file.block_count), &hash));
    if (!block.object.exists()) continue;
    SampledBlock* const place = DrawPlace(++seen, count, &random, &sample);
    if (place == nullptr) continue;
    ns::InodeId directory = 0;
    std::string_view name;
    if (!ns::ParseEntryKey(at->key(), &directory, &name)) name = at->key();
    *place = {Concat(name, " (inode ", entry.file.id, ")"), block};
  }
  JFS_RETURN_IF_ERROR(at->status());
  return sample;
}

// Draws `count` of the extents that only snapshots need.
absl::StatusOr<std::vector<SampledBlock>> SampleKeptExtents(const kv::View& rows, uint64_t count) {
  Random random(master::TrueRandom());
  std::vector<SampledBlock> sample;
  const std::string lower = ns::PrefixOf(ns::Prefix::kKeptExtent);
  const auto at = rows.Scan(lower, ns::EndOf(lower));
  for (uint64_t seen = 0; count > 0 && at->Valid(); at->Next()) {
    SampledBlock* const place = DrawPlace(++seen, count, &random, &sample);
    if (place == nullptr) continue;
    ns::KeptRow row;
    ns::KeptExtent kept;
    if (!ns::DecodeKept(at->value(), &row, &kept)) return ns::CorruptRow(at->key());
    *place = {Concat("with inode ", kept.file_id, " in a snapshot"),
              {.id = ns::BlockOfKeptKey(at->key()), .object = kept.object}};
  }
  JFS_RETURN_IF_ERROR(at->status());
  return sample;
}

// Returns the prefix of the keys with which the file names a store for the volume, if it does.
std::optional<std::string> FindStoreKeys(const ns::Namespace& state,
                                         const daemon::ConfigReader& reader,
                                         const ns::VolumeInfo& volume) {
  const auto namespaces = state.namespaces();
  for (const auto& one : namespaces) {
    const bool bound = namespaces.size() == 1 || std::ranges::count(volume.namespaces, one.id) > 0;
    std::vector<std::string> names = one.former_names;
    names.insert(names.begin(), one.name);
    for (const std::string& name : names) {
      std::string prefix = daemon::NamespaceKeyOf(name, "oss.");
      const std::string uri = reader.Text(prefix + "uri");
      if (!uri.empty() && (bound || uri == volume.uri)) return prefix;
    }
  }
  return std::nullopt;
}

// The file comes first, because the URI in a replicated mirror is that of the original. A bucket
// without keys of its own gets those of the mirror, which `store` has.
absl::StatusOr<daemon::StoreSettings> ChooseStore(const ns::Namespace& state,
                                                  const daemon::ConfigReader& reader,
                                                  daemon::StoreSettings store,
                                                  const ns::VolumeInfo& volume) {
  const std::optional<std::string> prefix = FindStoreKeys(state, reader, volume);
  if (!prefix.has_value()) {
    if (volume.uri != store.uri) {
      Complain(
          kRehearse,
          Concat("warning: the configuration names no block store, so this checks the original, ",
                 volume.uri,
                 ". Set jfs.namespaces.NAME.oss.uri to the store that a recovery would use"));
    }
    store.uri = volume.uri;
    return store;
  }
  store.uri = reader.Text(*prefix + "uri");
  const bool has_keys = reader.Has(*prefix + "endpoint") || reader.Has(*prefix + "access.key") ||
                        reader.Has(*prefix + "profile");
  // A URI with a secret in it is refused before it is printed.
  if (store.is_bucket() && !has_keys && !absl::StrContains(store.uri, '@')) return store;
  return daemon::ReadStoreSettings(reader, *prefix);
}

absl::Status CheckObject(blocks::ObjectStore* store, const std::string& volume_id,
                         const ns::PendingObjects& pending, const ns::Block& block) {
  for (const ns::Extent& extent : block.object.extents()) {
    // Its bytes were loaded with the metadata.
    if (pending.all().contains({block.id, extent.stamp})) continue;
    const std::string name = blocks::ObjectName(volume_id, {block.id, extent.stamp});
    std::string bytes(blocks::kFooterBytes, '\0');
    JFS_RETURN_IF_ERROR(store->Read(name, blocks::ObjectBytes(extent.bytes()) - bytes.size(),
                                    bytes.size(), bytes.data()));
    if (!blocks::StoredObject{.block = block.id, .extent = extent}.MatchFooter(bytes).ok())
      return absl::DataLossError(Concat(name, " does not end with the footer of its block"));
  }
  return absl::OkStatus();
}

// Returns the size of the sample.
absl::StatusOr<size_t> CheckSample(const ns::Namespace& state, const kv::View& rows,
                                   const daemon::ConfigReader& reader,
                                   const daemon::StoreSettings& mirror, uint64_t count,
                                   Findings* findings) {
  std::vector<std::string> stores;
  JFS_ASSIGN_OR_RETURN(std::vector<SampledBlock> sample, SampleBlocks(rows, count));
  JFS_ASSIGN_OR_RETURN(const std::vector<SampledBlock> kept, SampleKeptExtents(rows, count));
  sample.insert(sample.end(), kept.begin(), kept.end());
  for (const ns::VolumeInfo& volume : state.volumes()) {
    daemon::StoreSettings settings;
    std::shared_ptr<blocks::ObjectStore> store;
    for (const auto& [file, block] : sample) {
      if (block.object.volume != volume.number) continue;
      if (store == nullptr) {
        JFS_ASSIGN_OR_RETURN(settings, ChooseStore(state, reader, mirror, volume));
        stores.push_back(settings.uri);
        findings->Add("blocks:    " + settings.uri, {{"block_stores", stores}});
        JFS_ASSIGN_OR_RETURN(store, daemon::OpenStore(settings));
      }
      const absl::Status status =
          CheckObject(store.get(), volume.id, state.pending_objects(), block);
      if (status.ok()) continue;
      return absl::Status(
          status.code(),
          Concat("the metadata is sound, but a block of the file ", absl::Utf8SafeCEscape(file),
                 " cannot be read from ", settings.uri, ": ", MessageOf(status)));
    }
  }
  return sample.size();
}

absl::Status WriteMetrics(const std::filesystem::path& file, absl::Duration took) {
  std::string text;
  const auto gauge = [&](const char* name, const char* help, double value) {
    absl::StrAppendFormat(&text, "# HELP %s %s\n# TYPE %s gauge\n%s %.3f\n", name, help, name, name,
                          value);
  };
  gauge("jfs_rehearsal_success_timestamp_seconds", "When the last rehearsal succeeded.",
        absl::ToDoubleSeconds(absl::Now() - absl::UnixEpoch()));
  gauge("jfs_rehearsal_duration_seconds", "How long it took.", absl::ToDoubleSeconds(took));
  JFS_RETURN_IF_ERROR(
      os::ReplaceFile(std::filesystem::absolute(file).parent_path(), file.filename(), text));
  // The exporter runs as another user.
  return chmod(file.c_str(), 0644) == 0 ? absl::OkStatus()
                                        : os::ErrnoStatus(errno, "publish", file);
}

absl::Status ReportRetention(storage::MirrorClient* client, Findings* findings) {
  mirror::BucketInspector inspector(std::bind_front(&storage::MirrorClient::CallAndWait, client));
  JFS_ASSIGN_OR_RETURN(const mirror::Fence fence, inspector.ReadFence());
  if (fence.slot.floor.position == 0) return absl::OkStatus();
  const std::string position = mirror::PositionText(fence.slot.floor.position);
  const WallMillis time = fence.slot.floor.changed;
  findings->Add(Concat("oldest:    ", position, ", ", FormatSecond(time)),
                {{"oldest_position", position}, {"oldest_time", time.value}});
  return absl::OkStatus();
}

absl::Status RehearseIn(const std::string& directory, const ServiceFlags& flags,
                        const RehearseOptions& options, const daemon::ConfigReader& reader,
                        const master::MirrorConfig& config, Findings* findings) {
  findings->Add("mirror:    " + config.bucket->uri, {{"place", config.bucket->uri}});
  JFS_ASSIGN_OR_RETURN(const auto client,
                       storage::MirrorClient::Create(daemon::BucketOptions(*config.bucket)));
  // A corrupt mirror gives a better error below.
  if (const absl::Status read = ReportRetention(client.get(), findings); absl::IsUnavailable(read))
    return read;
  JFS_ASSIGN_OR_RETURN(const auto rows, storage::RocksdbState::Open(master::StateOptions({}).state,
                                                                    directory, /*create=*/true));
  const absl::Cleanup skip_flush = [&] { rows->Abandon(); };
  JFS_ASSIGN_OR_RETURN(const auto loaded,
                       LoadWithProgress(flags, config, {}, rows.get(), findings));
  JFS_ASSIGN_OR_RETURN(const size_t sampled, CheckSample(loaded->state(), *rows, reader,
                                                         *config.bucket, options.sample, findings));
  findings->Add("sampled:   " + Counted(sampled, "block"), {{"sampled_objects", sampled}});
  if (const auto status = loaded->state().snapshots(); status.counts.snapshots > 0) {
    findings->Add(Concat("snapshots: ", status.counts.snapshots, ", with ",
                         Counted(status.unstored, "open file"), " not stored"),
                  {{"snapshots", status.counts.snapshots}, {"unstored_files", status.unstored}});
  }
  return absl::OkStatus();
}

}  // namespace

int Rehearse(const ServiceFlags& flags, const RehearseOptions& options) {
  absl::StatusOr<daemon::Settings> settings = ReadMasterSettings(flags);
  if (!settings.ok()) return Fail(kRehearse, settings.status(), kUsageError);
  // This spelling may get a file with only the keys of the mirror.
  settings->try_emplace("hadoop.security.authentication");
  return Rehearse(flags, *settings, options);
}

int Rehearse(const ServiceFlags& flags, const daemon::Settings& settings,
             const RehearseOptions& options) {
  const daemon::ConfigReader reader(settings, master::kNamespaced.keys);
  const absl::StatusOr<master::MirrorConfig> config = ReadCloneConfig(reader, options.at);
  if (!config.ok()) return Fail(kRehearse, config.status(), kUsageError);
  const ScratchDirectory scratch(ScratchDirectory::NewName(options.work_directory, kRehearse));
  if (const absl::Status made = os::MakeDirectory(scratch.path()); !made.ok())
    return Fail(kRehearse, made);
  const absl::Time begun = absl::Now();
  Findings findings(flags.json);
  absl::Status status = RehearseIn(scratch.path(), flags, options, reader, *config, &findings);
  const absl::Duration took = absl::Now() - begun;
  findings.Add(absl::StrFormat("duration:  %.1f s", absl::ToDoubleSeconds(took)),
               {{"duration", absl::ToInt64Milliseconds(took)}});
  JsonValue verdict = {{"name", "mirror"}, {"usable", status.ok()}};
  if (!status.ok()) verdict["problem"] = MessageOf(status);
  findings.Finish(verdict);
  if (status.ok() && !options.metrics_file.empty())
    status = WriteMetrics(options.metrics_file, took);
  if (status.ok()) return 0;
  Complain(kRehearse, MessageOf(status));
  if (absl::StrContains(status.message(), "the mirror is corrupt"))
    Complain(kRehearse,
             "if the cluster still runs, 'nameraft mirror rebuild' makes its present state "
             "recoverable again");
  return 1;
}

}  // namespace jfs::cli
