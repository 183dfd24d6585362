#include "server/master/rpc/namenode_service.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/overload.h"
#include "net/event_loop.h"
#include "net/security/cipher.h"

namespace jfs::master {
namespace {

// Returns the name under which a call is counted. Unknown names are not kept.
std::string_view StatsName(std::string_view method, const protocol::Plan& plan) {
  using Header = ::hadoop::common::RpcResponseHeaderProto;
  const auto* refusal = std::get_if<protocol::Refusal>(&plan.action);
  const bool unknown =
      refusal != nullptr && (refusal->error.detail == Header::ERROR_NO_SUCH_METHOD ||
                             refusal->error.detail == Header::ERROR_NO_SUCH_PROTOCOL ||
                             refusal->error.detail == Header::ERROR_RPC_VERSION_MISMATCH);
  return unknown ? kUnknownMethod : method;
}

// Returns whether the plan may rest on facts that only a serving master is sure to have: the block
// pool and the data servers. The node cannot catch that: it never sees a refusal, and may have
// begun to serve by the time it gets a command.
bool RestsOnFacts(const protocol::Plan& plan) {
  if (plan.category == protocol::Category::kUnchecked) return false;
  const auto* mutation = std::get_if<protocol::Mutation>(&plan.action);
  if (mutation == nullptr) return std::holds_alternative<protocol::Refusal>(plan.action);
  return ns::HasFlag(ns::InfoOf(mutation->operation).needs, ns::Needs::kDataServers);
}

bool CanObserve(const protocol::LocalState& state) {
  return state.role == protocol::LocalState::Role::kFollower && state.observes;
}

// Adds to a command about a token what only the service knows. Returns the refusal if the caller
// may not make it.
std::optional<rpc::IpcError> CompleteTokenCommand(const rpc::AuthContext* auth,
                                                  ns::Operation* operation) {
  auto* const issue = std::get_if<ns::IssueToken>(operation);
  if (issue == nullptr && !std::holds_alternative<ns::RenewToken>(*operation)) return std::nullopt;
  // Otherwise a stolen token would never end.
  if (auth == nullptr || auth->facts().method != rpc::AuthContext::Method::kKerberos) {
    return rpc::IoError(Concat("Delegation Token can be ", issue ? "issued" : "renewed",
                               " only with kerberos or web authentication"));
  }
  if (issue == nullptr) return std::nullopt;
  constexpr size_t kPasswordBytes = 20;  // as Hadoop's
  issue->owner = auth->facts().full_name;
  issue->real_user = auth->facts().proxy_full_name;
  issue->password = security::MakeRandomBytes(kPasswordBytes);
  return std::nullopt;
}

// Adds the user to the name of a lease holder. That name is all that a writer shows, and others who
// learn it must not get a block token by it.
void BindLeasesToUser(const std::string& user, protocol::Plan* plan) {
  // No user has a slash in its name.
  const auto bind = [&](std::string* holder) { absl::StrAppend(holder, "/", user); };
  if (auto* const renewal = std::get_if<protocol::RenewLease>(&plan->action)) {
    for (std::string& holder : renewal->holders) bind(&holder);
  } else if (auto* const mutation = std::get_if<protocol::Mutation>(&plan->action)) {
    std::visit(
        [&](auto& operation) {
          if constexpr (requires { operation.client_name; }) bind(&operation.client_name);
        },
        mutation->operation);
  }
}

// Returns whether a writer's call names a file without holding its lease. A retry by the file's id
// does not count: the first attempt may have ended the lease, and it only gets that reply again.
bool NamesForeignFile(const NodeClient& node, const rpc::CallIdentity& call,
                      const protocol::Plan& plan) {
  const auto* const mutation = std::get_if<protocol::Mutation>(&plan.action);
  if (mutation == nullptr) return false;
  const ns::Namespace* const state = node.state();
  if (state == nullptr) return true;
  return std::visit(
      [&](const auto& operation) {
        if constexpr (requires { operation.file_id, operation.client_name; }) {
          const bool by_id = operation.file_id != 0;
          if (by_id &&
              state->Remembers(node.rows(), {call.client_id, call.call_id}).value_or(false))
            return false;
          const auto lease =
              by_id ? state->LeaseOf(operation.file_id)
                    : state->LeaseAt(node.rows(), plan.ns, operation.path).value_or(std::nullopt);
          return !lease.has_value() || lease->holder != operation.client_name;
        }
        return false;
      },
      mutation->operation);
}

std::optional<rpc::IpcError> CheckFinalization(const blocks::BlockManager& manager,
                                               const NodeClient& node) {
  const absl::Status checked = manager.CheckVersions();
  if (absl::IsFailedPrecondition(checked)) return rpc::IoError(std::string(checked.message()));
  // A call that changes nothing need not wait for heartbeats.
  if (checked.ok() || !node.serving() || UpgradeStateOf(node) != UpgradeState::kOpen)
    return std::nullopt;
  return rpc::RetriableError(std::string(checked.message()));
}

}  // namespace

void NameNodeService::Handle(RpcCall& call) {
  facts_->now = net::EventLoop::Now();
  protocol::Plan plan = MakePlan(call, /*held=*/0);
  call.responder.CountAs(StatsName(call.ipc.method, plan));
  Serve(call, std::move(plan));
}

void NameNodeService::RetryHeldCalls() {
  facts_->now = net::EventLoop::Now();
  held_by_user_.clear();
  for (auto& [call, arrived] : std::exchange(held_, {})) {
    // Otherwise an append would open its file for a client that has given up.
    if (*call.closed) {
      call.responder.Abandon();
    } else {
      Serve(call, MakePlan(call, facts_->now - arrived));
    }
  }
}

protocol::Plan NameNodeService::MakePlan(const RpcCall& call, Duration held) {
  ++facts_->rotation;
  return protocol::Translate(*facts_, call.ipc.protocol, call.ipc.protocol_version, call.ipc.method,
                             call.ipc.request, call.caller.address,
                             {.held = held, .is_retry = call.ipc.identity.retry_count > 0});
}

bool NameNodeService::Hold(RpcCall& call, Micros arrived) {
  constexpr size_t kMaxCalls = 8'000, kMaxRequestBytes = 4 << 10;
  size_t& own = held_by_user_[call.caller.user];
  // A user gets half of what the others leave.
  if (own + held_.size() >= kMaxCalls || call.ipc.request.size() > kMaxRequestBytes) return false;
  ++own;
  held_.push_back({std::move(call), arrived});
  return true;
}

void NameNodeService::Serve(RpcCall& call, protocol::Plan&& plan) {
  if (const auto& wanted = call.ipc.context.cluster; wanted && *wanted != facts_->cluster_id) {
    if (!call.RequireServing(*node_, plan.category)) return;
    return call.responder.Refuse(rpc::IoError(
        Concat(rpc::kOtherCluster, " than this client began with: ", facts_->cluster_id)));
  }
  const bool needs_leader =
      plan.category != protocol::Category::kUnchecked &&
      (plan.answer_locally == nullptr || std::holds_alternative<protocol::Local>(plan.action));
  if (needs_leader && forwarder_ != nullptr && forwarder_->Forward(call, facts_->now)) return;
  if (plan.provisional && node_->serving()) {
    // Nobody would notice that the client of a forwarded call has left. It has to come here itself.
    if (call.closed == nullptr) return call.responder.Refuse(protocol::StandbyError(plan.category));
    if (Hold(call, facts_->now - plan.history.held)) return;
  }
  auto* const mutation = std::get_if<protocol::Mutation>(&plan.action);
  ns::Operation* const operation = mutation != nullptr ? &mutation->operation : nullptr;
  if (operation != nullptr && facts_->security.has_value()) {
    if (auto refusal = CompleteTokenCommand(call.auth.get(), operation)) {
      call.Audit(/*allowed=*/false, operation);
      return call.responder.Refuse(*std::move(refusal));
    }
  }
  if (!plan.superuser_operation.empty()) {
    if (!call.caller.superuser) {
      call.Audit(/*allowed=*/false, operation);
      return call.responder.Refuse(rpc::SuperuserError(call.caller.user, plan.superuser_operation));
    }
    if (operation == nullptr && !std::holds_alternative<protocol::Refusal>(plan.action) &&
        (plan.category == protocol::Category::kUnchecked || node_->serving())) {
      call.Audit(/*allowed=*/true);
    }
  }
  if (std::get_if<ns::FinalizeUpgrade>(operation) != nullptr) {
    if (auto refusal = CheckFinalization(facts_->block_manager, *node_))
      return call.responder.Refuse(*std::move(refusal));
  }
  Execute(call, std::move(plan));
}

void NameNodeService::Execute(RpcCall& call, protocol::Plan&& plan) {
  if (RestsOnFacts(plan) && !call.RequireServing(*node_, plan.category)) return;
  if (plan.ns == 0) plan.ns = node_->NamespaceOf(call.listener);

  if (call.auth != nullptr && call.auth->proved()) BindLeasesToUser(call.caller.user, &plan);
  // Without the caller's groups no path can be checked, and `complete` would reveal closed files.
  if (call.responder.masked() && NamesForeignFile(*node_, call.ipc.identity, plan))
    return call.responder.Refuse(GroupsUnknownError(call.caller.user));
  const ns::Position seen = FindSeen(call, plan);
  Responder& responder = call.responder;
  // This moves the plan, so take from its action first.
  const auto later = [&] { return AnswerLater(std::move(responder), std::move(plan)); };
  const auto read = [&](ns::Query query, ns::Position at_least) {
    ns::ReadRequest request{plan.ns, std::move(call.caller), std::move(query)};
    node_->Submit(std::move(request), at_least, call.context(), later());
  };
  std::visit(
      Overload{
          [&](const protocol::Refusal& refusal) { responder.Refuse(refusal.error); },
          [&](protocol::Mutation& mutation) {
            if (plan.answer_locally != nullptr && !node_->serving()) {
              return AnswerLocally(call, plan);
            }
            ns::Command command = call.TakeCommand(plan.ns, std::move(mutation.operation));
            if (plan.takes_key && submit_with_key_)
              return submit_with_key_(std::move(command), call, later());
            node_->Submit(std::move(command), call.context(), later());
          },
          [&](protocol::Read& wanted) {
            if (plan.answer_locally != nullptr && !node_->serving()) {
              return AnswerLocally(call, plan);
            }
            read(std::move(wanted.query), seen);
          },
          [&](const protocol::Reads&) { ReadAll(call, std::move(plan), seen); },
          // Any read works here. It makes the leader confirm that it still leads.
          [&](const protocol::Confirm&) { read(ns::GetFileInfo{.path = "/"}, {}); },
          [&](const protocol::Local&) {
            if (plan.category == protocol::Category::kUnchecked || node_->serving()) {
              return AnswerLocally(call, plan);
            }
            // Any read works here. It waits until this master has what the client has seen.
            if (seen != ns::Position{}) return read(ns::GetFileInfo{.path = "/"}, seen);
            responder.Refuse(NotServingError(*node_, plan.category));
          },
          [&](protocol::RenewLease& renewal) {
            // Client names are globally unique, so the namespace does not matter.
            std::vector<std::string> holders = std::move(renewal.holders);
            node_->RenewLeases(std::move(holders), later());
          },
          [&](const protocol::GroupsOf& wanted) { AnswerGroups(call, wanted.user); },
          [&](const protocol::RefreshGroups&) {
            groups_->resolver().Refresh();
            responder.Respond(protocol::GroupsRefreshedAnswer());
          },
          [&](const protocol::RefreshPolicy&) {
            const absl::Status reloaded = reload_policy_();
            if (!reloaded.ok()) return responder.Refuse(reloaded);
            responder.Succeed();
          },
          [&](const protocol::Reconfigure&) { responder.Succeed(reconfigure_(call.ipc.method)); },
          [&](const protocol::SuspectBlocks& reported) { Suspect(call, reported); },
      },
      plan.action);
}

void NameNodeService::ObserveForRouters(Duration delay) {
  router_observer_.emplace(delay, net::EventLoop::Now());
}

ns::Position NameNodeService::FindSeen(const RpcCall& call, const protocol::Plan& plan) {
  // Some calls that would change something only read here. They are for the leader, too.
  const bool reads = plan.category == protocol::Category::kRead;
  if (!call.from_router) return reads ? observer_clients_.FindSeen(call.ipc) : ns::Position{};
  if (!router_observer_.has_value()) return {};
  const bool observes = !node_->serving() && CanObserve(node_->Local(plan.ns));
  const ns::Position seen = router_observer_->OnCall(call.ipc, observes, net::EventLoop::Now());
  return reads ? seen : ns::Position{};
}

NodeClient::Done NameNodeService::AnswerLater(Responder responder, protocol::Plan&& plan) {
  return [this, responder = std::move(responder),
          plan = std::move(plan)](const node::ClientReply& reply) mutable {
    OnReply(responder, plan, CheckLocations(reply));
  };
}

const node::ClientReply& NameNodeService::CheckLocations(const node::ClientReply& reply) const {
  if (!reply.by_follower || KnowsLocations(facts_->block_manager.servers(), reply.reply)) {
    return reply;
  }
  static const node::ClientReply refusal{
      .outcome = node::ClientReply::Outcome::kNotLeader,
      .reply = {.arguments = {"This master does not hear the data servers that have the file."}}};
  return refusal;
}

void NameNodeService::OnReply(Responder& responder, protocol::Plan& plan,
                              const node::ClientReply& reply) {
  if (responder.RefuseIfFailed(reply, plan.category)) return;
  if (plan.next_page != nullptr && reply.reply.code == ns::Code::kOk) {
    CHECK(!plan.superuser_operation.empty()) << "the next page is read as a superuser";
    if (std::optional<ns::Query> query = plan.next_page(plan, reply.reply)) {
      ns::ReadRequest next{plan.ns, {.superuser = true}, *std::move(query)};
      return node_->Submit(std::move(next), {}, {},
                           AnswerLater(std::move(responder), std::move(plan)));
    }
  }
  if (const auto* file = std::get_if<ns::BlockLocations>(&reply.reply.value); file != nullptr) {
    recent_blocks_.Note(*file);
  }
  if (const auto* block = std::get_if<ns::Block>(&reply.reply.value);
      block != nullptr && plan.favors_nodes) {
    facts_->block_manager.NoteFavored(block->id, reply.reply.server);
  }
  responder.Respond(std::holds_alternative<protocol::Local>(plan.action)
                        ? protocol::AnswerLocally(*facts_, plan, node_->Local(plan.ns))
                        : protocol::AnswerTo(*facts_, plan, reply.reply),
                    reply.reply.position);
}

void NameNodeService::ReadAll(RpcCall& call, protocol::Plan plan, ns::Position seen) {
  struct Batch {
    Responder responder;
    protocol::Plan plan;
    std::vector<node::ClientReply> replies;
    size_t missing;

    void Answer(const protocol::ServiceFacts& facts) {
      if (responder.RefuseIfAnyNeedsRetry(replies, plan.category)) return;
      std::vector<ns::Reply> results;
      ns::Position last;
      for (node::ClientReply& reply : replies) {
        CHECK(reply.outcome == node::ClientReply::Outcome::kReply)
            << "a read is answered, or is to be asked again";
        last = std::max(last, reply.reply.position);
        results.push_back(std::move(reply.reply));
      }
      responder.Respond(protocol::AnswerToAll(facts, plan, results), last);
    }
  };
  std::vector<ns::Query> queries = std::move(std::get<protocol::Reads>(plan.action).queries);
  const auto batch = std::make_shared<Batch>(Batch{std::move(call.responder), std::move(plan),
                                                   std::vector<node::ClientReply>(queries.size()),
                                                   queries.size()});
  if (queries.empty()) return batch->Answer(*facts_);
  for (size_t i = 0; i < queries.size(); ++i) {
    node_->Submit({batch->plan.ns, call.caller, std::move(queries[i])}, seen, call.context(),
                  [this, batch, i](const node::ClientReply& reply) {
                    batch->replies[i] = CheckLocations(reply);
                    if (--batch->missing == 0) batch->Answer(*facts_);
                  });
  }
}

void NameNodeService::AnswerLocally(RpcCall& call, const protocol::Plan& plan) {
  protocol::LocalState state = node_->Local(plan.ns);
  // A follower says so even if it is behind at present, because a stock client that finds no
  // observer does not look again for ten minutes.
  // A Router's heartbeat asks with getServiceStatus.
  if (CanObserve(state) &&
      (call.from_router ? router_observer_ && call.ipc.method == "getServiceStatus"
                        : plan.looks_for_observer && observer_clients_.Add(call.ipc))) {
    state.role = protocol::LocalState::Role::kObserver;
  }
  call.responder.Respond(protocol::AnswerLocally(*facts_, plan, state));
}

void NameNodeService::AnswerGroups(RpcCall& call, const std::string& user) {
  auto answer = [responder = std::move(call.responder), user](const CallerGroups* known) mutable {
    if (known == nullptr) return responder.Refuse(GroupsUnknownError(user));
    responder.Respond(protocol::GroupsAnswer(known->groups));
  };
  if (const CallerGroups* known = groups_->resolver().Find(user)) return answer(known);
  groups_->Wait(user, call.caller.address, user.size(), std::move(answer));
}

void NameNodeService::Suspect(RpcCall& call, const protocol::SuspectBlocks& reported) {
  if (!call.RequireServing(*node_, protocol::Category::kWrite)) return;
  for (const auto& [told, block, stamp] : reported.suspects) {
    const ns::InodeId file = told != 0 ? told : recent_blocks_.FileOf(block);
    if (file != 0) facts_->block_manager.Suspect(file, block);
  }
  call.responder.Succeed();
}

}  // namespace jfs::master
