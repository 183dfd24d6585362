#ifndef SERVER_MASTER_USER_GROUPS_H_
#define SERVER_MASTER_USER_GROUPS_H_

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/event_loop.h"
#include "net/log_limit.h"
#include "net/lookup_threads.h"
#include "net/security/ldap_groups.h"
#include "server/master/rpc/group_waiter.h"

namespace jfs::master {

// Knows the groups of callers, and which callers are superusers. The groups come from the
// configuration or from a name service. Threads ask that, and the answers are remembered for a
// while. If the name service fails, known groups stay valid until they are stale. Only the loop's
// thread may call the functions of CallerResolver.
class UserGroups : public CallerResolver {
 public:
  struct Options {
    std::string process_user;  // always a superuser
    std::string superuser_group;
    std::map<std::string, std::vector<std::string>> static_groups;
    size_t max_users = 10'000;  // remembered; the least recently used one is forgotten first
    // After this time, callers wait for a lookup, and get the old answer only if that fails. Both
    // are Hadoop's: a user without groups may just be missing from a directory that is being
    // filled.
    Duration fresh = 300 * kSecond, fresh_without_groups = 30 * kSecond;
    // After this part of it, a call starts a lookup in the background, so active users never wait.
    int renew_percent = 80;
    // After this time, an answer is no longer used.
    Duration stale = 3600 * kSecond;
    size_t threads = 4;
    // How many users may be looked up at once. Callers beyond this number must try again.
    size_t max_waiting = 1000;
    // A caller that has waited for this time must try again.
    Duration timeout = 5 * kSecond;
    // After an error, the same user is looked up again only after this time.
    Duration retry = kSecond;
  };
  // Returns the groups of a user, or an error if they must be asked for later. It may run longer
  // than the UserGroups object lives, so it must own everything that it uses.
  using Lookup = std::function<absl::StatusOr<security::FoundGroups>(const std::string& user)>;

  // `loop` must outlive this object. Several threads call `lookup` at the same time.
  UserGroups(net::EventLoop* loop, Options options, Lookup lookup);
  ~UserGroups() override;
  UserGroups(const UserGroups&) = delete;
  UserGroups& operator=(const UserGroups&) = delete;

  const CallerGroups* Find(const std::string& user) override;
  void Resolve(const std::string& user, std::function<void()> done) override;
  bool Remembers(const std::string& user) const override { return users_.contains(user); }
  void Refresh() override;

  size_t remembered() const { return users_.size(); }
  // Counts failed lookups, and callers that got no new answer.
  uint64_t failures() const { return failures_; }

 private:
  struct User {
    CallerGroups groups;
    Micros at;     // of the answer
    Micros tried;  // when a lookup last gave an answer, failed or timed out
    bool permanent = false;
    std::list<std::string>::iterator age;  // in ages_; unused for permanent users
  };

  struct Waiting {
    Micros since;
    std::vector<std::function<void()>> done;
    bool outdated = false;  // the lookup began before the last Refresh
  };

  CallerGroups Of(const std::string& user, std::vector<std::string> groups) const;
  // Returns whether the user may be looked up now.
  bool MayAsk(const std::string& user);
  void Ask(const std::string& user, std::function<void()> done);
  void StartLookup(const std::string& user);
  void Answered(const std::string& user, absl::StatusOr<security::FoundGroups> groups);
  void Learn(const std::string& user, std::vector<std::string> groups);
  // Lets the old answer serve, if there is one, because no new one can be had now.
  void FallBack(const std::string& user);
  // Ends the wait of callers that have waited for too long, without an answer.
  void TimeOut();

  net::EventLoop* const loop_;
  const Options options_;
  const Lookup lookup_;
  uint64_t failures_ = 0;
  std::map<std::string, User> users_;
  std::list<std::string> ages_;             // names by last use, oldest first
  std::map<std::string, Waiting> waiting_;  // users that are being looked up
  std::map<std::string, Micros> failed_;    // time of the last failed lookup
  net::EventLoop::TimerId timer_;           // runs while callers wait
  net::LogLimit log_limit_{30 * kSecond};
  // False after the destructor. Tasks that were posted to the loop check it.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  net::LookupThreads threads_;
  // For the process user, whose lookups must not queue behind those that a frozen directory holds.
  net::LookupThreads own_thread_{loop_};
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_USER_GROUPS_H_
