#include "net/security/digest_md5.h"

#include <algorithm>
#include <bit>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "core/net/comma_list.h"
#include "net/security/cipher.h"
#include "net/security/digest_layer.h"

namespace jfs::security {
namespace {

constexpr size_t kMostDigestBytes = 8192;
constexpr char kFirstUse[] = "00000001";  // of a nonce
// The strongest comes first, because hdfs-cli takes the first.
constexpr std::pair<Protection, std::string_view> kQops[] = {
    {kPrivacy, "auth-conf"}, {kIntegrity, "auth-int"}, {kAuthentication, "auth"}};

using Directives = std::map<std::string, std::string>;

absl::Status RefuseDigest(std::string_view why) {
  return absl::UnauthenticatedError(Concat(kDigestMechanism, ": ", why));
}

// Parses: name=value, name="va\"lue"
absl::StatusOr<Directives> ParseDirectives(std::string_view text) {
  if (text.size() > kMostDigestBytes) return RefuseDigest("the message is too long");
  Directives out;
  while (true) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(", \t\r\n")));
    if (text.empty()) return out;
    const size_t equals = text.find('=');
    if (equals == std::string_view::npos) return RefuseDigest("a directive has no value");
    std::string name = absl::AsciiStrToLower(ToAbsl(text.substr(0, equals))), value;
    text.remove_prefix(equals + 1);
    const bool quoted = text.starts_with('"');
    size_t at = quoted ? 1 : 0;
    for (; at < text.size() && text[at] != (quoted ? '"' : ','); ++at) {
      if (quoted && text[at] == '\\' && at + 1 < text.size()) ++at;
      value += text[at];
    }
    if (quoted && at == text.size()) return RefuseDigest("a quotation does not end");
    text.remove_prefix(std::min(text.size(), at + 1));
    if (!out.emplace(std::move(name), std::move(value)).second) {
      return RefuseDigest("a directive comes twice");
    }
  }
}

std::string Quote(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) out.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
  return out + '"';
}

Protections ParseQops(const std::string& text) {
  Protections out = 0;
  for (const std::string& word : net::SplitAtCommas(text)) {
    for (const auto& [protection, name] : kQops) {
      if (word == name) out |= protection;
    }
  }
  return out;
}

std::string FormatQops(Protections protections) {
  std::vector<std::string> names;
  for (const auto& [protection, name] : kQops) {
    if ((protections & protection) != 0) names.emplace_back(name);
  }
  return absl::StrJoin(names, ",");
}

std::string MakeNonce(std::string given) {
  return given.empty() ? absl::Base64Escape(MakeRandomBytes(24)) : std::move(given);
}

// What both sides share.
class DigestExchange : public SaslExchange {
 public:
  std::string_view mechanism() const override { return kDigestMechanism; }
  bool done() const override { return done_; }
  const std::string& peer() const override { return peer_; }
  Protection protection() const override { return protection_; }
  bool has_weak_cipher() const override { return cipher_ == "rc4"; }
  absl::StatusOr<std::string> Wrap(std::string_view bytes) override { return layer_->Wrap(bytes); }
  absl::StatusOr<std::string> Unwrap(std::string_view token) override {
    return layer_->Unwrap(token);
  }

 protected:
  struct Proofs {
    std::string client, server;
  };

  // Computes the keys and both proofs from the client's response. REQUIRES: protection_ and
  // cipher_ are set.
  absl::StatusOr<Proofs> Agree(Directives& response, std::string_view password, bool is_server) {
    JFS_ASSIGN_OR_RETURN(const std::string secret,
                         Md5(Concat(response["username"], ":", response["realm"], ":", password)));
    const std::string acts_as = response.contains("authzid") ? ":" + response["authzid"] : "";
    JFS_ASSIGN_OR_RETURN(const std::string key, Md5(Concat(secret, ":", response["nonce"], ":",
                                                           response["cnonce"], acts_as)));
    JFS_ASSIGN_OR_RETURN(layer_, DigestLayer::Make(key, cipher_, is_server));
    Proofs out;
    const std::string tail = protection_ == kAuthentication ? "" : ":" + std::string(32, '0');
    for (const auto& [verb, proof] : {std::pair("AUTHENTICATE", &out.client), {"", &out.server}}) {
      JFS_ASSIGN_OR_RETURN(const std::string what,
                           Md5(Concat(verb, ":", response["digest-uri"], tail)));
      JFS_ASSIGN_OR_RETURN(const std::string all,
                           Md5(Concat(absl::BytesToHexString(key), ":", response["nonce"], ":",
                                      kFirstUse, ":", response["cnonce"], ":",
                                      FormatQops(protection_), ":", absl::BytesToHexString(what))));
      *proof = absl::BytesToHexString(all);
    }
    return out;
  }

  bool done_ = false;
  std::string peer_;
  Protection protection_ = kAuthentication;
  std::string cipher_;

