// One message of DIGEST-MD5 from the other side: a response, a challenge, a server's proof, or a
// wrapped message. It is also read as each form of a token.

#include "net/security/digest_md5.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/security/digest_layer.h"

namespace jfs::net {
namespace {

void FeedAuth(const std::string& message) {
  const auto server = security::AcceptDigest(
      {"r", 7, [](const std::string&) { return std::string("secret"); }, true, "n"});
  const std::string challenge = *server->Step("");
  CHECK_EQ(server->Step(message).ok(), server->done());
  security::StartDigest({"user", "secret", "/r"})->Step(message).IgnoreError();
  // Its own nonce is random, so no input can have the proof.
  const auto client = security::StartDigest({"user", "secret", "/r"});
  CHECK(client->Step(challenge).ok());
  CHECK(!client->Step(message).ok());
}

void FeedLayers(const std::string& message) {
  for (const char* cipher : {"", "3des", "rc4"}) {
    const auto make = [&](bool is_server) {
      return *security::DigestLayer::Make("sixteen bytes...", cipher, is_server);
    };
    CHECK(!make(true).Unwrap(message).ok());
    CHECK(*make(true).Unwrap(*make(false).Wrap(message)) == message);
  }
}

void FeedTokens(const std::string& message) {
  rpc::DecodeTokenIdentifier(message);
  rpc::DecodeTokenOfUrl(message);
  rpc::DecodeBlockAccess(message);
}

}  // namespace
}  // namespace jfs::net

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string message(reinterpret_cast<const char*>(data), size);
  jfs::net::FeedAuth(message);
  jfs::net::FeedLayers(message);
  jfs::net::FeedTokens(message);
  return 0;
}
