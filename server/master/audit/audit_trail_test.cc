#include "server/master/audit/audit_trail.h"

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/ns/testing/test_world.h"

namespace jfs::master {
namespace {

using Outcome = node::ClientReply::Outcome;
using testing::ElementsAre;
using testing::IsEmpty;

// A real namespace, with a trail between it and its callers.
class AuditedWorld : private AuditTrail::Host {
 public:
  explicit AuditedWorld(AuditConfig::Level level = AuditConfig::Level::kChanges)
      : trail(level, this) {
    world.Make("/closed/=0700 /open/=0777 /open/f=0644,alice,users,0");
  }

  node::ClientReply Apply(ns::Operation operation, const std::string& user = "alice") {
    const node::CallHandle call(++calls_);
    trail.OnCall(node::ClientCommand{call, {1, ns::User(user), {}, operation}});
    ns::Reply reply = world.Run(std::move(operation), ns::User(user));
    return {.call = call, .reply = std::move(reply), .ownership = world.ownerships[0]};
  }
  void Run(ns::Operation operation, const std::string& user = "alice") {
    trail.OnReply(Apply(std::move(operation), user));
  }
  void Read(const ns::Query& query, Outcome outcome = Outcome::kReply) {
    const node::CallHandle call(++calls_);
    trail.OnCall(node::ClientRead{call, {1, ns::User("bob"), query}});
    trail.OnReply({.call = call, .outcome = outcome, .reply = world.Ask(query, ns::User("bob"))});
  }

  ns::TestWorld world;
  AuditTrail trail;
  std::vector<std::string> lines;

 private:
  void Record(const AuditEvent& event) override {
    const char* const verdict = !event.outcome_known ? "maybe" : event.allowed ? "yes" : "no";
    std::string line = absl::StrFormat("%s %s %s %s", verdict, event.user,
                                       std::string(event.command), event.source);
    if (!event.target.empty()) line += " " + event.target;
    if (const Ownership& own = event.ownership; own.mode) {
      absl::StrAppendFormat(&line, " %s:%o", own.user.value_or("?"), *own.mode);
    }
    lines.push_back(line);
  }

  uint64_t calls_ = 0;
};

TEST(AuditTrailTest, RecordsChangesAndDenials) {
  AuditedWorld audited;
  audited.Run(ns::Mkdirs{.path = "/open/d", .mode = 0750});
  audited.Run(ns::Rename2{.source = "/open/f", .target = "/open/d/f", .to_trash = true});
  audited.Run(ns::SetPermission{"/open/d", 0777}, "bob");
  audited.Run(ns::Delete{.path = "/open/d", .recursive = true});
  EXPECT_THAT(audited.lines,
              ElementsAre("yes alice mkdirs /open/d alice:750",
                          "yes alice rename (options=[TO_TRASH]) /open/f /open/d/f alice:644",
                          "no bob setPermission /open/d", "yes alice delete /open/d"));
}

TEST(AuditTrailTest, LeavesOutWhatDidNothing) {
  AuditedWorld audited;
  audited.Run(ns::Delete{.path = "/open/missing"});
  audited.Run(ns::Rename{"/open/missing", "/open/other"});
  audited.Run(ns::SetPermission{"/open/missing", 0});
  audited.Run(ns::Complete{.path = "/open/f"});
  for (const Outcome outcome : {Outcome::kNotLeader, Outcome::kBusy, Outcome::kDiskLow}) {
    audited.trail.OnReply({.call = audited.Apply(ns::Mkdirs{"/open"}).call, .outcome = outcome});
  }
  audited.trail.GiveUp();
  EXPECT_THAT(audited.lines, IsEmpty());
}

TEST(AuditTrailTest, RecordsChangesThatMayHaveHappened) {
  AuditedWorld audited;
  for (const Outcome outcome : {Outcome::kUnknown, Outcome::kNotMirrored}) {
    audited.trail.OnReply({.call = audited.Apply(ns::Delete{"/open/f"}).call, .outcome = outcome});
    audited.Read(ns::GetFileInfo{"/open"}, outcome);
  }
  audited.Apply(ns::Delete{"/open/g"});
  audited.trail.GiveUp();
  EXPECT_THAT(audited.lines, ElementsAre("maybe alice delete /open/f", "maybe alice delete /open/f",
                                         "maybe alice delete /open/g"));
}

TEST(AuditTrailTest, RecordsAllowedReadsOnlyIfAsked) {
  AuditedWorld changes, all(AuditConfig::Level::kAll);
  for (AuditedWorld* audited : {&changes, &all}) {
    audited->Read(ns::GetListing{.path = "/open"});
    audited->Read(ns::GetListing{.path = "/closed"});
  }
  EXPECT_THAT(changes.lines, ElementsAre("no bob listStatus /closed"));
  EXPECT_THAT(all.lines, ElementsAre("yes bob listStatus /open", "no bob listStatus /closed"));
}

TEST(AuditTrailTest, CutsAPathThatIsTooLong) {
  EXPECT_LT(DescribeCall(ns::Operation(ns::Delete{std::string(1 << 20, 'x')}))->source.size(),
            40'000u);
  AuditedWorld audited;
  audited.Run(ns::Delete{std::string(40'000, '/') + "open//f"});
  audited.Run(ns::Delete{"/closed/" + std::string(7000, 'x')});
  EXPECT_THAT(audited.lines,
              ElementsAre("yes alice delete /open/f", testing::SizeIs(testing::Lt(600u))));
}

TEST(AuditTrailTest, NamesWhatOnlySuperusersMayDo) {
  AuditedWorld audited;
  const ns::Operation quota = ns::SetQuota{.path = "/open", .names = -1};
  audited.trail.OnAdministration(ns::User("bob"), "setQuota", &quota, /*allowed=*/false);
  audited.trail.OnAdministration(ns::Superuser(), "beginBackup", nullptr, /*allowed=*/true);
  EXPECT_THAT(audited.lines, ElementsAre("no bob clearQuota /open", "yes root beginBackup "));
}

}  // namespace
}  // namespace jfs::master
