#include "cli/import/batch_channel.h"

#include <utility>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {

void IpcBatchChannel::Submit(Batch* batch, uint64_t tag) {
  int32_t call_id = client_.ReserveCallIds(batch->operations_size());
  for (auto& operation : *batch->mutable_operations())
    operation.set_callid(static_cast<uint32_t>(call_id++));
  client_.Submit(rpc::kJindoProtocol, "importBatch", *batch, tag);
}

void IpcBatchChannel::Poll(Duration max_wait, std::vector<Outcome>* outcomes) {
  std::vector<rpc::IpcClient::Result> results;
  client_.Poll(max_wait, &results);
  for (const rpc::IpcClient::Result& result : results) {
    Outcome outcome{.tag = result.tag, .result = client::CheckResponse(result)};
    if (outcome.result.ok() && !outcome.response.ParseFromString(result.response)) {
      outcome.result = Failure{.message = "the answer to importBatch cannot be parsed"};
    }
    outcomes->push_back(std::move(outcome));
  }
}

}  // namespace jfs::cli
