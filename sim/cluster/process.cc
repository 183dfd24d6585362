#include "sim/cluster/process.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/random.h"
#include "core/node/startup/applied_row.h"
#include "core/node/startup/founding.h"
#include "sim/disk/carry_out.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

Process::Process(World* world, Probes* probes, NodeId node, ProcessOptions options, NodeClock clock,
                 ProcessHost* host)
    : world_(world),
      probes_(probes),
      id_(node),
      options_(std::move(options)),
      clock_(clock),
      host_(host),
      disk_(world, probes, node, options_.disk),
      state_(world, probes, node, options_.state,
             [this](InstallPoint) { End(Death{.injected = true}); }) {}

std::string Process::name() const { return MasterName(options_.generation, id_); }

node::PeerHello Process::HelloTo(NodeId to, node::Lane lane) const {
  node::PeerHello hello;
  hello.from = id_;
  hello.to = to;
  hello.lane = lane;
  if (!running()) return hello;
  hello.incarnation = status().incarnation;
  hello.cluster = status().raft.membership.cluster;
  return hello;
}

// Runs `f`, which calls into the node. False if a CHECK failed there and the process is gone.
template <typename F>
bool Process::Guarded(F&& f) {
  if (!options_.checks_are_crashes) {
    f();
    return true;
  }
  try {
    f();
    return true;
  } catch (const CheckFailed& failed) {
    End(Death{.check_failure = failed.text});
    return false;
  }
}

void Process::Start() {
  CHECK(!running());
  ++run_;
  paused_until_ = Micros();
  tick_deadline_ = kNever;
  tick_armed_for_ = kNever;
  ++tick_generation_;
  turn_scheduled_ = false;
  inbox_.clear();
  held_output_.reset();
  held_replies_.clear();
  node::Config config = options_.config;
  if (!options_.election_timeouts.empty()) {
    const uint64_t drawn =
        world_->Draw(Stream::kNodeSeed, DecisionKey::Of(id_.value, run_, 2, options_.generation));
    config.raft.election_timeout =
        options_.election_timeouts[drawn % options_.election_timeouts.size()];
  }
  config.disk_is_copy = disk_is_copy_;
  // What a new disk would be called; an old one keeps its name. Never zero.
  config.log.identity.incarnation = Incarnation(
      world_->Draw(Stream::kNodeSeed, DecisionKey::Of(id_.value, run_, 0, options_.generation)) |
      1);
  const uint64_t seed =
      world_->Draw(Stream::kNodeSeed, DecisionKey::Of(id_.value, run_, 1, options_.generation));
  if (world_->tracing()) {
    const char* const version = version_ == &MakeCurrentMaster ? "" : ", the last release";
    world_->Trace(name(), absl::StrCat("start, run ", run_, version), Timeline::Kind::kFollows);
  }
  node::Output out;
  const bool alive = Guarded([&] {
    master_ = version_(std::move(config), state_.Open(), LocalNow(), seed);
    out = master_->Start(LocalNow());
  });
  if (alive) Perform(std::move(out));
}

void Process::Kill() {
  if (!running()) return;
  master_.reset();
  inbox_.clear();
  ++tick_generation_;
  disk_.Crash(host_->MayForget(id_));
  state_.Crash();
  if (world_->tracing()) world_->Trace(name(), "dead", Timeline::Kind::kDown);
}

void Process::End(Death death) {
  Kill();
  host_->Died(id_, std::move(death));
}

void Process::LoseDisks(DisksLost lost) {
  CHECK(!running());
  if (lost != DisksLost::kState) disk_.Wipe();
  if (lost != DisksLost::kLog) state_.Wipe();
  if (lost != DisksLost::kState) disk_is_copy_ = false;
}

void Process::CopyDisks() {
  CHECK(!running());
  copy_ = Copy{.log = disk_.files(), .state = state_.store().contents()};
}

void Process::PutCopyBack() {
  CHECK(!running());
  disk_.Replace(copy_->log);
  state_.Replace(copy_->state);
  disk_is_copy_ = true;
}

