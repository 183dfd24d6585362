#ifndef NET_HDFS_TRANSFER_SASL_STREAM_H_
#define NET_HDFS_TRANSFER_SASL_STREAM_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "net/security/cipher.h"
#include "net/security/sasl.h"

namespace jfs::transfer {

// Signs or encrypts all bytes of a connection after its authentication. For one thread. After an
// error, give the connection up.
class SaslStream {
 public:
  virtual ~SaslStream() = default;

  // Appends to *wire what has to be sent for `plain`.
  virtual absl::Status Seal(std::string_view plain, std::string* wire) = 0;
  // Takes all of `wire`, and appends to *plain what is complete by now. That may be nothing.
  virtual absl::Status Open(std::string_view wire, std::string* plain) = 0;
};

// Sends messages of SASL, each after its length. REQUIRES: exchange->done().
std::unique_ptr<SaslStream> WrapWithSasl(std::unique_ptr<security::SaslExchange> exchange);

// Encrypts, and adds nothing. So it does not notice bytes that were changed on their way.
std::unique_ptr<SaslStream> WrapWithCiphers(std::unique_ptr<security::Cipher> sent,
                                            std::unique_ptr<security::Cipher> received);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_SASL_STREAM_H_
