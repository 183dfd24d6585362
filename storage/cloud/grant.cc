#include "storage/cloud/grant.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "nlohmann/json.hpp"
#include "pugixml.hpp"

namespace jfs::storage {
namespace {

// Never throws. A document that is not JSON has no members.
nlohmann::json ParseJson(std::string_view text) {
  return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
}

// Returns the first of these members that is a string. The two clouds name them differently.
std::string StringMember(const nlohmann::json& object, std::initializer_list<const char*> names) {
  for (const char* const name : names) {
    const auto member = object.find(name);
    if (member != object.end() && member->is_string()) return member->get<std::string>();
  }
  return "";
}

absl::StatusOr<Grant> MakeGrant(s3::Credentials credentials, const std::string& expiration) {
  JFS_RETURN_IF_ERROR(CheckCredentials(credentials));
  Grant grant{.credentials = std::move(credentials)};
  if (expiration.empty()) return grant;
  if (!absl::ParseTime(absl::RFC3339_full, expiration, &grant.expiration.emplace(), nullptr)) {
    return absl::InvalidArgumentError("the expiration is not a date");
  }
  return grant;
}

}  // namespace

absl::Status CheckCredentials(const s3::Credentials& credentials) {
  if (credentials.access_key_id.empty()) {
    return absl::InvalidArgumentError("the id of the access key is missing");
  }
  if (credentials.secret.empty()) {
    return absl::InvalidArgumentError("the secret of the access key is missing");
  }
  const std::string sent = credentials.access_key_id + credentials.security_token;
  if (std::all_of(sent.begin(), sent.end(), &absl::ascii_isgraph)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the access key or security token has a blank or another character that is not allowed in an "
      "HTTP header");
}

absl::StatusOr<Grant> ParseJsonGrant(std::string_view body) {
  const nlohmann::json document = ParseJson(body);
  const auto nested = document.find("Credentials");
  const nlohmann::json& grant = nested != document.end() ? *nested : document;
  return MakeGrant({.access_key_id = StringMember(grant, {"AccessKeyId"}),
                    .secret = StringMember(grant, {"SecretAccessKey", "AccessKeySecret"}),
                    .security_token = StringMember(grant, {"Token", "SecurityToken"})},
                   StringMember(grant, {"Expiration"}));
}

absl::StatusOr<Grant> ParseXmlGrant(std::string_view body) {
  pugi::xml_document document;
  document.load_buffer(body.data(), body.size());
  const pugi::xml_node grant =
      document.document_element().child("AssumeRoleWithWebIdentityResult").child("Credentials");
  return MakeGrant({.access_key_id = grant.child_value("AccessKeyId"),
                    .secret = grant.child_value("SecretAccessKey"),
                    .security_token = grant.child_value("SessionToken")},
                   grant.child_value("Expiration"));
}

std::string DescribeStsError(std::string_view body) {
  constexpr size_t kMaxBytes = 200;
  const nlohmann::json json = ParseJson(body);
  pugi::xml_document document;
  document.load_buffer(body.data(), body.size());
  const pugi::xml_node xml = document.document_element().child("Error");
  const std::string code = StringMember(json, {"Code"}) + xml.child_value("Code");
  if (code.empty()) return "";
  std::string text =
      Concat(code, ": ", StringMember(json, {"Message"}), xml.child_value("Message"));
  std::erase_if(text, [](char c) { return !absl::ascii_isprint(c); });
  return text.substr(0, kMaxBytes);
}

Profile ParseAmazonProfile(std::string_view file, std::string_view section) {
  const auto trim = [](absl::string_view text) { return ToStd(absl::StripAsciiWhitespace(text)); };
  Profile profile;
  bool inside = false;
  for (const absl::string_view raw : absl::StrSplit(ToAbsl(file), '\n')) {
    const std::string_view line = trim(raw);
    if (line.starts_with('[')) {
      inside = trim(ToAbsl(line.substr(1, line.find(']') - 1))) == section;
    } else if (const size_t equals = raw.find('='); inside && equals != absl::string_view::npos) {
      // A comment becomes a key that nobody asks for.
      profile[std::string(trim(raw.substr(0, equals)))] = trim(raw.substr(equals + 1));
    }
  }
  return profile;
}

absl::StatusOr<Profile> ParseAlibabaProfile(std::string_view file, std::string name) {
  const nlohmann::json document = ParseJson(file);
  const auto profiles = document.find("profiles");
  if (profiles == document.end()) return absl::InvalidArgumentError("it has no list of profiles");
  if (name.empty()) name = StringMember(document, {"current"});
  Profile profile;
  for (const nlohmann::json& one : *profiles) {
    if (!one.is_object() || StringMember(one, {"name"}) != name) continue;
    for (const auto& [key, value] : one.items()) {
      if (value.is_string()) profile[key] = value.get<std::string>();
    }
  }
  return profile;
}

}  // namespace jfs::storage
