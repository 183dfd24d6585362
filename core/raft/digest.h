#ifndef CORE_RAFT_DIGEST_H_
#define CORE_RAFT_DIGEST_H_

#include <cstdint>

#include "core/base/hash.h"
#include "core/raft/io.h"

// Hashes by which a search recognises a state (see Raft::Digest). They are never stored or sent.
namespace jfs::raft {

// Combines numbers and ids into one digest.
class Hasher {
 public:
  template <typename... Values>
  Hasher& Add(const Values&... values) {
    (AddOne(values), ...);
    return *this;
  }
  uint64_t hash() const { return hash_; }

 private:
  template <typename Number>
  void AddOne(Number number) {
    hash_ = Mix64(hash_ ^ static_cast<uint64_t>(number));
  }
  template <typename Tag>
  void AddOne(StrongInt<Tag> number) {
    Add(number.value);
  }
  void AddOne(EntryId id) { Add(id.index, id.term); }
  void AddOne(Member member) { Add(member.node, member.incarnation); }

  uint64_t hash_ = 0;
};

uint64_t Digest(const Entry& entry);
uint64_t Digest(const HardState& state);
uint64_t Digest(const Message& message);
uint64_t Digest(const Persist& persist);

}  // namespace jfs::raft

#endif  // CORE_RAFT_DIGEST_H_
