#ifndef SERVER_MASTER_AUTH_HOST_POLICY_H_
#define SERVER_MASTER_AUTH_HOST_POLICY_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/base/time.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/host_list.h"
#include "net/log_limit.h"
#include "net/trusted_hosts.h"

namespace jfs::master {

// Decides what a caller may do because of its address. Without Kerberos, the address is all that a
// master can check. Lives on the loop's thread.
class HostPolicy {
 public:
  struct Options {
    net::HostList superuser_hosts = {.everybody = true};
    // Here a superuser may make the calls of data servers, and gets no other rights by that.
    net::HostList data_server_hosts = {.everybody = true};
    // What a superuser's name is elsewhere: refused, or that of an ordinary user.
    bool refuse_elsewhere = false;
    // Names are proved, so superusers have their rights everywhere, except those of data servers.
    bool superusers_anywhere = false;
    net::TrustedHosts::Options lookups = {};
  };

  struct Verdict {
    bool superuser = false;
    std::optional<rpc::IpcError> refusal = {};  // the answer to the call
    // Sentences for the end of an error about rights. Empty if the address has taken none away.
    std::string hint = {};
  };

  // An address that is not a superusers' may cause look-ups of so many users in a minute.
  static constexpr size_t kLookupsPerMinute = 256;

  explicit HostPolicy(const Options& options);

  // Checks a call of `user`, who has the name of a superuser.
  Verdict CheckSuperuser(const std::string& user, const std::string& address, bool data_server_call,
                         Micros now);

  // Checks such a call if a gateway makes it for another machine. That is never a superuser.
  Verdict CheckRelayedSuperuser(const std::string& user) const;

  bool superusers_anywhere() const { return superusers_anywhere_; }
  bool BelievesGateway(const std::string& address) const {
    return superuser_hosts_.Contains(address);
  }
  // Returns the address that a call counts for. A gateway is believed only where a superuser is,
  // or where a data server is if not every host may have one.
  const std::string& FindOrigin(const std::string& address,
                                const std::optional<std::string>& relayed_for) const;

  // Returns whether `address` may have the groups of `user` looked up now. Otherwise made-up names
  // would flood the company's directory, and push real users out of the cache.
  bool AdmitLookup(const std::string& user, const std::string& address, Micros now);

 private:
  Verdict Demote(std::string hint) const;

  const net::TrustedHosts superuser_hosts_, data_server_hosts_;
  const bool refuse_elsewhere_, superusers_anywhere_, data_servers_have_names_,
      data_servers_anywhere_;
  std::map<std::string, std::set<size_t>> looked_up_;  // hashes of names by address, this minute
  size_t lookups_ = 0;                                 // how many there are
  Micros minute_began_;
  net::LogLimit log_limit_{60 * kSecond};
};

// Appends the hint of a verdict, if `error` is about rights.
void AddHint(const std::string& hint, rpc::IpcError* error);

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUTH_HOST_POLICY_H_
