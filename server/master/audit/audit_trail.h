#ifndef SERVER_MASTER_AUDIT_AUDIT_TRAIL_H_
#define SERVER_MASTER_AUDIT_AUDIT_TRAIL_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/container/node_hash_map.h"

#include "core/node/io.h"
#include "server/master/audit/audit_config.h"
#include "server/master/audit/audit_event.h"

namespace jfs::master {

// Decides which calls get a line in the audit log. It sees each call on its way to the node, and
// the reply on its way back. One thread at a time may use it.
//
// A change gets a line if it was made, if it may have been made, or if it was denied. A read gets
// one if it was denied, or with Level::kAll. Other errors get none, as with a NameNode.
class AuditTrail {
 public:
  class Host {
   public:
    virtual ~Host() = default;
    virtual void Record(const AuditEvent& event) = 0;
  };

  // `host` must outlive the trail. REQUIRES: the level is not kOff.
  AuditTrail(AuditConfig::Level level, Host* host) : level_(level), host_(host) {}

  // `auth` is as in AuditEvent.
  void OnCall(const node::ClientCommand& call, std::string auth = {});
  void OnCall(const node::ClientRead& call, std::string auth = {});
  // Takes any reply, also one to a call that the trail has not seen.
  void OnReply(const node::ClientReply& reply);
  // Records a call for superusers that does not go to the node. `operation` may be null.
  void OnAdministration(const ns::Caller& caller, std::string_view method,
                        const ns::Operation* operation, bool allowed, std::string auth = {});
  // Records the changes that still wait for their reply. Call this when the master ends.
  void GiveUp();

 private:
  struct Waiting {
    AuditEvent event;
    bool changes = false;
    bool false_is_failure = false;  // the call says that it did nothing by returning false
  };

  void Remember(node::CallHandle call, const ns::Caller& caller, ns::NamespaceId ns,
                Waiting waiting);

  const AuditConfig::Level level_;
  Host* const host_;
  absl::node_hash_map<uint64_t, Waiting> waiting_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUDIT_AUDIT_TRAIL_H_
