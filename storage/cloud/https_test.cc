// Our client of object stores against a server with TLS.

#include <fstream>
#include <iterator>
#include <string>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/http/status_server.h"
#include "net/testing/key_files.h"
#include "storage/cloud/http.h"

namespace jfs::storage {
namespace {

std::string ReadPem(const std::string& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Https, TheCertificateMustHaveTheRightNameAndAuthority) {
  net::KeyFiles files;
  const net::TlsFiles own = files.Certify("DNS:localhost");
  net::StatusServer server(
      {.auth = {.certificate = ReadPem(own.certificate), .key = ReadPem(own.key)}});
  ASSERT_TRUE(server.Start({"127.0.0.1", 0}).ok());
  const auto reaches = [&](const char* host, const std::string& authority) {
    OutgoingRequest request;
    request.method = "GET";
    request.url = Concat("https://", host, ":", server.port(), "/livez");
    return HttpClient(Route{.ca_file = authority}).Exchange(request, {}).ok();
  };
  EXPECT_TRUE(reaches("localhost", own.authority));
  EXPECT_FALSE(reaches("127.0.0.1", own.authority));
  EXPECT_FALSE(reaches("localhost", files.Certify("DNS:localhost", "theirs").authority));
  EXPECT_FALSE(reaches("localhost", ""));
}

}  // namespace
}  // namespace jfs::storage
