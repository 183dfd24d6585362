#include "net/hdfs/rpc/delegation_token.h"

#include <cstdint>

#include "absl/strings/escaping.h"

#include "net/hdfs/rpc/writable.h"
#include "net/utf8.h"

namespace jfs::rpc {

std::string EncodeTokenIdentifier(const ns::TokenIdentifier& identifier) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(0);  // the version
  PutText(identifier.owner, &out);
  PutText(identifier.renewer, &out);
  PutText(identifier.real_user, &out);
  PutVlong(static_cast<int64_t>(identifier.issued.value), &out);
  PutVlong(static_cast<int64_t>(identifier.last.value), &out);
  PutVlong(static_cast<int32_t>(identifier.id), &out);
  PutVlong(static_cast<int32_t>(identifier.id >> 32), &out);
  return bytes;
}

std::optional<ns::TokenIdentifier> DecodeTokenIdentifier(std::string_view bytes) {
  Decoder in(bytes);
  in.U8();
  ns::TokenIdentifier out;
  for (std::string* name : {&out.owner, &out.renewer, &out.real_user}) {
    *name = TakeText(&in);
    if (name->size() > kMostTokenNameBytes || !net::IsUtf8(*name)) return std::nullopt;
  }
  out.issued.value = static_cast<uint64_t>(TakeVlong(&in));
  out.last.value = static_cast<uint64_t>(TakeVlong(&in));
  out.id = static_cast<uint32_t>(TakeVlong(&in));
  out.id |= static_cast<uint64_t>(TakeVlong(&in)) << 32;
  if (EncodeTokenIdentifier(out) != bytes) return std::nullopt;
  return out;
}

std::string EncodeTokenForUrl(const ::hadoop::common::TokenProto& token) {
  std::string bytes;
  Encoder out(&bytes);
  for (const auto& part : {token.identifier(), token.password(), token.kind(), token.service()}) {
    PutText(part, &out);
  }
  return absl::WebSafeBase64Escape(bytes);
}

std::optional<::hadoop::common::TokenProto> DecodeTokenOfUrl(const std::string& text) {
  std::string bytes;
  if (!absl::WebSafeBase64Unescape(text, &bytes)) return std::nullopt;
  Decoder in(bytes);
  ::hadoop::common::TokenProto token;
  token.set_identifier(TakeText(&in));
  token.set_password(TakeText(&in));
  token.set_kind("");
  token.set_service("");
  if (!in.ok()) return std::nullopt;
  return token;
}

}  // namespace jfs::rpc
