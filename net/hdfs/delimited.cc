#include "net/hdfs/delimited.h"

#include "absl/status/status.h"

#include "core/base/codec.h"
#include "core/base/concat.h"

namespace jfs::net {

absl::StatusOr<bool> TakeDelimited(std::string_view* in, std::string_view* bytes,
                                   size_t max_bytes) {
  constexpr size_t kMaxLengthBytes = 5;  // a length has at most 32 bits
  uint64_t size = 0;
  size_t at = 0;
  while (true) {
    if (at == kMaxLengthBytes) {
      return absl::InvalidArgumentError("the length of a message is malformed");
    }
    if (at == in->size()) return false;
    const uint8_t byte = static_cast<uint8_t>((*in)[at]);
    size |= uint64_t{byte & 0x7fu} << (7 * at);
    ++at;
    if ((byte & 0x80) == 0) break;
  }
  if (size > max_bytes) {
    return absl::InvalidArgumentError(
        Concat("a message of ", size, " bytes; the limit is ", max_bytes));
  }
  if (size > in->size() - at) return false;
  *bytes = in->substr(at, size);
  in->remove_prefix(at + size);
  return true;
}

absl::StatusOr<bool> TakeMessage(std::string_view* in, size_t max_bytes,
                                 google::protobuf::Message* message) {
  std::string_view rest = *in, bytes;
  const absl::StatusOr<bool> taken = TakeDelimited(&rest, &bytes, max_bytes);
  if (!taken.ok() || !*taken) return taken;
  // ParseFromArray would write a line to standard error for each message without a required field.
  if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return absl::InvalidArgumentError(Concat("this is no ", message->GetDescriptor()->name()));
  }
  if (!message->IsInitialized()) {
    return absl::InvalidArgumentError(
        Concat(message->GetDescriptor()->name(), " lacks ", message->InitializationErrorString()));
  }
  *in = rest;
  return true;
}

void AppendMessage(const google::protobuf::Message& message, std::string* out) {
  Encoder(out).Varint(message.ByteSizeLong());
  message.AppendToString(out);
}

}  // namespace jfs::net
