#ifndef CORE_NODE_MIRROR_COORDINATOR_H_
#define CORE_NODE_MIRROR_COORDINATOR_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/identity.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/kv/view.h"
#include "core/mirror/bucket/space_reserve.h"
#include "core/mirror/loader.h"
#include "core/mirror/uploader.h"
#include "core/node/calls.h"
#include "core/node/io.h"
#include "core/node/mirror_setting.h"
#include "core/node/snapshot_sender.h"
#include "core/ns/namespace.h"
#include "core/ns/recovery/recount.h"
#include "core/raft/types.h"

namespace jfs::node {

struct MirrorConfig {
  bool bucket = false;    // the mirror is at namespace.mirror.uri, and not in Tablestore
  bool upload = false;    // ...async.ots.enabled, or a bucket outside recovery mode
  bool recovery = false;  // ...recovery.mode
  // ...ots.wait, only with `upload`: clients are told only what the mirror has, too
  // (mirror_wait.h).
  bool wait = false;
  // Set: the journal of the mirror is the log of the cluster (journal_node.h). Only with `wait`.
  // With `recovery`, the mirror is claimed as soon as it is loaded.
  std::optional<mirror::LeaseBid> lease;
  // For the agreement of all masters and for messages; who is called is the driver's business.
  // Of a directory, `instance` is the id that it has inside, and is empty until
  // MirrorIdentified. Until then, nothing is read from the mirror or written to it.
  std::string instance, endpoint;
  // With them, it tells the mirror from its copies: the endpoint of a bucket, or an inode number.
  std::string site;
  bool secured = false;                       // this master authenticates clients
  bool reserves_space = false;                // in a bucket: see mirror::SpaceReserve
  uint64_t outbox_bytes = uint64_t{1} << 30;  // the outbox's cap
  mirror::UploadLimits upload_limits;
  mirror::LoadLimits load_limits;
  uint32_t recount_rows_per_step = 20'000;

  MirrorSetting setting() const;
  // See ns::FencingToken.
  uint64_t place() const { return DestinationOf(instance, endpoint + site); }
  const mirror::Destination& destination() const;
  bool whole() const { return lease.has_value(); }
};

// For status pages, of one master; what only the leader knows is absent elsewhere.
struct MirrorStatus {
  ns::Namespace::MirrorStatus outbox;
  ns::RecoveryRecord recovery;
  std::optional<mirror::UploadStatus> upload;
  std::optional<mirror::LoadStatus> load;
  // Why nothing can be written yet, or why the mirror cannot be kept; empty if nothing is wrong.
  std::string problem;
  // Leader: the mirror has everything that is in the state.
  bool synced = false;
  size_t answers_waiting = 0;   // MirrorConfig::wait: until the mirror has what they tell
  bool refuses_writes = false;  // likewise: they have waited for too long
};

// FailedPrecondition if this master must not start with the state it has: the message names the
// key and the way out.
absl::Status CheckMirrorConfig(const ns::Namespace& state, const MirrorConfig& config);

// Returns whether the state comes from the mirror of a cluster with Kerberos. Its fence tells that
// before the settings are loaded.
bool LoadsSecured(const ns::Namespace& state);

// What a leader does about the mirror: brings about the decision whether there is one, uploads,
// recovers, claims. Everything that outlives the leader is replicated or in the mirror itself, so
// this begins anew with each term.
class MirrorCoordinator {
 public:
  MirrorCoordinator(const MirrorConfig& config, NodeId self, std::vector<NodeId> members,
                    JobTokens* tokens, PlantedBugs bugs);

  // Takes the masters that can lead, and must therefore agree on the settings, from the next term
  // on.
  void SetVoters(std::vector<NodeId> voters) { members_ = std::move(voters); }
  // Returns whether this master leads, and has heard that `other` would write another mirror.
  bool HasOtherDestination(NodeId other, Micros now) const {
    return agreement_.has_value() && agreement_->HasOtherDestination(other, now, destination_);
  }

  // A master says how it is configured.
  void OnSetting(NodeId from, const MirrorSetting& setting, Micros now);
  // Call it after `instance` and `site` of the configuration have been set, or have not been found.
  void OnIdentified(const absl::Status& status);
  void OnAnswer(MirrorAnswered answer, Micros now);
  // See mirror::Uploader::GiveUp.
  void GiveUp();
  // No longer leader.
  void EndTerm();

