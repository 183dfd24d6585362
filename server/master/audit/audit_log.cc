#include "server/master/audit/audit_log.h"

#include <variant>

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

std::optional<ns::FileStatus> AuditLog::FindFile(ns::NamespaceId ns, const std::string& path) {
  if (node_->state() == nullptr) return std::nullopt;
  const ns::ReadRequest request{.ns = ns,
                                .caller = {.user = "", .groups = {}, .superuser = true},
                                .query = ns::GetFileInfo{.path = path}};
  ns::Reply reply;
  // After a read error, the line only lacks a field. The node meets the error by itself.
  if (!node_->state()->Read(node_->rows(), request, &reply).ok()) return std::nullopt;
  auto* const file = std::get_if<ns::FileStatus>(&reply.value);
  if (file == nullptr) return std::nullopt;
  return std::move(*file);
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
