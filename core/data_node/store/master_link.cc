#include "core/data_node/store/master_link.h"

#include <algorithm>

#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/capture_cursor.h"

namespace jfs::blocks {

uint64_t MasterLink::cluster() {
  const MonitorLock lock(*monitor_);
  return cluster_;
}

void MasterLink::set_cluster(uint64_t cluster) {
  const MonitorLock lock(*monitor_);
  cluster_ = cluster;
}

MasterState MasterLink::last_master_state() {
  const MonitorLock lock(*monitor_);
  return last_master_state_;
}

absl::StatusOr<MasterResponse> MasterLink::Call(MasterRequest::Call call,
                                                MasterState* master_state) {
  JFS_ASSIGN_OR_RETURN(MasterResponse response, masters_->Call({cluster(), std::move(call)}));
  const MonitorLock lock(*monitor_);
  last_master_state_ = {response.position, response.cluster_mode, response.mirrored_stamp,
                        response.oldest_retained};
  if (master_state != nullptr) *master_state = last_master_state_;
  return response;
}

absl::StatusOr<uint64_t> MasterLink::TakeStamp(bool fresh) {
  const auto count_attempts = [this](uint64_t more) {
    const MonitorLock lock(*monitor_);
    return attempts_ += more;
  };
  const uint64_t attempts = count_attempts(0);
  const MonitorLock lock(*reserving_);
  // The stamps of another cluster, such as a copy or the one before a restore, are not for the
  // objects of this one.
  const MasterState master_state = last_master_state();
  const bool unknown = master_state.cluster_mode.last_stamp != 0 &&
                       master_state.cluster_mode.last_stamp < next_stamp_;
  if (fresh || unknown || !master_state.Owns(next_stamp_)) next_stamp_ = stamps_end_;
  if (next_stamp_ == stamps_end_) {
    // Who has waited for an attempt that failed does not wait for another one.
    if (count_attempts(0) != attempts) JFS_RETURN_IF_ERROR(last_attempt_);
    const absl::StatusOr<ns::NewStamps> stamps =
        Ask<ns::NewStamps>(ns::ReserveStamps{LimitOf(Knob::kStampsAtOnce)});
    last_attempt_ = stamps.status();
    count_attempts(1);
    JFS_RETURN_IF_ERROR(last_attempt_);
    next_stamp_ = stamps->first;
    stamps_end_ = stamps->first + stamps->count;
  }
  if (next_stamp_ + 1 == stamps_end_) NoteReached(Knob::kStampsAtOnce);
  return next_stamp_++;
}

absl::StatusOr<ns::BlockState> MasterLink::FindExtent(ns::InodeId file, ns::BlockId block,
                                                      uint64_t stamp) {
  return Ask<ns::BlockState>(ns::FindExtent{file, block, stamp});
}

absl::StatusOr<ns::Capture> MasterLink::FindCapture(ns::BlockId block, ns::SnapshotId snapshot,
                                                    MasterState* master_state) {
  JFS_ASSIGN_OR_RETURN(ns::Captures found,
                       Ask<ns::Captures>(ns::FindCapture{block, snapshot}, master_state));
  if (found.captures.empty()) return absl::NotFoundError("the snapshot was deleted");
  return std::move(found.captures.front());
}

absl::StatusOr<bool> MasterLink::IsWriterOf(const MasterState& master_state,
                                            const ns::Capture& capture, uint64_t stamp) {
  if (!master_state.MayBeWriterOf(capture, stamp)) return false;
  if (stamp == capture.block.generation_stamp) return true;
  return AreOfHistory(master_state, {stamp});
}

absl::StatusOr<bool> MasterLink::AreOfHistory(const MasterState& master_state,
                                              const std::vector<uint64_t>& stamps) {
  if (!std::ranges::all_of(stamps, [&](uint64_t stamp) { return master_state.Owns(stamp); }))
    return false;
  if (stamps.empty()) return true;
  JFS_ASSIGN_OR_RETURN(const ns::VolumeList list,
                       AskOf<ns::VolumeList>(master_state.cluster(), ns::ListVolumes{}));
  return std::ranges::all_of(stamps, [&](uint64_t stamp) { return WasHandedOut(stamp, list); });
}

absl::StatusOr<std::string> MasterLink::ReadPendingObject(const ObjectId& id) {
  absl::StatusOr<ns::PendingObject> object =
      Ask<ns::PendingObject>(ns::ReadPendingObject{{id.block, id.stamp}});
  if (absl::IsFailedPrecondition(object.status())) return "";  // the leader runs 0.4.0
  JFS_RETURN_IF_ERROR(object.status());
  if (!object->contents.empty() && VerifyObject(object->contents).value_or(Footer()).id != id)
    return absl::UnavailableError("a pending object has arrived with wrong checksums");
  return std::move(object->contents);
}

absl::StatusOr<std::vector<ns::Capture>> MasterLink::ListCapturesOf(ns::BlockId block) {
  std::vector<ns::Capture> captures;
  ns::ListCaptures query = ListCapturesFrom(block);
  while (!query.from.empty()) {
    JFS_ASSIGN_OR_RETURN(ns::Captures page, Ask<ns::Captures>(query));
    for (ns::Capture& capture : page.captures) {
      if (capture.block.id != block) return captures;
      captures.push_back(std::move(capture));
    }
    query.from = std::move(page.next);
  }
  return captures;
}

}  // namespace jfs::blocks