  struct Context {
    Micros now;
    WallMillis wall;
    raft::Term term;
    ClusterId cluster;
    const ns::Namespace* state = nullptr;
    const kv::View* store = nullptr;
  };
  // As leader, when everything committed is applied. True if it is decided whether there is a
  // mirror, so that namespaces may be made. A status is a read error, terminal.
  absl::StatusOr<bool> Step(const Context& context, Calls* calls, Output* out);
  Micros next_deadline() const { return deadline_; }

  MirrorStatus status(const ns::Namespace& state) const;
  // As leader: a recovery from the mirror would have everything up to this sequence.
  uint64_t recoverable(const ns::Namespace& state) const;
  // Returns what the uploader says of itself, if there is one.
  std::optional<mirror::UploadStatus> upload() const;
  // See mirror::UploadStatus. It is cheap.
  uint64_t found_ahead() const { return found_ahead_; }
  // Returns whether this leader has found its mirror in the hands of a successor. It is cheap.
  bool lost() const { return lost_; }
  // Returns why the mirror does not have more, or an empty text.
  std::string WhyBehind(const ns::Namespace& state) const;

 private:
  // What the uploader is for. It begins anew when this changes.
  struct UploadTask {
    bool look_only = false;
    uint64_t begins = 0;  // of the last backfill
    friend bool operator==(const UploadTask&, const UploadTask&) = default;
  };

  void BeginTerm(const Context& context);
  void EndUpload();
  // Returns false, and reports why, as long as it is unknown which directory has the mirror.
  bool CheckIdentified(Output* out);
  static bool MayReport(const ns::Namespace& state, uint64_t mirrored);
  bool MayClaim() const;
  // True at most once a second: the same proposal is not made again while it is under way.
  bool MayPropose(Micros now);
  absl::StatusOr<bool> Decide(const Context& context, Calls* calls, Output* out);
  absl::Status Recover(const Context& context, Calls* calls, Output* out);
  absl::Status Claim(const Context& context, bool upload, Calls* calls, Output* out);
  void Load(const Context& context, Calls* calls, Output* out);
  absl::Status Verify(const Context& context, Calls* calls);
  void Propose(mirror::LoadOutput* loaded, Calls* calls);
  absl::Status KeepMirror(const Context& context, mirror::Writer writer, Calls* calls, Output* out);
  absl::Status BeginBackfill(const Context& context, mirror::Writer writer, Calls* calls,
                             Output* out);
  absl::Status Upload(const Context& context, const mirror::Writer& writer, mirror::OutboxEnd end,
                      Calls* calls, Output* out);
  // Replicates that this leader has taken the mirror at a new place, or has lost it.
  void KeepFencingToken(const Context& context, const mirror::UploadStatus& status, Calls* calls);
  void KeepReserve(const Context& context, const mirror::UploadStatus& status, Output* out);
  Duration AgreedRetention(const ns::Namespace& state) const;
  void Report(const ns::Namespace& state, uint64_t mirrored, Micros now, Calls* calls);
  std::string FindDisagreement(Micros now) const;
  void Forward(std::vector<mirror::Call> calls, const std::vector<Event>& events, Output* out);
  void SetProblem(std::string problem, Output* out);

  const MirrorConfig& config_;
  uint64_t destination_;  // see MirrorSetting
  uint64_t place_;
  std::string unidentified_;  // the last error of MirrorIdentified
  const NodeId self_;
  std::vector<NodeId> members_;
  JobTokens* const tokens_;
  const PlantedBugs bugs_;

  // Of this term.
  raft::Term term_;
  std::optional<MirrorAgreement> agreement_;
  std::unique_ptr<mirror::Uploader> uploader_;
  UploadTask task_;
  std::optional<uint64_t> floor_;  // of the uploader
  std::unique_ptr<mirror::Loader> loader_;
  std::unique_ptr<ns::Recount> recount_;
  bool recounted_ = false;
  bool admitted_ = false;
  uint64_t found_ahead_ = 0;
  bool lost_ = false;
  bool secured_ = false;  // of the uploader
  mirror::SpaceReserve reserve_;
  std::optional<JobToken> reserve_call_;
  Micros token_proposed_, reserve_due_;
  std::map<JobToken, mirror::CallToken> calls_under_way_;
  std::vector<mirror::CallEnded> ended_;
  mirror::OutboxEnd stepped_to_;  // what the uploader saw last
  std::string loaded_cursor_;     // what the loader saw last
  bool loaded_begun_ = false;     // likewise
  Micros machine_deadline_;       // of the uploader or the loader
  Micros last_proposed_;
  Micros progress_proposed_, failure_proposed_;
  Micros backfill_proposed_;  // also of earlier terms
  bool proposed_ = false;
  Micros deadline_ = kNever;
  std::string problem_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_MIRROR_COORDINATOR_H_
