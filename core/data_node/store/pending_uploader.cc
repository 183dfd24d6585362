#include "core/data_node/store/pending_uploader.h"

#include <algorithm>
#include <string>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// Each keeps a connection on every server of its pipeline, also while the store hangs.
constexpr size_t kMostOwnUploads = 64;
constexpr size_t kOverdueAtOnce = 16;
// One command then confirms several uploads.
constexpr Duration kConfirmationDelay = 50 * kMillisecond;

}  // namespace

void PendingUploader::OnTasks(const Owner& cluster, const Tasks& tasks,
                              const std::vector<Volume*>& volumes) {
  Overdue objects;
  for (Volume* const volume : volumes) {
    // A guest could bring back what the owner has deleted. Its rows wait for its claim.
    if (tasks.uploads.empty() || !volume->IsWritableOwner()) continue;
    for (const OverdueObject& one : tasks.uploads) {
      if (one.volume == volume->number()) objects.push_back({volume, {one.id.block, one.id.stamp}});
    }
  }
  const MonitorLock lock(*monitor_);
  masters_take_objects_ = tasks.takes_objects;
  if (objects.empty() || uploads_overdue_) return;
  uploads_overdue_ = tasks_->Spawn([this, cluster, objects] { UploadOverdue(cluster, objects); });
}

bool PendingUploader::MayOffer(const Volume& volume) {
  // A store without a cache is as near as the masters.
  if (!volume.config().cached || !volume.IsWritableOwner()) return false;
  const MonitorLock lock(*monitor_);
  return masters_take_objects_ && in_flight_ < kMostOwnUploads;
}

absl::Status PendingUploader::Upload(const Owner& cluster, Volume* volume, const ObjectId& id,
                                     std::string_view contents) {
  {
    const MonitorLock lock(*monitor_);
    ++in_flight_;
  }
  const Micros began = env_->Now();
  absl::Status stored = volume->store().Put(volume->NameOf(id), contents);
  volume->NoteUpload(stored);
  if (stored.ok()) volume->NoteUploadTime(contents.size(), began);
  const MonitorLock lock(*monitor_);
  --in_flight_;
  JFS_RETURN_IF_ERROR(stored);
  env_->Count(Event::kBlockStored, 1);
  if (confirmations_.empty() ||
      Owner{confirmations_.back().branch, confirmations_.back().lineage} != cluster ||
      confirmations_.back().objects.size() == ns::ConfirmUploads::kMaxObjects)
    confirmations_.push_back({cluster.branch, cluster.lineage});
  confirmations_.back().objects.push_back({id.block, id.stamp});
  if (!confirms_) confirms_ = tasks_->Spawn([this] { Confirm(); });
  return stored;
}

void PendingUploader::Confirm() {
  tasks_->Sleep(kConfirmationDelay);
  while (true) {
    ns::ConfirmUploads call;
    {
      const MonitorLock lock(*monitor_);
      confirms_ = !confirmations_.empty();
      if (!confirms_) return;
      call = std::move(confirmations_.front());
      confirmations_.pop_front();
    }
    if (masters_->Tell(std::move(call)).ok()) continue;
    const MonitorLock lock(*monitor_);
    confirmations_.clear();
  }
}

void PendingUploader::UploadOverdue(const Owner& cluster, const Overdue& objects) {
  const auto upload = [&](Volume* volume, const ObjectId& id) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const std::string contents, masters_->ReadPendingObject(id));
    return contents.empty() ? absl::OkStatus() : Upload(cluster, volume, id, contents);
  };
  std::vector<absl::Status> results(std::min(objects.size(), kOverdueAtOnce));
  TaskGroup workers(env_);
  for (size_t first = 0; first < results.size(); ++first) {
    workers.Run([&, first] {
      for (size_t i = first; i < objects.size() && results[first].ok() && !tasks_->stopped();
           i += kOverdueAtOnce)
        results[first] = upload(objects[i].first, objects[i].second);
    });
  }
  workers.Join();
  if (const auto failed = std::ranges::find(results, false, &absl::Status::ok);
      failed != results.end()) {
    env_->Log(Env::Severity::kWarning,
              Concat("cannot upload a pending object: ", failed->message()));
  }
  const MonitorLock lock(*monitor_);
  uploads_overdue_ = false;
}

}  // namespace jfs::blocks
