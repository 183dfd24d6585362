#ifndef NET_HDFS_RPC_RESPONSE_DECODER_H_
#define NET_HDFS_RPC_RESPONSE_DECODER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/net/master_list.h"
#include "net/hdfs/rpc/input_buffer.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::rpc {

// Splits the bytes of a server into responses. Pure; the bytes may be anything.
class ResponseDecoder {
 public:
  explicit ResponseDecoder(uint32_t max_frame_bytes = 128 << 20)
      : max_frame_bytes_(max_frame_bytes) {}

  struct Response {
    int32_t call_id = 0;
    std::optional<IpcError> error;
    bool fatal = false;  // the server closes after this
    std::optional<int64_t> state_id;
    std::optional<net::MasterSet> masters;
    std::string body;  // serialized response message
  };
  void Feed(std::string_view bytes) { input_.Append(bytes); }
  // Takes the next response. Returns false if more bytes are needed. DataLoss means that this is
  // not Hadoop IPC: give the connection up.
  absl::StatusOr<bool> Next(Response* response);

 private:
  uint32_t max_frame_bytes_;
  InputBuffer input_;
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_RESPONSE_DECODER_H_
