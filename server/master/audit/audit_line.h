#ifndef SERVER_MASTER_AUDIT_AUDIT_LINE_H_
#define SERVER_MASTER_AUDIT_AUDIT_LINE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/time/time.h"

#include "core/base/time.h"
#include "server/master/audit/audit_event.h"

namespace jfs::master {

// Makes lines of the audit log, in the format of a NameNode (docs/operating/audit.md). A line has
// only printable ASCII, and tabs between its fields. So no name can forge a field or a line.
class AuditLineFormat {
 public:
  explicit AuditLineFormat(absl::TimeZone zone) : zone_(zone) {}

  // Appends one line, with its line feed. `ns` is the name of the namespace; empty: leave it out.
  void Append(WallMillis time, const AuditEvent& event, std::string_view ns, std::string* out);
  // Appends a line that says how many lines are missing.
  void AppendGap(WallMillis time, uint64_t lines, std::string* out);

 private:
  void AppendTime(WallMillis time, std::string* out);

  const absl::TimeZone zone_;
  // To format a time takes longer than the rest of the line.
  uint64_t second_ = 0;
  std::string second_text_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUDIT_AUDIT_LINE_H_
