#include "sim/blocks/master_client.h"

#include <optional>
#include <utility>

#include "core/base/status_macros.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

absl::StatusOr<blocks::MasterResponse> RespondToDataServer(
    const blocks::MasterRequest& request, const absl::StatusOr<MasterGroup::Answer>& answer,
    Micros now) {
  JFS_RETURN_IF_ERROR(answer.status());
  if (answer->reply.code != ns::Code::kOk)
    return absl::FailedPreconditionError("the masters refuse");
  // The encoding leaves out some fields, which a data server must then do without.
  std::optional<blocks::MasterResponse> received = blocks::DecodeMasterResponse(
      blocks::EncodeMasterResponse(answer->manager->Respond(request, answer->reply, now)));
  if (!received.has_value()) Violate("pipeline", "a data server cannot decode a response");
  return *std::move(received);
}

std::unique_ptr<blocks::LeaderClient> MasterClient::PinnedTo(const net::HostPort& address,
                                                             Duration timeout) {
  return std::make_unique<MasterClient>(world_, network_, dice_.Next(),
                                        net::MasterSelector::Options{.addresses = {address}},
                                        timeout);
}

absl::StatusOr<blocks::MasterResponse> MasterClient::Call(const blocks::MasterRequest& request) {
  if (idle_.empty())
    idle_.push_back(std::make_unique<net::MasterSelector>(options_, dice_.Between(0, UINT64_MAX)));
  std::unique_ptr<net::MasterSelector> selector = std::move(idle_.back());
  idle_.pop_back();
  const absl::StatusOr<MasterGroup::Answer> answer = network_->Ask(
      selector.get(), list(), [&](auto& manager) { return manager.PlanCall(request); }, timeout_);
  if (answer.ok()) last_leader_ = {selector->current(), answer->announced};
  idle_.push_back(std::move(selector));
  return RespondToDataServer(request, answer, world_->now());
}

}  // namespace jfs::sim
