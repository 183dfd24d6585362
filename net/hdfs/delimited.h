#ifndef NET_HDFS_DELIMITED_H_
#define NET_HDFS_DELIMITED_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "google/protobuf/message.h"

// Messages with their length in front, as a varint.
namespace jfs::net {

// Takes the bytes of one message off the front of *in. Returns false if they are incomplete, and
// InvalidArgument if the length is malformed or above `max_bytes`. Then *in is as before.
absl::StatusOr<bool> TakeDelimited(std::string_view* in, std::string_view* bytes,
                                   size_t max_bytes = SIZE_MAX);

// Does the same, and parses the message. InvalidArgument also if it is malformed, or if it lacks a
// required field.
absl::StatusOr<bool> TakeMessage(std::string_view* in, size_t max_bytes,
                                 google::protobuf::Message* message);

void AppendMessage(const google::protobuf::Message& message, std::string* out);

}  // namespace jfs::net

#endif  // NET_HDFS_DELIMITED_H_
