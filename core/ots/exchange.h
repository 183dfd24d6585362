#ifndef CORE_OTS_EXCHANGE_H_
#define CORE_OTS_EXCHANGE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Requests to Tablestore and their answers, as data. Pure code returns Requests, and its driver
// carries them out: storage/tablestore over HTTP in production, ots_mock/engine in the simulator.
namespace jfs::ots {

// The operations known here. The path of a request is '/' and the operation's name.
enum class Operation : uint8_t {
  kCreateTable,
  kUpdateTable,
  kDescribeTable,
  kListTable,
  kDeleteTable,
  kGetRow,
  kPutRow,
  kUpdateRow,
  kDeleteRow,
  kBatchGetRow,
  kBatchWriteRow,
  kGetRange,
  kStartLocalTransaction,
  kCommitTransaction,
  kAbortTransaction,
  kComputeSplitPointsBySize,
  kBulkImport,
  kBulkExport,
  kListStream,
  kDescribeStream,
  kGetShardIterator,
  kGetStreamRecord,
};
inline constexpr int kOperations = static_cast<int>(Operation::kGetStreamRecord) + 1;

// Returns the name, such as "PutRow".
std::string_view OperationName(Operation operation);
std::optional<Operation> ParseOperation(std::string_view name);
// Returns the path, such as "/PutRow".
std::string OperationPath(Operation operation);
// Returns true if the operation only reads. Then it may be repeated, however the last
// attempt ended.
bool IsRead(Operation operation);

// `body` is the serialized request message (core/ots/proto/tablestore.proto) of that operation.
struct Request {
  Operation operation = Operation::kListTable;
  std::string body;
  friend bool operator==(const Request&, const Request&) = default;
};

// An error answer of Tablestore.
struct ServiceError {
  int http_status = 0;
  std::string code;  // "OTSServerBusy"; empty if the answer was no error message
  std::string message;
  friend bool operator==(const ServiceError&, const ServiceError&) = default;
};
// Returns text such as "OTSServerBusy (503): Server is busy."
std::string FormatError(const ServiceError& error);

// An answer as it came. If there is no error, `body` is the serialized response message.
struct Answer {
  std::string body;
  std::optional<ServiceError> error;
  friend bool operator==(const Answer&, const Answer&) = default;
};

// Encode and decode the body of an error answer. If `body` is not an error message, DecodeError
// returns an error without a code. Its message then names the status.
std::string EncodeError(const ServiceError& error);
ServiceError DecodeError(int http_status, std::string_view body);

}  // namespace jfs::ots

#endif  // CORE_OTS_EXCHANGE_H_
