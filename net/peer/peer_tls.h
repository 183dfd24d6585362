#ifndef NET_PEER_PEER_TLS_H_
#define NET_PEER_PEER_TLS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

struct ssl_st;

// TLS 1.3 between masters, over bytes in memory. Both sides prove who they are: with a key that all
// masters share, or with certificates. Format: docs/internals/formats/peer.md.
namespace jfs::net {

// The first byte of TLS. A plain connection begins with another one.
inline constexpr char kTlsFirstByte = 0x16;

// Either `secret` is set, or the three others are.
struct TlsFiles {
  std::string secret;  // one key on each line
  std::string certificate, key, authority;

  bool empty() const { return secret.empty() && certificate.empty(); }
};

// What a master proves itself with. Never changes.
class TlsKeys;

// Reads and checks the files. The error names the file and what to do, and never has a secret.
absl::StatusOr<std::shared_ptr<const TlsKeys>> LoadTlsKeys(const TlsFiles& files);
// Makes keys of the text of a secret file.
absl::StatusOr<std::shared_ptr<const TlsKeys>> ParseSharedKeys(std::string_view text);

// One side of one connection. After an error, only TakeOutput may be called: it has the alert.
class TlsSession {
 public:
  enum class Side : uint8_t { kDials, kAccepts };

  // The side that dials has output at once.
  TlsSession(std::shared_ptr<const TlsKeys> keys, Side side);
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // Takes bytes from the other side, and appends what they carry to *plain.
  absl::Status Receive(std::string_view wire, std::string* plain);
  // Encrypts `plain` into the output. REQUIRES: established().
  absl::Status Send(std::string_view plain);
  // Returns the bytes for the other side, and forgets them.
  std::string TakeOutput();

  // Returns true once the other side has shown the shared key, or a certificate of the authority.
  bool established() const { return established_; }
  // Checks that the certificate of the other side is for `host`, a name or an address. Whoever has
  // the shared key passes. REQUIRES: established().
  absl::Status CheckHost(const std::string& host) const;

 private:
  absl::Status Explain(int result) const;
  void CollectOutput();

  const std::shared_ptr<const TlsKeys> keys_;
  ssl_st* const ssl_;
  std::string output_;
  uint64_t records_ = 0;  // that were sent
  bool established_ = false;
};

}  // namespace jfs::net

#endif  // NET_PEER_PEER_TLS_H_
