#ifndef CLI_LAUNCH_LOCAL_COMMAND_H_
#define CLI_LAUNCH_LOCAL_COMMAND_H_

#include <string>

namespace jfs::cli {

struct LocalOptions {
  std::string action = "start";  // or init, status, stop
  std::string directory;         // empty: ~/nameraft-cluster
  int port = 0;                  // the first one of a new cluster; 0: 8101
};

// Manages three masters and a data server on the loopback interface. Returns the exit code.
int RunLocalCluster(const LocalOptions& options);

// Returns the clients' configuration file of the cluster without --dir, or an empty text unless it
// runs: another cluster may have its ports then.
std::string FindRunningLocalCluster();

}  // namespace jfs::cli

#endif  // CLI_LAUNCH_LOCAL_COMMAND_H_
