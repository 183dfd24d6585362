#ifndef CLI_MIGRATE_MIGRATION_STATUS_H_
#define CLI_MIGRATE_MIGRATION_STATUS_H_

#include "cli/common/service.h"

namespace jfs::cli {

// `nameraft migrate status`. It asks only the masters, and needs no Java. Returns the exit code.
int PrintMigrationStatus(const ServiceFlags& flags);

}  // namespace jfs::cli

#endif  // CLI_MIGRATE_MIGRATION_STATUS_H_