 private:
  std::optional<DigestLayer> layer_;
};

class DigestAcceptor : public DigestExchange {
 public:
  explicit DigestAcceptor(DigestServer server) : server_(std::move(server)) {
    server_.nonce = MakeNonce(std::move(server_.nonce));
  }

  absl::StatusOr<std::string> Step(std::string_view token) override {
    CHECK(!done());
    if (!std::exchange(challenged_, true)) return Challenge();
    JFS_ASSIGN_OR_RETURN(Directives response, ParseDirectives(token));
    JFS_RETURN_IF_ERROR(ReadChoices(response));
    JFS_ASSIGN_OR_RETURN(const std::string password, server_.find_password(response["username"]));
    JFS_ASSIGN_OR_RETURN(const Proofs proofs, Agree(response, password, /*is_server=*/true));
    if (!AreSameSecrets(response["response"], proofs.client)) {
      return RefuseDigest("digest response format violation. Mismatched response.");
    }
    peer_ = response["username"];
    done_ = true;
    return "rspauth=" + proofs.server;
  }

 private:
  std::string Challenge() const {
    const char* const ciphers = (server_.offered & kPrivacy) == 0 ? ""
                                : server_.offers_rc4              ? "cipher=\"3des,rc4\","
                                                                  : "cipher=\"3des\",";
    return Concat("realm=", Quote(server_.realm), ",nonce=", Quote(server_.nonce),
                  ",qop=", Quote(FormatQops(server_.offered)), ",charset=utf-8,", ciphers,
                  "algorithm=md5-sess");
  }

  absl::Status ReadChoices(Directives& response) {
    if (response["nonce"] != server_.nonce || response["nc"] != kFirstUse ||
        response["realm"] != server_.realm || response["cnonce"].empty()) {
      return RefuseDigest("the response does not belong to the challenge");
    }
    // At a data server, Hadoop's client names its user twice.
    if (response.contains("authzid") && response["authzid"] != response["username"]) {
      return RefuseDigest("a user cannot act for another one");
    }
    const Protections chosen = ParseQops(response.try_emplace("qop", "auth").first->second);
    if (!std::has_single_bit(chosen) || (chosen & server_.offered) == 0) {
      return RefuseDigest(Concat("this server accepts only ", FormatProtections(server_.offered)));
    }
    protection_ = static_cast<Protection>(chosen);
    if (protection_ != kPrivacy) return absl::OkStatus();
    cipher_ = response["cipher"];
    if (cipher_ == "3des" || (cipher_ == "rc4" && server_.offers_rc4)) return absl::OkStatus();
    return RefuseDigest("the cipher was not offered");
  }

  DigestServer server_;
  bool challenged_ = false;
};

class DigestInitiator : public DigestExchange {
 public:
  explicit DigestInitiator(DigestClient client) : client_(std::move(client)) {}

  absl::StatusOr<std::string> Step(std::string_view token) override {
    CHECK(!done());
    JFS_ASSIGN_OR_RETURN(Directives message, ParseDirectives(token));
    if (servers_proof_.empty()) return Respond(message);
    done_ = AreSameSecrets(message["rspauth"], servers_proof_);
    if (!done_) return RefuseDigest("the server does not know the password");
    return std::string();
  }

 private:
  absl::StatusOr<std::string> Respond(Directives& challenge) {
    const Protections offered = ParseQops(challenge.try_emplace("qop", "auth").first->second);
    if (offered == 0) return RefuseDigest("the server offers no protection that is known here");
    protection_ = static_cast<Protection>(1u << std::countr_zero(offered));
    if (protection_ == kPrivacy) cipher_ = "3des";
    Directives response = {{"username", client_.user},
                           {"realm", challenge["realm"]},
                           {"nonce", challenge["nonce"]},
                           {"cnonce", MakeNonce(client_.nonce)},
                           {"digest-uri", client_.uri}};
    JFS_ASSIGN_OR_RETURN(const Proofs proofs,
                         Agree(response, client_.password, /*is_server=*/false));
    servers_proof_ = proofs.server;
    std::string out =
        Concat("charset=utf-8,nc=", kFirstUse, ",qop=", FormatQops(protection_),
               ",response=", proofs.client, cipher_.empty() ? "" : ",cipher=", cipher_);
    for (const auto& [name, value] : response) out += Concat(",", name, "=", Quote(value));
    return out;
  }

  const DigestClient client_;
  std::string servers_proof_;
};

}  // namespace

std::unique_ptr<SaslExchange> AcceptDigest(DigestServer server) {
  return std::make_unique<DigestAcceptor>(std::move(server));
}

std::unique_ptr<SaslExchange> StartDigest(DigestClient client) {
  return std::make_unique<DigestInitiator>(std::move(client));
}

}  // namespace jfs::security
