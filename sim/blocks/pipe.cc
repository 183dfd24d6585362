#include "sim/blocks/pipe.h"

#include <algorithm>
#include <array>
#include <deque>

#include "sim/world/dice.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

constexpr Ratio kPipeBreaks{1, 120}, kPacketChanges{1, 150};

}  // namespace

struct Pipe::Inbox {
  std::deque<Message> messages;
  bool closed = false, interrupted = false;
  Micros last_arrival;
  Signal changed;
  std::weak_ptr<Signal> watcher;  // hears of messages, too
};

struct Pipe::Link {
  World* world;
  Probes* probes;
  Dice dice;
  std::function<void()> on_fault;
  std::array<Inbox, 2> inboxes = {};
};

std::pair<std::unique_ptr<Pipe>, std::unique_ptr<Pipe>> Pipe::Open(World* world, Probes* probes,
                                                                   DecisionKey who,
                                                                   Duration timeout,
                                                                   std::function<void()> on_fault) {
  const auto link = std::make_shared<Link>(Link{world, probes, {world, who}, std::move(on_fault)});
  return {std::unique_ptr<Pipe>(new Pipe(link, 0, timeout)),
          std::unique_ptr<Pipe>(new Pipe(link, 1, timeout))};
}

Pipe::~Pipe() {
  if (Unwinding() && link_->dice.Percent(25)) return;
  Deliver([](Inbox& other) { other.closed = true; });
}

Pipe::Inbox& Pipe::inbox() const { return link_->inboxes[side_]; }

void Pipe::Deliver(absl::AnyInvocable<void(Inbox&) &&> change) {
  Inbox* const other = &link_->inboxes[1 - side_];
  const Duration most = link_->dice.Percent(5) ? 200 * kMillisecond : 3 * kMillisecond;
  other->last_arrival =
      std::max(other->last_arrival, link_->world->now() + link_->dice.Between(50, most));
  link_->world->At(other->last_arrival,
                   [link = link_, other, change = std::move(change)]() mutable {
                     if (!other->closed) std::move(change)(*other);
                     other->changed.Notify();
                     if (const auto watcher = other->watcher.lock()) watcher->Notify();
                   });
}

absl::Status Pipe::Post(Message message) {
  if (link_->dice.Fault(FaultKind::kNetReset, kPipeBreaks)) {
    link_->probes->Hit(Probe::kPipelinesBroken);
    link_->on_fault();
    inbox().closed = true;
    Deliver([](Inbox& other) { other.closed = true; });
  }
  if (inbox().closed) return absl::UnavailableError("the connection has ended");
  auto* const packet = std::get_if<OwnedPacket>(&message);
  if (packet != nullptr && !packet->data.empty() &&
      link_->dice.Fault(FaultKind::kNetCorrupt, kPacketChanges)) {
    link_->on_fault();
    packet->data[link_->dice.Between(0, packet->data.size() - 1)] ^= 1;
  }
  Deliver([message = std::move(message)](Inbox& other) mutable {
    other.messages.push_back(std::move(message));
  });
  return absl::OkStatus();
}

bool Pipe::HasNews() { return !inbox().messages.empty() || inbox().closed; }

absl::Status Pipe::Await(Duration timeout, Pipe* other) {
  Inbox& in = inbox();
  if (other != nullptr) other->inbox().watcher = std::shared_ptr<Signal>(link_, &in.changed);
  const auto came = [&] { return !in.messages.empty() || (other != nullptr && other->HasNews()); };
  in.changed.Await(link_->world->now() + timeout,
                   [&] { return came() || in.closed || in.interrupted; });
  if (came()) return absl::OkStatus();
  if (in.interrupted) return absl::CancelledError("the connection was interrupted here");
  if (in.closed) return absl::UnavailableError("the connection has ended");
  return absl::DeadlineExceededError("the other end is silent");
}

bool Pipe::AwaitClose(Duration timeout) {
  Inbox& in = inbox();
  in.changed.Await(link_->world->now() + timeout, [&] { return in.closed; });
  in.messages.clear();
  return in.closed;
}

Pipe::Message* Pipe::Peek() {
  return inbox().messages.empty() ? nullptr : &inbox().messages.front();
}

Pipe::Message Pipe::Pop() {
  Message message = std::move(inbox().messages.front());
  inbox().messages.pop_front();
  return message;
}

std::function<void()> Pipe::Interrupter() const {
  return [link = link_, side = side_] {
    link->inboxes[side].interrupted = true;
    link->inboxes[side].changed.Notify();
  };
}

bool Pipe::interrupted() const { return inbox().interrupted; }

Pipe::Answer Pipe::AwaitAnswer() {
  absl::StatusOr<Answer> answer = Receive<Answer>(timeout_);
  return answer.ok() ? *std::move(answer) : Answer{answer.status()};
}

absl::Status Pipe::Send(const blocks::Packet& packet) {
  return Post(OwnedPacket{{packet.sequence, packet.offset, {}, {}, packet.sync, packet.last},
                          std::string(packet.data),
                          std::string(packet.sums)});
}

}  // namespace jfs::sim
