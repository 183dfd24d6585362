#include "server/master/trash/trash_emptier.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/ns/error_text.h"
#include "server/master/trash/checkpoint_name.h"

namespace jfs::master {
namespace {

constexpr char kHomes[] = "/user", kTrash[] = ".Trash", kCurrent[] = "Current";
constexpr absl::Duration kPauseAfterFailure = absl::Minutes(1);
// With a clock that is ahead, a round would delete too early. With one that is behind, the next
// leader would, because the names are too old.
constexpr absl::Duration kMostClockError = absl::Seconds(30);
constexpr uint32_t kMostAttempts = 1000;
constexpr uint64_t kMostRefusalsTold = 10;

}  // namespace

TrashEmptier::TrashEmptier(Options options, absl::Time now) : options_(options) {
  CHECK(options_.keep > absl::ZeroDuration() && options_.round_interval > absl::ZeroDuration());
  due_ = FindNextRound(now);
}

absl::Time TrashEmptier::FindNextRound(absl::Time now) const {
  const absl::Duration interval = options_.round_interval;
  return absl::UnixEpoch() + absl::Floor(now - absl::UnixEpoch(), interval) + interval;
}

std::optional<TrashEmptier::Call> TrashEmptier::Tick(
    absl::Time now, const std::vector<ns::NamespaceId>& namespaces) {
  // The clock may have been set back.
  due_ = std::min(due_, FindNextRound(now));
  if (!steps_.empty() || now < due_ || namespaces.empty()) return std::nullopt;
  deleted_ = made_ = refused_ = 0;
  for (const ns::NamespaceId ns : namespaces) {
    steps_.push_back({.kind = Step::Kind::kListUsers, .ns = ns, .path = kHomes});
  }
  steps_.push_back({.kind = Step::Kind::kAskTime, .ns = namespaces.front()});
  return CallNext(now);
}

std::optional<TrashEmptier::Call> TrashEmptier::CallNext(absl::Time now) {
  if (steps_.empty()) {
    due_ = FindNextRound(now);
    if (deleted_ + made_ + refused_ > 0) {
      events_.push_back(
          {Event::Severity::kInfo, Concat("the trash: ", deleted_, " checkpoints were deleted and ",
                                          made_, " were made; ", refused_, " calls were refused")});
    }
    return std::nullopt;
  }
  const Step& step = steps_.back();
  switch (step.kind) {
    case Step::Kind::kAskTime:
      break;
    case Step::Kind::kListUsers:
    case Step::Kind::kListTrash:
      return Call{step.ns, ns::Query(ns::GetListing{step.path, step.after, options_.page_entries})};
    case Step::Kind::kDelete:
      return Call{step.ns, ns::Operation(ns::Delete{.path = step.path, .recursive = true})};
    case Step::Kind::kCheckpoint: {
      std::string name = NameCheckpoint(now, options_.zone);
      if (step.attempt > 0) name += Concat("-", step.attempt);
      return Call{step.ns, ns::Operation(ns::Rename2{.source = Concat(step.path, "/", kCurrent),
                                                     .target = Concat(step.path, "/", name)})};
    }
  }
  return Call{step.ns, AskTime{}};
}

std::optional<TrashEmptier::Call> TrashEmptier::OnTime(absl::Time now, absl::Time agreed) {
  CHECK(!steps_.empty() && steps_.back().kind == Step::Kind::kAskTime);
  if (absl::AbsDuration(now - agreed) > kMostClockError) {
    events_.push_back({Event::Severity::kWarning,
                       Concat("the trash is not emptied: the clock of this master is ",
                              absl::ToInt64Seconds(absl::AbsDuration(now - agreed)),
                              now > agreed ? " s ahead of" : " s behind",
                              " the time of the cluster. One of the clocks is wrong, or was")});
    OnFailure(now);
    return std::nullopt;
  }
  agreed_ = agreed;
  steps_.pop_back();
  return CallNext(now);
}

std::optional<TrashEmptier::Call> TrashEmptier::OnReply(absl::Time now, const ns::Reply& reply) {
  CHECK(!steps_.empty() && steps_.back().kind != Step::Kind::kAskTime);
  Step step = std::move(steps_.back());
  steps_.pop_back();
  if (reply.code != ns::Code::kOk) {
    TakeRefusal(std::move(step), reply);
  } else if (const auto* listing = std::get_if<ns::Listing>(&reply.value)) {
    TakeListing(step, *listing);
  } else if (step.kind == Step::Kind::kDelete) {
    ++deleted_;
  } else if (step.kind == Step::Kind::kCheckpoint) {
    ++made_;
  }
  return CallNext(now);
}

std::optional<TrashEmptier::Call> TrashEmptier::OnNoSpace(absl::Time now) {
  CHECK(!steps_.empty() && steps_.back().kind != Step::Kind::kAskTime);
  steps_.pop_back();
  ++refused_;
  return CallNext(now);
}

void TrashEmptier::OnFailure(absl::Time now) {
  steps_.clear();
  due_ = now + kPauseAfterFailure;
}

void TrashEmptier::TakeListing(const Step& step, const ns::Listing& listing) {
  if (listing.remaining > 0 && !listing.entries.empty()) {
    steps_.push_back(step);
    steps_.back().after = listing.entries.back().name;
  }
  // The last step is the next one. So old checkpoints go before the new one is made.
  for (auto entry = listing.entries.rbegin(); entry != listing.entries.rend(); ++entry) {
    if (entry->type != ns::FileType::kDirectory) continue;
    const std::string path = Concat(step.path, "/", entry->name);
    if (step.kind == Step::Kind::kListUsers) {
      steps_.push_back({Step::Kind::kListTrash, step.ns, Concat(path, "/", kTrash)});
    } else if (entry->name == kCurrent) {
      steps_.push_back({Step::Kind::kCheckpoint, step.ns, step.path});
    } else if (const auto time = ParseCheckpoint(entry->name, options_.zone);
               time && *time + options_.keep < agreed_) {
      steps_.push_back({Step::Kind::kDelete, step.ns, path});
    }
  }
}

void TrashEmptier::TakeRefusal(Step step, const ns::Reply& reply) {
  const ns::ErrorText error = ns::TextOf(reply.code, reply.arguments);
  if (step.kind == Step::Kind::kCheckpoint && ++step.attempt <= kMostAttempts &&
      (reply.code == ns::Code::kRenameTargetExists ||
       reply.code == ns::Code::kRenameTypeMismatch)) {
    return steps_.push_back(std::move(step));
  }
  // The trouble of one user must not keep the trash of the others.
  if (++refused_ > kMostRefusalsTold) return;
  events_.push_back(
      {Event::Severity::kWarning, Concat("cannot empty ", step.path, ": ", error.message)});
}

std::vector<Event> TrashEmptier::TakeEvents() { return std::exchange(events_, {}); }

}  // namespace jfs::master
