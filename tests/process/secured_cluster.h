#ifndef TESTS_PROCESS_SECURED_CLUSTER_H_
#define TESTS_PROCESS_SECURED_CLUSTER_H_

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "tests/process/master_process.h"

namespace jfs {

// Three masters, each with a loopback address of its own for the others. No list of hosts has
// "local", so every other 127.x.x.x plays an untrusted client's machine.
class SecuredCluster {
 public:
  static constexpr char kAdministrator[] = "127.0.0.1", kDataServer[] = "127.0.0.50",
                        kUntrusted[] = "127.0.0.66";

  // Keeps its files in `directory`. Starts nothing.
  explicit SecuredCluster(const std::string& directory);

  // Stops the master if it runs, and starts it with further flags and a new log.
  void Start(size_t master, const std::vector<std::string>& more = {});
  void StartAll(const std::vector<std::string>& more = {});
  // Kills the master and empties its meta directory.
  void Wipe(size_t master);
  // Starts another process that says it is `master`, on `host` and with an empty disk.
  std::unique_ptr<MasterProcess> StartDouble(size_t master, const std::string& host);

  // Waits until a leader serves and all masters follow it.
  bool WaitUntilWhole() const;
  // Returns /status as JSON, or an empty text.
  std::string FetchStatus(size_t master) const;

  static std::string HostOf(size_t master);
  MasterProcess& master(size_t master) { return *masters_[master]; }
  const GroupFlags& flags() const { return flags_; }

 private:
  std::unique_ptr<MasterProcess> Launch(const GroupFlags& flags, size_t master,
                                        const std::string& host, std::vector<std::string> all);

  const std::string directory_;
  const GroupFlags flags_;
  std::array<std::unique_ptr<MasterProcess>, 3> masters_;
  int launches_ = 0;
};

}  // namespace jfs

#endif  // TESTS_PROCESS_SECURED_CLUSTER_H_
