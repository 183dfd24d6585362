// The configuration file.

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "server/daemon/resolve.h"
#include "server/master/config/config.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  absl::StatusOr<jfs::daemon::Settings> settings =
      jfs::daemon::ParseFile("f", text, jfs::master::kNamespaced.keys);
  if (settings.ok()) settings = jfs::daemon::Resolve(*settings, {}, jfs::master::kNamespaced.keys);
  if (!settings.ok()) {
    CHECK(std::string(settings.status().message()).rfind("f:", 0) == 0)
        << settings.status().ToString();
    return 0;
  }
  const absl::StatusOr<jfs::master::Config> config = jfs::master::Interpret(*settings, "machine");
  if (!config.ok()) {
    CHECK(!config.status().message().empty());
    return 0;
  }
  // An accepted configuration must be usable.
  CHECK((config->joins || config->self.value >= 1) && config->self.value <= config->masters.size());
  CHECK(!config->namespaces.empty() && !config->meta_dir.empty());
  if (config->backend == jfs::master::Backend::kRaft) CHECK(config->own_peer.port != 0);
  CHECK_EQ(config->namespaces[0].rpc_port, config->rpc_port);
  std::set<std::string> names;
  for (const auto& ns : config->namespaces) CHECK(names.insert(ns.name).second);
  if (const auto& kerberos = config->security.kerberos; kerberos.has_value()) {
    for (const char* const principal : {"alice@EMR", "nn/m1@OTHER"}) {
      CHECK(kerberos->rules.FindUser(principal, "EMR").value_or("").find('@') == std::string::npos);
    }
  }
  CHECK(config->rpc_addresses.empty() || config->rpc_addresses.size() == config->masters.size());
  return 0;
}
