#ifndef SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_
#define SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/node/mirror_coordinator.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/store_settings.h"

namespace jfs::master {

inline constexpr char kMirrorPrefix[] = "namespace.mirror.";

// A master's settings of the mirror.
struct MirrorConfig {
  bool upload = false;    // ...async.ots.enabled, or `bucket` outside recovery mode
  bool recovery = false;  // ...recovery.mode; never both
  // ...ots.wait, only with `upload`: no answer leaves before the mirror has what it tells.
  bool wait = false;
  // Set: the mirror is at namespace.mirror.uri. Only then it can have a target or a clone, which is
  // a kind of `recovery`.
  std::optional<daemon::StoreSettings> bucket;
  mirror::RecoveryTarget target;
  bool clone = false;
  bool secured = false;          // as in node::MirrorConfig
  bool refuses_secured = false;  // as in mirror::LoadLimits
  // Of Tablestore; both set or both empty. Without `bucket`, they are set if `upload` or `recovery`
  // is. A cluster that has left recovery mode also needs them to claim its mirror, even if it keeps
  // none.
  std::string instance, endpoint;
  // Both set, or both empty for the credential chain. Never part of a message, nor is the proxy.
  std::string access_key, access_secret;
  std::string proxy;
  std::string ca_file;  // empty: the authorities of the system
  // A recovery seals a mirror after its writer was silent for this time.
  Duration seal_after = 0;
  Duration history = 0;  // how long the journal keeps its runs; with `bucket`, the retention
  uint64_t outbox_bytes = 0;
  uint64_t backfill_rows_per_second = 0;

  bool on() const { return upload || recovery; }
  bool configured() const { return !instance.empty(); }
};

// Reads the settings. `backend` is namespace.backend.type, raft or rocksdb. It is part of the keys
// for `upload` and `recovery`.
absl::StatusOr<MirrorConfig> ReadMirrorConfig(const daemon::ConfigReader& reader,
                                              std::string_view backend);

// Parses a position such as 1:96412, a time in RFC 3339, or a local time such as 2026-03-01 14:30.
// The error says which forms there are.
absl::StatusOr<mirror::RecoveryTarget> ParseRecoveryTarget(const std::string& text);

// A directory is identified later, by node::MirrorIdentified.
node::MirrorConfig MakeNodeMirrorConfig(const MirrorConfig& from);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_
