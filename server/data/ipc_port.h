#ifndef SERVER_DATA_IPC_PORT_H_
#define SERVER_DATA_IPC_PORT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/lookup_threads.h"
#include "net/security/kerberos.h"
#include "net/socket.h"
#include "net/trusted_hosts.h"
#include "server/daemon/program.h"
#include "server/data/config/config.h"
#include "server/data/transfer/services.h"

namespace jfs::data_server {

// The port for questions about blocks that are being written. Java clients ask it how many bytes a
// reader may see, and `hdfs dfsadmin` sends its commands here (ClientDatanodeProtocol). Lives on
// the loop's thread.
class IpcPort : public rpc::CallHandler {
 public:
  // All but `config` must outlive the port. With Kerberos, clients must authenticate, mostly with a
  // block token.
  IpcPort(const Services& services, net::EventLoop* loop, const Config& config,
          daemon::Daemon* daemon);

  // Port 0 lets the kernel choose. The error names address and cause.
  absl::Status Start(const net::HostPort& where);
  uint16_t port() const { return server_.port(0); }

  void OnCall(const rpc::IncomingCall& call) override;

 private:
  void TellVisibleLength(const rpc::IncomingCall& call);
  void EvictWriters(rpc::IpcHandle handle);
  bool IsAdministrator(const rpc::IncomingCall& call) const;
  // Returns the serialized response.
  std::string Administer(const std::string& method);

  const Services services_;
  daemon::Daemon* const daemon_;
  const std::string user_;
  const std::optional<security::KerberosClient> kerberos_;
  const net::TrustedHosts admin_hosts_;
  bool shutting_down_ = false;
  const Micros started_;
  rpc::IpcServer server_;
  // For calls that wait for a disk or the masters.
  net::LookupThreads threads_;
  net::LookupThreads eviction_thread_;  // so that readers do not wait for an eviction
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_IPC_PORT_H_
