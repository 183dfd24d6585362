#ifndef CORE_RAFT_QUORUM_H_
#define CORE_RAFT_QUORUM_H_

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"

#include "core/base/identity.h"

namespace jfs::raft {

// The sets of voters of which a decision needs a majority each: one, or the old and the new set
// while a change is not known to be committed (joint consensus, dissertation 4.3).
class Quorum {
 public:
  Quorum() = default;
  // REQUIRES: no set is empty.
  explicit Quorum(std::vector<std::vector<NodeId>> sets) : sets_(std::move(sets)) {}

  // Returns the highest value of `value_of(node)` that a majority of each set has reached. This
  // rule gives the commit index, confirmed rounds, and when a majority was last heard. With a
  // predicate, it returns whether there are such majorities. REQUIRES: there is a set.
  template <typename ValueOf>
  auto Reached(ValueOf value_of) const {
    using Value = decltype(value_of(NodeId{}));
    Value least{};
    for (size_t i = 0; i < sets_.size(); ++i) {
      absl::InlinedVector<Value, 8> values;
      for (const NodeId node : sets_[i]) values.push_back(value_of(node));
      std::sort(values.begin(), values.end());
      const Value reached = values[(values.size() - 1) / 2];
      if (i == 0 || reached < least) least = reached;
    }
    return least;
  }

  // Returns whether `node` is in any set.
  bool Includes(NodeId node) const {
    return std::ranges::any_of(
        sets_, [&](const auto& set) { return std::ranges::find(set, node) != set.end(); });
  }
  // Returns whether `node` needs no other voter.
  bool IsOnly(NodeId node) const {
    return !sets_.empty() && std::ranges::all_of(sets_, [&](const auto& set) {
      return set.size() == 1 && set[0] == node;
    });
  }

 private:
  std::vector<std::vector<NodeId>> sets_;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_QUORUM_H_
