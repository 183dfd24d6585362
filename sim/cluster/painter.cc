#include "sim/cluster/painter.h"

#include <string>
#include <variant>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/node/snapshot_wire.h"
#include "core/raft/text.h"

namespace jfs::sim {

void Painter::SeeSent(const SharedBytes& payload) {
  if (world_->timeline() != nullptr) sent_[Hash64(payload.view())] = world_->timeline()->newest();
}

void Painter::SeeDelivered(NodeId from, NodeId to, const SharedBytes& payload) {
  if (world_->timeline() == nullptr) return;
  const absl::StatusOr<node::PeerBody> body = node::DecodePeerPayload(payload);
  const auto* message = body.ok() ? std::get_if<raft::Message>(&*body) : nullptr;
  // These would hide all else. The masters tell of their snapshots themselves.
  if (message == nullptr || std::holds_alternative<raft::Heartbeat>(message->body) ||
      std::holds_alternative<raft::HeartbeatReply>(message->body)) {
    return;
  }
  world_->timeline()->Add({world_->now(), Timeline::Kind::kMessage, MasterName(generation_, to),
                           "gets " + ToText(*message), MasterName(generation_, from),
                           sent_[Hash64(payload.view())]});
}

void Painter::SeeStep(NodeId node, uint64_t run, const raft::Status& status) {
  if (world_->timeline() == nullptr) return;
  const auto show = [&](Timeline::Kind kind, const char* text, uint64_t number) {
    world_->timeline()->Add(
        {world_->now(), kind, MasterName(generation_, node), Concat(text, number)});
  };
  const raft::Status before = std::exchange(shown_[{node, run}], status);
  const bool led = before.role == raft::Role::kLeader, leads = status.role == raft::Role::kLeader;
  if (leads && !led) show(Timeline::Kind::kLeads, "leads term ", status.term.value);
  if (led && !leads) show(Timeline::Kind::kFollows, "follows in term ", status.term.value);
  if (status.durable != before.durable) {
    show(Timeline::Kind::kDisk, "disk: entries up to index ", status.durable.value);
  }
  if (status.commit != before.commit) {
    show(Timeline::Kind::kCommit, "commits up to index ", status.commit.value);
  }
}

}  // namespace jfs::sim
