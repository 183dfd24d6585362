#include "server/master/config/key_classes.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/node/raft/settings_agreement.h"
#include "server/master/config/config.h"

namespace jfs::master {

ns::Settings ListClusterSettings(const daemon::ConfigReader& reader, const Config& config) {
  ns::Settings settings = {{ns::kGcDelaySetting, config.block_manager.gc_delay / kMillisecond},
                           {"whether there is a mirror", config.mirror.upload ? 1 : 0},
                           {ns::kWaitSetting, config.mirror.wait ? 1 : 0},
                           {ns::kSecuredSetting, config.security.kerberos.has_value() ? 1 : 0},
                           {node::kLdapSetting, config.ldap.has_value() ? 1 : 0},
                           {ns::kTrashSetting, config.trash_interval_minutes},
                           {ns::kGoneSetting, config.block_manager.recovery.gone / kMillisecond}};
  if (config.mirror.upload && !config.mirror.bucket.has_value())
    settings[ns::kHistorySetting] = config.mirror.history / kMillisecond;
  for (const daemon::KeyInfo& key : kNamespaced.keys.keys) {
    if (key.key_class == daemon::KeyClass::kCompared)
      settings.emplace(key.name, Hash64(reader.Text(key.name)));
  }
  return settings;
}

IdleKeys FindIdleKeys(const daemon::ConfigReader& reader, const Config& config) {
  IdleKeys idle;
  const auto check = [&](std::string_view key, std::string_view why, bool protects) {
    if (!reader.Has(key) || reader.Text(key).empty()) return;
    idle.all.push_back(MessageOf(reader.Error(key, Concat("has no effect ", why))));
    idle.misleading = idle.misleading || (protects && reader.Text(key) != "0");
  };
  const bool bucket = config.mirror.bucket.has_value();
  for (const daemon::KeyInfo& key : kNamespaced.keys.keys) {
    if (!bucket && key.name.starts_with(kMirrorPrefix)) {
      check(key.name, "without namespace.mirror.uri", key.name == ns::kRetentionSetting);
    } else if (bucket && key.name.starts_with("namespace.ots.")) {
      check(key.name, "with namespace.mirror.uri", key.name == "namespace.ots.history-minutes");
    }
  }
  return idle;
}

}  // namespace jfs::master
