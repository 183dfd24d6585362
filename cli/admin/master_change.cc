#include "cli/admin/master_change.h"

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/socket.h"

namespace jfs::cli {
namespace {

using ::jfs::jindo::MasterProto;
using MasterProtos = google::protobuf::RepeatedPtrField<MasterProto>;

// Also takes an entry of initial-conf, which ends with a replica number.
absl::StatusOr<std::string> Normalize(absl::string_view text) {
  absl::StatusOr<net::HostPort> address = net::ParseHostPort(ToStd(absl::StripSuffix(text, ":0")));
  if (!address.ok()) address = net::ParseHostPort(ToStd(text));
  if (!address.ok()) return address.status();
  return address->ToString();
}

const MasterProto* FindMaster(const MasterProtos& masters, const std::string& address) {
  const auto found = std::ranges::find_if(masters, [&](const MasterProto& master) {
    return master.address() == address || master.clientaddress() == address;
  });
  return found == masters.end() ? nullptr : &*found;
}

bool IsChanging(const MasterProto& master) { return master.transition() != MasterProto::NONE; }

bool VotesInTheEnd(const MasterProto& master) {
  return master.transition() == MasterProto::JOINS_AS_VOTER ||
         (master.voter() && !IsChanging(master));
}

// Parts of the wish that the set has, or is about to have.
struct Granted {
  int count = 0;
  bool under_way = false;
  std::string example;
};

absl::Status PlanAdditions(const MasterChange& change, const MasterListing& set, ChangeStep* step,
                           Granted* granted) {
  for (const std::string& text : change.add) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits('=', 1));
    JFS_ASSIGN_OR_RETURN(const std::string peer, Normalize(parts.first));
    std::string client;
    if (!parts.second.empty()) {
      JFS_ASSIGN_OR_RETURN(client, Normalize(parts.second));
    }
    const MasterProto* const known = FindMaster(set.masters(), peer);
    if (known == nullptr) {
      auto* const added = step->request.add_add();
      added->set_address(peer);
      if (!client.empty()) added->set_clientaddress(client);
      continue;
    }
    if (known->address() != peer || (!client.empty() && known->clientaddress() != client) ||
        known->transition() == MasterProto::LEAVES || VotesInTheEnd(*known) == change.learners) {
      return absl::AlreadyExistsError(Concat(peer,
                                             " belongs to a master already, in another role or "
                                             "with another address. To change that, remove the "
                                             "master first; see 'nameraft master list'"));
    }
    *granted = {granted->count + 1, granted->under_way || IsChanging(*known),
                Concat(peer, " is a master already")};
  }
  return absl::OkStatus();
}

absl::Status PlanRemovals(const MasterChange& change, const MasterListing& set, ChangeStep* step,
                          Granted* granted) {
  for (const std::string& text : change.remove) {
    JFS_ASSIGN_OR_RETURN(const std::string address, Normalize(text));
    const MasterProto* known = FindMaster(set.masters(), address);
    // A standalone master is listed without its peer address, so its host must do.
    if (set.masters_size() == 1 && set.revision() == 0 &&
        net::ParseHostPort(set.masters(0).address()).value_or(net::HostPort()).host ==
            net::ParseHostPort(address)->host) {
      known = &set.masters(0);
    }
    if (known == nullptr && FindMaster(set.removed(), address) == nullptr) {
      return absl::NotFoundError(
          Concat("there is no master ", address, "; see 'nameraft master list'"));
    }
    if (known != nullptr && known->transition() != MasterProto::LEAVES) {
      step->request.add_remove(known->node());
      continue;
    }
    *granted = {granted->count + 1, granted->under_way || known != nullptr,
                Concat(address, " is removed already")};
  }
  return absl::OkStatus();
}

std::string Property(const std::string& name, const std::string& value) {
  return Concat("  <property>\n    <name>", name, "</name>\n    <value>", value,
                "</value>\n  </property>\n");
}

}  // namespace

absl::StatusOr<ChangeStep> PlanChange(const MasterChange& change, const MasterListing& set) {
  ChangeStep step = {ChangeStep::Kind::kRequest};
  step.request.set_revision(set.revision());
  if (change.abort) {
    step.request.set_abort(true);
    return std::ranges::any_of(set.masters(), IsChanging) ? step : ChangeStep();
  }
  step.request.set_aslearners(change.learners);
  Granted granted;
  JFS_RETURN_IF_ERROR(PlanAdditions(change, set, &step, &granted));
  JFS_RETURN_IF_ERROR(PlanRemovals(change, set, &step, &granted));
  if (granted.count == 0) return step;
  if (step.request.add_size() + step.request.remove_size() > 0) {
    return absl::AlreadyExistsError(Concat(granted.example, ": leave it out"));
  }
  return ChangeStep{granted.under_way ? ChangeStep::Kind::kWait : ChangeStep::Kind::kDone};
}

std::vector<std::string> DescribeMasters(const MasterListing& set, bool only_changing) {
  std::vector<std::string> lines;
  for (const MasterProto& master : set.masters()) {
    if (only_changing && !IsChanging(master)) continue;
    const bool leaves = master.transition() == MasterProto::LEAVES;
    lines.push_back(
        Concat("master ", master.node(), " ", master.address(),
               master.address() == master.clientaddress() ? "" : "=" + master.clientaddress(),
               master.voter() ? " voter" : " learner",
               !IsChanging(master) ? ""
               : leaves            ? ", leaving"
                                   : ", joining",
               ": ", master.node() == set.leader() ? "leads" : master.progress()));
  }
  return lines;
}

std::string FormatSettings(const MasterListing& set) {
  std::vector<std::string> peers, clients;
  for (const MasterProto& master : set.masters()) {
    peers.push_back(master.address());
    clients.push_back(master.clientaddress());
  }
  return Concat("namespace.backend.raft.initial-conf=", absl::StrJoin(peers, ","),
                "\njfs.namespace.server.rpc-address=", absl::StrJoin(clients, ","), "\n");
}

std::string FormatHdfsSite(const MasterListing& set) {
  const std::string& name = set.namespace_();
  std::vector<std::string> ids;
  std::string addresses;
  for (const MasterProto& master : set.masters()) {
    ids.push_back(Concat("master", master.node()));
    addresses += Property(Concat("dfs.namenode.rpc-address.", name, ".", ids.back()),
                          master.clientaddress());
  }
  // Hadoop's provider needs two addresses.
  if (ids.size() == 1) {
    ids.emplace_back("again");
    addresses += Property(Concat("dfs.namenode.rpc-address.", name, ".again"),
                          set.masters(0).clientaddress());
  }
  return Concat(
      "<?xml version=\"1.0\"?>\n<configuration>\n", Property("dfs.nameservices", name),
      Property(Concat("dfs.ha.namenodes.", name), absl::StrJoin(ids, ",")), addresses,
      Property(Concat("dfs.client.failover.proxy.provider.", name),
               "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"),
      Property("dfs.client.failover.sleep.base.millis", "10"),
      // Hadoop doubles the pause with each address. With many, it would sleep for seconds.
      Property("dfs.client.failover.sleep.max.millis", "50"),
      Property("dfs.client.failover.max.attempts", "3600"), "</configuration>\n");
}

}  // namespace jfs::cli
