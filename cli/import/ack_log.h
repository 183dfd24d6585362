#ifndef CLI_IMPORT_ACK_LOG_H_
#define CLI_IMPORT_ACK_LOG_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/jindo/proto/jindo.pb.h"
#include "net/socket.h"
#include "os/unique_fd.h"

// The acknowledgement log: the answer to each operation of an import. Format:
// docs/internals/formats/ack-log.md.
namespace jfs::cli {

struct AckRecord {
  enum class Fate : uint8_t { kAcknowledged, kRefused, kUnknown };
  Fate fate = Fate::kAcknowledged;
  uint64_t wall_millis = 0;  // clock of the client, when the answer came
  std::string client_id;     // 16 bytes
  // One of mkdirs, importFile, setOwner, setPermission, setTimes.
  ::jfs::jindo::OperationProto operation;
  ::jfs::jindo::OperationResultProto result;  // empty for kUnknown
};

// Returns one line, with its end of line.
std::string FormatAckRecord(const AckRecord& record);
// Parses a line without its end. InvalidArgument says what is wrong with it.
absl::StatusOr<AckRecord> ParseAckRecord(std::string_view line);

// Writes blanks, control characters and '%' as %XX. Everything else stays as it is, also UTF-8.
std::string EscapePath(std::string_view path);
std::optional<std::string> UnescapePath(std::string_view text);

class AckLogWriter {
 public:
  // Creates the log. Refuses a file that exists, because it belongs to another import.
  static absl::StatusOr<std::unique_ptr<AckLogWriter>> Create(const std::string& file,
                                                              std::string_view comment);
  // Appends to the log. After OK the records are in the kernel, so they survive the end of any
  // process. Not thread-safe.
  absl::Status Append(std::string_view lines);
  // Brings the log to the disk.
  absl::Status Sync();

 private:
  AckLogWriter(std::string file, os::UniqueFd fd) : file_(std::move(file)), fd_(std::move(fd)) {}
  std::string file_;
  os::UniqueFd fd_;
};

struct AckLogSummary {
  uint64_t records = 0;
  bool truncated_last_line = false;  // the import was killed while it wrote; the line is skipped
};
// Reads a log line by line. DataLoss names a line that cannot be read.
absl::StatusOr<AckLogSummary> ReadAckLog(const std::string& file,
                                         const std::function<void(const AckRecord&)>& visit);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_ACK_LOG_H_
