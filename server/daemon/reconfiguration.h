#ifndef SERVER_DAEMON_RECONFIGURATION_H_
#define SERVER_DAEMON_RECONFIGURATION_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "server/daemon/daemon.h"
#include "server/daemon/key_table.h"

namespace jfs::daemon {

// Applies a changed configuration to a running program, on SIGHUP and for `hdfs dfsadmin
// -reconfig`. For the loop's thread.
class Reconfiguration {
 public:
  // `started` are the settings with which the daemon runs. The others must outlive this object.
  Reconfiguration(const KeyTable& keys, const Settings& started, Daemon* daemon);

  void Run();
  // Returns the serialized response to a call of Hadoop's ReconfigurationProtocol, or nothing for
  // another method.
  std::optional<std::string> Answer(std::string_view method);

 private:
  bool IsReloadable(std::string_view key) const;

  const KeyTable& keys_;
  Daemon* const daemon_;
  std::map<std::string, std::string> effective_;  // with masked credentials
  std::string status_;                            // the response about the last run
};

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_RECONFIGURATION_H_
