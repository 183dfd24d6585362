#include "core/blocks/block_token.h"

#include <algorithm>
#include <cstdint>

#include "core/base/archive.h"
#include "core/base/codec.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

constexpr uint8_t kTokenVersion = 2, kSnapshotTokenVersion = 3;
constexpr uint8_t kCompleteBlock = 0, kOpenBlock = 1, kPartialBlock = 2;

}  // namespace

ns::StoragePolicy CachePolicyOf(ns::StoragePolicy policy) {
  using enum ns::StoragePolicy;
  return policy == kHot || policy == kCold ? policy : kNone;
}

std::string EncodeBlockToken(const BlockToken& token) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(token.snapshot == 0 ? kTokenVersion : kSnapshotTokenVersion);
  if (token.snapshot != 0) out.Varint(token.snapshot);
  out.U64(token.cluster);
  out.Varint(token.ns);
  out.Varint(token.file_id);
  out.U8(token.open ? kOpenBlock : token.partial ? kPartialBlock : kCompleteBlock);
  if (token.open) out.Varint(token.generation_stamp);
  ns::Object::WholeFields(OutArchive(&out), token.object);
  if (!token.object.exists()) return bytes;
  out.U64(token.volume);
  out.Varint(token.bytes);
  if (token.policy != ns::StoragePolicy::kNone) out.U8(static_cast<uint8_t>(token.policy));
  return bytes;
}

std::optional<BlockToken> DecodeBlockToken(std::string_view bytes) {
  Decoder in(bytes);
  BlockToken token;
  const uint8_t version = in.U8();
  if (version == kSnapshotTokenVersion) token.snapshot = in.Varint();
  if (version != kTokenVersion && token.snapshot == 0) return std::nullopt;
  token.cluster = in.U64();
  token.ns = static_cast<ns::NamespaceId>(in.VarintUpTo(UINT32_MAX));
  token.file_id = in.Varint();
  const uint8_t state = in.U8();
  if (state > kPartialBlock) return std::nullopt;
  token.open = state == kOpenBlock;
  token.partial = state == kPartialBlock;
  if (token.open) token.generation_stamp = in.Varint();
  ns::Object::WholeFields(InArchive(&in), token.object);
  if (token.object.exists()) {
    token.volume = in.U64();
    token.bytes = in.VarintUpTo(token.object.bytes);
    if (!in.rest().empty()) {
      token.policy = CachePolicyOf(static_cast<ns::StoragePolicy>(in.U8()));
      if (token.policy == ns::StoragePolicy::kNone) in.Fail();
    }
  }
  const auto too_large = [](const ns::Extent& extent) { return extent.end > kMaxBlockBytes; };
  if (!in.Done() || too_large(token.object.last()) ||
      std::ranges::any_of(token.object.base, too_large)) {
    return std::nullopt;
  }
  return token;
}

}  // namespace jfs::blocks
