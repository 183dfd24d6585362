// Bytes from the other side of an authentication at a data server: for the server, for the client,
// and for what guards the connection afterwards.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "net/hdfs/transfer/handshake.h"

namespace jfs::net {
namespace {

std::unique_ptr<transfer::AuthContext> Accept(security::Protections offered) {
  return transfer::AcceptHandshake(offered,
                                   [](const std::string&) { return absl::Base64Escape("secret"); });
}

std::string Feed(transfer::AuthContext* auth, std::string_view bytes, bool may_end) {
  std::string answer;
  const bool ends = auth->Advance(&bytes, &answer).value_or(false);
  CHECK(may_end || !ends) << "an authentication without the password";
  return answer;
}

void FeedAll(std::string_view bytes) {
  Feed(Accept(7).get(), bytes, false);
  Feed(transfer::StartHandshake("token", "secret").get(), bytes, false);
  const auto server = Accept(security::kIntegrity),
             client = transfer::StartHandshake("token", "secret");
  std::string sent = Feed(client.get(), "", false).substr(transfer::kHandshakeMagic.size());
  while (!sent.empty()) sent = Feed(client.get(), Feed(server.get(), sent, true), true);
  std::string opened;
  server->TakeStream()->Open(bytes, &opened).IgnoreError();
  CHECK(opened.empty()) << "bytes without a signature";
}

}  // namespace
}  // namespace jfs::net

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  jfs::net::FeedAll({reinterpret_cast<const char*>(data), size});
  return 0;
}
