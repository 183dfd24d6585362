#ifndef CLI_IMPORT_BATCH_CHANNEL_H_
#define CLI_IMPORT_BATCH_CHANNEL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/jindo/proto/jindo.pb.h"

// Sends batches of operations to the masters. Not thread-safe.
namespace jfs::cli {

class BatchChannel {
 public:
  using Batch = ::jfs::jindo::ImportBatchRequestProto;
  struct Outcome {
    uint64_t tag = 0;
    // Set if there was no answer, or if the whole batch was refused. Without an answer, its
    // operations may have been executed.
    Result<void> result;
    ::jfs::jindo::ImportBatchResponseProto response;  // otherwise: one result per operation
  };

  virtual ~BatchChannel() = default;
  // Gives each operation its call id, and sends the batch. The ids are in *batch afterwards.
  virtual void Submit(Batch* batch, uint64_t tag) = 0;
  // Waits until there is an outcome, but at most for `max_wait`.
  virtual void Poll(Duration max_wait, std::vector<Outcome>* outcomes) = 0;
  virtual size_t outstanding() const = 0;
  virtual const std::string& client_id() const = 0;
  virtual uint64_t failovers() const = 0;
};

// Sends batches over Hadoop IPC. After a failover it repeats them with the same client id and call
// ids.
class IpcBatchChannel : public BatchChannel {
 public:
  explicit IpcBatchChannel(rpc::IpcClient::Options options) : client_(std::move(options)) {}
  void Submit(Batch* batch, uint64_t tag) override;
  void Poll(Duration max_wait, std::vector<Outcome>* outcomes) override;
  size_t outstanding() const override { return client_.outstanding(); }
  const std::string& client_id() const override { return client_.client_id(); }
  uint64_t failovers() const override { return client_.failovers(); }

 private:
  rpc::IpcClient client_;
};

}  // namespace jfs::cli

#endif  // CLI_IMPORT_BATCH_CHANNEL_H_
