#include "sim/operator_tier/client_ports.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr std::string_view kForwardingMark = "forwarding ";

}  // namespace

void ClientPorts::OnStart(Process* master) {
  OnEnd(master->id());
  ports_.emplace(master->id(), Port{master, net::StallDetector(master->LocalNow()),
                                    net::ForwardingTable(world_->now().value)});
}

void ClientPorts::OnEnd(NodeId node) {
  auto port = ports_.extract(node);
  if (port.empty()) return;
  for (auto& [handle, done] : port.mapped().open) std::move(done)(nullptr);
}

void ClientPorts::RunWhenAwake(NodeId node, uint64_t run, Message work) {
  const auto port = ports_.find(node);
  if (port == ports_.end() || port->second.master->run() != run) return;
  if (!port->second.master->paused()) return work(port->second);
  world_->After(kSecond / 4, [this, node, run, work = std::move(work)]() mutable {
    RunWhenAwake(node, run, std::move(work));
  });
}

void ClientPorts::Accept(NodeId node, Call call, Cluster::Answer done) {
  const node::CallHandle handle(++last_number_);
  ports_.at(node).open[handle] = std::move(done);
  RunWhenAwake(node, ports_.at(node).master->run(),
               [this, handle, call = std::move(call)](Port& port) {
                 if (call.declared_retry && Forward(port, handle, call)) return;
                 if (const auto* const operation = std::get_if<ns::Operation>(&call.plan)) {
                   port.master->Take(
                       node::ClientCommand{handle, {call.ns, call.caller, call.id, *operation}});
                 } else {
                   port.master->Take(node::ClientRead{
                       handle, {call.ns, call.caller, std::get<ns::Query>(call.plan)}, call.seen});
                 }
               });
}

void ClientPorts::Finish(Port& port, node::CallHandle handle, const node::ClientReply* reply) {
  if (auto call = port.open.extract(handle)) std::move(call.mapped())(reply);
}

void ClientPorts::OnReply(NodeId node, const node::ClientReply& reply) {
  if (ports_.contains(node)) Finish(ports_.at(node), reply.call, &reply);
}

// ---- Forwarding ----

void ClientPorts::Send(NodeId from, NodeId to, Message message) {
  if (!ports_.contains(from)) return;
  messages_[++last_number_] = std::move(message);
  network_->Send(from, to, node::Lane::kSnapshot,
                 SharedBytes(Concat(kForwardingMark, last_number_)));
}

bool ClientPorts::OnPeerMessage(NodeId from, NodeId to, std::string_view payload) {
  const bool forwarding = payload.starts_with(kForwardingMark);
  if (!ports_.contains(to)) return forwarding;
  const auto hear = [from](Port& port) {
    port.stalls.OnHeard(from, port.master->status().serving, port.master->LocalNow());
  };
  Port& port = ports_.at(to);
  if (!forwarding) {
    if (!port.master->paused()) hear(port);
    return false;
  }
  // The network can repeat a message, but a master sends it only once.
  if (auto sent =
          messages_.extract(std::stoull(std::string(payload.substr(kForwardingMark.size()))))) {
    RunWhenAwake(to, port.master->run(), [hear, message = std::move(sent.mapped())](Port& awake) {
      hear(awake);
      message(awake);
    });
  }
  return true;
}

NodeId ClientPorts::FindTarget(const Port& port) {
  const NodeId leader = port.master->node().leader();
  const bool usable =
      leader != port.master->id() && port.stalls.AllowsForwarding(leader, port.master->LocalNow());
  return usable ? leader : NodeId{};
}

bool ClientPorts::Forward(Port& follower, node::CallHandle handle, const Call& call) {
  const NodeId self = follower.master->id(), leader = FindTarget(follower);
  const std::optional<uint64_t> id =
      follower.table.Add(leader, call.caller.user, follower.master->LocalNow());
  if (!id.has_value()) return false;
  follower.forwarded[*id] = handle;
  Send(self, leader, [this, self, id, call](Port& port) { ServeForwarded(port, self, *id, call); });
  return true;
}

void ClientPorts::ServeForwarded(Port& leader, NodeId follower, uint64_t id, Call call) {
  const NodeId self = leader.master->id();
  const auto respond = [this, self, follower, id](const node::ClientReply* reply) {
    Send(self, follower,
         [self, id, copy = reply ? std::optional(*reply) : std::nullopt](Port& port) {
           if (port.table.Remove(self, id))
             Finish(port, port.forwarded.extract(id).mapped(), copy ? &*copy : nullptr);
         });
  };
  if (!leader.stalls.AllowsForwarding(follower, leader.master->LocalNow())) return respond(nullptr);
  if (world_->now() > call.sent + kRetryCacheTime)
    Violate("failover",
            "a forwarded call reaches the leader after the retry cache has forgotten it");
  probes_->Hit(Probe::kCallsForwarded);
  call.declared_retry = false;
  Accept(self, std::move(call), respond);
}

void ClientPorts::OnStep(NodeId node) {
  if (!ports_.contains(node) || ports_.at(node).forwarded.empty()) return;
  Port& port = ports_.at(node);
  for (const uint64_t id : port.table.Expire(FindTarget(port), port.master->LocalNow()))
    Finish(port, port.forwarded.extract(id).mapped(), nullptr);
}

}  // namespace jfs::sim
