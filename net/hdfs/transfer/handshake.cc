#include "net/hdfs/transfer/handshake.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/delimited.h"
#include "net/hdfs/proto/data_transfer.pb.h"
#include "net/security/digest_md5.h"

namespace jfs::transfer {
namespace {

using HandshakeMessage = ::hadoop::hdfs::DataTransferEncryptorMessageProto;
using ::hadoop::hdfs::CipherOptionProto;

constexpr size_t kMaxHandshakeBytes = 16 << 10;
constexpr uint32_t kAesSuite = 2;
constexpr size_t kAesBytes = 16;  // of a key, and of the first counter

const CipherOptionProto* FindAes(const HandshakeMessage& message) {
  const auto found =
      std::ranges::find(message.cipheroption(), kAesSuite, &CipherOptionProto::suite);
  return found == message.cipheroption().end() ? nullptr : &*found;
}

constexpr size_t kMostShownBytes = 200;  // of a text that an untrusted client has chosen

// What both sides share.
class SaslHandshake : public AuthContext {
 public:
  absl::StatusOr<bool> Advance(std::string_view* in, std::string* out) override {
    while (exchange_ != nullptr) {
      HandshakeMessage message;
      JFS_ASSIGN_OR_RETURN(const bool complete, net::TakeMessage(in, kMaxHandshakeBytes, &message));
      if (!complete) return false;
      if (message.status() != HandshakeMessage::SUCCESS) {
        return absl::FailedPreconditionError(
            Concat("the other side ends the authentication: ",
                   absl::CHexEscape(message.message().substr(0, kMostShownBytes))));
      }
      JFS_RETURN_IF_ERROR(Take(message, out));
    }
    return true;
  }

 protected:
  virtual absl::Status Take(const HandshakeMessage& message, std::string* out) = 0;

  // Ends the authentication. `keys` are not wrapped; null: there are none.
  absl::Status Finish(const CipherOptionProto* keys, bool is_server) {
    std::unique_ptr<security::SaslExchange> exchange = std::move(exchange_);
    if (exchange->protection() == security::kAuthentication) return absl::OkStatus();
    if (keys == nullptr) {
      sasl_ = WrapWithSasl(std::move(exchange));
      return absl::OkStatus();
    }
    auto sent = security::MakeAesCtr(keys->inkey(), keys->iniv());
    auto received = security::MakeAesCtr(keys->outkey(), keys->outiv());
    if (!sent || !received) return absl::UnauthenticatedError("the keys for AES are unusable");
    if (is_server) sent.swap(received);
    sasl_ = WrapWithCiphers(std::move(sent), std::move(received));
    return absl::OkStatus();
  }

  std::unique_ptr<security::SaslExchange> exchange_;  // null when the authentication is done
};

class ServerHandshake : public SaslHandshake {
 public:
  explicit ServerHandshake(security::DigestServer server) {
    server.find_password = [this, find = server.find_password](const std::string& user) {
      has_token_ = user.find(' ') == std::string::npos;
      return find(user);
    };
    exchange_ = security::AcceptDigest(std::move(server));
  }

 private:
  absl::Status Take(const HandshakeMessage& message, std::string* out) override {
    HandshakeMessage answer;
    answer.set_status(HandshakeMessage::SUCCESS);
    absl::Status status = Answer(message, &answer);
    if (!status.ok()) {
      const bool unknown = absl::IsNotFound(status);
      answer.Clear();
      answer.set_status(unknown && !has_token_ ? HandshakeMessage::ERROR_UNKNOWN_KEY
                                               : HandshakeMessage::ERROR);
      answer.set_message(MessageOf(status));
      if (unknown && has_token_) answer.set_accesstokenerror(true);
    }
    net::AppendMessage(answer, out);
    return status;
  }

  absl::Status Answer(const HandshakeMessage& message, HandshakeMessage* answer) {
    JFS_ASSIGN_OR_RETURN(*answer->mutable_payload(), exchange_->Step(message.payload()));
    if (!exchange_->done()) return absl::OkStatus();
    if (exchange_->protection() != security::kPrivacy || FindAes(message) == nullptr) {
      if (!exchange_->has_weak_cipher()) return Finish(nullptr, /*is_server=*/true);
      return absl::UnauthenticatedError(
          "RC4 is too weak for blocks: set dfs.encrypt.data.transfer.cipher.suites to "
          "AES/CTR/NoPadding");
    }
    CipherOptionProto keys;
    keys.set_suite(kAesSuite);
    for (std::string* bytes :
         {keys.mutable_inkey(), keys.mutable_iniv(), keys.mutable_outkey(), keys.mutable_outiv()}) {
      *bytes = security::MakeRandomBytes(kAesBytes);
    }
    CipherOptionProto* const wrapped = &(*answer->add_cipheroption() = keys);
    JFS_ASSIGN_OR_RETURN(*wrapped->mutable_inkey(), exchange_->Wrap(keys.inkey()));
    JFS_ASSIGN_OR_RETURN(*wrapped->mutable_outkey(), exchange_->Wrap(keys.outkey()));
    return Finish(&keys, /*is_server=*/true);
  }

  bool has_token_ = true;  // otherwise the client has an encryption key
};

class ClientHandshake : public SaslHandshake {
 public:
  explicit ClientHandshake(security::DigestClient client) {
    exchange_ = security::StartDigest(std::move(client));
  }

  absl::StatusOr<bool> Advance(std::string_view* in, std::string* out) override {
    if (!std::exchange(begun_, true)) {
      HandshakeMessage first;
      first.set_status(HandshakeMessage::SUCCESS);
      net::AppendMessage(first, &out->append(kHandshakeMagic));
    }
    return SaslHandshake::Advance(in, out);
  }

 private:
  absl::Status Take(const HandshakeMessage& message, std::string* out) override {
    HandshakeMessage answer;
    answer.set_status(HandshakeMessage::SUCCESS);
    JFS_ASSIGN_OR_RETURN(*answer.mutable_payload(), exchange_->Step(message.payload()));
    const bool encrypts = exchange_->protection() == security::kPrivacy;
    if (!exchange_->done()) {
      if (encrypts) answer.add_cipheroption()->set_suite(kAesSuite);
      net::AppendMessage(answer, out);
      return absl::OkStatus();
    }
    if (!encrypts || FindAes(message) == nullptr) return Finish(nullptr, /*is_server=*/false);
    CipherOptionProto keys = *FindAes(message);
    JFS_ASSIGN_OR_RETURN(*keys.mutable_inkey(), exchange_->Unwrap(keys.inkey()));
    JFS_ASSIGN_OR_RETURN(*keys.mutable_outkey(), exchange_->Unwrap(keys.outkey()));
    return Finish(&keys, /*is_server=*/false);
  }

  bool begun_ = false;
};

}  // namespace

std::unique_ptr<AuthContext> AcceptHandshake(
    security::Protections offered,
    std::function<absl::StatusOr<std::string>(const std::string& user)> find_password) {
  return std::make_unique<ServerHandshake>(
      security::DigestServer{.realm = "0",
                             .offered = offered,
                             .find_password = std::move(find_password),
                             .offers_rc4 = true});
}

std::unique_ptr<AuthContext> StartHandshake(const std::string& identifier,
                                            const std::string& password) {
  return std::make_unique<ClientHandshake>(security::DigestClient{
      absl::Base64Escape(identifier), absl::Base64Escape(password), "hdfs/0"});
}

}  // namespace jfs::transfer
