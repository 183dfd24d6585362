#include "cli/admin/ask_masters.h"

#include <algorithm>

#include "cli/admin/other_masters.h"
#include "core/base/check.h"

namespace jfs::cli {

absl::Status ProbeMaster(const net::HostPort& master, Duration timeout) {
  return net::Connect(master, timeout).status();
}

std::vector<StatusAnswer> AskStatus(const ServiceFlags& flags, const Service& service) {
  std::vector<StatusAnswer> answers =
      AskWholeCluster(service.masters, [&](const std::vector<net::HostPort>& masters) {
        return AskAll<::jfs::jindo::MetaStatusResponseProto>(
            flags, masters, "metaStatus", ::jfs::jindo::MetaStatusRequestProto(), kAskTimeout);
      });
  NumberMasters(&answers);
  return answers;
}

net::HostPort ClientAddressOf(const std::vector<StatusAnswer>& answers, uint32_t node) {
  const auto answer = std::find_if(answers.begin(), answers.end(), [&](const StatusAnswer& one) {
    return one.response.has_value() && one.response->answeredby() == node;
  });
  CHECK(answer != answers.end());
  const absl::StatusOr<net::HostPort> address = net::ParseHostPort(answer->client_address);
  CHECK(address.ok()) << answer->client_address;
  return *address;
}

rpc::IpcClient::Options OptionsForAsking(const ServiceFlags& flags, const net::HostPort& master,
                                         Duration timeout) {
  rpc::IpcClient::Options options = OptionsForOnly(flags, master);
  options.connect_timeout = options.answer_timeout = options.give_up_after = timeout;
  options.on_delay = nullptr;
  return options;
}

}  // namespace jfs::cli
