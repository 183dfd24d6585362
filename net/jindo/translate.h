#ifndef NET_JINDO_TRANSLATE_H_
#define NET_JINDO_TRANSLATE_H_

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"

#include "core/ns/request.h"
#include "net/jindo/proto/jindo.pb.h"

// Translates messages of the jindo protocol to operations of the namespace. Format:
// docs/formats/jindo-protocol.md.
namespace jfs::net::jindo {

inline constexpr uint64_t kProtocolVersion = 1;
inline constexpr int kMaxBatchOperations = 4096;

struct BatchOperation {
  int32_t call_id = 0;
  ns::Operation operation;
};

// Returns the operations in order. InvalidArgument if there are too many, or if one is empty, has a
// call id out of range, or claims more space than the caller may (net/space_claims.h). The error
// names the first such operation.
absl::StatusOr<std::vector<BatchOperation>> OperationsOf(
    const ::jfs::jindo::ImportBatchRequestProto& request, bool superuser = false);

}  // namespace jfs::net::jindo

#endif  // NET_JINDO_TRANSLATE_H_
