#include "sim/raft_tier/abstract_state.h"

#include <algorithm>
#include <bit>

#include "core/base/random.h"

namespace jfs::sim::raft_tier {

uint64_t AbstractStateOf(const Group& group) {
  const raft::EntryId committed = group.oracle().CommittedAt(group.oracle().committed());
  // A bit for each term that matters. Runs hardly ever have 64 terms.
  const auto bit = [](raft::Term term) { return uint64_t{1} << term.value % 64; };
  uint64_t terms = bit(committed.term);
  for (const auto& peer : group.peers()) {
    terms |= bit(peer->disk.last().term);
    if (peer->leads()) terms |= bit(peer->memory->role.term);
  }
  const auto rank = [&](raft::Term term) { return 1 + std::popcount(terms & (bit(term) - 1)); };

  const raft::Configuration& configuration = group.oracle().configuration();
  uint64_t state = rank(committed.term) + 16 * configuration.switched;
  for (const auto& peer : group.peers()) {
    const raft::EntryId last = peer->disk.last();
    uint64_t digits = 0;
    const auto add = [&](uint64_t digit) { digits = digits << 4 | digit; };
    add(peer->leads() ? rank(peer->memory->role.term) : 0);
    add(peer->destroyed || peer->state_lost);
    add(rank(last.term));
    // Does it have all that is committed? Does it have anything else?
    add(peer->disk.Holds(committed));
    add(last != group.oracle().CommittedAt(std::min(last.index, committed.index)));
    if (const raft::Server* const server = configuration.Find(peer->id)) {
      add(1 + server->voter + 2 * static_cast<uint64_t>(server->transition));
      add(peer->disk.hard_state.membership.configuration.revision == configuration.revision);
    }
    // A sum does not depend on the order of the masters.
    state += Mix64(digits);
  }
  return state;
}

}  // namespace jfs::sim::raft_tier
