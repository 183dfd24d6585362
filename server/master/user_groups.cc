#include "server/master/user_groups.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

UserGroups::UserGroups(net::EventLoop* loop, Options options, Lookup lookup)
    : loop_(loop),
      options_(std::move(options)),
      lookup_(std::move(lookup)),
      threads_(loop, options_.threads) {
  for (const auto& [user, groups] : options_.static_groups) {
    users_[user] = {.groups = Of(user, groups), .permanent = true};
  }
}

UserGroups::~UserGroups() {
  *alive_ = false;
  loop_->Cancel(timer_);
}

CallerGroups UserGroups::Of(const std::string& user, std::vector<std::string> groups) const {
  const bool superuser =
      user == options_.process_user ||
      std::find(groups.begin(), groups.end(), options_.superuser_group) != groups.end();
  return {.groups = std::move(groups), .superuser = superuser};
}

const CallerGroups* UserGroups::Find(const std::string& user) {
  const auto it = users_.find(user);
  if (it == users_.end()) return nullptr;
  User& known = it->second;
  if (known.permanent) return &known.groups;
  const Micros now = net::EventLoop::Now();
  const Duration age = now - known.at;
  const Duration fresh =
      known.groups.groups.empty() ? options_.fresh_without_groups : options_.fresh;
  if (age > options_.stale || now - known.tried > fresh) return nullptr;
  ages_.splice(ages_.end(), ages_, known.age);
  if (age > fresh / 100 * options_.renew_percent && !waiting_.contains(user) && MayAsk(user))
    Ask(user, nullptr);
  return &known.groups;
}

void UserGroups::Resolve(const std::string& user, std::function<void()> done) {
  const auto it = waiting_.find(user);
  if (it == waiting_.end() && MayAsk(user)) return Ask(user, std::move(done));
  if (it != waiting_.end() && net::EventLoop::Now() - it->second.since <= options_.timeout) {
    it->second.done.push_back(std::move(done));
    return;
  }
  ++failures_;
  FallBack(user);
  loop_->Post([alive = alive_, done = std::move(done)] {
    if (*alive) done();
  });
}

void UserGroups::Refresh() {
  for (const std::string& user : ages_) users_.erase(user);
  ages_.clear();
  for (auto& [user, waiting] : waiting_) waiting.outdated = true;
}

bool UserGroups::MayAsk(const std::string& user) {
  const auto failed = failed_.find(user);
  if (failed != failed_.end()) {
    if (net::EventLoop::Now() - failed->second <= options_.retry) return false;
    failed_.erase(failed);
  }
  return user == options_.process_user || waiting_.size() < options_.max_waiting;
}

void UserGroups::Ask(const std::string& user, std::function<void()> done) {
  Waiting& waiting = waiting_[user];
  waiting.since = net::EventLoop::Now();
  if (done != nullptr) waiting.done.push_back(std::move(done));
  if (waiting_.size() == 1) {
    loop_->Cancel(timer_);
    timer_ = loop_->After(options_.timeout / 4, [this] { TimeOut(); });
  }
  StartLookup(user);
}

void UserGroups::StartLookup(const std::string& user) {
  (user == options_.process_user ? own_thread_ : threads_).Run([this, user, lookup = lookup_] {
    // The thread must not use this object. Only the function that it returns does, and that runs on
    // the loop's thread.
    return [this, user, groups = lookup(user)] { Answered(user, groups); };
  });
}

void UserGroups::FallBack(const std::string& user) {
  if (const auto it = users_.find(user); it != users_.end())
    it->second.tried = net::EventLoop::Now();
}

void UserGroups::TimeOut() {
  const Micros now = net::EventLoop::Now();
  std::vector<std::function<void()>> tired;
  for (auto& [user, waiting] : waiting_) {
    if (now - waiting.since <= options_.timeout) continue;
    FallBack(user);
    for (std::function<void()>& done : std::exchange(waiting.done, {})) {
      tired.push_back(std::move(done));
    }
  }
  if (!waiting_.empty()) {
    timer_ = loop_->After(options_.timeout / 4, [this] { TimeOut(); });
  }
  failures_ += tired.size();
  for (const std::function<void()>& done : tired) done();
}

void UserGroups::Answered(const std::string& user, absl::StatusOr<security::FoundGroups> groups) {
  if (std::exchange(waiting_.at(user).outdated, false)) return StartLookup(user);
  const Micros now = net::EventLoop::Now();
  if (groups.ok()) {
    if (const auto more = groups->why_none.empty() ? std::nullopt : log_limit_.Admit("none", now))
      spdlog::info(Concat("user ", user, " has no groups: ", groups->why_none, *more));
    Learn(user, std::move(groups->names));
  } else {
    if (const auto more = log_limit_.Admit("lookup", now)) {
      spdlog::warn(Concat("cannot look up the groups of user ", user, ": ",
                          groups.status().ToString(), "; cached groups stay valid for ",
                          options_.stale / kSecond, " s, and other users are refused", *more));
    }
    // Only recent failures matter.
    if (failed_.size() >= options_.max_waiting) failed_.clear();
    failed_[user] = now;
    ++failures_;
    FallBack(user);
  }
  const auto waiting = waiting_.extract(user);
  for (const std::function<void()>& done : waiting.mapped().done) done();
}

void UserGroups::Learn(const std::string& user, std::vector<std::string> groups) {
  auto [it, added] = users_.try_emplace(user);
  if (added) {
    it->second.age = ages_.insert(ages_.end(), user);
  } else {
    ages_.splice(ages_.end(), ages_, it->second.age);
  }
  it->second.groups = Of(user, std::move(groups));
  it->second.at = it->second.tried = net::EventLoop::Now();
  while (ages_.size() > options_.max_users) {
    users_.erase(ages_.front());
    ages_.pop_front();
  }
}

}  // namespace jfs::master
