#ifndef CORE_NS_API_REFUSAL_H_
#define CORE_NS_API_REFUSAL_H_

#include <optional>
#include <utility>

#include "absl/status/statusor.h"

#include "core/ns/api/reply.h"

// A check returns the reply that refuses the call, or nothing. A check that reads rows may fail.
// Then it returns a status.
namespace jfs::ns::refusal_internal {

inline std::optional<Reply> Refused(std::optional<Reply> reply) { return reply; }

inline std::optional<absl::StatusOr<Reply>> Refused(absl::StatusOr<std::optional<Reply>> reply) {
  if (!reply.ok()) return std::move(reply).status();
  if (reply->has_value()) return **std::move(reply);
  return std::nullopt;
}

}  // namespace jfs::ns::refusal_internal

// Returns from the function with the refusal of a check, or with its status. Goes on if the check
// has no objection.
#define JFS_RETURN_IF_REFUSED(check)                                                       \
  do {                                                                                     \
    if (auto refused = ::jfs::ns::refusal_internal::Refused(check); refused.has_value()) { \
      return *std::move(refused);                                                          \
    }                                                                                      \
  } while (false)

#endif  // CORE_NS_API_REFUSAL_H_
