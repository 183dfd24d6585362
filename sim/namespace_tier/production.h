#ifndef SIM_NAMESPACE_TIER_PRODUCTION_H_
#define SIM_NAMESPACE_TIER_PRODUCTION_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/kv/memory_store.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/namespace.h"

// core/ns in a form that can be compared with the model.
namespace jfs::sim::model {

// core/ns with its rows in memory. Dies if a status is not OK, which cannot happen over a store
// that loses nothing.
class Production {
 public:
  explicit Production(PlantedBugs bugs = {}, size_t cache_size = ns::Namespace::kDefaultCacheSize)
      : bugs_(bugs), cache_size_(cache_size) {
    Reopen();
  }

  // Drops the namespace and builds it again from the rows.
  void Reopen();
  // Does the same after an upgrade, which finds stale indexes.
  void Reindex();
  std::vector<ns::Reply> Apply(const ns::CommandBatch& batch);
  ns::Reply Read(const ns::ReadRequest& request) const;

  uint64_t index() const { return index_; }  // of the last entry
  ns::Namespace& get() { return *namespace_; }
  const ns::Namespace& get() const { return *namespace_; }
  const kv::MemoryStore& store() const { return store_; }

 private:
  PlantedBugs bugs_;
  size_t cache_size_;
  kv::MemoryStore store_;
  std::unique_ptr<ns::Namespace> namespace_;
  uint64_t index_ = 0;
};

}  // namespace jfs::sim::model

#endif  // SIM_NAMESPACE_TIER_PRODUCTION_H_
