#ifndef SERVER_MASTER_ADMIN_BACKUPS_H_
#define SERVER_MASTER_ADMIN_BACKUPS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/jindo/proto/jindo.pb.h"
#include "storage/state/state_directory.h"

namespace jfs::master {

// The backups that clients take of this master's state: beginBackup, readBackup and endBackup of
// the jindo protocol. A backup is a checkpoint, so it does not change while the master goes on. It
// also stays when another master's snapshot replaces the state.
//
// There is at most one backup at a time, because a checkpoint keeps files on the disk that the
// state needs no more. It ends if its client is silent for a minute.
//
// Lives on the loop's thread. All errors are for the client, and say what it can do.
class Backups {
 public:
  static constexpr Duration kTimeout = 60 * kSecond;
  static constexpr uint32_t kMaxReadBytes = 4 << 20;
  static constexpr int kMaxReads = 4;  // at the same time. A client that reconnects repeats some

  // Does something with the state directory, and returns what is to be done in the loop's thread.
  using Work = std::function<std::function<void()>(storage::StateDirectory* directory)>;
  // Runs a Work in the thread of the state directory, in order.
  using Worker = std::function<void(Work work)>;

  // `on_corruption` is called with DataLoss if a checkpoint cannot be read back.
  Backups(Worker worker, std::function<void(const absl::Status& corruption)> on_corruption);
  ~Backups();
  Backups(const Backups&) = delete;
  Backups& operator=(const Backups&) = delete;

  bool Has(uint64_t backup) const { return backup_.has_value() && backup_->number == backup; }

  // Begins the backup `in.backup` for `who`, which is a text for messages. If it has begun already,
  // fills in the content of its checkpoint as soon as there is one.
  absl::Status Begin(Micros now, const ::jfs::jindo::BeginBackupRequestProto& in,
                     const std::string& who, ::jfs::jindo::BeginBackupResponseProto* out);

  // Reads a part of a file. Calls `done` exactly once, now or later, unless this object ends.
  using ReadDone = std::function<void(absl::StatusOr<std::string> data)>;
  void Read(Micros now, const ::jfs::jindo::ReadBackupRequestProto& in, ReadDone done);

  // Does nothing if there is no such backup.
  void End(uint64_t backup);

  // Ends a backup whose client is silent. Call it about once a second.
  void EndSilent(Micros now);
  // Ends the backup, if there is one. `why` completes a sentence: "..., because `why`".
  void Cancel(const std::string& why);

 private:
  using Content = ::jfs::jindo::BeginBackupResponseProto::Content;
  struct Backup {
    uint64_t number = 0;  // drawn by the client
    uint64_t checkpoint = 0;
    std::string who;
    Micros begun, last_call;
    std::optional<absl::StatusOr<Content>> content;  // unset while the checkpoint is being taken
    int reads = 0;                                   // under way
  };

  static absl::StatusOr<Content> Take(storage::StateDirectory* directory, uint64_t checkpoint);
  void OnTaken(uint64_t checkpoint, absl::StatusOr<Content> content);
  absl::Status NoSuchBackup() const;

  const Worker worker_;
  const std::function<void(const absl::Status& corruption)> on_corruption_;
  std::optional<Backup> backup_;
  uint64_t last_checkpoint_;
  std::string why_ended_;  // the last backup that was cancelled; may be empty
  // Work that is under way may end after this object.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_BACKUPS_H_
