#include "storage/kms/kms_protocol.h"

#include "gtest/gtest.h"

namespace jfs::storage {
namespace {

using Kind = zones::KmsRequest::Kind;

TEST(KmsProtocolTest, HostsShareSchemePortAndPath) {
  const auto servers = ParseKmsUri("kms://https@a;b:9600/kms/");
  ASSERT_TRUE(servers.ok());
  EXPECT_EQ(servers->at(1).url, "https://b:9600/kms/v1/");
  for (const char* uri : {"", "jceks://file/k", "kms://a/kms", "kms://http@:1/kms",
                          "kms://http@a:1;b:2/kms", "kms://http@a/kms,kms://http@b/kms"})
    EXPECT_FALSE(ParseKmsUri(uri).ok()) << uri;
}

TEST(KmsProtocolTest, AKeyNameStaysOneSegment) {
  EXPECT_EQ(EncodeKmsRequest({Kind::kDescribe, "a/b?"}, "u").target,
            "key/a%2Fb%3F/_metadata?user.name=u");
}

TEST(KmsProtocolTest, TellsRefusalsFromOutages) {
  const auto status = [](Kind kind, int http, const char* body) {
    return ParseKmsResponse({kind, "k"}, http, body).status();
  };
  EXPECT_TRUE(absl::IsNotFound(status(Kind::kDescribe, 200, "{}")));
  EXPECT_TRUE(absl::IsPermissionDenied(status(Kind::kGenerate, 401, "<html>")));
  EXPECT_TRUE(
      absl::IsFailedPrecondition(status(Kind::kGenerate, 500, R"({"RemoteException": {}})")));
  EXPECT_TRUE(absl::IsUnavailable(status(Kind::kGenerate, 502, "<html>")));
  for (const char* body : {"", "[]", "[1]", R"([{"iv": 1}])"})
    EXPECT_TRUE(absl::IsUnavailable(status(Kind::kGenerate, 200, body))) << body;
}

}  // namespace
}  // namespace jfs::storage
