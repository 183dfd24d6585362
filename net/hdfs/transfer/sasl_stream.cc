#include "net/hdfs/transfer/sasl_stream.h"

#include <cstdint>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::transfer {
namespace {

// With its signature, a message fits into the buffer that SASL has by default.
constexpr size_t kSealedAtOnce = 65'000;
// Java's clients make one message of a packet, which has 64 KiB by default.
constexpr uint32_t kMostWrappedBytes = (1 << 20) + (64 << 10);

class SaslBytes : public SaslStream {
 public:
  explicit SaslBytes(std::unique_ptr<security::SaslExchange> exchange)
      : exchange_(std::move(exchange)) {}

  absl::Status Seal(std::string_view plain, std::string* wire) override {
    for (size_t at = 0; at < plain.size(); at += kSealedAtOnce) {
      JFS_ASSIGN_OR_RETURN(const std::string token,
                           exchange_->Wrap(plain.substr(at, kSealedAtOnce)));
      Encoder(wire).U32(static_cast<uint32_t>(token.size()));
      wire->append(token);
    }
    return absl::OkStatus();
  }

  absl::Status Open(std::string_view wire, std::string* plain) override {
    std::string_view rest = received_.append(wire);
    while (rest.size() >= 4) {
      const uint32_t size = Decoder(rest).U32();
      if (size > kMostWrappedBytes) {
        return absl::AbortedError(Concat("a signed message has ", size, " bytes. Keep ",
                                         "dfs.client-write-packet-size at 1 MiB or below"));
      }
      if (rest.size() - 4 < size) break;
      JFS_ASSIGN_OR_RETURN(const std::string bytes, exchange_->Unwrap(rest.substr(4, size)));
      plain->append(bytes);
      rest.remove_prefix(4 + size);
    }
    received_.erase(0, received_.size() - rest.size());
    return absl::OkStatus();
  }

 private:
  const std::unique_ptr<security::SaslExchange> exchange_;
  std::string received_;  // the beginning of a message
};

class CipherBytes : public SaslStream {
 public:
  CipherBytes(std::unique_ptr<security::Cipher> sent, std::unique_ptr<security::Cipher> received)
      : sent_(std::move(sent)), received_(std::move(received)) {}

  absl::Status Seal(std::string_view plain, std::string* wire) override {
    sent_->Apply(plain, wire);
    return absl::OkStatus();
  }
  absl::Status Open(std::string_view wire, std::string* plain) override {
    received_->Apply(wire, plain);
    return absl::OkStatus();
  }

 private:
  const std::unique_ptr<security::Cipher> sent_, received_;
};

}  // namespace

std::unique_ptr<SaslStream> WrapWithSasl(std::unique_ptr<security::SaslExchange> exchange) {
  return std::make_unique<SaslBytes>(std::move(exchange));
}

std::unique_ptr<SaslStream> WrapWithCiphers(std::unique_ptr<security::Cipher> sent,
                                            std::unique_ptr<security::Cipher> received) {
  return std::make_unique<CipherBytes>(std::move(sent), std::move(received));
}

}  // namespace jfs::transfer
