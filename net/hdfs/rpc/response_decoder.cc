#include "net/hdfs/rpc/response_decoder.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "net/hdfs/delimited.h"

namespace jfs::rpc {

using ::hadoop::common::RpcResponseHeaderProto;

absl::StatusOr<bool> ResponseDecoder::Next(Response* response) {
  std::string_view in = input_.unread();
  if (in.size() < 4) return false;
  const uint32_t size = Decoder(in).U32();
  if (size == 0 || size > max_frame_bytes_) {
    return absl::DataLossError(Concat("answer of ", static_cast<int32_t>(size),
                                      " bytes: not a Hadoop IPC server, or one of "
                                      "another version"));
  }
  if (in.size() - 4 < size) return false;
  in = in.substr(4, size);
  input_.Skip(4 + size);
  RpcResponseHeaderProto header;
  if (!TakeMessage(&in, &header)) return absl::DataLossError("answer with a broken header");
  *response = Response{.call_id = static_cast<int32_t>(header.callid())};
  if (header.has_stateid()) response->state_id = header.stateid();
  if (header.has_masters()) response->masters = net::MasterSet::Decode(header.masters());
  if (header.status() == RpcResponseHeaderProto::SUCCESS) {
    std::string_view body;
    if (!net::TakeDelimited(&in, &body).value_or(false) || !in.empty()) {
      return absl::DataLossError("answer whose body does not fit its frame");
    }
    response->body.assign(body);
    return true;
  }
  response->fatal = header.status() == RpcResponseHeaderProto::FATAL;
  response->error =
      IpcError{.exception_class = header.exceptionclassname(),
               // Without a stack trace.
               .message = header.errormsg().substr(0, header.errormsg().find("\n\tat ")),
               .detail = header.errordetail()};
  return true;
}

}  // namespace jfs::rpc
