#include "storage/cloud/credential_chain.h"

#include <cerrno>
#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/time/clock.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "os/posix.h"

namespace jfs::storage {
namespace {

constexpr char kSessionName[] = "nameraft";

// Returns a file without the white space around it. NotFound if there is none.
absl::StatusOr<std::string> ReadCredentialFile(const std::string& path) {
  constexpr size_t kMaxBytes = 1 << 20;
  std::ifstream in(path);
  std::string text(kMaxBytes, '\0');
  if (!in.is_open() || in.read(text.data(), kMaxBytes).bad()) {
    const int error = errno;
    return absl::Status(
        error == ENOENT ? absl::StatusCode::kNotFound : absl::StatusCode::kFailedPrecondition,
        Concat("cannot read ", path, ": ", os::ErrnoText(error)));
  }
  text.resize(static_cast<size_t>(in.gcount()));
  absl::StripAsciiWhitespace(&text);
  return text;
}

// A token file is named explicitly, so its absence must not lead to the next source.
absl::StatusOr<std::string> ReadTokenFile(const std::string& path) {
  absl::StatusOr<std::string> token = ReadCredentialFile(path);
  if (!token.ok()) return absl::FailedPreconditionError(token.status().message());
  return token;
}

absl::StatusOr<Grant> WithoutExpiration(s3::Credentials credentials) {
  JFS_RETURN_IF_ERROR(CheckCredentials(credentials));
  return Grant{.credentials = std::move(credentials)};
}

absl::Status UnsupportedProfile(const std::string& name, std::string_view setting) {
  return absl::FailedPreconditionError(
      Concat("profile '", name, "' uses ", setting,
             ", which is not supported. Have another program write the keys into the file: it is "
             "read again every minute"));
}

}  // namespace

absl::StatusOr<Grant> CredentialChain::Fetch() {
  static constexpr Source kSources[] = {{"the environment", &CredentialChain::FromEnvironment},
                                        {"the web identity", &CredentialChain::FromWebIdentity},
                                        {"the profile file", &CredentialChain::FromProfile},
                                        {"the container's agent", &CredentialChain::FromContainer},
                                        {"the instance metadata", &CredentialChain::FromInstance}};
  if (!options_.profile.empty()) chosen_ = &kSources[2];
  std::string reasons;
  for (const Source& source : kSources) {
    if (chosen_ != nullptr && chosen_ != &source) continue;
    absl::StatusOr<Grant> grant = (this->*source.fetch)();
    if (grant.ok()) {
      chosen_ = &source;
      return grant;
    }
    if (chosen_ != nullptr || !absl::IsNotFound(grant.status())) {
      return absl::UnavailableError(
          Concat("no credentials from ", source.name, ": ", MessageOf(grant.status())));
    }
    reasons += Concat(reasons.empty() ? "" : "; ", MessageOf(grant.status()));
  }
  return absl::UnavailableError(Concat(
      "no credentials: configure an access key, or give this process a role (", reasons, ")"));
}

absl::StatusOr<Grant> CredentialChain::FromEnvironment() const {
  if (Variable("ACCESS_KEY_ID").empty()) return Unset("ACCESS_KEY_ID");
  return WithoutExpiration({Variable("ACCESS_KEY_ID"),
                            Variable(amazon() ? "SECRET_ACCESS_KEY" : "ACCESS_KEY_SECRET"),
                            Variable(amazon() ? "SESSION_TOKEN" : "SECURITY_TOKEN")});
}

absl::StatusOr<Grant> CredentialChain::FromWebIdentity() const {
  const char* const variable = amazon() ? "WEB_IDENTITY_TOKEN_FILE" : "OIDC_TOKEN_FILE";
  const std::string file = Variable(variable);
  if (file.empty()) return Unset(variable);
  return amazon() ? AssumeAmazonRole(file, Variable("ROLE_ARN")) : AssumeAlibabaRole(file);
}

absl::StatusOr<Grant> CredentialChain::FromProfile() const {
  const std::string name = options_.profile.empty() ? Variable("PROFILE") : options_.profile;
  absl::StatusOr<Grant> grant =
      amazon() ? FromAmazonProfile(name.empty() ? "default" : name) : FromAlibabaProfile(name);
  // Whoever names a profile does not want another identity.
  if (!grant.ok() && !name.empty()) return absl::FailedPreconditionError(grant.status().message());
  return grant;
}

absl::StatusOr<Grant> CredentialChain::FromAmazonProfile(const std::string& name) const {
  const std::string folder = options_.variable("HOME") + "/.aws/";
  const std::string keys = Variable("SHARED_CREDENTIALS_FILE", folder + "credentials");
  Profile profile;
  for (const auto& [path, section] : {std::pair(keys, name),
                                      {Variable("CONFIG_FILE", folder + "config"),
                                       name == "default" ? name : "profile " + name}}) {
    const absl::StatusOr<std::string> text = ReadCredentialFile(path);
    if (absl::IsNotFound(text.status())) continue;
    JFS_RETURN_IF_ERROR(text.status());
    profile.merge(ParseAmazonProfile(*text, section));
  }
  if (profile.contains("web_identity_token_file")) {
    return AssumeAmazonRole(profile["web_identity_token_file"], profile["role_arn"]);
  }
  if (profile.contains("role_arn")) return UnsupportedProfile(name, "role_arn");
  if (profile.contains("aws_access_key_id")) {
    return WithoutExpiration({profile["aws_access_key_id"], profile["aws_secret_access_key"],
                              profile["aws_session_token"]});
  }
  for (const char* const setting : {"credential_process", "sso_role_name"}) {
    if (profile.contains(setting)) return UnsupportedProfile(name, setting);
  }
  return absl::NotFoundError(Concat(keys, " has no keys for profile '", name, "'"));
}

absl::StatusOr<Grant> CredentialChain::FromAlibabaProfile(const std::string& name) const {
  const std::string path = options_.variable("HOME") + "/.aliyun/config.json";
  JFS_ASSIGN_OR_RETURN(const std::string text, ReadCredentialFile(path));
  JFS_ASSIGN_OR_RETURN(Profile profile, ParseAlibabaProfile(text, name));
  if (profile.empty()) return absl::NotFoundError(Concat(path, " has no profile '", name, "'"));
  const std::string mode = profile["mode"];
  if (mode == "EcsRamRole") return FromInstance();
  if (mode != "AK" && mode != "StsToken") return UnsupportedProfile(profile["name"], mode);
  return WithoutExpiration({profile["access_key_id"], profile["access_key_secret"],
                            mode == "AK" ? "" : profile["sts_token"]});
}

absl::StatusOr<Grant> CredentialChain::FromContainer() const {
  const char* const variable = amazon() ? "CONTAINER_CREDENTIALS_FULL_URI" : "CREDENTIALS_URI";
  OutgoingRequest request{.method = "GET", .url = Variable(variable)};
  if (const std::string path = Variable("CONTAINER_CREDENTIALS_RELATIVE_URI"); !path.empty()) {
    request.url = "http://169.254.170.2" + path;
  }
  if (request.url.empty()) return Unset(variable);
  std::string token = Variable("CONTAINER_AUTHORIZATION_TOKEN");
  if (const std::string file = Variable("CONTAINER_AUTHORIZATION_TOKEN_FILE"); !file.empty()) {
    JFS_ASSIGN_OR_RETURN(token, ReadTokenFile(file));
  }
  if (!token.empty()) request.headers.push_back({"Authorization", token});
  JFS_ASSIGN_OR_RETURN(const std::string body, Ask(request, /*local=*/true));
  return ParseJsonGrant(body);
}

absl::StatusOr<Grant> CredentialChain::FromInstance() const {
  const char* const disabled = amazon() ? "EC2_METADATA_DISABLED" : "ECS_METADATA_DISABLED";
  if (absl::EqualsIgnoreCase(Variable(disabled), "true")) {
    return absl::NotFoundError(NameOf(disabled) + " is true");
  }
  std::string service = amazon()
                            ? Variable("EC2_METADATA_SERVICE_ENDPOINT", "http://169.254.169.254")
                            : "http://100.100.100.200";
  if (service.ends_with('/')) service.pop_back();
  const std::string header = amazon() ? "X-aws-ec2-metadata-token" : "X-aliyun-ecs-metadata-token";
  const absl::StatusOr<std::string> token = Ask({.method = "PUT",
                                                 .url = service + "/latest/api/token",
                                                 .headers = {{header + "-ttl-seconds", "60"}}},
                                                /*local=*/true);
  OutgoingRequest request{.method = "GET",
                          .url = Concat(service, "/latest/meta-data/", amazon() ? "iam" : "ram",
                                        "/security-credentials/")};
  // Old services have no tokens, and the answer with one may not reach into a container.
  if (token.ok()) request.headers.push_back({header, *token});
  const absl::StatusOr<std::string> roles = Ask(request, /*local=*/true);
  if (!roles.ok()) return absl::NotFoundError(roles.status().message());
  request.url += roles->substr(0, roles->find_first_of("\r\n"));
  JFS_ASSIGN_OR_RETURN(const std::string body, Ask(request, /*local=*/true));
  return ParseJsonGrant(body);
}

absl::StatusOr<Grant> CredentialChain::AssumeAmazonRole(const std::string& token_file,
                                                        const std::string& role) const {
  // Kubernetes replaces the file before the token expires.
  JFS_ASSIGN_OR_RETURN(const std::string token, ReadTokenFile(token_file));
  std::vector<s3::Parameter> form = {
      {"Action", "AssumeRoleWithWebIdentity"},
      {"Version", "2011-06-15"},
      {"RoleSessionName", Variable("ROLE_SESSION_NAME", kSessionName)},
      {"WebIdentityToken", token}};
  if (!role.empty()) form.push_back({"RoleArn", role});
  const std::string regional = Concat("https://sts.", options_.region, ".amazonaws.com",
                                      options_.region.starts_with("cn-") ? ".cn" : "");
  JFS_ASSIGN_OR_RETURN(
      const std::string body,
      AskSts(Variable("ENDPOINT_URL_STS", Variable("ENDPOINT_URL", regional)), std::move(form)));
  return ParseXmlGrant(body);
}

absl::StatusOr<Grant> CredentialChain::AssumeAlibabaRole(const std::string& token_file) const {
  JFS_ASSIGN_OR_RETURN(const std::string token, ReadTokenFile(token_file));
  const std::string region = Variable("STS_REGION");
  const bool vpc = absl::EqualsIgnoreCase(Variable("VPC_ENDPOINT_ENABLED"), "true");
  const std::string host = region.empty() ? "sts" : Concat(vpc ? "sts-vpc." : "sts.", region);
  JFS_ASSIGN_OR_RETURN(
      const std::string body,
      AskSts(
          Concat("https://", host, ".aliyuncs.com"),
          {{"Action", "AssumeRoleWithOIDC"},
           {"Version", "2015-04-01"},
           {"Format", "JSON"},
           {"Timestamp", absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", absl::Now(), absl::UTCTimeZone())},
           {"RoleArn", Variable("ROLE_ARN")},
           {"OIDCProviderArn", Variable("OIDC_PROVIDER_ARN")},
           {"RoleSessionName", Variable("ROLE_SESSION_NAME", kSessionName)},
           {"OIDCToken", token}}));
  return ParseJsonGrant(body);
}

absl::StatusOr<std::string> CredentialChain::AskSts(const std::string& endpoint,
                                                    std::vector<s3::Parameter> form) const {
  // A form is encoded like a query, without the question mark.
  const std::string body = s3::EncodeTarget({.query = std::move(form)}).substr(1);
  return Ask({.method = "POST",
              .url = endpoint,
              .headers = {{"Content-Type", "application/x-www-form-urlencoded"}},
              .body = body},
             /*local=*/false);
}

absl::StatusOr<std::string> CredentialChain::Ask(const OutgoingRequest& request, bool local) const {
  // The path of a container's URL is a secret.
  const std::string service = request.url.substr(0, request.url.find('/', sizeof "https://"));
  absl::StatusOr<HttpAnswer> answer = options_.exchange(request, local);
  if (!answer.ok()) {
    // Advice about endpoints and proxies would mislead: most machines have no such service.
    return absl::UnavailableError(local ? Concat(service, " does not answer")
                                        : Concat(service, ": ", MessageOf(answer.status())));
  }
  if (answer->status == 200) return std::move(answer->body);
  const std::string error = DescribeStsError(answer->body);
  return absl::UnavailableError(Concat(service, " answers with HTTP status ", answer->status,
                                       error.empty() ? "" : ", ", error));
}

std::string CredentialChain::NameOf(std::string_view suffix) const {
  return Concat(amazon() ? "AWS_" : "ALIBABA_CLOUD_", suffix);
}

std::string CredentialChain::Variable(std::string_view suffix, std::string_view fallback) const {
  const std::string value = options_.variable(NameOf(suffix));
  return value.empty() ? std::string(fallback) : value;
}

absl::Status CredentialChain::Unset(std::string_view suffix) const {
  return absl::NotFoundError(NameOf(suffix) + " is not set");
}

}  // namespace jfs::storage
