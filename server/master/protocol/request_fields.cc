#include "server/master/protocol/request_fields.h"

#include <cstdint>

#include "google/protobuf/io/coded_stream.h"

#include "core/base/concat.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {
namespace {

// No request nests its messages deeper. What lies below is a string to the parser.
constexpr int kMaxMessageDepth = 12;

enum WireType : uint8_t { kVarint, kFixed64, kDelimited, kGroupStart, kGroupEnd, kFixed32 };

// Returns the size of the value that follows a tag. Consumes a varint, be it value or size.
std::optional<uint64_t> ReadValueSize(uint64_t type, google::protobuf::io::CodedInputStream* in) {
  if (type == kFixed64) return 8;
  if (type == kFixed32) return 4;
  if (type == kGroupStart || type == kGroupEnd) return 0;
  uint64_t number = 0;
  if (type > kFixed32 || !in->ReadVarint64(&number)) return std::nullopt;
  return type == kDelimited ? number : 0;
}

void CountFields(std::string_view message, int depth, size_t limit, size_t* count) {
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  uint64_t tag = 0;
  while (*count <= limit && in.ReadVarint64(&tag)) {
    const std::optional<uint64_t> size = ReadValueSize(tag & 7, &in);
    const std::string_view rest = message.substr(static_cast<size_t>(in.CurrentPosition()));
    if (!size.has_value()) return;
    ++*count;
    // The parser, too, reads a message that is cut short up to its end.
    if ((tag & 7) == kDelimited && depth < kMaxMessageDepth) {
      CountFields(rest.substr(0, *size), depth + 1, limit, count);
    }
    if (*size > rest.size()) return;
    in.Skip(static_cast<int>(*size));
  }
}

}  // namespace

std::optional<rpc::IpcError> CheckFieldCount(std::string_view request, size_t limit) {
  // A field takes at least one byte.
  if (request.size() <= limit) return std::nullopt;
  size_t count = 0;
  CountFields(request, 0, limit, &count);
  if (count <= limit) return std::nullopt;
  return rpc::IllegalArgumentError(Concat("The request has more than ", limit, " fields."));
}

}  // namespace jfs::protocol
