#include "core/ns/api/encryption.h"

#include <array>

#include "absl/strings/match.h"

#include "core/base/codec.h"
#include "core/base/concat.h"

namespace jfs::ns {
namespace {

// Protobuf's library promises no stable bytes, which replicated rows need.
constexpr uint8_t kVarintField = 0, kBytesField = 2;
constexpr uint64_t kCryptoProtocolVersion = 2;
constexpr size_t kMaxKeyFieldBytes = 1024;

// Fields 1 to 3 of a message.
struct KeyFields {
  std::array<uint64_t, 4> numbers = {};
  std::array<std::string_view, 4> texts = {};
};

// Returns no field if the message is invalid.
KeyFields ParseKeyFields(std::string_view message) {
  KeyFields fields;
  Decoder in(message);
  while (in.ok() && !in.rest().empty()) {
    const uint64_t tag = in.Varint(), number = tag >> 3 < fields.texts.size() ? tag >> 3 : 0;
    if ((tag & 7) == kVarintField) {
      fields.numbers[number] = in.Varint();
    } else if ((tag & 7) == kBytesField) {
      fields.texts[number] = in.Bytes();
      if (number != 0 && fields.texts[number].size() > kMaxKeyFieldBytes) in.Fail();
    } else {
      in.Fail();
    }
  }
  return in.ok() ? fields : KeyFields();
}

// The fields are numbered from 1.
std::string EncodeKeyFields(std::initializer_list<uint64_t> numbers,
                            std::initializer_list<std::string_view> texts) {
  std::string message;
  Encoder out(&message);
  uint64_t field = 0;
  for (const uint64_t number : numbers) {
    out.Varint(++field << 3 | kVarintField);
    out.Varint(number);
  }
  for (const std::string_view text : texts) {
    out.Varint(++field << 3 | kBytesField);
    out.Bytes(text);
  }
  return message;
}

}  // namespace

XAttrName ZoneXAttrName() { return {XAttrNamespace::kRaw, "hdfs.crypto.encryption.zone"}; }
XAttrName EdekXAttrName() { return {XAttrNamespace::kRaw, "hdfs.crypto.file.encryption.info"}; }

std::string EncodeZoneKey(const ZoneKey& key) {
  return EncodeKeyFields({static_cast<uint64_t>(key.suite), kCryptoProtocolVersion}, {key.name});
}

std::string EncodeEdek(const Edek& edek) {
  return EncodeKeyFields({}, {edek.material, edek.iv, edek.version});
}

std::string EncodeEncryptionInfo(const ZoneKey& key, const Edek& edek) {
  return EncodeKeyFields({static_cast<uint64_t>(key.suite), kCryptoProtocolVersion},
                         {edek.material, edek.iv, key.name, edek.version});
}

std::optional<ZoneKey> ParseZoneKey(std::string_view value) {
  const auto [numbers, texts] = ParseKeyFields(value);
  if (numbers[2] != kCryptoProtocolVersion || texts[3].empty()) return std::nullopt;
  for (const CipherSuite suite : {CipherSuite::kAesCtr, CipherSuite::kSm4Ctr}) {
    if (numbers[1] == static_cast<uint64_t>(suite)) return ZoneKey{std::string(texts[3]), suite};
  }
  return std::nullopt;
}

std::optional<Edek> ParseEdek(std::string_view value) {
  // Hadoop's client fails on a whole listing if one IV has another size.
  constexpr size_t kIvBytes = 16;
  const auto texts = ParseKeyFields(value).texts;
  if (texts[1].empty() || texts[2].size() != kIvBytes || texts[3].empty()) return std::nullopt;
  return Edek{std::string(texts[1]), std::string(texts[2]), std::string(texts[3])};
}

bool MayBeVersionOf(std::string_view version, std::string_view key_name) {
  const size_t at = version.rfind('@');
  return at == std::string_view::npos ||
         absl::EqualsIgnoreCase(ToAbsl(version.substr(0, at)), ToAbsl(key_name));
}

}  // namespace jfs::ns
