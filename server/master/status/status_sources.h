#ifndef SERVER_MASTER_STATUS_STATUS_SOURCES_H_
#define SERVER_MASTER_STATUS_STATUS_SOURCES_H_

#include <memory>
#include <string>
#include <vector>

#include "core/block_manager/data_server_registry.h"
#include "core/node/node.h"
#include "core/ns/namespace.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/http/status_server.h"
#include "net/peer/peer_transport.h"
#include "server/master/audit/audit_log.h"
#include "server/master/config/config.h"
#include "server/master/latency/step_times.h"
#include "server/master/latency/write_times.h"
#include "server/master/rpc/rpc_call.h"
#include "server/master/status/block_census.h"
#include "server/master/status/mirror_status.h"
#include "server/master/status/trouble_watch.h"

namespace jfs::master {

// Everything the HTTP port shows of a master at one moment.
struct StatusSources {
  const Config& config;
  const node::NodeStatus& node;
  const ns::Namespace* state = nullptr;       // null while starting or installing
  const net::PeerTransport* peers = nullptr;  // null with one master
  const rpc::IpcPorts* clients = nullptr;
  const WriteTimes* writes = nullptr;
  std::shared_ptr<const std::vector<net::Plot>> plots;
  std::vector<std::string> in_safe_mode;  // names of namespaces
  const MethodCounts* methods = nullptr;
  const blocks::DataServerRegistry* data_servers = nullptr;
  const MirrorFacts* mirror = nullptr;
  const StepTimes* steps = nullptr;
  const AuditLog* audit = nullptr;  // null if it is off
  BlockCensus::Counts census = {};
  size_t overdue_objects = 0;
  size_t open_calls = 0;
  uint64_t kms_failures = 0;
  const TroubleWatch* troubles = nullptr;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_STATUS_SOURCES_H_
