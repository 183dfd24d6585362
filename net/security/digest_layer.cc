#include "net/security/digest_layer.h"

#include <algorithm>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"

namespace jfs::security {
namespace {

constexpr size_t kMacBytes = 10, kTailBytes = 6, kDesBlockBytes = 8;

// Returns what ends a token: the type of the message, and its number.
std::string EncodeTail(uint32_t number) {
  std::string tail("\0\1", 2);
  Encoder(&tail).U32(number);
  return tail;
}

absl::StatusOr<std::string> SignMessage(std::string_view key, std::string_view tail,
                                        std::string_view bytes) {
  JFS_ASSIGN_OR_RETURN(std::string mac, HmacMd5(key, Concat(tail.substr(2), bytes)));
  mac.resize(kMacBytes);
  return mac;
}

absl::Status RefuseWrapped() {
  return absl::UnauthenticatedError("a message was changed on its way, or is not the next one");
}

}  // namespace

absl::StatusOr<DigestLayer> DigestLayer::Make(std::string_view session_key, std::string_view cipher,
                                              bool is_server) {
  DigestLayer out;
  out.pads_ = cipher == "3des";
  for (const bool sends : {true, false}) {
    Direction& direction = sends ? out.sent_ : out.received_;
    const std::string_view way = sends == is_server ? "server-to-client" : "client-to-server";
    JFS_ASSIGN_OR_RETURN(direction.signing_key, Md5(Concat(session_key, "Digest session key to ",
                                                           way, " signing key magic constant")));
    if (cipher.empty()) continue;
    JFS_ASSIGN_OR_RETURN(const std::string key, Md5(Concat(session_key, "Digest H(A1) to ", way,
                                                           " sealing key magic constant")));
    direction.cipher = out.pads_ ? MakeTripleDes(key, sends) : MakeRc4(key);
    if (direction.cipher == nullptr) {
      return absl::UnauthenticatedError(Concat("libcrypto refuses the cipher ", cipher));
    }
  }
  return out;
}

absl::StatusOr<std::string> DigestLayer::Wrap(std::string_view bytes) {
  // With a number that comes again, somebody could repeat an old message.
  if (sent_.messages == UINT32_MAX) return absl::UnauthenticatedError("too many messages");
  const std::string tail = EncodeTail(sent_.messages++);
  JFS_ASSIGN_OR_RETURN(const std::string mac, SignMessage(sent_.signing_key, tail, bytes));
  if (sent_.cipher == nullptr) return Concat(bytes, mac, tail);
  const size_t padding = pads_ ? kDesBlockBytes - (bytes.size() + kMacBytes) % kDesBlockBytes : 0;
  std::string token;
  sent_.cipher->Apply(Concat(bytes, std::string(padding, static_cast<char>(padding)), mac), &token);
  return token.append(tail);
}

absl::StatusOr<std::string> DigestLayer::Unwrap(std::string_view token) {
  const std::string tail = EncodeTail(received_.messages);
  if (token.size() < kMacBytes + kTailBytes || !token.ends_with(tail)) return RefuseWrapped();
  token.remove_suffix(kTailBytes);
  if (received_.messages++ == UINT32_MAX || (pads_ && token.size() % kDesBlockBytes != 0)) {
    return RefuseWrapped();
  }
  std::string bytes;
  if (received_.cipher == nullptr) {
    bytes = token;
  } else {
    received_.cipher->Apply(token, &bytes);
  }
  const std::string mac = bytes.substr(bytes.size() - kMacBytes);
  bytes.resize(bytes.size() - kMacBytes);
  // Wrong padding shows as a wrong signature, so that an attacker cannot tell them apart.
  if (pads_) bytes.resize(bytes.size() - std::min<size_t>(bytes.size(), bytes.back() & 0xf));
  JFS_ASSIGN_OR_RETURN(const std::string right, SignMessage(received_.signing_key, tail, bytes));
  if (!AreSameSecrets(mac, right)) return RefuseWrapped();
  return bytes;
}

}  // namespace jfs::security
