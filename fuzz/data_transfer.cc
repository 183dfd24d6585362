// Bytes from clients on the port of a data server. The first byte says where to cut the stream in
// two.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/check.h"
#include "net/hdfs/transfer/messages.h"
#include "net/hdfs/transfer/operation.h"
#include "net/hdfs/transfer/packet.h"
#include "net/hdfs/transfer/testing/client_stream.h"

namespace {

using jfs::blocks::SumFormat;
using jfs::transfer::ClientStream;
using jfs::transfer::Operation;
using jfs::transfer::PacketHeader;
using jfs::transfer::WriteBlock;

void CheckOperation(const Operation& operation) {
  std::string bytes;
  jfs::transfer::AppendOperation(operation, &bytes);
  // It can be longer than the original, which may leave out the token.
  if (bytes.size() > jfs::transfer::kMaxRequestBytes) return;
  std::string_view in = bytes;
  Operation again;
  CHECK(jfs::transfer::TakeOperation(&in, &again).value());
  CHECK(again == operation) << "an operation changes when it is sent again";
}

void CheckPacket(const ClientStream::Packet& packet, const SumFormat& checksum) {
  CHECK_EQ(packet.checksums.size(), packet.header.checksum_bytes);
  CHECK_EQ(packet.data.size(), packet.header.data_bytes);
  CHECK(packet.data.empty() || !packet.header.last);
  std::string bytes;
  jfs::transfer::AppendPacketHeader(packet.header, &bytes);
  std::string_view in = bytes;
  PacketHeader again;
  CHECK(jfs::transfer::TakePacketHeader(&in, checksum, &again).value());
  CHECK(again == packet.header) << "a packet changes when it is sent again";
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view stream(reinterpret_cast<const char*>(data) + 1, size - 1);
  const size_t at = data[0] % (stream.size() + 1);
  ClientStream whole, parts;
  whole.Feed(stream);
  parts.Feed(stream.substr(0, at));
  parts.Feed(stream.substr(at));
  CHECK(whole.operations() == parts.operations()) << "the result depends on where it is cut";
  CHECK(whole.packets() == parts.packets());
  CHECK(whole.read_statuses() == parts.read_statuses());
  CHECK(whole.end() == parts.end());
  for (const Operation& operation : whole.operations()) CheckOperation(operation);
  for (const ClientStream::Packet& packet : whole.packets()) {
    // A connection has at most one write, and nothing comes after that.
    CheckPacket(packet, std::get<WriteBlock>(whole.operations().back()).checksum);
  }
  return 0;
}