void Process::Rescue() {
  CHECK(!running());
  const absl::StatusOr<std::optional<node::AppliedRow>> state =
      node::ReadAppliedRow(state_.store());
  CHECK(state.ok()) << state.status();
  const uint64_t skip =
      world_->Between(Stream::kNodeSeed, DecisionKey::Of(id_.value, run_, 3, options_.generation),
                      0, ns::kMostSkipped);
  log::Options log = options_.config.log;
  log.identity.incarnation = Incarnation(skip | 1);  // for a disk that has only a state
  node::Founder founder(log, *state, {.caller = options_.config.self, .skip = skip});
  VirtualDisk::Files files = disk_.files();
  node::Founder::Output out = founder.Start();
  std::deque<log::DiskRequest> requests;
  while (!out.finished) {
    std::move(out.disk.begin(), out.disk.end(), std::back_inserter(requests));
    CHECK(!requests.empty()) << "the rescue waits for nothing";
    const log::DiskRequest request = std::move(requests.front());
    requests.pop_front();
    out = founder.Step(CarryOut(request, &files));
  }
  CHECK(out.status.ok()) << out.status;
  disk_.Replace(std::move(files));
  if (world_->tracing()) {
    world_->Trace(name(), absl::StrCat("begins a new cluster after entry ",
                                       founder.founding().last.index.value));
  }
}

void Process::PauseUntil(Micros until) {
  if (!running()) return;
  paused_until_ = std::max(paused_until_, until);
  ++pauses_;
  if (paused_until_ == kNever) return;
  world_->At(paused_until_, [this, run = run_, pause = pauses_] {
    if (run == run_ && pause == pauses_ && running()) AtEndOfPause();
  });
}

void Process::ResumeNow() {
  ++pauses_;
  if (running() && paused()) {
    paused_until_ = world_->now();
    AtEndOfPause();
  }
}

void Process::AtEndOfPause() {
  if (held_output_.has_value()) node::Perform(*std::exchange(held_output_, std::nullopt), this);
  if (!running()) return;
  std::vector<node::ClientReply> replies = std::move(held_replies_);
  held_replies_.clear();
  for (node::ClientReply& reply : replies) LeaveReply(std::move(reply));
  if (!inbox_.empty() && !turn_scheduled_) ScheduleTurn(0);
}

void Process::Take(node::Input input) {
  if (!running()) return;
  inbox_.push_back(std::move(input));
  if (turn_scheduled_) return;
  ScheduleTurn(world_->Between(Stream::kLoopLatency, DecisionKey::Of(id_.value, run_, turns_),
                               options_.turn_low, options_.turn_high));
}

void Process::ScheduleTurn(Duration delay) {
  turn_scheduled_ = true;
  world_->After(delay, [this, run = run_] {
    if (run == run_ && running()) Iterate();
  });
}

void Process::Iterate() {
  turn_scheduled_ = false;
  if (paused() || held_output_.has_value()) return;  // AtEndOfPause goes on
  ++turns_;
  turn_inputs_.clear();
  turn_inputs_.swap(inbox_);
  // The clock is read after the inputs were collected: nothing may look younger than it is.
  const Micros now = LocalNow();
  const WallMillis wall = clock_.Wall(world_->now());
  node::Output out;
  if (!Guarded([&] { out = master_->Step(now, wall, turn_inputs_); })) return;
  Perform(std::move(out));
}

void Process::Perform(node::Output&& output) {
  world_->Note(HashCombine(output.disk.size() << 32 | output.send.size() << 16 | output.jobs.size(),
                           output.next_deadline.value));
  if (!Guarded([&] { host_->Stepped(id_, *master_, output); })) return;
  if (disk_is_copy_) disk_is_copy_ = !master_->status().counts();
  sent_ = false;
  PauseAmidEffects(&output);
  node::Perform(std::move(output), this);
}

void Process::PauseAmidEffects(node::Output* output) {
  const size_t effects = output->send.size() + output->disk.size() + output->jobs.size() +
                         output->mirror.size() + output->replies.size();
  if (effects == 0 || !output->fatal.ok()) return;
  // Rare effects are as likely to be hit in a run as common ones.
  const uint32_t one_in = !output->jobs.empty() ? 40 : !output->mirror.empty() ? 400 : 4000;
  const DecisionKey decision = DecisionKey::Of(options_.generation, id_.value, run_, turns_);
  if (!world_->Fault(FaultKind::kCallPause, decision, {1, one_in}, one_in + id_.value)) return;
  Random random(world_->Draw(Stream::kNemesis, decision));
  size_t before = random.Below(effects);
  node::Output& held = held_output_.emplace();
  const auto split = [&](auto& all, auto& rest) {
    const size_t kept = std::min(before, all.size());
    before -= kept;
    rest.assign(std::move_iterator(all.begin() + kept), std::move_iterator(all.end()));
    all.erase(all.begin() + kept, all.end());
  };
  // In the order of node::Perform.
  split(output->send, held.send);
  split(output->disk, held.disk);
  split(output->jobs, held.jobs);
  split(output->mirror, held.mirror);
  split(output->replies, held.replies);
  held.drained = std::exchange(output->drained, false);
  held.next_deadline = std::exchange(output->next_deadline, kNever);
  const Duration length = random.Between(kSecond / 4, 8 * kSecond);
  if (world_->tracing())
    world_->Trace("!" + name(), absl::StrCat("pause ", length, " us within a step"));
  probes_->Hit(Probe::kPauses);
  PauseUntil(world_->now() + length);
}

