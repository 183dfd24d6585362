#ifndef SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_
#define SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// A master's settings of the mirror in Tablestore.
struct MirrorConfig {
  bool upload = false;    // ...async.ots.enabled
  bool recovery = false;  // ...recovery.mode; never both
  // ...ots.wait, only with `upload`: no answer leaves before the mirror has what it tells.
  bool wait = false;
  // Both set or both empty. They are set if `upload` or `recovery` is. A cluster that has left
  // recovery mode also needs them to claim its mirror, even if it keeps none.
  std::string instance, endpoint;
  // Both set, or both empty for the credential chain. Never part of a message, nor is the proxy.
  std::string access_key, access_secret;
  std::string proxy;
  std::string ca_file;  // empty: the authorities of the system
  // A recovery seals a mirror after its writer was silent for this time.
  Duration seal_after = 0;
  Duration history = 0;  // how long the journal keeps its runs
  uint64_t outbox_bytes = 0;
  uint64_t backfill_rows_per_second = 0;

  bool on() const { return upload || recovery; }
  bool configured() const { return !instance.empty(); }
};

// Reads the settings. `backend` is namespace.backend.type, raft or rocksdb. It is part of the keys
// for `upload` and `recovery`.
absl::StatusOr<MirrorConfig> ReadMirrorConfig(const daemon::ConfigReader& reader,
                                              std::string_view backend);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_MIRROR_CONFIG_H_
