#ifndef NET_HDFS_RPC_WRITABLE_H_
#define NET_HDFS_RPC_WRITABLE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/codec.h"

// Numbers and texts as Hadoop's WritableUtils encodes them. Tokens still have this form.
namespace jfs::rpc {

// A "vlong": one byte for -112 to 127. Otherwise a byte for sign and length, and up to eight more.
void PutVlong(int64_t number, Encoder* out);
int64_t TakeVlong(Decoder* in);

// A "Text": its length as a vlong, and its bytes.
void PutText(std::string_view text, Encoder* out);
std::string TakeText(Decoder* in);

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_WRITABLE_H_
