#ifndef CORE_RAFT_DIGEST_H_
#define CORE_RAFT_DIGEST_H_

#include <cstdint>

#include "core/raft/io.h"

// Hashes by which a search recognises a state (see Raft::Digest). They are never stored or sent.
namespace jfs::raft {

uint64_t Digest(const Entry& entry);
uint64_t Digest(const HardState& state);
uint64_t Digest(const Message& message);
uint64_t Digest(const Persist& persist);

}  // namespace jfs::raft

#endif  // CORE_RAFT_DIGEST_H_
