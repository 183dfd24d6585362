#include "storage/cloud/credential_chain.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/temporary_directory.h"

namespace jfs::storage {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr char kAmazonGrant[] =
    R"({"AccessKeyId":"id","SecretAccessKey":"hush","Token":"t","Expiration":"2030-01-02T03:04:05Z"})";
constexpr char kAlibabaGrant[] = R"({"AccessKeyId":"id","AccessKeySecret":"hush",
    "SecurityToken":"t","Expiration":"2030-01-02T04:04:05+01:00"})";
constexpr char kStsAnswer[] = R"(<AssumeRoleWithWebIdentityResponse xmlns="x">
    <AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id</AccessKeyId>
    <SecretAccessKey>hush</SecretAccessKey><SessionToken>t</SessionToken>
    <Expiration>2030-01-02T03:04:05.000Z</Expiration></Credentials>
    </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>)";
constexpr char kTemporary[] = "id hush t until 2030-01-02T03:04:05+00:00";

class CredentialChainTest : public testing::Test {
 protected:
  CredentialChain Chain(Cloud cloud, std::string profile = "") {
    return CredentialChain(
        {.cloud = cloud,
         .profile = std::move(profile),
         .region = "eu-west-3",
         .variable = [this](const std::string& name) { return variables_[name]; },
         .exchange = std::bind_front(&CredentialChainTest::Exchange, this)});
  }

  absl::StatusOr<HttpAnswer> Exchange(const OutgoingRequest& request, bool local) {
    std::string line = Concat(request.method, " ", request.url, local ? " local" : "");
    for (const s3::Header& header : request.headers) {
      if (header.name != "Content-Type") line += Concat(" ", header.name, "=", header.value);
    }
    form_ = request.body;
    if (!answers_.contains(line)) return absl::UnavailableError("no answer to " + line);
    return answers_[line];
  }

  static std::string Fetch(CredentialChain& chain) {
    const absl::StatusOr<Grant> grant = chain.Fetch();
    if (!grant.ok()) return MessageOf(grant.status());
    const auto& [id, secret, token] = grant->credentials;
    return Concat(id, " ", secret, " ", token,
                  grant->expiration
                      ? " until " + absl::FormatTime(*grant->expiration, absl::UTCTimeZone())
                      : "");
  }
  static std::string Fetch(CredentialChain&& chain) { return Fetch(chain); }

  std::string Write(const std::string& name, const std::string& text) {
    const std::filesystem::path path = std::filesystem::path(home_.path()) / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text;
    return path;
  }

  os::TemporaryDirectory home_;
  std::map<std::string, std::string> variables_ = {{"HOME", home_.path()}};
  std::map<std::string, HttpAnswer> answers_;
  std::string form_;
};

TEST_F(CredentialChainTest, EachOfAmazonsSourcesWinsOverTheLaterOnes) {
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), AllOf(HasSubstr("AWS_ACCESS_KEY_ID is not set"),
                                                  HasSubstr("169.254.169.254 does not")));

  const std::string service = "http://169.254.169.254/latest/";
  const std::string roles = "GET " + service + "meta-data/iam/security-credentials/";
  answers_["PUT " + service + "api/token local X-aws-ec2-metadata-token-ttl-seconds=60"] = {200,
                                                                                            "k"};
  answers_[roles + " local X-aws-ec2-metadata-token=k"] = {200, "role\n"};
  answers_[roles + "role local X-aws-ec2-metadata-token=k"] = {200, kAmazonGrant};
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon)), kTemporary);
  variables_["AWS_EC2_METADATA_DISABLED"] = "True";
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), HasSubstr("AWS_EC2_METADATA_DISABLED is true"));

  variables_["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"] = "/v2/hush";
  variables_["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] = Write("pod", "p\n");
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), AllOf(HasSubstr("container"), Not(HasSubstr("hush"))));
  answers_["GET http://169.254.170.2/v2/hush local Authorization=p"] = {200, kAmazonGrant};
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon)), kTemporary);

  Write(".aws/credentials",
        "[other]\naws_access_key_id=no\n[ default ] # ours\r\n# aws_session_token = old\n"
        "aws_access_key_id = file\r\naws_secret_access_key = a=b\n");
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon)), "file a=b ");

  variables_["AWS_WEB_IDENTITY_TOKEN_FILE"] = Write("token", "a+b");
  variables_["AWS_ROLE_ARN"] = "arn:r";
  answers_["POST https://sts.eu-west-3.amazonaws.com"] = {200, kStsAnswer};
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon)), kTemporary);
  EXPECT_EQ(form_,
            "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Ar&RoleSessionName=nameraft&"
            "Version=2011-06-15&WebIdentityToken=a%2Bb");

  variables_["AWS_ACCESS_KEY_ID"] = "variable";
  variables_["AWS_SECRET_ACCESS_KEY"] = "s";
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon)), "variable s ");
  // Except over the profile of a namespace.
  Write(".aws/config", "[profile own]\naws_access_key_id = own\naws_secret_access_key = s\n");
  EXPECT_EQ(Fetch(Chain(Cloud::kAmazon, "own")), "own s ");
}

