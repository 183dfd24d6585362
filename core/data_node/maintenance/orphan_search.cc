#include "core/data_node/maintenance/orphan_search.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

#include "core/base/check.h"

namespace jfs::blocks {
namespace {

constexpr int kFolders = 256;
constexpr int kMostAttempts = 20;

}  // namespace

OrphanSearch::OrphanSearch(std::string volume_id, const Options& options, PlantedBugs bugs)
    : volume_id_(std::move(volume_id)), options_(options), bugs_(bugs) {
  ListFolder();
}

void OrphanSearch::ListFolder() {
  // The folder is the last byte of the ids in it.
  const std::string name = ObjectName(volume_id_, {static_cast<ns::BlockId>(folder_++), 1});
  step_ = ListObjects{name.substr(0, name.rfind('/') + 1)};
}

void OrphanSearch::OnObject(std::string_view name, uint64_t bytes) {
  CHECK(std::holds_alternative<ListObjects>(step_));
  const std::optional<ObjectId> id = ParseObjectName(volume_id_, name);
  if (id) objects_.push_back({*id, bytes});
  if (const auto cut = ParseCutMarkerName(volume_id_, name)) cut_markers_.insert(*cut);
}

void OrphanSearch::OnListed() {
  CHECK(std::holds_alternative<ListObjects>(step_));
  if (folder_ < kFolders && objects_.size() + cut_markers_.size() < options_.objects_at_once)
    return ListFolder();
  result_.objects += objects_.size();
  std::sort(objects_.begin(), objects_.end(),
            [](const Object& a, const Object& b) { return a.id < b.id; });
  attempts_ = 0;
  AskFromTheBeginning();
}

void OrphanSearch::AskFromTheBeginning() {
  first_ = {};
  if (++attempts_ > kMostAttempts) {
    return OnFailed("blocks move between files all the time, because of concat");
  }
  step_ = AskForUsed{};
}

void OrphanSearch::OnUsed(const ns::UsedObjects& used, ns::Position position) {
  CHECK(std::holds_alternative<AskForUsed>(step_));
  if (first_.packed == 0) first_ = position;
  if (position.lineage() != options_.authority.master_state().position.lineage()) {
    return OnFailed("the cluster was restored or recovered meanwhile");
  }
  // What was marked stays marked: it was used at some time, and the masters look after its end.
  for (const ns::UsedObjects::One& one : used.objects) MarkUsed(one);
  if (used.moved.packed > first_.packed) return AskFromTheBeginning();
  if (!used.next.empty() && !bugs_.Has(PlantedBug::kD25FirstPageOfUsed)) {
    step_ = AskForUsed{{.from = used.next}};
    return;
  }
  // Only what both searches have listed is deleted. A mirror lags, so it would hardly ever prove
  // something about this one.
  if (used.alone <= options_.previous.value_or(first_)) result_.alone = false;
  result_.ended = position;
  TakeOrphans();
}

void OrphanSearch::SpareCutMarkers(ns::BlockId block) {
  cut_markers_.erase(cut_markers_.lower_bound({block, 0}),
                     cut_markers_.upper_bound({block, UINT64_MAX}));
}

void OrphanSearch::MarkUsed(const ns::UsedObjects::One& one) {
  SpareCutMarkers(one.block);
  auto at =
      std::lower_bound(objects_.begin(), objects_.end(), ObjectId{one.block, one.stamp},
                       [](const Object& object, const ObjectId& id) { return object.id < id; });
  for (; at != objects_.end() && at->id.block == one.block; ++at) {
    if (one.stamp != 0 && at->id.stamp != one.stamp) break;
    at->used = true;
  }
}

void OrphanSearch::TakeOrphans() {
  for (const Object& object : objects_) {
    if (object.used) continue;
    SpareCutMarkers(object.id.block);
    if (!options_.authority.MayDeleteOrphan(object.id.stamp, options_.before_stamp)) {
      ++result_.foreign;
      continue;
    }
    result_.orphans.push_back(object.id);
    result_.bytes += object.bytes;
  }
  objects_.clear();
  for (const ObjectId& marker : std::exchange(cut_markers_, {})) {
    if (options_.authority.MayDeleteOrphan(marker.stamp, options_.before_stamp))
      result_.cut_markers.push_back(marker);
  }
  if (folder_ < kFolders) return ListFolder();
  step_ = EndSearch{};
}

void OrphanSearch::OnFailed(std::string error) { step_ = EndSearch{std::move(error)}; }

std::vector<ObjectId> OrphansToDelete(const OrphanSearch::Result& before,
                                      const OrphanSearch::Result& now, uint32_t most_percent) {
  if (!now.alone || now.orphans.size() * 100 > now.objects * most_percent) return {};
  std::vector<ObjectId> first = before.orphans, second = now.orphans, both;
  std::sort(first.begin(), first.end());
  std::sort(second.begin(), second.end());
  std::set_intersection(first.begin(), first.end(), second.begin(), second.end(),
                        std::back_inserter(both));
  return both;
}

}  // namespace jfs::blocks
