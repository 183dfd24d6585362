#ifndef SERVER_MASTER_RPC_FORWARDING_LINK_H_
#define SERVER_MASTER_RPC_FORWARDING_LINK_H_

#include "core/base/identity.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::master {

using Forwarding = ::jfs::jindo::ForwardingProto;

// Carries forwarded calls and their answers between masters, at most once.
class ForwardingLink {
 public:
  virtual ~ForwardingLink() = default;

  // Returns the leader that this master follows, if it takes forwarded calls; otherwise NodeId{}.
  virtual NodeId ForwardingTarget() const = 0;
  // Returns false if the message was certainly not sent.
  virtual bool SendForwarding(NodeId to, const Forwarding& message) = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_FORWARDING_LINK_H_
