#ifndef DATA_SERVER_IPC_PORT_H_
#define DATA_SERVER_IPC_PORT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "data_server/services.h"
#include "net/event_loop.h"
#include "net/hadoop/ipc_server.h"
#include "net/lookup_threads.h"
#include "net/security/kerberos.h"
#include "net/socket.h"

namespace jfs::data_server {

// The port for questions about blocks that are being written. Java clients ask it how many bytes a
// reader may see (ClientDatanodeProtocol). Lives on the loop's thread.
class IpcPort : public net::hadoop::CallHandler {
 public:
  // Both must outlive the port. With `kerberos`, clients must log in, mostly with a block token.
  IpcPort(const Services& services, net::EventLoop* loop,
          const std::optional<net::security::KerberosClient>& kerberos = std::nullopt);

  // Port 0 lets the kernel choose. The error names address and cause.
  absl::Status Start(const net::HostPort& where);
  uint16_t port() const { return server_.port(0); }

  void OnCall(const net::hadoop::IncomingCall& call) override;

 private:
  void TellVisibleLength(const net::hadoop::IncomingCall& call);

  const Services services_;
  const Micros started_;
  net::hadoop::IpcServer server_;
  // A block that was found after a restart is read before its length is known.
  net::LookupThreads threads_;
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_IPC_PORT_H_
