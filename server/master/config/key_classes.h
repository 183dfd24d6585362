#ifndef SERVER_MASTER_CONFIG_KEY_CLASSES_H_
#define SERVER_MASTER_CONFIG_KEY_CLASSES_H_

#include <string>
#include <vector>

#include "core/ns/api/request.h"
#include "server/daemon/config_reader.h"
#include "server/master/config/config.h"

// Whose value of a key holds, if the files of the masters differ.
namespace jfs::master {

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
