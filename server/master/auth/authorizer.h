#ifndef SERVER_MASTER_AUTH_AUTHORIZER_H_
#define SERVER_MASTER_AUTH_AUTHORIZER_H_

#include <optional>
#include <string>

#include "core/ns/api/request.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/ipc_session.h"
#include "server/master/auth/access_policy.h"
#include "server/master/auth/host_policy.h"

namespace jfs::master {

// Decides whether a call is allowed, and whether its caller keeps the rights of a superuser. It
// combines service ACLs, proxy users, superuser hosts and gateways. Lives on the loop's thread.
class Authorizer {
 public:
  struct Decision {
    std::optional<rpc::IpcError> refusal = {};  // unset: the call is allowed
    bool denied = false;                        // the refusal belongs in the audit log
    bool superuser = false;
    std::string hint = {};  // as in HostPolicy::Verdict, for a call that is allowed
  };

  explicit Authorizer(const HostPolicy::Options& hosts) : hosts_(hosts) {}

  void set_policy(const AccessPolicy::Options& options) {
    policy_ = AccessPolicy(options, &policy_);
  }
  HostPolicy& hosts() { return hosts_; }
  const AccessPolicy& policy() const { return policy_; }

  // `caller.address` is the result of HostPolicy::FindOrigin, and `gateway` is the address of the
  // connection if that differs or if it is a Router's, or else empty. `auth` may be null. REQUIRES:
  // the call has a RouterClient only if it comes from a Router.
  Decision Authorize(const rpc::IpcCall& call, const ns::Caller& caller,
                     const rpc::AuthContext* auth, const std::string& gateway);

 private:
  HostPolicy hosts_;
  AccessPolicy policy_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUTH_AUTHORIZER_H_
