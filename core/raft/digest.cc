#include "core/raft/digest.h"

#include "core/raft/codec.h"

namespace jfs::raft {

uint64_t Digest(const Entry& entry) {
  return Hash64(entry.payload.view(), Hasher().Add(entry.term, entry.index, entry.kind).hash());
}

uint64_t Digest(const HardState& state) { return Hash64(EncodeHardState(state)); }

uint64_t Digest(const Message& message) { return Hash64(EncodeMessage(message)); }

uint64_t Digest(const Persist& persist) {
  Hasher hasher;
  hasher.Add(persist.token, persist.hard_state ? Digest(*persist.hard_state) : 0,
             persist.reset_to.value_or(EntryId{}), persist.truncate_from.value_or(LogIndex{}));
  for (const Entry& entry : persist.entries) hasher.Add(Digest(entry));
  return hasher.hash();
}

}  // namespace jfs::raft
