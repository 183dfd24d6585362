#include "core/node/raft/role_reporter.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace jfs::node {
namespace {

const char* WhyNotLeader(raft::LeadershipEnd end) {
  switch (end) {
    case raft::LeadershipEnd::kNone:
      break;
    case raft::LeadershipEnd::kNewerTerm:
      return "another master has begun a newer term";
    case raft::LeadershipEnd::kHandedOver:
      return "it has handed leadership over";
    case raft::LeadershipEnd::kNoMajority:
      return "most masters have not answered for an election timeout";
    case raft::LeadershipEnd::kSlowDisk:
      return "its disk completes no writes";
    case raft::LeadershipEnd::kReplaced:
      return "another disk has taken the place of this one";
  }
  return "unknown";
}

}  // namespace

bool RoleReporter::Update(const StepContext& step) {
  const raft::RoleSummary& raft = step.raft;
  const auto report = [&](Event::Severity severity, std::string text) {
    step.out->events.push_back({severity, std::move(text)});
  };
  const bool lost = leads() && !step.leads();
  if (lost) {
    report(Event::Severity::kInfo, absl::StrCat("is no longer leader, term ", raft.term.value, ": ",
                                                WhyNotLeader(raft.last_end)));
  } else if (step.leads() && !leads()) {
    report(Event::Severity::kInfo, absl::StrCat("became leader of term ", raft.term.value));
  }
  if (raft.leader != last_.leader && !step.leads() && raft.leader != NodeId{}) {
    report(Event::Severity::kInfo,
           absl::StrCat("follows master ", raft.leader.value, " in term ", raft.term.value));
  }
  if (raft.recovering != last_.recovering && !raft.removed) {
    report(raft.recovering ? Event::Severity::kWarning : Event::Severity::kInfo,
           raft.recovering ? "this disk was empty or corrupt: votes and acknowledgements of this "
                             "master do not count until the other masters admit the disk"
           : raft.revision > 0
               ? "the other masters have admitted this disk"
               : "the other masters have admitted this disk: this master is voting again");
  }
  last_ = raft;
  return lost;
}

void RoleReporter::ReportFormation(Micros now, const raft::Status& raft, Output* out) {
  // An unused master yields by itself in that time.
  if (raft.rival != last_rival_) rival_report_ = now + 10 * kSecond;
  if (raft.rival != NodeId{} && now >= rival_report_) {
    rival_report_ = kNever;
    out->events.push_back(
        {Event::Severity::kError,
         absl::StrCat("this disk was prepared for a new cluster, but the disk of master ",
                      raft.rival.value,
                      " belongs to another one, or was prepared, too. If this disk is the right "
                      "one, stop all other masters, empty all their directories, and start them")});
  }
  last_rival_ = raft.rival;
  if (now < next_missing_report_ || raft.missing.empty()) return;
  next_missing_report_ = now + kMissingInterval;
  const std::string missing = absl::StrJoin(raft.missing, ", ", [](std::string* text, NodeId node) {
    absl::StrAppend(text, "master ", node.value);
  });
  out->events.push_back(
      {Event::Severity::kWarning,
       absl::StrCat("bootstrapping requires all masters; still waiting for ", missing)});
}

}  // namespace jfs::node
