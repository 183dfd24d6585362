#ifndef CLI_MIGRATE_MIGRATION_STATUS_H_
#define CLI_MIGRATE_MIGRATION_STATUS_H_

#include "absl/status/statusor.h"

#include "cli/common/service.h"
#include "core/ns/api/migration.h"

namespace jfs::cli {

absl::StatusOr<ns::Migration> FetchMigration(rpc::IpcClient* client);

// `nameraft migrate status`. It asks only the masters, and needs no Java. Returns the exit code.
int PrintMigrationStatus(const ServiceFlags& flags);

}  // namespace jfs::cli

#endif  // CLI_MIGRATE_MIGRATION_STATUS_H_
