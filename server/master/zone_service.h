#ifndef SERVER_MASTER_ZONE_SERVICE_H_
#define SERVER_MASTER_ZONE_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/zones/key_broker.h"
#include "core/zones/reencryptor.h"
#include "net/lookup_threads.h"
#include "server/master/config/config.h"
#include "server/master/rpc/node_client.h"
#include "server/master/rpc/rpc_call.h"
#include "storage/kms/kms_client.h"

namespace jfs::master {

// Connects the machines of core/zones with the node and the KMS. Lives on the loop's thread.
class ZoneService {
 public:
  // Both pointers must outlive the service. REQUIRES: the configuration names a KMS.
  ZoneService(const Config& config, NodeClient* node, net::EventLoop* loop);
  ~ZoneService() { client_->Stop(); }
  ZoneService(const ZoneService&) = delete;
  ZoneService& operator=(const ZoneService&) = delete;

  // See NameNodeService::SubmitWithKey.
  void Submit(ns::Command command, const RpcCall& call, NodeClient::Done done);
  // Call it once a second.
  void Tick();

  // Returns how many requests to the KMS have failed.
  uint64_t kms_failures() const { return kms_failures_; }

 private:
  void RunReencryptors();
  zones::Kms MakeKms();
  zones::Reencryptor::Submit MakeSubmit(ns::NamespaceId ns);
  // Returns the key of the zone in which a Create would land now, or "".
  std::string GuessKey(const ns::Command& command) const;

  NodeClient* const node_;
  const ns::Caller caller_;
  const std::shared_ptr<storage::KmsClient> client_;
  net::LookupThreads threads_;
  zones::KeyBroker broker_;
  std::map<ns::NamespaceId, zones::Reencryptor> reencryptors_;
  uint64_t kms_failures_ = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_ZONE_SERVICE_H_
