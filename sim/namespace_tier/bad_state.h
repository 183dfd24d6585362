#ifndef SIM_NAMESPACE_TIER_BAD_STATE_H_
#define SIM_NAMESPACE_TIER_BAD_STATE_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/kv/view.h"

// Gives the namespace a state that it cannot read, or one that is corrupt.
namespace jfs::sim {

// Calls `use` again and again: its first read fails, then its second, and so on, up to a limit
// beyond which reads are sampled. Violates unless each failure comes back as an error. `what`
// names the use in the violation.
void FailEachRead(const kv::View& view, const std::string& what, Random* random,
                  absl::FunctionRef<absl::Status(const kv::View&)> use);

// Takes the first of each kind of call, and ever fewer of the later ones. So rare kinds get as many
// expensive checks as frequent ones.
class KindSampler {
 public:
  explicit KindSampler(Random* random) : random_(random) {}
  bool Takes(size_t kind) { return random_->Chance(1, ++seen_[kind]); }

 private:
  Random* random_;
  std::map<size_t, uint64_t> seen_;
};

// Changes, removes or adds one row, as a bug or a faulty tool could. Returns what it has done, or
// "" if the rows are the same. REQUIRES: there is a row.
std::string CorruptOneRow(Random* random, kv::MemoryStore::Map* rows);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_BAD_STATE_H_
