// The configuration file of a data server.

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "server/daemon/resolve.h"
#include "server/data/config/config.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  absl::StatusOr<jfs::daemon::Settings> settings =
      jfs::daemon::ParseFile("f", text, jfs::data_server::kStoraged.keys);
  if (settings.ok())
    settings = jfs::daemon::Resolve(*settings, {}, jfs::data_server::kStoraged.keys);
  if (!settings.ok()) {
    CHECK(jfs::MessageOf(settings.status()).starts_with("f:")) << settings.status().ToString();
    return 0;
  }
  const absl::StatusOr<jfs::data_server::Config> config =
      jfs::data_server::Interpret(*settings, "machine");
  if (!config.ok()) {
    const std::string message = jfs::MessageOf(config.status());
    CHECK(message.starts_with("f:") || message.starts_with("configuration: ")) << message;
    return 0;
  }
  // An accepted configuration must be usable.
  CHECK(!config->masters.empty() && !config->staging_dirs.empty() && !config->host_name.empty());
  CHECK_GE(config->max_connections, 1u);
  for (const std::string& directory : config->staging_dirs) CHECK(!directory.empty());
  std::set<std::string> names;
  for (const jfs::daemon::StoreSettings& store : config->namespaces) {
    CHECK(names.insert(store.name).second);
    CHECK(!store.uri.starts_with("file:///") || store.access_key.empty());
    CHECK_EQ(store.access_key.empty(), store.access_secret.empty());
  }
  CHECK(!names.empty());
  return 0;
}
