// Bytes from the other side of a login at a data server: for the server, for the client, and for
// what guards the connection afterwards.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "net/hdfs/transfer/login.h"

namespace jfs::net {
namespace {

std::unique_ptr<transfer::Login> Accept(security::Protections offered) {
  return transfer::AcceptLogin(offered,
                               [](const std::string&) { return absl::Base64Escape("secret"); });
}

std::string Feed(transfer::Login* login, std::string_view bytes, bool may_end) {
  std::string answer;
  const bool ends = login->Advance(&bytes, &answer).value_or(false);
  CHECK(may_end || !ends) << "a login without the password";
  return answer;
}

void FeedAll(std::string_view bytes) {
  Feed(Accept(7).get(), bytes, false);
  Feed(transfer::StartLogin("token", "secret").get(), bytes, false);
  const auto server = Accept(security::kIntegrity),
             client = transfer::StartLogin("token", "secret");
  std::string sent = Feed(client.get(), "", false).substr(transfer::kLoginMark.size());
  while (!sent.empty()) sent = Feed(client.get(), Feed(server.get(), sent, true), true);
  std::string opened;
  server->TakeGuard()->Open(bytes, &opened).IgnoreError();
  CHECK(opened.empty()) << "bytes without a signature";
}

}  // namespace
}  // namespace jfs::net

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  jfs::net::FeedAll({reinterpret_cast<const char*>(data), size});
  return 0;
}
