#ifndef SIM_EXPLAIN_SHRINK_H_
#define SIM_EXPLAIN_SHRINK_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace jfs::sim {

// Asked between the runs of a search. True: there is no time for more.
using OutOfTime = std::function<bool()>;

// Offers `list` without one of its parts to `attempt`: first without all of it, then without each
// half, and so on down to single items (delta debugging: Zeller and Hildebrandt 2002). It stops
// earlier if there would be more than `most_parts`.
//
// `attempt` takes a std::vector<T>. If the run still fails with it, `attempt` makes `list` at least
// that short. Returns whether that has happened.
template <typename T, typename Attempt>
bool RemoveParts(const std::vector<T>& list, const OutOfTime& out_of_time, Attempt attempt,
                 size_t most_parts = SIZE_MAX) {
  const size_t before = list.size();
  for (size_t part = list.size(); part > 0 && list.size() / part <= most_parts;
       part = std::min(part / 2, list.size())) {
    // From the end, because a late change disturbs less of the run.
    for (size_t end = list.size(); end > 0 && !out_of_time();) {
      const size_t begin = end - std::min(part, end);
      std::vector<T> rest = list;
      rest.erase(rest.begin() + begin, rest.begin() + end);
      attempt(rest);
      end = std::min(begin, list.size());
    }
  }
  return list.size() < before;
}

}  // namespace jfs::sim

#endif  // SIM_EXPLAIN_SHRINK_H_
