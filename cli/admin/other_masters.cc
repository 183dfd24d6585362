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

// Returns what the master that has answered says about itself, or an empty string.
std::string GetOwnField(const StatusResponse& status, std::string_view name) {
  for (const auto& master : status.masters()) {
    if (master.node() != status.answeredby()) continue;
    for (const auto& field : master.fields()) {
      if (field.name() == name) return field.value();
    }
  }
  return "";
}

// Returns the client addresses of all masters in their order, or none if the answer makes no sense.
std::vector<net::HostPort> ListClientAddresses(const StatusResponse& status, uint16_t asked_port) {
  if (auto told = net::ParseAddresses(GetOwnField(status, kClientAddressesField)); told.ok()) {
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
  return other.answeredby() == node &&
         std::equal(first.masters().begin(), first.masters().end(), other.masters().begin(),
                    other.masters().end(),
                    [](const auto& a, const auto& b) { return a.address() == b.address(); });
}

}  // namespace

std::vector<StatusAnswer> AskWholeCluster(const std::vector<net::HostPort>& given,
                                          const AskForStatus& ask) {
  std::vector<StatusAnswer> answers = ask(given);
  const auto answered = std::find_if(answers.begin(), answers.end(), [](const StatusAnswer& one) {
    return one.response.has_value();
  });
  if (answered == answers.end()) return answers;
  const StatusResponse first = *answered->response;
  const std::vector<net::HostPort> all =
      ListClientAddresses(first, given[static_cast<size_t>(answered - answers.begin())].port);
  if (all.size() <= given.size() || all.size() > kMostMasters) return answers;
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
  for (uint32_t node = 1; node <= all.size(); ++node) {
    const bool asked = std::any_of(answers.begin(), answers.end(), [&](const StatusAnswer& one) {
      return one.response.has_value() ? one.response->answeredby() == node
                                      : one.client_address == all[node - 1].ToString();
    });
    if (asked) continue;
    missing.push_back(all[node - 1]);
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
