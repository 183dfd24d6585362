#ifndef CORE_NS_API_CODEC_H_
#define CORE_NS_API_CODEC_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/codec.h"
#include "core/base/time.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// Encodes what is replicated and remembered (docs/internals/formats/state.md). Every value has one
// encoding. The decoders accept no other one, and no bytes after it.
namespace jfs::ns {

// Returns the number of an operation in log entries and remembered calls
// (docs/internals/formats/state.md).
uint8_t OperationNumber(const Operation& operation);

// An operation without a caller: its number, its version and its fields.
std::string EncodeOperation(const Operation& operation);
bool DecodeOperation(std::string_view bytes, Operation* operation);

// Returns the payload of a log entry.
std::string EncodeCommandBatch(const CommandBatch& batch);
// The same in two steps. A caller that collects a batch of encoded commands knows its exact size.
std::string EncodeCommand(const Command& command);
std::string EncodeCommandBatch(WallMillis wall, uint64_t elapsed_millis,
                               const std::vector<std::string>& commands);

// Returns DataLoss if the bytes are not an encoded batch. Returns Unimplemented for a batch,
// operation or version of an operation that only a newer version of this software knows. A node
// must then stop: it must not skip the entry.
absl::StatusOr<CommandBatch> DecodeCommandBatch(std::string_view bytes);

// Encodes a reply as it is in retry rows and in messages between nodes.
void EncodeReply(const Reply& reply, Encoder* out);
// Makes `in` fail if the bytes are not a reply that this version knows.
Reply DecodeReply(Decoder* in);

}  // namespace jfs::ns

#endif  // CORE_NS_API_CODEC_H_