void Process::Report(const std::vector<Event>& events) {
  if (!world_->tracing()) return;
  for (const Event& event : events) world_->Trace(name(), event.text);
}

void Process::Send(node::SendPayload payload) {
  sent_ = true;
  host_->SendToPeer(id_, std::move(payload));
}

void Process::StartWrites(const std::vector<log::DiskRequest>& requests) {
  for (const log::DiskRequest& request : requests) {
    disk_.Start(request, [this, run = run_](log::DiskCompletion completion) {
      if (run == run_) Take(node::DiskDone{std::move(completion)});
    });
  }
}

void Process::StartJobs(const std::vector<node::Job>& jobs) {
  for (const node::Job& job : jobs) {
    state_.Start(job, [this, run = run_](node::Input input) {
      if (run == run_) Take(std::move(input));
    });
    if (!running()) return;
  }
}

void Process::Answer(std::vector<node::ClientReply> replies) {
  // The peers have the messages, and the own disk does not have the writes yet.
  if (sent_ && disk_.writing() &&
      world_->Fault(FaultKind::kSendCrash, DecisionKey::Of(id_.value, run_, turns_, 2),
                    options_.send_crash, id_.value)) {
    probes_->Hit(Probe::kSendCrashes);
    End(Death{.injected = true});
    return;
  }
  for (node::ClientReply& reply : replies) Reply(std::move(reply));
}

void Process::WakeAt(Micros local_deadline) {
  tick_deadline_ = local_deadline;
  if (local_deadline == kNever) return;
  const Micros real = std::max(clock_.RealOf(local_deadline), world_->now());
  if (tick_armed_for_ <= real) return;  // that event looks at the deadline when it runs
  tick_armed_for_ = real;
  ++tick_generation_;
  world_->At(real, [this, run = run_, generation = tick_generation_] {
    if (run != run_ || generation != tick_generation_ || !running()) return;
    tick_armed_for_ = kNever;
    if (tick_deadline_ != kNever && LocalNow() < tick_deadline_) {
      WakeAt(tick_deadline_);
      return;
    }
    Take(node::Tick{});
  });
}

void Process::Reply(node::ClientReply reply) {
  // The moment that a lease is about: the answer is made, and the process stands still before it
  // leaves.
  const DecisionKey decision = DecisionKey::Of(id_.value, run_, turns_, 1);
  if (reply.by_lease && world_->Fault(FaultKind::kPause, decision, Ratio{1, 200}, 10 * id_.value)) {
    const Duration length =
        world_->Between(Stream::kLoopLatency, decision, 10 * kMillisecond, 3 * kSecond);
    probes_->Hit(Probe::kPauses);
    PauseUntil(world_->now() + length);
  }
  const Duration delay = world_->Between(Stream::kLoopLatency,
                                         DecisionKey::Of(id_.value, run_, turns_, reply.call.value),
                                         options_.reply_low, options_.reply_high);
  world_->After(delay, [this, run = run_, reply = std::move(reply)]() mutable {
    if (run == run_ && running()) LeaveReply(std::move(reply));
  });
}

void Process::LeaveReply(node::ClientReply reply) {
  if (paused()) {
    held_replies_.push_back(std::move(reply));
    return;
  }
  if (reply.by_lease) {
    if (master_->LeaseValid(LocalNow())) {
      probes_->Hit(Probe::kLeaseReads);
    } else {
      probes_->Hit(Probe::kLeaseReadsRefused);
      reply =
          node::ClientReply{.call = reply.call, .outcome = node::ClientReply::Outcome::kNotReady};
    }
  }
  host_->Answered(id_, run_, std::move(reply));
}

}  // namespace jfs::sim
