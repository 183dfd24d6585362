#ifndef CLI_ADMIN_TABLESTORE_ACCESS_H_
#define CLI_ADMIN_TABLESTORE_ACCESS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "cli/common/service.h"
#include "storage/tablestore/client.h"

// For commands that read the mirror by themselves.
namespace jfs::cli {

// Takes namespace.ots.* from the configuration file, as the masters do. An error says what is
// missing.
absl::StatusOr<std::unique_ptr<tablestore::Client>> ConnectTablestore(const ServiceFlags& flags);

// Returns the body of the answer. NotFound if the table does not exist; Unavailable for all other
// errors.
absl::StatusOr<std::string> AskTablestore(tablestore::Client* tablestore,
                                          const ots::Request& request, Duration timeout);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_TABLESTORE_ACCESS_H_
