#ifndef CORE_NS_API_ENCRYPTION_H_
#define CORE_NS_API_ENCRYPTION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/ns/api/xattr.h"

namespace jfs::ns {

// The value types of HDFS's encryption zones (docs/internals/decisions/0033-encryption-zones.md).

// The numbers of CipherSuiteProto.
enum class CipherSuite : uint8_t { kNone = 0, kAesCtr = 2, kSm4Ctr = 3 };

// The key of a zone, which only the KMS has.
struct ZoneKey {
  std::string name;
  CipherSuite suite = CipherSuite::kNone;

  static void Fields(auto& a, auto& self) {
    a(self.name);
    a.Choice(self.suite, CipherSuite::kSm4Ctr);
  }
  friend bool operator==(const ZoneKey&, const ZoneKey&) = default;
};

// The data encryption key of one file, encrypted with a version of its zone's key.
struct Edek {
  std::string material, iv;
  std::string version;  // such as "key@0"

  static void Fields(auto& a, auto& self) { a(self.material, self.iv, self.version); }
  friend bool operator==(const Edek&, const Edek&) = default;
};

struct FileEdek {
  uint64_t file_id = 0;
  Edek edek;

  friend bool operator==(const FileEdek&, const FileEdek&) = default;
};

// The latest re-encryption of a zone.
struct Reencryption {
  enum class State : uint8_t { kNever, kRunning, kCompleted, kCanceled };

  State state = State::kNever;
  uint64_t began = 0;  // the packed position of that mutation
  std::string version = {};
  std::string cursor = {};  // where ListOldEdeks goes on
  uint64_t files = 0, failures = 0;
  WallMillis submitted = {}, ended = {};

  static void Fields(auto& a, auto& self) {
    a.Choice(self.state, State::kCanceled);
    a(self.began, self.version, self.cursor, self.files, self.failures, self.submitted, self.ended);
  }
  friend bool operator==(const Reencryption&, const Reencryption&) = default;
};

struct Zone {
  uint64_t id = 0;  // of its root directory
  std::string path;
  ZoneKey key;
  Reencryption reencryption = {};  // only in the answer to ListZones

  friend bool operator==(const Zone&, const Zone&) = default;
};

// As in HDFS, a zone's root has its key in an extended attribute, and a file its EDEK. The values
// are ZoneEncryptionInfoProto and PerFileEncryptionInfoProto.
XAttrName ZoneXAttrName();
XAttrName EdekXAttrName();
std::string EncodeZoneKey(const ZoneKey& key);
std::string EncodeEdek(const Edek& edek);
// These skip unknown fields, and return nothing for an invalid value.
std::optional<ZoneKey> ParseZoneKey(std::string_view value);
std::optional<Edek> ParseEdek(std::string_view value);

// Returns the FileEncryptionInfoProto with which a client encrypts and decrypts a file.
std::string EncodeEncryptionInfo(const ZoneKey& key, const Edek& edek);

// Returns false if the version is known to belong to another key. Not every KMS names them KEY@N.
bool MayBeVersionOf(std::string_view version, std::string_view key_name);

}  // namespace jfs::ns

#endif  // CORE_NS_API_ENCRYPTION_H_
