#ifndef NET_JINDO_TRANSLATE_H_
#define NET_JINDO_TRANSLATE_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/blocks/cache_reports.h"
#include "core/blocks/heartbeat.h"
#include "core/blocks/master_protocol.h"
#include "core/import/batch_queue.h"
#include "core/ns/api/request.h"
#include "net/jindo/proto/jindo.pb.h"

// Translates messages of the jindo protocol to operations of the namespace. Format:
// docs/internals/formats/jindo-protocol.md.
namespace jfs::net::jindo {

inline constexpr uint64_t kProtocolVersion = 1;
inline constexpr int kMaxBatchOperations = 4096;

using importer::BatchOperation;

// Returns the message for an operation of an importer::ImportPlan, without a call id.
::jfs::jindo::OperationProto ToProto(const ns::Operation& operation);

// Returns the operations in order. InvalidArgument if there are too many, or if one is empty, has a
// call id out of range, or claims more space than the caller may (net/hdfs/space_claims.h). The
// error names the first such operation.
absl::StatusOr<std::vector<BatchOperation>> OperationsOf(
    const ::jfs::jindo::ImportBatchRequestProto& request, bool superuser = false);

inline constexpr size_t kMaxProblemBytes = 1000;
inline constexpr int kMaxReportedVolumes = 1024;

// Describes a server in a heartbeat. A long problem is cut.
void FillHeartbeat(const blocks::DataServerInfo& server,
                   ::jfs::jindo::ReportDataServerRequestProto* out);
// Returns the server that a heartbeat describes, without the times. InvalidArgument says what
// cannot be right, or that the server must be upgraded.
absl::StatusOr<blocks::DataServerInfo> DataServerOf(
    const ::jfs::jindo::ReportDataServerRequestProto& in);
// The same for the part about the cache. DataServerOf checks its size.
void FillCacheReport(const blocks::CacheReport& report,
                     ::jfs::jindo::ReportDataServerRequestProto* out);
blocks::CacheReport CacheReportOf(const ::jfs::jindo::ReportDataServerRequestProto& in);

// Returns the call in a serialized DataServerMessageProto that came with this method.
// InvalidArgument says that it is malformed, or that the server must be upgraded.
absl::StatusOr<blocks::MasterRequest> MasterRequestOf(std::string_view method,
                                                      std::string_view request);

}  // namespace jfs::net::jindo

#endif  // NET_JINDO_TRANSLATE_H_
