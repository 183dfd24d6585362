#include "server/master/audit/audit_config.h"

#include "core/base/status_macros.h"
#include "os/posix.h"

namespace jfs::master {

absl::StatusOr<AuditConfig> ReadAuditConfig(const daemon::ConfigReader& reader,
                                            const std::string& meta_dir) {
  using Level = AuditConfig::Level;
  AuditConfig out;
  std::string level;
  JFS_RETURN_IF_ERROR(reader.Choice("namespace.audit.level", {"off", "changes", "all"}, &level));
  out.level = level == "off" ? Level::kOff : level == "all" ? Level::kAll : Level::kChanges;
  out.path = reader.Text("namespace.audit.file");
  if (out.path.empty()) out.path = os::JoinPath(meta_dir, "audit.log");
  JFS_RETURN_IF_ERROR(reader.Number("namespace.audit.file-bytes", &out.file_bytes));
  JFS_RETURN_IF_ERROR(reader.Number("namespace.audit.old-files", &out.old_files));
  return out;
}

}  // namespace jfs::master
