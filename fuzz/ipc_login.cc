// Bytes from the other side of an authentication with SASL, for the server and for the client. The
// mechanism is a fake, so that the fuzzer gets past it. The first byte chooses the protection.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "net/hdfs/rpc/ipc_link.h"
#include "net/hdfs/rpc/ipc_session.h"
#include "net/hdfs/rpc/testing/fake_kerberos.h"

namespace jfs::net {
namespace {

void FeedServer(security::Protection protection, std::string_view stream) {
  const rpc::AuthService service = rpc::MakeFakeAuthService(protection);
  rpc::IpcSession session({.max_frame_bytes = 64 << 10}, &service);
  session.Feed(stream);
  for (int steps = 0;; ++steps) {
    for (rpc::IpcCall call; session.Next(&call);) {
      CHECK_EQ(steps, 2) << "a call without a whole authentication";
      CHECK(session.auth() != nullptr && session.auth()->proved());
      CHECK(!session.user().empty() && session.user().find_first_of("/@") == std::string::npos);
    }
    const rpc::IpcSession::Step step = session.TakeStep();
    if (step == nullptr) return;
    session.FinishStep(step());
  }
}

void FeedClient(security::Protection protection, std::string_view stream) {
  auto exchange = std::make_unique<security::FakeExchange>(protection, "alice@EMR");
  const security::SaslExchange& seen = *exchange;
  rpc::IpcLink link({.max_response_bytes = 64 << 10}, std::move(exchange));
  link.Feed(stream);
  for (rpc::ResponseDecoder::Response response; link.Next(&response).value_or(false);) {
    CHECK(response.fatal || seen.done()) << "an answer from a server that has proved nothing";
  }
}

}  // namespace
}  // namespace jfs::net

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace net = jfs::net;
  if (size == 0) return 0;
  const auto protection =
      data[0] % 2 == 0 ? jfs::security::kAuthentication : jfs::security::kPrivacy;
  const std::string_view stream(reinterpret_cast<const char*>(data) + 1, size - 1);
  net::FeedServer(protection, stream);
  net::FeedClient(protection, stream);
  return 0;
}
