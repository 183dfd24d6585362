#ifndef TESTS_PROCESS_MASTER_PROCESS_H_
#define TESTS_PROCESS_MASTER_PROCESS_H_

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "net/hdfs/rpc/ipc_client.h"

// Runs masters as processes: the installed program, started with flags.
namespace jfs {

void SleepMillis(int millis);

// Returns a free port of the loopback interface.
uint16_t FreePort();

// A namespaced process. The destructor kills it.
class MasterProcess {
 public:
  // The process writes its log to the file `log`. `environment` has further settings NAME=VALUE.
  MasterProcess(const std::vector<std::string>& flags, std::string log,
                const std::vector<std::string>& environment = {});
  ~MasterProcess();
  MasterProcess(const MasterProcess&) = delete;
  MasterProcess& operator=(const MasterProcess&) = delete;

  bool running();
  pid_t pid() const { return pid_; }
  // Returns the exit code, or the negative number of the signal that ended the process. Returns
  // -1000 if it still runs after 30 s.
  int WaitForEnd();
  void Terminate();
  void Kill();
  // Returns the log so far.
  std::string log() const;
  // Waits until `text` is in the log, but not longer than 30 s. Returns false if it is not.
  bool WaitForLog(const std::string& text) const;

 private:
  const std::string log_;
  pid_t pid_ = -1;
  int status_ = 0;
};

// The flags of a single master.
struct MasterFlags {
  uint16_t rpc_port = FreePort();
  std::string meta_dir;
  uint64_t reserve_bytes = 0;

  // Returns the flags. The log's segments are small, because some tests use small disks.
  std::vector<std::string> ToVector() const;
};

// The flags of a group of masters on the loopback interface. Each has its own directory.
struct GroupFlags {
  std::vector<uint16_t> rpc_ports;
  std::vector<uint16_t> peer_ports;
  std::vector<uint16_t> http_ports;
  std::vector<std::string> meta_dirs;

  explicit GroupFlags(std::vector<std::string> directories);
  std::vector<std::string> ToVector(size_t master) const;
};

// Makes calls of a stock client, as the user that runs the masters. This user is a superuser.
class TestClient {
 public:
  explicit TestClient(const std::vector<uint16_t>& ports, Duration give_up_after = 30 * kSecond);

  // Returns an empty text after a success, else the error message, or why there was no answer.
  std::string Mkdirs(const std::string& path);
  std::string Delete(const std::string& path);
  // Opens a new file for `holder`.
  std::string Create(const std::string& path, const std::string& holder);
  // Returns the modification time in milliseconds since 1970. REQUIRES: the path exists.
  uint64_t ModificationTime(const std::string& path);
  bool Exists(const std::string& path);

  rpc::IpcClient& ipc() { return ipc_; }

 private:
  rpc::IpcClient ipc_;
};

// Calls `done` every 50 ms until it returns true, for 60 s at most. Returns whether it did.
template <typename Done>
bool Eventually(Done done) {
  for (int look = 0; look < 1200; ++look) {
    if (done()) return true;
    SleepMillis(50);
  }
  return false;
}

}  // namespace jfs

#endif  // TESTS_PROCESS_MASTER_PROCESS_H_
