#ifndef NET_HDFS_TRANSFER_HANDSHAKE_H_
#define NET_HDFS_TRANSFER_HANDSHAKE_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"

#include "net/hdfs/transfer/sasl_stream.h"
#include "net/security/sasl.h"

// The authentication that may come before the first operation of a connection. The client proves
// with DIGEST-MD5 that it has a block token or an encryption key. With privacy, the server then
// sends keys for AES, if the client asks for that.
namespace jfs::transfer {

// A client begins its authentication with these bytes.
inline constexpr std::string_view kHandshakeMagic = "\xde\xad\xbe\xef";

// One side of an authentication, as a state machine over bytes.
class AuthContext {
 public:
  virtual ~AuthContext() = default;

  // Takes complete messages off the front of *in, and appends answers to *out. Returns whether the
  // authentication is done. Send *out also after an error: it tells the other side why.
  virtual absl::StatusOr<bool> Advance(std::string_view* in, std::string* out) = 0;

  // Returns what guards the rest of the connection, or null for nothing. Call it once, at the end.
  std::unique_ptr<SaslStream> TakeStream() { return std::move(sasl_); }

 protected:
  std::unique_ptr<SaslStream> sasl_;
};

// Returns the server's side, for the bytes after kHandshakeMagic. `find_password` gets the user of
// SASL. Its error NotFound tells the client to fetch another token or key.
std::unique_ptr<AuthContext> AcceptHandshake(
    security::Protections offered,
    std::function<absl::StatusOr<std::string>(const std::string& user)> find_password);

// Returns the client's side, for a block token. It sends kHandshakeMagic, too. FailedPrecondition
// means that the server refuses.
std::unique_ptr<AuthContext> StartHandshake(const std::string& identifier,
                                            const std::string& password);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_HANDSHAKE_H_
