#ifndef NET_HDFS_RESULT_H_
#define NET_HDFS_RESULT_H_

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/base/status_macros.h"

// The result of an HDFS client's operation: a value, or the Java exception that Hadoop's own client
// would have thrown, which an absl::Status cannot carry.
namespace jfs {

struct Failure {
  // The full Java name of the exception that the server sent, or that Hadoop's shell would have
  // thrown. Empty: there was no response.
  std::string exception_class;
  std::string message;  // the first line, as `hadoop fs` prints it
  // The command line is wrong, so the command ends and shows its usage. Any other failure concerns
  // one argument, and the command continues with the next.
  bool misuse = false;
};

// Returns an IllegalArgumentException: the command line is wrong.
inline Failure Misuse(std::string message) {
  return {.exception_class = "java.lang.IllegalArgumentException",
          .message = std::move(message),
          .misuse = true};
}

inline Failure IoFailure(std::string message) {
  return {.exception_class = "java.io.IOException", .message = std::move(message)};
}

inline Failure FileNotFound(std::string message) {
  return {.exception_class = "java.io.FileNotFoundException", .message = std::move(message)};
}

// Access to the value requires ok(), and failure() requires !ok().
template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : content_(std::move(value)) {}            // NOLINT: reads like the value
  Result(Failure failure) : content_(std::move(failure)) {}  // NOLINT
  bool ok() const { return std::holds_alternative<T>(content_); }
  const T& operator*() const& { return std::get<T>(content_); }
  T& operator*() & { return std::get<T>(content_); }
  T&& operator*() && { return std::get<T>(std::move(content_)); }
  const T* operator->() const { return &std::get<T>(content_); }
  T* operator->() { return &std::get<T>(content_); }
  const Failure& failure() const { return std::get<Failure>(content_); }

 private:
  std::variant<T, Failure> content_;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;                                        // success
  Result(Failure failure) : failure_(std::move(failure)) {}  // NOLINT
  bool ok() const { return !failure_.has_value(); }
  const Failure& failure() const { return failure_.value(); }

 private:
  std::optional<Failure> failure_;
};

// Evaluates a Result, and returns its failure from the enclosing function if it has one.
#define JFS_RETURN_IF_FAILED(...)                                   \
  do {                                                              \
    if (const auto& jfs_result = (__VA_ARGS__); !jfs_result.ok()) { \
      return jfs_result.failure();                                  \
    }                                                               \
  } while (false)

// Like JFS_ASSIGN_OR_RETURN, for a Result: assigns its value to `target`, which may be a
// declaration, or returns its failure from the enclosing function.
#define JFS_ASSIGN_OR_FAIL(target, ...) \
  JFS_RESULT_ASSIGN(JFS_STATUS_MACROS_JOIN(jfs_result_, __LINE__), target, __VA_ARGS__)
#define JFS_RESULT_ASSIGN(result, target, ...) \
  auto result = (__VA_ARGS__);                 \
  if (!result.ok()) return result.failure();   \
  target = *std::move(result)

}  // namespace jfs

#endif  // NET_HDFS_RESULT_H_
