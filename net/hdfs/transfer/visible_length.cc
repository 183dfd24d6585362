#include "net/hdfs/transfer/visible_length.h"

#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/proto/client_datanode.pb.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/transfer/protocol.h"

namespace jfs::transfer {

absl::StatusOr<uint64_t> AskVisibleLength(const net::HostPort& ipc, const Block& block,
                                          uint64_t known_bytes, Duration timeout,
                                          const std::string& token, const std::string& password) {
  rpc::IpcClient client(
      {.addresses = {ipc},
       .user = "reader",
       .give_up_after = timeout,
       .sasl = password.empty() ? nullptr : rpc::StartWithToken(token, password)});
  ::hadoop::hdfs::GetReplicaVisibleLengthRequestProto request;
  request.mutable_block()->set_poolid(block.pool);
  request.mutable_block()->set_blockid(block.id);
  request.mutable_block()->set_generationstamp(block.generation_stamp);
  request.mutable_block()->set_numbytes(known_bytes);
  const rpc::IpcClient::Result result =
      client.Call(kClientDatanodeProtocol, "getReplicaVisibleLength", request);
  if (!result.status.ok()) return result.status;
  if (result.error.has_value()) {
    if (result.error->exception_class == kReplicaNotFoundClass) return 0;
    return absl::FailedPreconditionError(result.error->message);
  }
  ::hadoop::hdfs::GetReplicaVisibleLengthResponseProto response;
  if (!response.ParseFromString(result.response)) {
    return absl::InternalError("the data server's answer is not what the protocol says");
  }
  return response.length();
}

}  // namespace jfs::transfer
