#include "core/data_node/maintenance/orphan_cleaner.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/maintenance/garbage_collector.h"

namespace jfs::blocks {
namespace {

// The masters look at so many rows at a time, and wait this long for the next ones. So they keep
// most of their time for clients.
constexpr uint32_t kSearchRows = 200;
constexpr Duration kBetweenPages = 5 * kMillisecond;
constexpr size_t kMostSavedOrphans = 4'000;  // what fits into the record of a Schedule

std::string EncodeFindings(const OrphanSearch::Result& result) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(result.ended.packed);
  for (size_t i = 0; i < std::min(result.orphans.size(), kMostSavedOrphans); ++i) {
    out.U64(result.orphans[i].block);
    out.U64(result.orphans[i].stamp);
  }
  return bytes;
}

std::optional<OrphanSearch::Result> DecodeFindings(std::string_view bytes) {
  Decoder in(bytes);
  OrphanSearch::Result result{.ended = {in.U64()}};
  while (in.ok() && !in.rest().empty()) result.orphans.push_back({in.U64(), in.U64()});
  return in.ok() ? std::optional(result) : std::nullopt;
}

}  // namespace

OrphanCleaner::Totals OrphanCleaner::totals() {
  const MonitorLock lock(*monitor_);
  Totals totals;
  for (const auto& [volume, result] : last_) {
    totals.orphans += result.orphans.size();
    totals.bytes += result.bytes;
    totals.foreign += result.foreign;
  }
  return totals;
}

void OrphanCleaner::KeepOnly(const std::vector<uint32_t>& volumes) {
  const MonitorLock lock(*monitor_);
  std::erase_if(last_,
                [&](const auto& one) { return std::ranges::count(volumes, one.first) == 0; });
}

absl::StatusOr<OrphanSearch::Result> OrphanCleaner::Search(const Volume& volume,
                                                           const OrphanSearch::Options& options) {
  OrphanSearch search(volume.id(), options, context_.options.bugs);
  while (!context_.tasks->stopped()) {
    if (const auto* list = std::get_if<ListObjects>(&search.Next())) {
      JFS_RETURN_IF_ERROR(volume.store().List(
          list->prefix,
          [&](const std::string& name, uint64_t bytes) { search.OnObject(name, bytes); }));
      search.OnListed();
    } else if (const auto* ask = std::get_if<AskForUsed>(&search.Next())) {
      const uint32_t rows = std::min(kSearchRows, context_.options.page_rows);
      MasterState master_state;
      JFS_ASSIGN_OR_RETURN(const ns::UsedObjects used,
                           context_.masters->AskOf<ns::UsedObjects>(
                               options.authority.master_state().cluster(),
                               ns::ListUsedObjects{ask->query.from, rows}, &master_state));
      search.OnUsed(used, master_state.position);
      context_.tasks->Sleep(kBetweenPages);
    } else {
      const std::string& error = std::get<EndSearch>(search.Next()).error;
      if (error.empty()) return search.result();
      return absl::FailedPreconditionError(Concat(volume.config().uri, ": ", error));
    }
  }
  return absl::CancelledError("this data server ends");
}

// An earlier cluster's object can have the only bytes of a block that this one has loaded as open.
// It becomes an orphan when the block ends, but the moments before that still need it.
void OrphanCleaner::SpareRetained(uint32_t volume, const MasterState& master_state,
                                  const OrphanSearch::Result& result,
                                  std::vector<ObjectId>* useless) {
  std::map<ObjectId, ns::Position>& found = first_found_[volume];
  const std::map<ObjectId, ns::Position> earlier = std::exchange(found, {});
  for (const ObjectId& id : result.orphans) {
    if (!master_state.Owns(id.stamp))
      found[id] = earlier.contains(id) ? earlier.at(id) : result.ended;
  }
  std::erase_if(*useless, [&](const ObjectId& id) {
    return found.contains(id) && master_state.oldest_retained < found.at(id);
  });
}

absl::Status OrphanCleaner::Clean(Volume* volume, const std::optional<Saved>& saved) {
  const DataNodeOptions& options = context_.options;
  OrphanSearch::Options search;
  JFS_ASSIGN_OR_RETURN(search.before_stamp, context_.masters->TakeStamp(/*fresh=*/true));
  search.authority =
      context_.volumes->AuthorityOf(context_.masters->last_master_state(), volume->number());
  // The positions of two clusters cannot be compared, even if they have the same lineage.
  const Owner cluster = search.authority.master_state().cluster();
  if (saved.has_value() && saved->cluster != cluster)
    return absl::AbortedError("the masters have just been replaced");
  if (std::exchange(cluster_, cluster) != cluster) {
    KeepOnly({});
    first_found_.clear();
  }
  std::optional<OrphanSearch::Result> before =
      saved.has_value() ? DecodeFindings(*saved->findings) : std::nullopt;
  if (const MonitorLock lock(*monitor_); last_.contains(volume->number()))
    before = last_[volume->number()];
  if (before.has_value()) search.previous = before->ended;
  // With the backend ots, the stamp is a change, which proves that an idle cluster has its mirror.
  if (options.deletes_orphans)
    context_.tasks->Sleep(std::min(2 * kSecond, options.orphan_interval / 4));
  JFS_ASSIGN_OR_RETURN(const OrphanSearch::Result now, Search(*volume, search));
  if (saved.has_value()) *saved->findings = EncodeFindings(now);
  {
    const MonitorLock lock(*monitor_);
    last_[volume->number()] = now;
  }
  context_.env->Log(Env::Severity::kInfo,
                    Concat(volume->config().uri, " has ", now.objects, " objects. ",
                           now.orphans.size(), " of them are orphans, with ", now.bytes, " bytes. ",
                           now.foreign, " more may belong to another cluster, and are kept"));
  std::vector<ObjectId> useless =
      OrphansToDelete(before.value_or(OrphanSearch::Result()), now, options.most_orphans_percent);
  SpareRetained(volume->number(), search.authority.master_state(), now, &useless);
  if (options.deletes_orphans && useless.empty() && !now.orphans.empty()) {
    context_.env->Log(
        Env::Severity::kInfo,
        Concat("no orphan is deleted yet: two searches must find it, orphans may be at most ",
               options.most_orphans_percent,
               " % of the objects, and a mirror must be up to date and retain no earlier lineage, "
               "nor a moment that may need it"));
  }
  if (!options.deletes_orphans || !now.alone || (useless.empty() && now.cut_markers.empty()))
    return absl::OkStatus();
  JFS_RETURN_IF_ERROR(context_.volumes->Refresh({volume->number()}));
  if (context_.volumes->AuthorityOf(search.authority.master_state(), volume->number()).role() !=
      StoreRole::kOwner) {
    return absl::AbortedError("the volume has got another owner, or the masters have lost changes");
  }
  std::vector<std::string> names;
  for (const ObjectId& id : useless) names.push_back(volume->NameOf(id));
  for (const ObjectId& id : now.cut_markers) names.push_back(CutMarkerName(volume->id(), id));
  for (const absl::Status& deleted : DeleteObjects(context_, volume, names)) {
    JFS_RETURN_IF_ERROR(deleted);
  }
  context_.env->Log(Env::Severity::kInfo, Concat("deleted ", useless.size(), " orphans and ",
                                                 now.cut_markers.size(), " cut markers"));
  return absl::OkStatus();
}

}  // namespace jfs::blocks
