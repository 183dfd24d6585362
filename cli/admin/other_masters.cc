#include "cli/admin/other_masters.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "cli/common/service.h"

namespace jfs::cli {
namespace {

using StatusResponse = ::jfs::jindo::MetaStatusResponseProto;

// Each master is asked by a thread of its own.
constexpr size_t kMostMasters = 64;

// Returns the client addresses of all masters in their order, or none if the answer makes no sense.
std::vector<net::HostPort> ListClientAddresses(const StatusResponse& status, uint16_t asked_port) {
  if (auto told = net::ParseAddresses(OwnFieldOf(status, kClientAddressesField)); told.ok()) {
    return *std::move(told);
  }
  // The master is older, or has no jfs.namespace.server.rpc-address. Masters on different machines
  // normally have the same port.
  std::vector<net::HostPort> guessed;
  for (const auto& master : status.masters()) {
    const absl::StatusOr<net::HostPort> peer = net::ParseHostPort(master.address());
    if (!peer.ok()) return {};
    guessed.push_back({.host = peer->host, .port = asked_port});
  }
  return guessed;
}

bool HasLeader(const std::vector<StatusAnswer>& answers) {
  return std::any_of(answers.begin(), answers.end(),
                     [](const StatusAnswer& one) { return LeaderOf(ViewOf({one})) != nullptr; });
}

// Returns whether `other` comes from the master with the number `node` in the cluster of `first`.
bool IsMasterOf(const StatusResponse& first, uint32_t node, const StatusResponse& other) {
  if (other.answeredby() != node) return false;
  // Their sets may differ for a moment.
  if (!OwnFieldOf(first, "revision").empty()) {
    return OwnFieldOf(first, "cluster") == OwnFieldOf(other, "cluster");
  }
  return std::equal(first.masters().begin(), first.masters().end(), other.masters().begin(),
                    other.masters().end(),
                    [](const auto& a, const auto& b) { return a.address() == b.address(); });
}

}  // namespace

std::vector<StatusAnswer> AskWholeCluster(const std::vector<net::HostPort>& given,
                                          const AskForStatus& ask) {
  std::vector<StatusAnswer> answers = ask(given);
  const StatusAnswer* const answered = NewestOf(answers);
  if (answered == nullptr) return answers;
  const StatusResponse first = *answered->response;
  const std::vector<net::HostPort> all =
      ListClientAddresses(first, given[static_cast<size_t>(answered - answers.data())].port);
  const bool changed = !OwnFieldOf(first, "revision").empty();
  if ((all.size() <= given.size() && !changed) || all.size() > kMostMasters) return answers;
  // With the backend ots, masters have no numbers. So nothing says which of them have answered.
  if (first.answeredby() == 0) {
    std::vector<StatusAnswer> of_all = ask(all);
    const bool reached = std::any_of(of_all.begin(), of_all.end(), [](const StatusAnswer& one) {
      return one.response.has_value();
    });
    // The names in the list may not lead to the master that has answered.
    const bool loses_leader = HasLeader(answers) && !HasLeader(of_all);
    return reached && !loses_leader ? of_all : answers;
  }
  std::vector<net::HostPort> missing;
  std::vector<uint32_t> nodes;
  for (size_t i = 0; i < std::min<size_t>(all.size(), first.masters_size()); ++i) {
    const uint32_t node = first.masters(static_cast<int>(i)).node();
    const bool asked = std::any_of(answers.begin(), answers.end(), [&](const StatusAnswer& one) {
      return one.response.has_value() ? one.response->answeredby() == node
                                      : one.client_address == all[i].ToString();
    });
    if (asked) continue;
    missing.push_back(all[i]);
    nodes.push_back(node);
  }
  std::vector<StatusAnswer> more = ask(missing);
  for (size_t i = 0; i < more.size(); ++i) {
    if (more[i].response.has_value() && !IsMasterOf(first, nodes[i], *more[i].response)) {
      more[i].response.reset();
      more[i].trouble = "another master has this address: give the addresses of all masters";
    }
    answers.push_back(std::move(more[i]));
  }
  return answers;
}

}  // namespace jfs::cli
