#ifndef SERVER_DAEMON_CONFIG_READER_H_
#define SERVER_DAEMON_CONFIG_READER_H_

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "net/host_list.h"
#include "server/daemon/key_table.h"
#include "server/daemon/settings.h"

namespace jfs::daemon {

// Reads settings, and makes the errors about them. Every error names the place of the setting, its
// key, and what is wrong.
class ConfigReader {
 public:
  // Both must outlive the reader.
  ConfigReader(const Settings& settings, const KeyTable& keys) : settings_(settings), keys_(keys) {}

  bool Has(std::string_view key) const { return settings_.contains(key); }
  // Returns the configured value, or the default of the key. A size or a duration comes as a plain
  // number in the unit of its key, so that masters can compare it.
  std::string Text(std::string_view key) const;
  // Returns true if the file has a blank between '=' and the value.
  bool HasBlankInFront(std::string_view key) const;
  // Returns the keys that are set, begin with `prefix` and have a part for NAME, each with that
  // part.
  std::vector<std::pair<std::string, std::string>> ListNamedKeys(std::string_view prefix) const;

  absl::Status Error(std::string_view key, std::string_view why) const;

  // These REQUIRE that the key is declared with a range.
  absl::Status Number(std::string_view key, uint64_t* out) const;
  absl::Status Time(std::string_view key, Duration* out) const;

  // The default is what the process may use.
  absl::Status Memory(std::string_view key, uint64_t* out) const;
  absl::Status Port(std::string_view key, uint16_t* out) const;
  absl::Status Bool(std::string_view key, bool* out) const;
  // Reads one of several words.
  absl::Status Choice(std::string_view key, std::initializer_list<std::string_view> words,
                      std::string* out) const;
  // `masters` is as for net::ParseHostList.
  absl::Status Hosts(std::string_view key, const std::shared_ptr<const net::ChangingHosts>& masters,
                     net::HostList* out) const;
  // Reads the URL of a proxy, which may be empty. An error does not repeat it.
  absl::Status Proxy(std::string_view key, std::string* out) const;
  absl::Status LogLevel(std::string_view key, std::string* out) const;
  // Reads the names in jfs.namespaces. Returns at least one, and none twice. Checks their
  // modes, too.
  absl::Status NamespaceNames(std::vector<std::string>* out) const;

  // Checks that the program knows all keys.
  absl::Status CheckKeys() const;
  // Checks that keys with a namespace's name have one of `names`.
  absl::Status CheckNamespaceKeys(const std::vector<std::string>& names) const;
  // Checks that both parts of an access key are set, or neither.
  absl::Status CheckAccessKey(std::string_view id, std::string_view secret) const;
  // Checks that no two keys have the same port. Any number of them may be 0.
  absl::Status CheckPortsDiffer(
      const std::vector<std::pair<std::string, uint16_t>>& key_and_port) const;

 private:
  absl::Status NumberIn(std::string_view key, const KeyInfo::Range& range, uint64_t* out) const;

  const Settings& settings_;
  const KeyTable& keys_;
};

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_CONFIG_READER_H_