TEST_F(CredentialChainTest, EachOfAlibabasSourcesWinsOverTheLaterOnes) {
  // This service has no tokens.
  const std::string roles = "GET http://100.100.100.200/latest/meta-data/ram/security-credentials/";
  answers_[roles + " local"] = {200, "role"};
  answers_[roles + "role local"] = {200, kAlibabaGrant};
  EXPECT_EQ(Fetch(Chain(Cloud::kAlibaba)), kTemporary);

  variables_["ALIBABA_CLOUD_CREDENTIALS_URI"] = "http://agent/keys";
  answers_ = {{"GET http://agent/keys local", {200, kAlibabaGrant}}};
  EXPECT_EQ(Fetch(Chain(Cloud::kAlibaba)), kTemporary);

  Write(".aliyun/config.json", R"({"current": "b", "profiles": [1, {"name": "a", "mode": "AK"},
      {"name": "b", "mode": "StsToken", "access_key_id": "file", "access_key_secret": "s", "sts_token": "t"}]})");
  EXPECT_EQ(Fetch(Chain(Cloud::kAlibaba)), "file s t");

  variables_["ALIBABA_CLOUD_OIDC_TOKEN_FILE"] = Write("token", "jwt");
  answers_["POST https://sts.aliyuncs.com"] = {200,
                                               Concat("{\"Credentials\":", kAlibabaGrant, "}")};
  EXPECT_EQ(Fetch(Chain(Cloud::kAlibaba)), kTemporary);
  EXPECT_THAT(form_, AllOf(HasSubstr("Action=AssumeRoleWithOIDC"), HasSubstr("OIDCToken=jwt")));

  variables_["ALIBABA_CLOUD_ACCESS_KEY_ID"] = "variable";
  variables_["ALIBABA_CLOUD_ACCESS_KEY_SECRET"] = "s";
  EXPECT_EQ(Fetch(Chain(Cloud::kAlibaba)), "variable s ");
}

TEST_F(CredentialChainTest, ASourceThatFailsDoesNotLeadToAnotherIdentity) {
  variables_["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = "http://agent/";
  answers_["GET http://agent/ local"] = {200, kAmazonGrant};
  const std::string file =
      Write(".aws/credentials", "[default]\naws_access_key_id=a\naws_secret_access_key=b");
  CredentialChain chain = Chain(Cloud::kAmazon);
  EXPECT_EQ(Fetch(chain), "a b ");
  std::filesystem::remove(file);
  EXPECT_THAT(Fetch(chain), HasSubstr("no credentials from the profile file"));

  Write(".aws/config", "[default]\nrole_arn = r\nsource_profile = other\n");
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), HasSubstr("role_arn, which is not supported"));
  variables_["AWS_PROFILE"] = "typo";
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), HasSubstr("no keys for profile 'typo'"));
  variables_["AWS_WEB_IDENTITY_TOKEN_FILE"] = home_.path() + "/token";
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), HasSubstr("from the web identity: cannot read"));
  Write("token", "jwt");
  variables_["AWS_ENDPOINT_URL_STS"] = "http://minio:9000";
  answers_["POST http://minio:9000"] = {
      400, "<E><Error><Code>Expired</Code><Message>old</Message></Error></E>"};
  EXPECT_THAT(Fetch(Chain(Cloud::kAmazon)), HasSubstr("status 400, Expired: old"));
}

TEST(Grant, BadDocumentsAreErrorsThatDoNotQuoteThem) {
  for (const char* const body :
       {"", "[hush]", R"({"Credentials":"hush"})", R"({"AccessKeyId":1,"SecretAccessKey":"hush"})",
        R"({"AccessKeyId":"a\r\nb","SecretAccessKey":"hush"})",
        R"({"AccessKeyId":"a","SecretAccessKey":"b","Expiration":"hush"})"}) {
    for (const auto parse : {&ParseJsonGrant, &ParseXmlGrant}) {
      const absl::Status status = parse(body).status();
      EXPECT_TRUE(absl::IsInvalidArgument(status)) << body;
      EXPECT_THAT(MessageOf(status), Not(HasSubstr("hush")));
    }
  }
}

}  // namespace
}  // namespace jfs::storage
