#ifndef STORAGE_CLOUD_ROUTE_H_
#define STORAGE_CLOUD_ROUTE_H_

#include <string>

#include "core/base/time.h"

namespace jfs::storage {

// How to reach a service over HTTP.
struct Route {
  // CA certificates for the service and the proxy (PEM). Empty: the system's.
  std::string ca_file;
  // "http://[USER:PASSWORD@]HOST:PORT", also with https or socks5h. Empty: a direct connection. It
  // must never get into a message.
  std::string proxy;
  Duration connect_timeout = 5 * kSecond;
};

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_ROUTE_H_
