#ifndef SERVER_MASTER_CONFIG_KEY_CLASSES_H_
#define SERVER_MASTER_CONFIG_KEY_CLASSES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/request.h"
#include "server/daemon/config_reader.h"
#include "server/master/config/config.h"

// Whose value of a key holds, if the files of the masters differ.
namespace jfs::master {

enum class KeyClass : uint8_t {
  kLocal,       // each master uses its own
  kReplicated,  // the log has one value for the cluster
  kCompared,    // a new master gets no vote while it differs, and a voter that does is reported
};

// Returns nothing for a key that nobody has classified. A test rejects that.
std::optional<KeyClass> ClassOfKey(std::string_view key);

// Returns node::Config::settings. `config` was read from `reader`.
ns::Settings ListClusterSettings(const daemon::ConfigReader& reader, const Config& config);

// Sentences about keys that are set, but do nothing in this configuration.
struct IdleKeys {
  std::vector<std::string> all;
  bool misleading = false;  // one of them promises to protect data
};
IdleKeys FindIdleKeys(const daemon::ConfigReader& reader, const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_KEY_CLASSES_H_
