#include "sim/workload/client.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

#include "core/base/overload.h"
#include "sim/model/text.h"

namespace jfs::sim {
namespace {

constexpr Duration kRetryLow = 10 * kMillisecond;
constexpr Duration kRetryHigh = 300 * kMillisecond;

std::string DescribeCall(const Call& call) {
  return std::visit(
      Overload{[](const ns::Command& command) { return model::TextOf(command.operation); },
               [](const ns::ReadRequest& read) { return model::TextOf(read.query); },
               [](const Renewal& renewal) { return "renews the lease of " + renewal.holders[0]; }},
      call);
}

}  // namespace

Client::Client(World* world, Probes* probes, Cluster* cluster, bool needed, int number,
               std::unique_ptr<CallSource> source)
    : world_(world),
      probes_(probes),
      cluster_(cluster),
      needed_(needed),
      number_(number),
      source_(std::move(source)),
      target_(cluster->nodes().front()) {}

Duration Client::Draw(uint64_t what, Duration low, Duration high) const {
  return world_->Between(Stream::kWorkload, DecisionKey::Of(number_, calls_, tries_, 2000 + what),
                         low, high);
}

NodeId Client::Next(NodeId after) const { return cluster_->After(after); }

void Client::Start() {
  stopped_ = false;
  if (!replays())
    return world_->After(Draw(1, 0, cluster_->config().think_high), [this] { Begin(); });
  world_->director().Subscribe(number_, [this](uint64_t call) {
    due_.push_back(call);
    Begin();
  });
}

void Client::Begin() {
  // If the client is busy, it was stopped and started again, and this is the older of two calls of
  // Begin.
  if (stopped_ || busy_ || (replays() && due_.empty())) return;
  const uint64_t last =
      std::exchange(calls_, replays() ? due_.front() : source_->NumberAfter(calls_));
  if (replays()) due_.pop_front();
  // With its id, the call would be taken for a retry.
  if (calls_ <= last) {
    calls_ = last;
    return Begin();
  }
  if (!needed_) recorded_ = world_->director().RecordCall(number_, calls_);
  tries_ = 0;
  busy_ = true;
  began_ = world_->now();
  floor_ = cluster_->clients().Invoked();
  call_ = source_->Make(calls_);
  if (auto* command = std::get_if<ns::Command>(&call_)) {
    command->call.client = absl::StrFormat("sim-client-%05d", number_);
    command->call.call = static_cast<int32_t>(calls_);
  }
  if (replays() && world_->tracing()) {
    world_->Trace("cli", absl::StrCat("client-", number_, ": ", DescribeCall(call_)),
                  Timeline::Kind::kCall);
  }
  // The other reads do what msync does.
  if (reads_from_followers_ && std::holds_alternative<ns::ReadRequest>(call_) &&
      Draw(4, 0, 7) != 0) {
    leader_ = std::exchange(target_, NodeId(Draw(5, 1, cluster_->nodes().size())));
  }
  Try();
}

void Client::Try() {
  ++attempts_;
  ++tries_;
  if (auto* command = std::get_if<ns::Command>(&call_)) {
    command->caller.address = absl::StrCat("client-", number_, "/call-", calls_, "/try-", tries_);
  }
  const uint64_t attempt = attempts_;
  cluster_->Submit(target_, call_, leader_.has_value() ? seen_ : ns::Position{},
                   DecisionKey::Of(3000, number_, calls_, tries_),
                   [this, attempt](const node::ClientReply* reply) { Answer(attempt, reply); });
  world_->After(cluster_->config().client_timeout, [this, attempt] { TimeOut(attempt); });
}

void Client::TimeOut(uint64_t attempt) {
  if (!busy_ || attempt != attempts_) return;
  probes_->Hit(Probe::kClientTimeouts);
  if (world_->tracing()) {
    world_->Trace("cli", absl::StrCat("client-", number_, ": no answer to ", DescribeCall(call_)));
  }
  TryLater(Next(target_), true);
}

void Client::TryLater(NodeId where, bool fail_over) {
  // Ignores all later answers to the previous attempt.
  ++attempts_;
  if (fail_over) probes_->Hit(Probe::kFailovers);
  target_ = where;
  if (world_->now() - began_ > cluster_->config().client_give_up_after) {
    Finish(nullptr);
    return;
  }
  // As in Hadoop's client, the backoff begins only after the first failovers.
  const bool at_once = fail_over && tries_ < cluster_->nodes().size();
  world_->After(at_once ? kMillisecond : Draw(2, kRetryLow, kRetryHigh),
                [this, attempt = attempts_] {
                  if (busy_ && attempt == attempts_) Try();
                });
}

void Client::Answer(uint64_t attempt, const node::ClientReply* reply) {
  if (!busy_ || attempt != attempts_) return;
  if (reply == nullptr) {
    TryLater(Next(target_), true);
    return;
  }
  using Outcome = node::ClientReply::Outcome;
  switch (reply->outcome) {
    case Outcome::kReply:
      if (reply->reply.code == ns::Code::kRecoveryMode ||
          reply->reply.code == ns::Code::kSuperseded ||
          reply->reply.code == ns::Code::kRecoveryLoading) {
        TryLater(target_, false);
        return;
      }
      // An earlier attempt may have happened.
      Finish(reply->reply.code == ns::Code::kMasterTooOld ? nullptr : reply);
      return;
    case Outcome::kNotLeader:
      // Stock clients try the next master. Ours follow the hint. Both kinds occur here.
      TryLater(number_ % 2 == 0 || reply->leader == NodeId() ? Next(target_) : reply->leader, true);
      return;
    case Outcome::kUnknown:
      TryLater(Next(target_), true);
      return;
    case Outcome::kNotReady:
    case Outcome::kBusy:
    case Outcome::kDiskLow:
    case Outcome::kNotMirrored:
      TryLater(target_, false);
      return;
    case Outcome::kTooLarge:
      Finish(nullptr);
      return;
  }
}

void Client::Finish(const node::ClientReply* reply) {
  if (leader_.has_value()) target_ = *std::exchange(leader_, std::nullopt);
  if (reply != nullptr) {
    ++acknowledged_;
    seen_ = std::max(seen_, reply->reply.position);
    if (const auto* command = std::get_if<ns::Command>(&call_)) {
      ++writes_acknowledged_;
      cluster_->clients().WriteCompleted(floor_, command->call, *reply);
    } else {
      cluster_->clients().ReadCompleted(floor_, *reply);
    }
  }
  if (reply != nullptr && !needed_) {
    world_->director().RecordAnswer(recorded_, std::holds_alternative<ns::ReadRequest>(call_) ||
                                                   reply->reply.code != ns::Code::kOk);
  }
  busy_ = false;
  ++attempts_;
  source_->Answered(reply == nullptr ? nullptr : &reply->reply);
  world_->After(replays() ? 0 : Draw(3, 0, cluster_->config().think_high), [this] { Begin(); });
}

}  // namespace jfs::sim
