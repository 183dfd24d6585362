#include "core/data_node/maintenance/garbage_collector.h"

#include <algorithm>
#include <utility>

#include "core/base/knobs.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {

std::vector<absl::Status> DeleteObjects(const Context& context, Volume* volume,
                                        std::span<const std::string> names) {
  std::vector<absl::Status> results(names.size());
  const auto delete_batch = [&](size_t first) {
    const size_t count = Capped(Knob::kObjectsPerBatch, names.size() - first);
    for (absl::Status& result : volume->store().Delete(names.subspan(first, count))) {
      if (result.ok()) context.env->Count(Event::kObjectDeleted, 1);
      results[first++] = std::move(result);
    }
  };
  TaskGroup batches(context.env);
  for (size_t first = 0, begun = 0; first < names.size();
       first += LimitOf(Knob::kObjectsPerBatch)) {
    batches.Run([&delete_batch, first] { delete_batch(first); });
    if (!Reaches(Knob::kBatchesAtOnce, ++begun)) continue;
    batches.Join();
    begun = 0;
  }
  batches.Join();
  return results;
}

GarbageCollector::Conditions GarbageCollector::Observe(const MasterState& master_state,
                                                       const std::vector<uint32_t>& volumes,
                                                       uint64_t holds) const {
  Conditions now{.self = master_state.cluster(), .holds = holds};
  for (const uint32_t number : volumes) {
    const absl::StatusOr<Volume*> volume = context_.volumes->Numbered(number);
    if (volume.ok()) now.roles[number] = context_.volumes->AuthorityOf(master_state, number).role();
  }
  return now;
}

// Gives up a volume in *roles if its store is away, so that it delays no other.
absl::Status GarbageCollector::DeletePage(const MasterState& master_state,
                                          const ns::DeadObjects& page,
                                          std::map<uint32_t, StoreRole>* roles) {
  const PlantedBugs bugs = context_.options.bugs;
  absl::Status problem;
  ns::ForgetObjects forget;
  for (auto& [number, role] : *roles) {
    const Authority authority(master_state, role, /*present=*/true, bugs);
    JFS_ASSIGN_OR_RETURN(Volume* const volume, context_.volumes->Numbered(number));
    std::vector<ns::DeadObjectId> rows;
    std::vector<std::string> objects;
    for (const ns::DeadObjects::One& one : page.objects) {
      if (one.object.volume != number || !authority.MayDeleteGarbage(one.id.stamp)) {
        continue;
      }
      rows.push_back(one.id);
      objects.push_back(volume->NameOf({one.id.block, one.id.stamp}));
    }
    const std::vector<absl::Status> results = DeleteObjects(context_, volume, objects);
    const size_t forgotten = forget.objects.size();
    for (size_t i = 0; i < rows.size(); ++i) {
      problem.Update(results[i]);
      if (results[i].ok() || bugs.Has(PlantedBug::kD13ForgottenTooSoon)) {
        forget.objects.push_back(rows[i]);
      }
    }
    const bool all_failed =
        rows.size() == page.objects.size() && !rows.empty() && forget.objects.size() == forgotten;
    if (all_failed && absl::IsUnavailable(problem)) role = StoreRole::kUnknown;
  }
  if (!forget.objects.empty()) problem.Update(context_.masters->Tell(std::move(forget)));
  return problem;
}

absl::Status GarbageCollector::Collect(const std::vector<uint32_t>& volumes) {
  if (volumes.empty() || !context_.volumes->ready().ok()) return absl::OkStatus();
  if (std::exchange(retries_, false)) cursor_ = {};
  absl::Status problem;
  std::map<uint32_t, StoreRole> roles = conditions_.roles;
  ns::DeadObjects page{.more = true};
  while (page.more && !context_.tasks->stopped()) {
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(
        page, context_.masters->Ask<ns::DeadObjects>(
                  ns::ListDeadObjects{.limit = context_.options.page_rows, .after = cursor_},
                  &master_state));
    // The owner is looked up after the list, and right before the deletion.
    if (!page.objects.empty()) JFS_RETURN_IF_ERROR(context_.volumes->Refresh(volumes));
    const Conditions now = Observe(master_state, volumes, page.holds);
    if (std::exchange(conditions_, now) != now) {
      roles = now.roles;
      holding_ = false;
      page.more = true;
      cursor_ = {};
      continue;
    }
    problem.Update(DeletePage(master_state, page, &roles));
    holding_ = holding_ || page.held > 0;
    cursor_ = page.last;
    retries_ = retries_ || !problem.ok();
  }
  // The masters' time stands still without commands.
  if (page.waits || holding_) problem.Update(context_.masters->Tell(ns::ForgetObjects{}));
  return problem;
}

}  // namespace jfs::blocks
