#ifndef CORE_DATA_NODE_STORE_PENDING_UPLOADER_H_
#define CORE_DATA_NODE_STORE_PENDING_UPLOADER_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"

#include "core/blocks/env.h"
#include "core/blocks/master_protocol.h"
#include "core/blocks/task_group.h"
#include "core/data_node/store/master_link.h"
#include "core/data_node/store/volume.h"

namespace jfs::blocks {

// Brings pending objects to the store, and tells the masters: this server's own at once, and those
// that other servers have left when the leader lists them. Any thread may call any function. The
// arguments must outlive it.
class PendingUploader {
 public:
  PendingUploader(Env* env, TaskGroup* tasks, MasterLink* masters)
      : env_(env), tasks_(tasks), masters_(masters), monitor_(env->NewMonitor()) {}

  // Takes the answer to a poll of `cluster`. REQUIRES: `volumes` are that cluster's.
  void OnTasks(const Owner& cluster, const Tasks& tasks, const std::vector<Volume*>& volumes);

  // Returns whether to offer the masters an object of this volume.
  bool MayOffer(const Volume& volume);
  // Returns when the store has an object that is pending in `cluster`. The masters hear of it a
  // moment later. Nothing is repeated after an error, since the object then becomes overdue.
  absl::Status Upload(const Owner& cluster, Volume* volume, const ObjectId& id,
                      std::string_view contents);

 private:
  using Overdue = std::vector<std::pair<Volume*, ObjectId>>;

  void UploadOverdue(const Owner& cluster, const Overdue& objects);
  // Sends confirmations until there are none.
  void Confirm();

  Env* const env_;
  TaskGroup* const tasks_;
  MasterLink* const masters_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  bool masters_take_objects_ = false;
  bool uploads_overdue_ = false, confirms_ = false;  // a thread does that
  size_t in_flight_ = 0;
  std::deque<ns::ConfirmUploads> confirmations_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_PENDING_UPLOADER_H_
