#include "server/master/audit/audit_log.h"

#include "core/base/status_macros.h"
#include "os/wall_clock.h"

namespace jfs::master {

absl::StatusOr<std::unique_ptr<AuditLog>> AuditLog::Open(const AuditConfig& config,
                                                         const node::Node* node,
                                                         bool names_namespaces) {
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<AuditFile> file, AuditFile::Open(config, {}));
  return std::unique_ptr<AuditLog>(
      new AuditLog(config.level, node, names_namespaces, std::move(file)));
}

std::string AuditLog::NameOf(ns::NamespaceId ns) const {
  if (!names_namespaces_ || node_->state() == nullptr) return "";
  for (ns::Namespace::NamespaceInfo& info : node_->state()->namespaces()) {
    if (info.id == ns) return std::move(info.name);
  }
  return "";
}

void AuditLog::Record(const AuditEvent& event) {
  line_.clear();
  format_.Append(os::WallNow(), event, NameOf(event.ns), &line_);
  file_->Add(line_);
}

}  // namespace jfs::master
