#ifndef CORE_DATA_NODE_WRITE_SETUP_H_
#define CORE_DATA_NODE_WRITE_SETUP_H_

#include <string>

#include "absl/status/status.h"

#include "core/blocks/pipeline.h"
#include "core/data_node/context/context.h"

// The operations that write replicas. Each answers its operation, and returns when the connection
// has to end. An error is for the log: the client was told as far as possible.
namespace jfs::blocks {

// Prepares the replica and the pipeline, and receives the block. `server` is the id of this one.
absl::Status WriteBlock(const Context& context, const std::string& server,
                        const WriteOperation& operation, Upstream* upstream);

// Copies this server's replica to the one target of the operation, which is to replace a failed
// server of the pipeline. The request has the writer's stamp, and its acknowledged `min_bytes`.
absl::Status TransferBlock(const Context& context, const WriteOperation& operation,
                           Upstream* upstream);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_WRITE_SETUP_H_
