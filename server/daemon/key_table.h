#ifndef SERVER_DAEMON_KEY_TABLE_H_
#define SERVER_DAEMON_KEY_TABLE_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "server/daemon/units.h"

// The keys of a program's configuration.
namespace jfs::daemon {

// Whose value of a key holds, if the files of the masters differ.
enum class KeyClass : uint8_t {
  kLocal,       // each server uses its own
  kReplicated,  // the log has one value for the cluster
  kCompared,    // a new master gets no vote while it differs, and a voter that does is reported
  kMirror,      // likewise, but by its meaning, because each backend has other keys for it
};

// The declaration of a key, which the parser, --help, the reference and /conf all use. If its name
// has the part NAME, it stands for all keys with any text there.
struct KeyInfo {
  struct Range {
    uint64_t min, max;
    Unit unit;
  };

  std::string_view name;
  std::string_view default_value;  // as in the file; empty: none
  std::string_view help;
  Range range = {0, 0, kNoUnit};  // of a number
  KeyClass key_class = KeyClass::kLocal;
  // The key that the manual uses instead. If that is a key of the cluster, it sets this one.
  std::string_view alias_of = {};
  bool has_effect = true;      // false: only accepted, because files of JindoFS have it
  std::string_view flag = {};  // a shorter name on the command line
};

inline constexpr uint64_t kAnyNumber = uint64_t{1} << 50;

// Declares another name for `key`.
constexpr KeyInfo Alias(std::string_view name, KeyInfo key, KeyClass key_class = KeyClass::kLocal) {
  key.alias_of = key.name;
  key.name = name;
  key.key_class = key_class;
  return key;
}

// What a program wants to know about each namespace. FIELD belongs to the keys
// "jfs.namespaces.NAME.FIELD".
struct NamespaceField {
  std::string_view name;   // "oss.uri"
  std::string_view value;  // what --help calls its value, such as "PORT"
  std::string_view help;
  bool has_effect = true;  // as in KeyInfo
};

// The parts of a key such as "jfs.namespaces.NAME.oss.uri".
struct NamespaceKey {
  std::string name;  // empty: not such a key
  std::string_view field;
};

// All keys that a program knows.
struct KeyTable {
  std::span<const KeyInfo> keys;  // in the order of --help
  std::span<const NamespaceField> namespace_fields;
  std::string_view section = {};  // the program's part of a file with sections: "bigboot-storage"
  std::span<const KeyInfo> cluster_keys = {};  // see server_keys.h
  const KeyTable* other_server = nullptr;      // its keys are skipped

  // Returns `cluster_keys`, and then `keys`.
  std::vector<KeyInfo> all() const;
  bool IsOfOtherServer(std::string_view key) const {
    return other_server != nullptr && !Knows(key) && other_server->Knows(key);
  }
  // Returns the entry for this key, or null.
  const KeyInfo* Find(std::string_view key) const;
  NamespaceKey ParseNamespaceKey(std::string_view key) const;
  bool Knows(std::string_view key) const;
  // Returns false for keys that are unknown, or only accepted.
  bool HasEffect(std::string_view key) const;
  // Returns the known key that is most similar to `key`, for "did you mean". Returns an empty
  // string if no key is similar.
  std::string Nearest(std::string_view key) const;
  // Returns the known key that differs from `key` in one or two characters, or an empty string.
  std::string FindMistyped(std::string_view key) const;
};

// Returns the text that `key` has in the place of NAME in `pattern`, or an empty one if it does not
// fit.
std::string_view MatchName(std::string_view pattern, std::string_view key);

// Returns "jfs.namespaces.NAME.FIELD".
std::string NamespaceKeyOf(std::string_view name, std::string_view field);

// Returns `key` for an error message, if it looks like a key, else a description. The text in the
// place of a key may be part of a value, and values may be secrets.
std::string ShownKey(std::string_view key);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_KEY_TABLE_H_
