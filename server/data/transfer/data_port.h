#ifndef SERVER_DATA_TRANSFER_DATA_PORT_H_
#define SERVER_DATA_TRANSFER_DATA_PORT_H_

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "net/socket.h"
#include "os/unique_fd.h"
#include "server/data/transfer/services.h"
#include "server/data/transfer/stream.h"

namespace jfs::data_server {

// The port on which clients write and read blocks. Each connection has a thread. A thread whose
// client has left accepts the next one itself: a new thread costs more than a small block, and so
// does a handover between two threads.
//
// A client is pending until its first request is complete and admitted. It has a deadline for that,
// and on a full port it gives way to a newcomer, so pending clients cannot keep others out.
class DataPort {
 public:
  // `services` must outlive the port.
  DataPort(const Services& services, uint32_t max_connections);
  // REQUIRES: Stop has returned true, or Start was never called.
  ~DataPort() = default;
  DataPort(const DataPort&) = delete;
  DataPort& operator=(const DataPort&) = delete;

  // Port 0 lets the kernel choose. The error names address and cause.
  absl::Status Start(const net::HostPort& where);
  uint16_t port() const { return port_; }
  uint32_t connections();

  // Accepts no more clients, and interrupts those that are there. Returns true when all threads
  // have ended, and false if some have not after `timeout`: they wait for a disk or a store.
  bool Stop(Duration timeout);

 private:
  // Starts a thread that accepts a client. Returns false if there are too many threads. REQUIRES:
  // mutex_ is held.
  bool StartThread();
  void Work();
  // Waits for the next client of this thread. Returns null if the thread is to end. REQUIRES: the
  // thread is counted in awaiting_.
  std::unique_ptr<Stream> AwaitStream();
  // Interrupts the oldest pending client of the address that has most. Returns false if there is
  // none. REQUIRES: mutex_ is held.
  bool EvictPending();
  // Returns false if the client has been evicted.
  bool EndPending(Stream* stream);
  void Serve(Stream* stream);

  const Services services_;
  const uint32_t max_connections_;
  os::UniqueFd listener_;
  uint16_t port_ = 0;
  std::mutex mutex_;  // guards all below
  std::condition_variable ended_;
  std::set<Stream*> streams_;  // all, to interrupt them
  std::map<std::string, std::list<Stream*>>
      pending_;          // by address, the oldest first; none is empty
  size_t awaiting_ = 0;  // threads without a client: at least one, until Stop
  size_t threads_ = 0;
  bool stopping_ = false;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_DATA_PORT_H_
