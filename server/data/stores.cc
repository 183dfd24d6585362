#include "server/data/stores.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "spdlog/spdlog.h"
#include "storage/objects/file_store.h"
#include "storage/s3/s3_store.h"

namespace jfs::data_server {

constexpr std::string_view kFilePrefix = "file://";

bool IsBucket(const NamespaceStore& store) { return !store.uri.starts_with(kFilePrefix); }

storage::S3Options BucketOptions(const NamespaceStore& store) {
  const auto log = [uri = store.uri](bool problem, const std::string& text) {
    spdlog::log(problem ? spdlog::level::warn : spdlog::level::info, Concat(uri, ": ", text));
  };
  return {.address = store.address(),
          .credentials = {.fixed = {store.access_key, store.access_secret},
                          .profile = store.profile,
                          .log = log},
          .route = {.ca_file = store.ca_file, .proxy = store.proxy}};
}

absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> OpenStore(const NamespaceStore& store) {
  if (IsBucket(store)) return storage::OpenBucket(BucketOptions(store));
  return storage::FileStore::Create(store.uri.substr(kFilePrefix.size()));
}

absl::StatusOr<std::vector<blocks::StoreConfig>> OpenStores(
    const std::vector<NamespaceStore>& namespaces, ObjectCache* cache) {
  std::vector<blocks::StoreConfig> stores;
  for (const NamespaceStore& one : namespaces) {
    const auto same = std::find_if(stores.begin(), stores.end(),
                                   [&](const auto& other) { return other.uri == one.uri; });
    const absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> store =
        same != stores.end() ? same->store : OpenStore(one);
    if (!store.ok()) {
      return absl::Status(store.status().code(), Concat("jfs.namespaces.", one.name,
                                                        ".oss.uri: ", store.status().message()));
    }
    stores.push_back({one.name, one.uri, *store});
    if (!IsBucket(one)) continue;
    stores.back().cached_read = [cache, store = *store](auto&&... arguments) {
      return cache->Read(store, arguments...);
    };
    stores.back().evict = [cache](const std::string& name) { cache->Evict(name); };
  }
  return stores;
}

}  // namespace jfs::data_server
