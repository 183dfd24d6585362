#ifndef SIM_BLOCKS_CHECK_OBJECTS_H_
#define SIM_BLOCKS_CHECK_OBJECTS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "core/kv/memory_store.h"
#include "core/ns/api/query.h"
#include "sim/block_store/block_store.h"

namespace jfs::sim {

// The objects in some rows of a namespace, by their names.
struct NamedObjects {
  std::map<std::string, uint64_t> needed;  // with the id of the file
  std::map<std::string, ns::DeadObjectId> dead;
};

// Returns the objects in these rows of a namespace.
NamedObjects FindObjects(const kv::MemoryStore::Map& rows);

// Checks that every stored block in these rows of a namespace can be read: its object exists
// or is pending in them, and has the checksums of its row. Violates otherwise; `whose` says in the
// message which rows these are. Returns the same as FindObjects.
NamedObjects CheckObjects(std::string_view whose, const kv::MemoryStore::Map& rows,
                          const BlockStore& store);

// Checks that no object is forgotten: if a block does not need its object any more, a row must say
// so until the object is deleted.
class ObjectLedger {
 public:
  // Takes the objects of the newest state of a cluster. Violates if an object of its last call is
  // neither there nor deleted. Returns how many objects have gone from one file to another.
  //
  // If another cluster goes on, it does not know what the one before did at last. So the ledger
  // then begins again.
  uint64_t Check(uint64_t cluster, const NamedObjects& now, const BlockStore& store);

 private:
  uint64_t cluster_ = 0;
  NamedObjects last_;
};

// Returns how many objects of the store are in none of these.
uint64_t CountOrphans(const NamedObjects& known, const BlockStore& store);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CHECK_OBJECTS_H_
