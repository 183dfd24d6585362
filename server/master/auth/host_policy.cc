#include "server/master/auth/host_policy.h"

#include <functional>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

// With more, the minute ends early. That takes hundreds of addresses.
constexpr size_t kMostRememberedLookups = 100'000;

}  // namespace

HostPolicy::HostPolicy(const Options& options)
    : superuser_hosts_(options.superuser_hosts, options.lookups),
      data_server_hosts_(options.data_server_hosts, options.lookups),
      refuse_elsewhere_(options.refuse_elsewhere),
      superusers_anywhere_(options.superusers_anywhere),
      data_servers_have_names_(!options.data_server_hosts.names.empty() ||
                               options.data_server_hosts.masters != nullptr),
      data_servers_anywhere_(options.data_server_hosts.everybody) {}

HostPolicy::Verdict HostPolicy::CheckSuperuser(const std::string& user, const std::string& address,
                                               bool data_server_call, Micros now) {
  const bool complete =
      superuser_hosts_.complete() && (!data_server_call || data_server_hosts_.complete());
  if ((data_server_call ? data_server_hosts_.Contains(address) : superusers_anywhere_) ||
      superuser_hosts_.Contains(address)) {
    return {.superuser = true};
  }
  if (!complete) {
    return {.refusal = rpc::RetriableError(
                "This master still looks up the names of trusted hosts. Try again.")};
  }
  const std::string_view key =
      data_server_call ? "namespace.data-server.hosts" : "namespace.superuser.hosts";
  Verdict out = Demote(Concat("User ", user, " is no superuser from ", address,
                              ". To allow that, add the address to ", key, " on all masters."));
  // One line for all addresses, because an untrusted client may have many.
  if (const auto more = log_limit_.Admit(key, now)) spdlog::warn(Concat(out.hint, *more));
  if (data_server_call && data_servers_have_names_) {
    // Its name may have no address just now. After a final refusal, a writer would lose its block.
    out.refusal = rpc::RetriableError(out.hint);
  }
  return out;
}

HostPolicy::Verdict HostPolicy::CheckRelayedSuperuser(const std::string& user) const {
  return Demote(
      Concat("User ", user, " is a superuser in WebHDFS only on the machine of a master."));
}

const std::string& HostPolicy::FindOrigin(const std::string& address,
                                          const std::optional<std::string>& relayed_for) const {
  // A zone may be any text, which would get into the audit log.
  const bool believed = relayed_for.has_value() && relayed_for->find('%') == std::string::npos &&
                        net::ParseIpAddress(*relayed_for).has_value() &&
                        (BelievesGateway(address) ||
                         (!data_servers_anywhere_ && data_server_hosts_.Contains(address)));
  return believed ? *relayed_for : address;
}

HostPolicy::Verdict HostPolicy::Demote(std::string hint) const {
  Verdict out{.hint = std::move(hint)};
  if (refuse_elsewhere_) {
    out.refusal = {.exception_class = rpc::kAccessControlException,
                   .message = Concat("Access denied. ", out.hint)};
  }
  return out;
}

bool HostPolicy::AdmitLookup(const std::string& user, const std::string& address, Micros now) {
  if (superuser_hosts_.Contains(address)) return true;
  if (now - minute_began_ > 60 * kSecond || lookups_ >= kMostRememberedLookups) {
    looked_up_.clear();
    lookups_ = 0;
    minute_began_ = now;
  }
  std::set<size_t>& names = looked_up_[address];
  const size_t name = std::hash<std::string>()(user);
  if (names.contains(name)) return true;
  if (names.size() < kLookupsPerMinute) {
    names.insert(name);
    ++lookups_;
    return true;
  }
  if (const auto more = log_limit_.Admit("lookups", now)) {
    spdlog::warn(Concat(address, " has named more than ", kLookupsPerMinute,
                        " new users in a minute: further ones have to wait", *more));
  }
  return false;
}

void AddHint(const std::string& hint, rpc::IpcError* error) {
  if (hint.empty() || error->exception_class != rpc::kAccessControlException) return;
  // On the first line, because Hadoop's shell shows no other.
  error->message += Concat(error->message.ends_with('.') ? " " : ". ", hint);
}

}  // namespace jfs::master
