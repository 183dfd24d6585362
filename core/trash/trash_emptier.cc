#include "core/trash/trash_emptier.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/ns/api/error_text.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/trash/checkpoint_name.h"

namespace jfs::trash {
namespace {

constexpr char kHomes[] = "/user", kTrash[] = ".Trash", kCurrent[] = "Current";
constexpr char kUndated[] = "Current-undated";
constexpr absl::Duration kPauseAfterFailure = absl::Minutes(1);
constexpr uint32_t kMostAttempts = 1000;
constexpr uint64_t kMostRefusalsTold = 10;

std::string SharedTrashOf(const std::string& directory) {
  return Concat(directory == "/" ? "" : directory, "/", kTrash);
}

std::optional<ns::CountersRecord> ReadCounters(const kv::View& rows) {
  std::string row;
  bool found = false;
  ns::CountersRecord counters;
  if (!rows.Get(ns::MetaKey(ns::MetaRow::kCounters), &row, &found).ok() || !found ||
      !ns::DecodeRecord(row, &counters)) {
    return std::nullopt;
  }
  return counters;
}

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
    steps_.push_back({Step::Kind::kListZones, ns});
    if (options_.snapshot_trash) steps_.push_back({Step::Kind::kListSnapshottable, ns});
  }
  steps_.push_back({.kind = Step::Kind::kAskTime, .ns = namespaces.front()});
  return CallNext(now);
}

std::optional<TrashEmptier::Call> TrashEmptier::CallNext(absl::Time now) {
  if (steps_.empty()) {
    listed_before_ = std::exchange(listed_, {});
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
    case Step::Kind::kListSnapshottable:
      return Call{step.ns, ns::Query(ns::ListSnapshots{})};
    case Step::Kind::kListZones:
      return Call{step.ns, ns::Query(ns::ListZones{step.last_zone, options_.page_entries})};
    case Step::Kind::kListShared:
    case Step::Kind::kListUsers:
    case Step::Kind::kListTrash:
      return Call{step.ns, ns::Query(ns::GetListing{step.path, step.after, options_.page_entries})};
    case Step::Kind::kDelete:
      return Call{step.ns, ns::Operation(ns::Delete{.path = step.path, .recursive = true}), true};
    case Step::Kind::kCheckpoint: {
      std::string name = clock_behind_ ? kUndated : NameCheckpoint(now, options_.zone);
      if (step.attempt > 0) name += Concat("-", step.attempt);
      return Call{step.ns,
                  ns::Operation(ns::Rename2{.source = Concat(step.path, "/", step.after),
                                            .target = Concat(step.path, "/", name)}),
                  true};
    }
  }
  // Any command gets the time, and a deletion also while the disks are short of space. The root
  // cannot be deleted, so this one does nothing else.
  return Call{step.ns, ns::Operation(ns::Delete{.path = "/", .recursive = false})};
}

std::optional<TrashEmptier::Call> TrashEmptier::OnReply(absl::Time now,
                                                        const node::ClientReply& reply,
                                                        const kv::View* rows) {
  CHECK(!steps_.empty());
  Step step = std::move(steps_.back());
  steps_.pop_back();
  const bool begins = step.kind == Step::Kind::kAskTime;
  const std::optional<ns::CountersRecord> counters =
      rows != nullptr ? ReadCounters(*rows) : std::nullopt;
  if (counters.has_value()) {
    cluster_time_ = absl::FromUnixMillis(static_cast<int64_t>(counters->wall.value));
    log_time_ = absl::Milliseconds(counters->log_time_millis);
  }
  if (!counters || !Take(std::move(step), reply) || !CheckClock(now, cluster_time_, begins)) {
    steps_.clear();
    due_ = now + std::min(kPauseAfterFailure, options_.round_interval);
    return std::nullopt;
  }
  if (begins) agreed_ = std::min(now, cluster_time_);
  return CallNext(now);
}

