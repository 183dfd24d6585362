#include "server/daemon/reconfiguration.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/proto/client_datanode.pb.h"
#include "os/wall_clock.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/exposure.h"
#include "server/daemon/server_keys.h"
#include "spdlog/spdlog.h"

namespace jfs::daemon {
namespace {

using StatusProto = ::hadoop::hdfs::GetReconfigurationStatusResponseProto;

std::map<std::string, std::string> ShownValues(const Settings& settings, const KeyTable& keys) {
  std::map<std::string, std::string> values;
  for (const absl::string_view line :
       absl::StrSplit(ShowSettings(settings, keys), '\n', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(line, absl::MaxSplits('=', 1));
    values.insert(pair);
  }
  return values;
}

absl::Status ReloadLogLevel(const KeyTable& keys, const Settings& settings) {
  const auto key = std::ranges::find(keys.keys, kLogLevelKey.name, &KeyInfo::alias_of);
  if (key == keys.keys.end()) return absl::OkStatus();
  std::string level;
  JFS_RETURN_IF_ERROR(ConfigReader(settings, keys).LogLevel(key->name, &level));
  spdlog::set_level(spdlog::level::from_str(level));
  return absl::OkStatus();
}

}  // namespace

Reconfiguration::Reconfiguration(const KeyTable& keys, const Settings& started, Daemon* daemon)
    : keys_(keys), daemon_(daemon), effective_(ShownValues(started, keys)) {
  StatusProto none;
  none.set_starttime(0);
  status_ = none.SerializeAsString();
}

bool Reconfiguration::IsReloadable(std::string_view key) const {
  return key.ends_with(kLogLevelKey.name) || daemon_->Reloads(key);
}

void Reconfiguration::Run() {
  StatusProto status;
  status.set_starttime(static_cast<int64_t>(os::WallNow().value));
  const absl::StatusOr<Settings> settings = daemon_->load_settings();
  const absl::Status level = settings.ok() ? ReloadLogLevel(keys_, *settings) : settings.status();
  if (!level.ok()) spdlog::error(Concat("keeping the log level: ", MessageOf(level)));
  const absl::Status reloaded = daemon_->Reload();

  const auto report = [&](const std::string& key, const std::string& value,
                          const absl::Status& result) {
    StatusProto::Change* const change = status.add_changes();
    change->set_name(key);
    change->set_oldvalue(result.ok() ? std::exchange(effective_[key], value) : effective_[key]);
    change->set_newvalue(value);
    if (!result.ok()) change->set_errormessage(MessageOf(result));
  };
  if (!settings.ok()) report("the configuration file", "", settings.status());
  auto wanted = settings.ok() ? ShownValues(*settings, keys_) : effective_;
  for (const auto& [key, value] : effective_) wanted.try_emplace(key);
  for (const auto& [key, value] : wanted) {
    if (effective_[key] == value) continue;
    report(key, value,
           daemon_->Reloads(key) ? reloaded
           : IsReloadable(key)   ? level
                                 : absl::UnimplementedError("this key needs a restart"));
  }
  status.set_endtime(static_cast<int64_t>(os::WallNow().value));
  status_ = status.SerializeAsString();
}

std::optional<std::string> Reconfiguration::Answer(std::string_view method) {
  if (method == "getReconfigurationStatus") return status_;
  if (method == "startReconfiguration") {
    Run();
    return "";
  }
  if (method != "listReconfigurableProperties") return std::nullopt;
  ::hadoop::hdfs::ListReconfigurablePropertiesResponseProto list;
  for (const KeyInfo& key : keys_.keys) {
    if (IsReloadable(key.name)) list.add_name(std::string(key.name));
  }
  return list.SerializeAsString();
}

}  // namespace jfs::daemon
