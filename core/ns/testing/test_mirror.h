#ifndef CORE_NS_TESTING_TEST_MIRROR_H_
#define CORE_NS_TESTING_TEST_MIRROR_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/ns/api/request.h"
#include "core/ns/testing/test_world.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {

// A mirror that is made from outbox rows alone. Dies if a row does not fit what the mirror has,
// byte for byte.
class TestMirror {
 public:
  // Takes the outbox rows of `world` that are new since the last call.
  void Take(const TestWorld& world);
  // Moves everything into the data table. Later rows are in the journal.
  void Checkpoint();

  const kv::MemoryStore::Map& rows() const { return rows_; }
  const outbox::OutboxRow& last() const { return last_; }
  uint64_t chain() const { return chain_; }

  // Returns the first command of a recovery from this mirror.
  BeginRecovery Source(uint16_t lineage) const;
  // Returns the rows that the recovery loads, in pieces of random size. First come the rows of the
  // data table, in any order, some of them newer than the checkpoint. Then comes the journal, in
  // order.
  std::vector<LoadRows> Chunks(Random* random) const;

 private:
  kv::MemoryStore::Map rows_;
  outbox::OutboxRow last_;
  uint64_t chain_ = 0;
  kv::MemoryStore::Map data_;
  uint64_t checkpoint_ = 0, checkpoint_chain_ = 0;
  std::vector<outbox::OutboxRow> journal_;  // since the checkpoint
};

// Returns a mirror of the tree in `text`. All of it is in the data table.
TestMirror MirrorOf(const std::string& text);
// Returns all its rows in one piece.
LoadRows AllOf(const TestMirror& mirror);

// Recovers an empty world from a mirror, and claims it as the next lineage, with a mirror of its
// own. Dies if the recovery does not finish.
void RecoverFrom(const TestMirror& mirror, uint16_t lineage, Random* random, TestWorld* world);

}  // namespace jfs::ns

#endif  // CORE_NS_TESTING_TEST_MIRROR_H_
