#include "server/data/stores.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "core/base/concat.h"

namespace jfs::data_server {

absl::StatusOr<std::vector<blocks::StoreConfig>> OpenStores(
    const std::vector<daemon::StoreSettings>& namespaces) {
  using Opened = absl::StatusOr<std::shared_ptr<blocks::ObjectStore>>;
  std::vector<blocks::StoreConfig> stores;
  absl::Status failure;
  for (const daemon::StoreSettings& one : namespaces) {
    const auto open = [one] {
      Opened store = OpenStore(one);
      if (store.ok()) return store;
      return Opened(absl::Status(
          store.status().code(),
          Concat("jfs.namespaces.", one.name, ".oss.uri: ", store.status().message())));
    };
    const auto same = std::ranges::find(stores, one.uri, &blocks::StoreConfig::uri);
    const Opened store = same != stores.end() ? same->store : open();
    // Opening a bucket only checks its settings.
    if (!store.ok() && one.is_bucket()) return store.status();
    failure.Update(store.status());
    stores.push_back(
        {one.name, one.uri, store.value_or(nullptr), /*cached=*/one.is_bucket(), open});
  }
  if (!failure.ok() &&
      std::ranges::all_of(stores, [](const auto& one) { return one.store == nullptr; }))
    return failure;
  return stores;
}

}  // namespace jfs::data_server