bool TrashEmptier::Take(Step step, const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  const ns::Code code = reply.reply.code;
  if (step.kind == Step::Kind::kAskTime) {
    // Other refusals are those of safe mode and recovery mode. The round waits for their end.
    return reply.outcome == Outcome::kReply &&
           (code == ns::Code::kOk || code == ns::Code::kDirectoryNotEmpty);
  }
  if (reply.outcome == Outcome::kDiskLow) {
    ++refused_;  // the masters still delete
  } else if (reply.outcome != Outcome::kReply) {
    return false;
  } else if (code != ns::Code::kOk) {
    TakeRefusal(std::move(step), reply.reply);
  } else if (const auto* listing = std::get_if<ns::Listing>(&reply.reply.value)) {
    TakeListing(step, *listing);
  } else if (const auto* list = std::get_if<ns::SnapshotList>(&reply.reply.value)) {
    for (const auto& root : list->roots)
      steps_.push_back({Step::Kind::kListShared, step.ns, SharedTrashOf(root.path)});
  } else if (const auto* page = std::get_if<ns::ZoneList>(&reply.reply.value)) {
    if (page->more)
      steps_.push_back({.kind = step.kind, .ns = step.ns, .last_zone = page->zones.back().id});
    for (const ns::Zone& zone : page->zones)
      steps_.push_back({Step::Kind::kListShared, step.ns, SharedTrashOf(zone.path)});
  } else if (step.kind == Step::Kind::kDelete) {
    ++deleted_;
  } else if (step.kind == Step::Kind::kCheckpoint) {
    ++made_;
  }
  return true;
}

// Later in a round the cluster's time is that of its last change, so it shows only a clock that has
// been set back.
bool TrashEmptier::CheckClock(absl::Time now, absl::Time agreed, bool begins) {
  if (!begins && options_.bugs.Has(PlantedBug::kM01TrashClockCheckedOnce)) return true;
  if (begins) clock_behind_ = agreed - now > options_.most_clock_error;
  if (clock_behind_) return true;
  const absl::Duration error = begins ? absl::AbsDuration(agreed - now) : agreed - now;
  if (error <= options_.most_clock_error) return true;
  events_.push_back({Event::Severity::kWarning,
                     Concat("the trash is not emptied: the clock of this master is ",
                            absl::ToInt64Seconds(error), now > agreed ? " s ahead of" : " s behind",
                            " the time of the cluster. One of the clocks is wrong, or was")});
  return false;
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
    const bool undated = entry->name.starts_with(kUndated);
    if (step.kind == Step::Kind::kListUsers) {
      steps_.push_back({Step::Kind::kListTrash, step.ns, Concat(path, "/", kTrash)});
    } else if (step.kind == Step::Kind::kListShared) {
      // A home directory can have both kinds of trash.
      if (entry->name != kCurrent && !undated && !ParseCheckpoint(entry->name, options_.zone))
        steps_.push_back({Step::Kind::kListTrash, step.ns, path});
    } else if (entry->name == kCurrent || (undated && !clock_behind_)) {
      steps_.push_back({Step::Kind::kCheckpoint, step.ns, step.path, entry->name});
    } else if (HasExpired(*entry)) {
      steps_.push_back({Step::Kind::kDelete, step.ns, path});
    }
  }
}

bool TrashEmptier::HasExpired(const ns::FileStatus& checkpoint) {
  const std::optional<absl::Time> time = checkpoint.name.starts_with(kUndated)
                                             ? cluster_time_
                                             : ParseCheckpoint(checkpoint.name, options_.zone);
  if (!time.has_value()) return false;
  const absl::Duration keep = std::max(options_.keep, least_keep_);
  if (*time + keep < agreed_ || options_.bugs.Has(PlantedBug::kM02TrashIgnoresAge)) return true;
  if (!clock_behind_ || *time > cluster_time_) return false;
  const absl::Duration since = listed_before_.try_emplace(checkpoint.id, log_time_).first->second;
  listed_[checkpoint.id] = since;
  // One entry can add this much log time that has passed before the listing.
  constexpr absl::Duration kLogTimeLag = absl::Seconds(10);
  return since + keep + kLogTimeLag < log_time_;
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

}  // namespace jfs::trash
