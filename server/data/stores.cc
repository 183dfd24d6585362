#include "server/data/stores.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "storage/objects/file_store.h"
#include "storage/s3/s3_store.h"

namespace jfs::data_server {
namespace {

constexpr std::string_view kFilePrefix = "file://";

absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> OpenStore(const NamespaceStore& from) {
  if (!IsBucket(from)) return storage::FileStore::Create(from.uri.substr(kFilePrefix.size()));
  storage::S3Options options;
  options.address.uri = from.uri;
  options.address.endpoint = from.endpoint;
  options.address.region = from.region;
  options.credentials.access_key_id = from.access_key;
  options.credentials.secret = from.access_secret;
  options.http.ca_file = from.ca_file;
  return storage::S3Store::Create(options);
}

}  // namespace

bool IsBucket(const NamespaceStore& store) { return !store.uri.starts_with(kFilePrefix); }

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
