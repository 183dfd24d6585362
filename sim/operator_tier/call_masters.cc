#include "sim/operator_tier/call_masters.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

void AwaitResponse(World* world, net::MasterSelector* selector, const CallAttempt& attempt,
                   Micros deadline) {
  using Action = net::LivenessCheck::Action;
  selector->ResetLiveness(world->now());
  bool pinged = false;
  // It counts only the time for which the client means to wait, since the client can be frozen,
  // too.
  for (Duration silence = 0; !attempt.slot->ended && world->now() < deadline;) {
    const Micros until =
        std::min({deadline, selector->liveness_deadline(), world->now() + kSecond});
    silence = attempt.master->paused() ? silence + (until - world->now()) : 0;
    if (silence > kLongestSilence)
      Violate("failover",
              Concat("a client keeps waiting for ", attempt.master->name(), ", which is frozen"));
    attempt.slot->Await(until);
    if (!attempt.master->paused() && std::exchange(pinged, false))
      selector->ResetLiveness(world->now());
    const Action action =
        attempt.slot->ended ? Action::kWait : selector->CheckLiveness(world->now());
    if (action == Action::kFailOver || Unwinding()) return;
    pinged = pinged || action == Action::kPing;
  }
}

}  // namespace

std::vector<net::HostPort> AddressesAt(const std::string& site) {
  return {{site, 1}, {site, 2}, {site, 3}};
}

net::MasterSet AnnouncementOf(const Process& master, const std::string& site) {
  const raft::Membership& membership = master.status().raft.membership;
  if (membership.configuration.revision == 0) return {};
  net::MasterSet set{membership.cluster.value, membership.configuration.revision};
  for (const raft::Server& server : membership.configuration.servers)
    set.members.push_back({site, static_cast<uint16_t>(server.node.value)});
  for (const raft::Server& server : membership.configuration.removed)
    set.removed.push_back({site, static_cast<uint16_t>(server.node.value)});
  return set;
}

absl::StatusOr<MasterGroup::Answer> CallMasters(World* world, net::MasterSelector* selector,
                                                const ClientCall& call, Dialer dial) {
  using enum node::ClientReply::Outcome;
  const Micros deadline = world->now() + call.timeout;
  selector->FollowLeader();
  for (uint32_t attempts = 0, retries = 0; !Unwinding(); ++attempts) {
    Sleep(std::max(selector->not_before(), world->now() + kMillisecond) - world->now());
    if (world->now() >= deadline) break;
    JFS_ASSIGN_OR_RETURN(const CallAttempt attempt,
                         dial(selector->current(), call.declares_retries && attempts > 0));
    net::MasterSet announced;
    if (attempt.master != nullptr) {
      announced = AnnouncementOf(*attempt.master, selector->current().host);
      AwaitResponse(world, selector, attempt, deadline);
    }
    std::optional<node::ClientReply>& reply = attempt.slot->reply;
    if (reply.has_value() && call.list != nullptr)
      call.list->Learn(announced, /*served=*/reply->outcome == kReply);
    if (!reply.has_value() || reply->outcome == kNotLeader || reply->outcome == kUnknown ||
        (reply->outcome != kReply && selector->OnRetry(world->now()))) {
      selector->FailOver(world->now());
    } else if (reply->outcome != kReply) {
      Sleep(selector->Backoff(++retries));
    } else {
      selector->OnServed();
      return MasterGroup::Answer{std::move(reply->reply), attempt.manager, std::move(announced)};
    }
  }
  return absl::UnavailableError("no master has answered");
}

}  // namespace jfs::sim
