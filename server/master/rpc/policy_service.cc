#include "server/master/rpc/policy_service.h"

#include <string>
#include <utility>

#include "core/base/concat.h"
#include "core/ns/api/error_text.h"
#include "core/policy/evaluator.h"
#include "net/event_loop.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/master/config/ranger_config.h"

namespace jfs::master {

bool AwaitsPolicies(const Config& config, const NodeClient& node, uint32_t listener) {
  using State = ns::PolicyStatus::State;
  const State state = node.state()->policies(node.NamespaceOf(listener)).state;
  return state == State::kWaiting ||
         (state == State::kOff && config.namespaces[listener].ranger.has_value());
}

void PolicyService::Handle(RpcCall& call) {
  if (!call.RequireServing(*node_, protocol::Category::kWrite)) return;
  if (call.ipc.method == "policyStatus") return Describe(call);
  call.ipc.method == "settlePolicies" ? Settle(call) : Explain(call);
}

void PolicyService::Describe(RpcCall& call) const {
  using Response = ::jfs::jindo::PolicyStatusResponseProto;
  const ns::PolicyStatus status = node_->state()->policies(node_->NamespaceOf(call.listener));
  const bool awaited = AwaitsPolicies(*config_, *node_, call.listener);
  Response out;
  out.set_state(awaited ? Response::WAITING : static_cast<Response::State>(status.state));
  out.set_generation(status.generation);
  if (status.evaluator != nullptr) {
    const policy::PolicySet& set = status.evaluator->set();
    out.set_service(set.service);
    out.set_version(set.version);
    out.set_policies(set.policies.size());
    out.set_fallsback(set.falls_back);
    for (const std::string& line : set.unsupported) out.add_unsupported(line);
  }
  const PolicyPoller::Health health = poller_->HealthOf(call.listener);
  out.set_problem(health.problem);
  if (health.confirmed)
    out.set_agemillis((net::EventLoop::Now() - *health.confirmed) / kMillisecond);
  call.responder.Succeed(out.SerializeAsString());
}

void PolicyService::Settle(RpcCall& call) {
  ::jfs::jindo::SettlePoliciesRequestProto in;
  if (!call.Parse(&in)) return;
  if (!in.accept() && IsConfigured(call.listener)) {
    return call.responder.Refuse(
        rpc::IoError(Concat("first remove ", kRangerUrl,
                            " from all masters, or set this namespace's permission.method to unix, "
                            "and restart them one by one")));
  }
  const ns::NamespaceId ns = node_->NamespaceOf(call.listener);
  node_->Submit(
      call.TakeCommand(ns, ns::SettlePolicies{ns, in.accept()}), call.context(),
      [responder = std::move(call.responder)](const node::ClientReply& reply) mutable {
        if (responder.RefuseIfFailed(reply, protocol::Category::kWrite)) return;
        if (reply.reply.code == ns::Code::kOk) return responder.Succeed();
        responder.Refuse(rpc::IoError(ns::TextOf(reply.reply.code, reply.reply.arguments).message));
      });
}

void PolicyService::Explain(RpcCall& call) {
  ::jfs::jindo::ExplainAccessRequestProto in;
  if (!call.Parse(&in)) return;
  call.Audit(/*allowed=*/true);
  ns::ReadRequest read{node_->NamespaceOf(call.listener),
                       {.user = in.user(), .needs_policies = IsConfigured(call.listener)},
                       ns::CheckAccess{in.path(), static_cast<uint8_t>(in.access())}};
  auto ask = [this, read = std::move(read),
              responder = std::move(call.responder)](const CallerGroups* known) mutable {
    if (known == nullptr) return responder.Refuse(GroupsUnknownError(read.caller.user));
    read.caller.groups = known->groups;
    read.caller.superuser = known->superuser;
    AskAs(std::move(read), std::move(responder));
  };
  if (const CallerGroups* known = groups_->resolver().Find(in.user())) return ask(known);
  groups_->Wait(in.user(), call.caller.address, call.ipc.request.size(), std::move(ask));
}

void PolicyService::AskAs(ns::ReadRequest read, Responder responder) {
  ::jfs::jindo::ExplainAccessResponseProto out;
  for (const std::string& group : read.caller.groups) out.add_groups(group);
  out.set_superuser(read.caller.superuser);
  auto answer = [this, out, ns = read.ns,
                 responder = std::move(responder)](const node::ClientReply& reply) mutable {
    if (responder.RefuseIfFailed(reply, protocol::Category::kRead)) return;
    if (reply.reply.code != ns::Code::kOk) {
      const auto [java_class, message] = ns::TextOf(reply.reply.code, reply.reply.arguments);
      if (!java_class.ends_with("AccessControlException"))
        return responder.Refuse(rpc::IoError(message));
      out.set_refusal(message);
    }
    const uint64_t decided = reply.reply.trace.policy;
    const uint64_t id = decided == policy::Decision::kSuperusers ? 0 : decided;
    out.set_policy(id);
    out.set_bymodes(decided == 0 && reply.reply.code != ns::Code::kPolicyDenied);
    if (const ns::Namespace* const state = node_->state(); state != nullptr && id != 0) {
      if (const auto evaluator = state->policies(ns).evaluator) {
        const auto& all = evaluator->set().policies;
        const auto found = std::ranges::find(all, id, &policy::Policy::id);
        if (found != all.end()) out.set_policyname(found->name);
      }
    }
    responder.Succeed(out.SerializeAsString());
  };
  node_->Submit(std::move(read), {}, {.internal = true}, std::move(answer));
}

}  // namespace jfs::master
