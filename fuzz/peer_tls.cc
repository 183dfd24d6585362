// The file with shared keys, and the first bytes of TLS on the port of the masters.

#include "net/peer/peer_tls.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using jfs::net::TlsSession;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto parsed = jfs::net::ParseSharedKeys(bytes);
  CHECK(parsed.ok() || !parsed.status().message().empty());
  static const auto keys = *jfs::net::ParseSharedKeys(std::string(32, 'k'));
  for (const auto side : {TlsSession::Side::kAccepts, TlsSession::Side::kDials}) {
    TlsSession session(keys, side);
    std::string plain;
    if (session.Receive(bytes.substr(0, size / 2), &plain).ok()) {
      session.Receive(bytes.substr(size / 2), &plain).IgnoreError();
    }
    // Each handshake has fresh random numbers, so no bytes that were made before can finish one.
    CHECK(!session.established() && plain.empty());
  }
  return 0;
}
