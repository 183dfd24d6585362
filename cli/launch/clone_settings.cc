#include "cli/launch/clone_settings.h"

#include <algorithm>
#include <string_view>

#include "core/base/concat.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/server_keys.h"

namespace jfs::cli {
namespace {

bool IsInheritedByClone(std::string_view key) {
  constexpr std::string_view kInherited[] = {"jfs.namespaces",
                                             "namespace.mirror.",
                                             "namespace.superuser.",
                                             "namespace.data-server.hosts",
                                             "namespace.http.",
                                             "storage.http.",
                                             "hadoop.",
                                             "dfs.",
                                             "security."};
  return !key.ends_with(".port") && !key.ends_with("bind-host") && key != "dfs.webhdfs.enabled" &&
         std::ranges::any_of(kInherited, [&](auto prefix) { return key.starts_with(prefix); });
}

}  // namespace

absl::StatusOr<std::string> MakeCloneFile(const daemon::Settings& original,
                                          const std::string& directory,
                                          const net::HostPort& address, const std::string& at) {
  const daemon::ConfigReader reader(original, daemon::kMasterKeys);
  if (reader.Text("namespace.mirror.uri").empty()) {
    return absl::InvalidArgumentError(
        "a clone needs a mirror in a bucket or a directory, but the configuration has no "
        "store.uri");
  }
  daemon::Settings clone = original;
  std::erase_if(clone, [](const auto& one) { return !IsInheritedByClone(one.first); });
  const auto set = [&](std::string_view key, const auto& value) {
    clone[std::string(key)] = {Concat(value)};
  };
  // A namespace without a store of its own is looked for beside the mirror.
  for (const daemon::KeyInfo& key : daemon::kClusterKeys) {
    if (key.name.starts_with("store."))
      set(key.name, reader.Text(Concat("namespace.mirror", key.name.substr(key.name.find('.')))));
  }
  set("namespace.backend.type", "rocksdb");
  set("namespace.mirror.clone", "true");
  set("namespace.mirror.recover-at", at);
  set("masters", address.ToString());
  set("dir", directory);
  set("bind-host", address.host);
  set("storage.advertised-hostname", address.host);
  set("namespace.log.segment-bytes", "16m");
  set("disk.reserve", "64m");
  int port = address.port;
  for (const char* const key :
       {"namespace.http.port", "storage.rpc.port", "storage.ipc.port", "storage.http.port"})
    set(key, ++port);
  const std::vector<std::string> names = daemon::Split(reader.Text("jfs.namespaces"), ',');
  for (size_t i = 1; i < names.size(); ++i)
    set(daemon::NamespaceKeyOf(names[i], "rpc.port"), ++port);
  std::string text;
  for (const auto& [key, setting] : clone) {
    if (setting.value.find('\n') != std::string::npos)
      return reader.Error(key, "contains a line break");
    text += Concat(key, setting.blank_in_front ? "= " : "=", setting.value, "\n");
  }
  return text;
}

}  // namespace jfs::cli
