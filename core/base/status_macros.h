#ifndef CORE_BASE_STATUS_MACROS_H_
#define CORE_BASE_STATUS_MACROS_H_

#include <utility>

#include "absl/status/status.h"

// Hand an error on to the caller. The enclosing function returns absl::Status or absl::StatusOr.

// Returns the Status `expression` if it is an error.
#define JFS_RETURN_IF_ERROR(expression)                                              \
  do {                                                                               \
    if (absl::Status jfs_status = (expression); !jfs_status.ok()) return jfs_status; \
  } while (false)

// Assigns the value of the StatusOr `expression` to `target`, which may be a new variable:
//   JFS_ASSIGN_OR_RETURN(const std::string text, ReadFile(name));
// Returns its status if it is an error. Not for the branch of an `if` without braces.
#define JFS_ASSIGN_OR_RETURN(target, expression) \
  JFS_STATUS_MACROS_ASSIGN(JFS_STATUS_MACROS_JOIN(status_or_, __LINE__), target, expression)

#define JFS_STATUS_MACROS_JOIN(a, b) JFS_STATUS_MACROS_JOIN_TEXT(a, b)
#define JFS_STATUS_MACROS_JOIN_TEXT(a, b) a##b
#define JFS_STATUS_MACROS_ASSIGN(result, target, expression) \
  auto result = (expression);                                \
  if (!result.ok()) return std::move(result).status();       \
  target = *std::move(result)

#endif  // CORE_BASE_STATUS_MACROS_H_
