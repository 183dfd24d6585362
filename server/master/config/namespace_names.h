#ifndef SERVER_MASTER_CONFIG_NAMESPACE_NAMES_H_
#define SERVER_MASTER_CONFIG_NAMESPACE_NAMES_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "server/daemon/settings.h"
#include "server/master/config/config.h"

// Java takes the NAME of jfs://NAME/ only if it is a host name. The state of a master allows more
// names, and clusters may have one of those. So this rule holds only for new names.
namespace jfs::master {

// Returns why Hadoop's clients cannot open jfs://NAME/, or an empty string if they can.
std::string ExplainUnusableName(std::string_view name);

// Returns an error if a new cluster would get such a name, and warnings if the cluster may have it
// already. Looks into the meta directory for that.
absl::StatusOr<std::vector<std::string>> CheckUsableNames(const daemon::Settings& settings,
                                                          const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_NAMESPACE_NAMES_H_
