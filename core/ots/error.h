#ifndef CORE_OTS_ERROR_H_
#define CORE_OTS_ERROR_H_

#include <cstdint>
#include <span>
#include <string_view>

#include "core/ots/exchange.h"

// The error codes of Tablestore and what the official clients do about them
// (docs/internals/formats/tablestore.md).
namespace jfs::ots {

enum class ErrorCode : uint8_t {
  kUnknown,  // a code that is not in the table, or none
  kParameterInvalid,
  kInvalidPrimaryKey,
  kOutOfColumnCountLimit,
  kOutOfRowSizeLimit,
  kForbiddenUpdateCapacityUnit,
  kAuthFailed,
  kNoPermissionAccess,
  kConditionCheckFail,
  kQuotaExhausted,
  kNotEnoughCapacityUnit,
  kCapacityUnitExhausted,
  kTooFrequentThroughputAdjustment,
  kObjectNotExist,
  kTableNotReady,
  kMethodNotAllowed,
  kRequestTimeout,
  kObjectAlreadyExist,
  kRowOperationConflict,
  kRequestBodyTooLarge,
  kInternalServerError,
  kServerBusy,
  kPartitionUnavailable,
  kTimeout,
  kServerUnavailable,
  kOperationThrottled,
  kStorageServerBusy,
  kSessionNotExist,
  kSessionBusy,
  kDataOutOfRange,
  kOutOfTransactionDataSizeLimit,
};

// When the official clients send a request again after a code.
enum class RetryClass : uint8_t {
  kNever,
  kIfRepeatable,  // it may have happened: only if twice has the same effect as once
  kAlways,        // it did not happen: any operation
};

struct ErrorInfo {
  ErrorCode code;
  std::string_view name;
  int http_status;
  std::string_view message;  // the service's usual message
  RetryClass retry;
};

// Returns every known code in the order of ErrorCode, without kUnknown.
std::span<const ErrorInfo> ErrorTable();

ErrorCode ParseErrorCode(std::string_view name);
// REQUIRES: not kUnknown.
const ErrorInfo& InfoOf(ErrorCode code);
inline bool Is(const ServiceError& error, ErrorCode code) {
  return ParseErrorCode(error.code) == code;
}

// Return an error with the service's usual message, or with `message` instead.
ServiceError MakeError(ErrorCode code);
ServiceError MakeError(ErrorCode code, std::string_view message);

// Returns whether an error answer calls for another attempt. It follows the table, with two
// exceptions. The quota error about too frequent operations is always retried. An answer without a
// known code counts by its status: with 5xx the operation may have happened.
RetryClass Classify(const ServiceError& error);

}  // namespace jfs::ots

#endif  // CORE_OTS_ERROR_H_
