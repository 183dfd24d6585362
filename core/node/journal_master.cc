#include "core/node/journal_master.h"

#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace jfs::node {
namespace {

// The clocks of two machines may run at different speeds. A leader gives up its lease before a
// follower takes its place.
constexpr Duration kLeaseMarginDivisor = 20;
constexpr Duration kFlushInterval = 120 * kSecond;
// Masters have no numbers here. This one stands for whoever leads instead of this master.
constexpr NodeId kAnotherMaster = NodeId(2);

}  // namespace

JournalMaster::JournalMaster(Config config, kv::StateStore* store, Micros now, uint64_t seed)
    : config_(std::move(config)),
      limits_(*config_.journal),
      store_(store),
      random_(seed),
      now_(now),
      flushed_at_(now) {}
JournalMaster::~JournalMaster() = default;

Output JournalMaster::Start(Micros now) {
  now_ = now;
  if (absl::Status status = BeginFollowing(); !status.ok()) Fail(std::move(status));
  return std::exchange(out_, Output());
}

Output JournalMaster::Step(Micros now, WallMillis wall, std::span<const Input> inputs) {
  now_ = now;
  wall_ = wall;
  std::vector<Input> mine;
  for (const Input& input : inputs) Take(input, &mine);
  absl::Status status;
  if (leader_ == nullptr) {
    status = Follow(mine);
  } else if (now_ < PatienceEnds()) {
    status = Lead(leader_->Step(now_, wall_, mine));
  } else {
    status = StepDown(gives_up_since_.has_value()
                          ? "it was told to give its place up"
                          : absl::StrCat("it could not change the fence for too long. ", problem_));
  }
  if (!status.ok()) Fail(std::move(status));
  MaybeFlush();
  return std::exchange(out_, Output());
}

bool JournalMaster::LeaseValid(Micros now) const {
  return leader_ != nullptr && leader_->LeaseValid(now) && renewed_at_.has_value() &&
         !lease_returned_ &&
         now < *renewed_at_ + limits_.lease - limits_.lease / kLeaseMarginDivisor;
}

bool JournalMaster::serving() const {
  return leader_ != nullptr && !recovers_ && leader_->serving() && LeaseValid(now_);
}

const kv::View& JournalMaster::rows() const {
  if (held_ != nullptr) return *held_;
  return *store_;
}

NodeStatus JournalMaster::status() const {
  NodeStatus status;
  if (leader_ != nullptr) {
    status = leader_->status();
    status.serving = serving();
    // Until the journal has something from it, another master may be first.
    if (!renewed_at_.has_value()) status.raft.role = raft::Role::kCandidate;
    return status;
  }
  status.phase = loading_.has_value() ? Phase::kInstalling : Phase::kRunning;
  status.raft.recovering = loading_.has_value() || awaits_operator_;
  status.raft.role = raft::Role::kFollower;
  if (follower_.has_value() && follower_->phase() == mirror::Follower::Phase::kFollowing) {
    status.raft.leader = kAnotherMaster;
  }
  if (!replica_.has_value() || !follower_.has_value() || !follower_->fence().has_value()) {
    return status;
  }
  const mirror::Fence& fence = *follower_->fence();
  status.position = ns::Position::Of(static_cast<uint16_t>(fence.lineage), replica_->last());
  status.raft.term = raft::Term(fence.term);
  if (uint64_t cluster = 0; absl::SimpleHexAtoi(fence.cluster, &cluster)) {
    status.raft.membership.cluster = ClusterId(cluster);
  }
  return status;
}

MirrorStatus JournalMaster::mirror_status() const {
  if (leader_ != nullptr) return leader_->mirror_status();
  MirrorStatus status;
  status.problem = problem_;
  if (replica_.has_value()) {
    status.outbox.record.state = ns::MirrorState::kOn;
    status.outbox.record.mirrored = status.outbox.record.last = replica_->last();
  }
  return status;
}

void JournalMaster::Fail(absl::Status status) {
  if (!out_.fatal.ok()) return;
  out_.fatal = std::move(status);
  if (!absl::IsDataLoss(out_.fatal)) return;
  out_.fatal = absl::DataLossError(absl::StrCat(
      out_.fatal.message(),
      ". Nothing is lost: empty namespace.meta-dir, and this master loads the state again"));
}

void JournalMaster::Refuse(CallHandle call, ClientReply::Outcome outcome) {
  ClientReply refusal{.call = call, .outcome = outcome};
  if (!problem_.empty()) refusal.reply.arguments = {problem_};
  out_.replies.push_back(std::move(refusal));
}

void JournalMaster::MaybeFlush() {
  if (written_ == 0 || now_ < flushed_at_ + kFlushInterval) return;
  written_ = 0;
  flushed_at_ = now_;
  // Nobody waits for the answer.
  out_.jobs.emplace_back(std::in_place_type<FlushState>, FlushState{tokens_.Next()});
}

JobToken JournalMaster::Ask(JobToken token) {
  const JobToken own = tokens_.Next();
  jobs_[own] = {role_, token};
  return own;
}

std::optional<JobToken> JournalMaster::Asked(JobToken token) {
  const auto found = jobs_.find(token);
  if (found == jobs_.end()) return std::nullopt;
  const Job job = found->second;
  jobs_.erase(found);
  if (job.role != role_) return std::nullopt;
  return job.token;
}

void JournalMaster::Take(const Input& input, std::vector<Input>* inputs) {
  const bool leads = leader_ != nullptr;
  std::visit(
      [&](const auto& in) {
        using In = std::decay_t<decltype(in)>;
        constexpr bool kCall = std::is_same_v<In, ClientCommand> ||
                               std::is_same_v<In, ClientRead> || std::is_same_v<In, RenewLeases>;
        if constexpr (kCall) {
          if (!leads || recovers_ || gives_up_since_.has_value()) {
            return Refuse(in.call, ClientReply::Outcome::kNotLeader);
          }
          calls_[in.call] = std::is_same_v<In, ClientCommand> ? CallKind::kWrite : CallKind::kRead;
          inputs->push_back(in);
        } else if constexpr (requires { in.token; }) {
          const std::optional<JobToken> token = Asked(in.token);
          if (!token.has_value()) {
            // A backup has found damage.
            if constexpr (std::is_same_v<In, CheckpointTaken>) {
              if (in.token == JobToken() && !in.status.ok()) Fail(in.status);
            }
            return;
          }
          In answer = in;
          answer.token = *token;
          inputs->push_back(std::move(answer));
        } else if constexpr (std::is_same_v<In, StoreFailed>) {
          Fail(in.status);
        } else if constexpr (std::is_same_v<In, Drain> || std::is_same_v<In, TransferLeadership>) {
          draining_ = draining_ || std::is_same_v<In, Drain>;
          if (leads && !gives_up_since_.has_value()) gives_up_since_ = now_;
        } else if constexpr (!std::is_same_v<In, PeerPayload> && !std::is_same_v<In, DiskDone>) {
          if constexpr (std::is_same_v<In, DiskSpace>) disk_low_ = in.low;
          if (leads) inputs->push_back(in);
        }
      },
      input);
}

}  // namespace jfs::node
