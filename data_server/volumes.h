#ifndef DATA_SERVER_VOLUMES_H_
#define DATA_SERVER_VOLUMES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/ns/request.h"
#include "data_server/config.h"
#include "data_server/masters.h"
#include "data_server/object_cache.h"
#include "storage/objects/file_store.h"

namespace jfs::data_server {

// A place in a block store, as the masters know it.
struct Volume {
  uint32_t number = 0;
  std::string id;  // 16 bytes
  std::string uri;
  std::shared_ptr<blocks::ObjectStore> store;
  const storage::FileStore* files = nullptr;  // the same store, if its objects are local files
  ObjectCache* cache = nullptr;               // for reads; null if the store is as fast

  // Reads from the cache if there is one, and from the store otherwise. `object_bytes` is the size
  // of the whole object. The rest is as in blocks::ObjectStore::Read.
  absl::Status Read(const std::string& name, uint64_t object_bytes, uint64_t offset,
                    uint64_t length, char* to) const;
};

// The block stores of the namespaces. Any thread may look volumes up. The volumes that it returns
// are valid as long as this object.
class Volumes {
 public:
  // Opens the stores, but no volume yet. The error names the setting or the directory.
  // `directory` is a local one for small files. `cache` is for buckets, and may be null.
  static absl::StatusOr<std::unique_ptr<Volumes>> Create(
      const std::vector<NamespaceStore>& namespaces, const std::string& directory,
      ObjectCache* cache = nullptr);

  // Asks the masters for the volume of each namespace. `ids` are the numbers of the namespaces.
  // Must succeed once before clients are served. Only one thread may call it. Unavailable if a
  // later attempt may succeed. FailedPrecondition if a store is not the one that has the volume's
  // objects.
  absl::Status Open(const std::map<std::string, ns::NamespaceId>& ids, Masters* masters);

  // Returns where new blocks of a namespace go, or null if this server does not know it.
  const Volume* Of(ns::NamespaceId ns) const;
  // Returns the volume with this number, or null.
  const Volume* Numbered(uint32_t number) const;
  std::vector<const Volume*> all() const;

 private:
  struct Store {
    std::string uri;
    std::shared_ptr<blocks::ObjectStore> store;
    // The id for a new volume, once its marker is written. All attempts use the same one, or each
    // would leave a marker behind.
    std::string marked_id;
  };

  Volumes() = default;
  absl::StatusOr<Volume> OpenVolume(Store& store, Masters* masters) const;

  std::string directory_;
  ObjectCache* cache_ = nullptr;
  std::map<std::string, Store> stores_;  // by the name of the namespace
  mutable std::mutex mutex_;             // guards all below. Volumes are only added.
  std::map<uint32_t, Volume> volumes_;
  std::map<ns::NamespaceId, uint32_t> numbers_;
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_VOLUMES_H_
