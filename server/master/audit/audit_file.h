#ifndef SERVER_MASTER_AUDIT_AUDIT_FILE_H_
#define SERVER_MASTER_AUDIT_AUDIT_FILE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "server/master/audit/audit_config.h"

namespace jfs::master {

// Appends lines to a file, with a thread of its own. No caller ever waits for the disk. Lines are
// dropped and counted if too many wait, or if the disk refuses them.
//
// A full file gets the suffix ".1", and older ones move to the next number. If somebody else moves
// or deletes the file, the next line begins a new one. Any thread may use this class.
class AuditFile {
 public:
  struct Limits {
    size_t waiting_bytes = 16 << 20;
    Duration gather = 20 * kMillisecond;  // how long lines wait for others
    Duration timeout = kSecond;           // how long the destructor waits for the disk
  };
  struct Counts {
    uint64_t written = 0, dropped = 0;  // lines, since the start
  };

  // Creates the file if it is missing. An error names the file and the setting.
  static absl::StatusOr<std::unique_ptr<AuditFile>> Open(const AuditConfig& config,
                                                         const Limits& limits);
  ~AuditFile();
  AuditFile(const AuditFile&) = delete;
  AuditFile& operator=(const AuditFile&) = delete;

  // REQUIRES: `line` ends with its only line feed.
  void Add(std::string_view line);
  // While space is short, the number of files does not grow: a new one replaces the oldest.
  void SetShortOfSpace(bool is_short);
  Counts counts() const;

 private:
  class Writer;
  explicit AuditFile(std::shared_ptr<Writer> writer) : writer_(std::move(writer)) {}

  // The thread shares it. If the disk hangs, the thread outlives this object.
  const std::shared_ptr<Writer> writer_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUDIT_AUDIT_FILE_H_
