#include "net/hdfs/rpc/block_access.h"

#include <algorithm>

#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/digest/digest.h"
#include "net/hdfs/rpc/writable.h"

namespace jfs::rpc {
namespace {

constexpr uint64_t kKeysInLifetime = 10;
constexpr size_t kBlockKeyBytes = 32;

// `purpose` keeps a result for one purpose from serving the other.
std::string SignFor(std::string_view purpose, std::string_view secret, std::string_view bytes) {
  absl::StatusOr<std::string> signature = HmacSha256(secret, Concat(purpose, bytes));
  CHECK(signature.ok()) << signature.status().ToString();
  return *std::move(signature);
}

}  // namespace

void BlockKeys::Advance(Micros now, WallMillis wall) {
  while (!keys_.empty() && keys_.front().until <= now) keys_.pop_front();
  while (keys_.size() < 2 || signer().until < now + lifetime_) {
    const Micros latest = keys_.empty() ? now : keys_.back().until;
    const Micros until = std::max(latest, now + lifetime_) + lifetime_ / kKeysInLifetime;
    keys_.push_back({.id = Decoder(random_bytes_(4)).U32() >> 1,
                     .secret = random_bytes_(kBlockKeyBytes),
                     .until = until,
                     .expires = wall + (until - now) / kMillisecond});
  }
}

std::string EncodeBlockAccess(const BlockAccess& access, WallMillis expires) {
  std::string bytes;
  Encoder out(&bytes);
  PutVlong(static_cast<int64_t>(expires.value), &out);
  PutVlong(access.key_id, &out);
  const std::string user = absl::Base64Escape(access.location);
  out.U32(static_cast<uint32_t>(user.size()));
  out.Raw(user);
  out.U32(0);  // the length of the pool's name
  PutVlong(static_cast<int64_t>(access.block), &out);
  PutVlong(1, &out);  // the number of rights
  PutText(access.writes ? "WRITE" : "READ", &out);
  return bytes;
}

std::optional<BlockAccess> DecodeBlockAccess(std::string_view identifier) {
  Decoder in(identifier);
  const WallMillis expires(static_cast<uint64_t>(TakeVlong(&in)));
  BlockAccess out;
  out.key_id = static_cast<uint32_t>(TakeVlong(&in));
  if (!absl::Base64Unescape(ToAbsl(in.Raw(in.U32())), &out.location)) return std::nullopt;
  in.U32();
  out.block = static_cast<uint64_t>(TakeVlong(&in));
  TakeVlong(&in);
  out.writes = TakeText(&in) == "WRITE";
  if (EncodeBlockAccess(out, expires) != identifier) return std::nullopt;
  return out;
}

std::string ReadLocation(const std::string& identifier) {
  const std::optional<BlockAccess> access = DecodeBlockAccess(identifier);
  return access.has_value() ? access->location : identifier;
}

std::string SignBlockAccess(std::string_view secret, std::string_view identifier) {
  return SignFor("token:", secret, identifier);
}

std::string DeriveEncryptionKey(std::string_view secret, std::string_view nonce) {
  return SignFor("encryption:", secret, nonce);
}

}  // namespace jfs::rpc
