#ifndef SERVER_MASTER_AUDIT_AUDIT_LOG_H_
#define SERVER_MASTER_AUDIT_AUDIT_LOG_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "core/node/node.h"
#include "os/time_zone.h"
#include "server/master/audit/audit_file.h"
#include "server/master/audit/audit_line.h"
#include "server/master/audit/audit_trail.h"

namespace jfs::master {

// The audit log of one master (docs/operating/audit.md). It joins the trail with the state of the
// node, the clock and the file. Lives on the loop's thread.
class AuditLog : private AuditTrail::Host {
 public:
  // `node` must outlive the log. `names_namespaces`: each line tells the name of its namespace.
  // REQUIRES: the level is not kOff.
  static absl::StatusOr<std::unique_ptr<AuditLog>> Open(const AuditConfig& config,
                                                        const node::Node* node,
                                                        bool names_namespaces);
  ~AuditLog() override { trail_.GiveUp(); }

  AuditTrail& trail() { return trail_; }
  AuditFile& file() const { return *file_; }

 private:
  AuditLog(AuditConfig::Level level, const node::Node* node, bool names_namespaces,
           std::unique_ptr<AuditFile> file)
      : node_(node),
        names_namespaces_(names_namespaces),
        file_(std::move(file)),
        trail_(level, this) {}

  // AuditTrail::Host
  void Record(const AuditEvent& event) override;

  std::string NameOf(ns::NamespaceId ns) const;

  const node::Node* const node_;
  const bool names_namespaces_;
  const std::unique_ptr<AuditFile> file_;
  AuditLineFormat format_{os::LocalZone()};
  AuditTrail trail_;
  std::string line_;  // keeps its memory
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUDIT_AUDIT_LOG_H_
