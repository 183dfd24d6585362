#include "server/master/rpc/policy_poller.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/ns/api/error_text.h"
#include "net/event_loop.h"
#include "server/master/config/ranger_config.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

using PolicyState = ns::PolicyStatus::State;

// While users wait for policies.
constexpr Duration kEagerPollInterval = 3 * kSecond;

}  // namespace

PolicyPoller::PolicyPoller(const Config* config, NodeClient* node, net::EventLoop* loop)
    : config_(config), node_(node), feeds_(config->namespaces.size()) {
  for (uint32_t i = 0; i < feeds_.size(); ++i) {
    feeds_[i].listener = i;
    if (!config->namespaces[i].ranger.has_value()) continue;
    ranger::PolicySource::Options options = *config->namespaces[i].ranger;
    if (const auto& kerberos = config->security.kerberos) options.keytab = kerberos->keytab;
    feeds_[i].source = std::make_shared<ranger::PolicySource>(std::move(options));
    if (!threads_.has_value()) threads_.emplace(loop);
  }
}

PolicyPoller::~PolicyPoller() {
  for (const Feed& feed : feeds_) {
    if (feed.source != nullptr) feed.source->Stop();
  }
}

void PolicyPoller::Tick() {
  for (Feed& feed : feeds_) {
    const ns::NamespaceId ns = node_->NamespaceOf(feed.listener);
    if (!leads() || ns == 0) {
      feed.due = {};
      feed.health = {};
      continue;
    }
    const ns::PolicyStatus status = node_->state()->policies(ns);
    if (feed.source == nullptr) {
      Finish(&feed, status.state == PolicyState::kOff
                        ? ""
                        : Concat("the leader has no ", kRangerUrl,
                                 ", or has permission.method=unix. "
                                 "Change that, or run 'nameraft policy off'"));
    } else if (!feed.busy && net::EventLoop::Now() >= feed.due) {
      Download(&feed, status.generation);
    }
    if (!feed.health.problem.empty() || status.partial) ++troubled_seconds_;
  }
}

void PolicyPoller::Download(Feed* feed, uint64_t generation) {
  feed->busy = true;
  threads_->Run([this, feed, generation, source = feed->source, known = feed->set] {
    const auto set = source->Poll();
    const auto upload =
        set.ok() && *set != known ? std::make_shared<const ns::PolicyUpload>(**set) : nullptr;
    return [=, this] {
      if (!set.ok()) return Finish(feed, MessageOf(set.status()));
      feed->set = *set;
      if (upload != nullptr) feed->upload = upload;
      Replicate(feed, generation);
    };
  });
}

void PolicyPoller::Replicate(Feed* feed, uint64_t generation) {
  const ns::NamespaceId ns = node_->NamespaceOf(feed->listener);
  absl::StatusOr<std::optional<ns::PutPolicies>> next = absl::AbortedError("");
  if (leads() && ns != 0) next = feed->upload->Next(ns, generation, node_->state()->policies(ns));
  if (absl::IsAborted(next.status())) {
    feed->busy = false;  // and still due
    return;
  }
  if (!next.ok()) return Finish(feed, MessageOf(next.status()));
  if (!next->has_value()) {
    feed->health.confirmed = net::EventLoop::Now();
    return Finish(feed, "");
  }
  auto done = [=, this, last = (*next)->last](const node::ClientReply& reply) {
    if (reply.outcome != node::ClientReply::Outcome::kReply)
      return Finish(feed, "the masters have not committed the policies");
    if (reply.reply.code != ns::Code::kOk)
      return Finish(feed, ns::TextOf(reply.reply.code, reply.reply.arguments).message);
    if (last) {
      spdlog::info(Concat("enforcing version ", feed->set->version, " of Ranger's service ",
                          feed->set->service, " as generation ", generation + 1));
    }
    Replicate(feed, generation);
  };
  const ns::Caller self{.user = FindOwnUser(config_->security), .superuser = true};
  node_->Submit({ns, self, {}, **std::move(next)}, {.internal = true}, std::move(done));
}

void PolicyPoller::Finish(Feed* feed, const std::string& problem) {
  const std::string& name = config_->namespaces[feed->listener].name;
  if (const std::string before = std::exchange(feed->health.problem, problem); before != problem) {
    problem.empty() ? spdlog::info(Concat("the problem with the policies of ", name, " has ended"))
                    : spdlog::warn(Concat("cannot update the policies of ", name, ": ", problem));
  }
  const bool enforced =
      leads() &&
      node_->state()->policies(node_->NamespaceOf(feed->listener)).state == PolicyState::kEnforced;
  const Duration interval = config_->ranger_poll_interval;
  feed->due =
      net::EventLoop::Now() + (enforced ? interval : std::min(interval, kEagerPollInterval));
  feed->busy = false;
}

}  // namespace jfs::master
