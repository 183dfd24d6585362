#ifndef CORE_BLOCKS_BLOCK_TOKEN_H_
#define CORE_BLOCKS_BLOCK_TOKEN_H_

#include <optional>
#include <string>
#include <string_view>

#include "core/ns/api/request.h"

namespace jfs::blocks {

// What a data server must know about a block that a client wants to write or read. A master gives
// it to the client with the location of the block, as the identifier of HDFS's block token. The
// client passes it on unchanged. docs/internals/formats/objects.md describes the encoding.
//
// Without Kerberos, nothing proves that a master made it.
struct BlockToken {
  uint64_t cluster = 0;  // see ClusterOf
  ns::NamespaceId ns = 0;
  ns::InodeId file_id = 0;
  bool open = false;              // the block is being written
  ns::Object object;              // that stores the block, if there is one
  uint64_t volume = 0;            // TagOf the volume with the object
  uint64_t bytes = 0;             // of the object that belong to the block
  uint64_t generation_stamp = 0;  // if `open`: the one under which its holder may write
  // Of the file, if it is kHot or kCold. Data servers that predate policies reject such a token.
  ns::StoragePolicy policy = ns::StoragePolicy::kNone;
  // If set, the block is read as this snapshot has it. Without an object, it is an ns::Capture.
  ns::SnapshotId snapshot = 0;
  bool partial = false;  // it is not open, and has more than `bytes`, which are not stored
  friend bool operator==(const BlockToken&, const BlockToken&) = default;
};

// Returns `policy` if it makes a difference to data servers, and otherwise kNone.
ns::StoragePolicy CachePolicyOf(ns::StoragePolicy policy);

std::string EncodeBlockToken(const BlockToken& token);
// Returns nothing if the bytes are not a token.
std::optional<BlockToken> DecodeBlockToken(std::string_view bytes);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_BLOCK_TOKEN_H_
