#include "server/master/config/namespace_names.h"

#include <errno.h>
#include <unistd.h>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {
namespace {

bool MayBeOldCluster(const Config& config) {
  // These get their namespaces from Tablestore, and begin with an empty directory.
  if (config.backend == Backend::kOts || config.mirror.recovery) return true;
  return access(Concat(config.meta_dir, "/IDENTITY").c_str(), F_OK) == 0 || errno != ENOENT;
}

}  // namespace

std::string ExplainUnusableName(std::string_view name) {
  if (name.find('_') == std::string_view::npos && !name.starts_with('-') && !name.ends_with('-')) {
    return "";
  }
  return Concat("Hadoop's clients cannot open jfs://", name,
                "/, because a host name has no '_', and no '-' at its ends");
}

absl::StatusOr<std::vector<std::string>> CheckUsableNames(const daemon::Settings& settings,
                                                          const Config& config) {
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  std::vector<std::string> warnings;
  for (const NamespaceConfig& ns : config.namespaces) {
    const std::string key = daemon::NamespaceKeyOf(ns.name, "keep-name");
    bool keep = false;
    if (reader.Has(key)) JFS_RETURN_IF_ERROR(reader.Bool(key, &keep));
    const std::string why = ExplainUnusableName(ns.name);
    if (keep || why.empty()) continue;
    if (!MayBeOldCluster(config)) {
      return reader.Error("jfs.namespaces",
                          Concat(why, ": choose another name. If the cluster has this one ",
                                 "already, set ", key, "=true"));
    }
    warnings.push_back(Concat(why, ": run nameraft namespace rename, or set ", key, "=true"));
  }
  return warnings;
}

}  // namespace jfs::master
