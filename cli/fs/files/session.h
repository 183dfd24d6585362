#ifndef CLI_FS_FILES_SESSION_H_
#define CLI_FS_FILES_SESSION_H_

#include <cstdint>
#include <functional>
#include <istream>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "cli/common/hadoop_path.h"
#include "cli/common/unfinished_files.h"
#include "cli/fs/files/read_ahead.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// What the commands of one command line work with. Everything it points to must outlive it.
struct Session {
  std::string user;
  HadoopPath root;  // the file system of paths without a scheme: jfs://NAMESPACE/
  std::vector<std::string> namespaces;  // of the configuration, if there is one
  // Hadoop's keys, as given with -D.
  std::map<std::string, std::string> settings;
  std::ostream* out = nullptr;
  std::ostream* err = nullptr;
  std::istream* in = nullptr;
  // Returns the file system of jfs://AUTHORITY/, or why there is none. It lives as long as the
  // session.
  std::function<Result<client::FileSystem*>(const std::string& authority)> connect;
  // Returns the read-ahead for that file system, or null if nothing is read ahead.
  std::function<ReadAhead*(const std::string& authority)> read_ahead;
  // Returns another connection to that file system, for a thread of its own. Any thread may call
  // it.
  std::function<Result<std::shared_ptr<client::FileSystem>>(const std::string& authority)> open;
  size_t parallel = 1;          // so many files are copied at the same time
  bool shows_progress = false;  // while files are copied
  int input = 0;                // the descriptor with the bytes for `-put - PATH`
  UnfinishedFiles* unfinished = nullptr;
  std::function<uint64_t()> now_millis;
  std::function<void(uint64_t millis)> sleep;

  // Returns jfs://NAMESPACE/user/NAME, where relative paths begin.
  HadoopPath Home() const { return root.Child("user").Child(user); }
  // Returns a setting as a number, or `otherwise` if it is missing or not a number.
  double Number(const std::string& key, double otherwise) const;
  // Returns a new file as the settings want it.
  Result<client::FileSystem::NewFile> NewFile() const;
  // Returns the bits that new files and directories lose: fs.permissions.umask-mode, by default
  // 022. Misuse if it is not a mode.
  Result<uint32_t> Umask() const;
};

// Writes "2026-01-31 23:59:58,123 INFO fs.Trash: text" to standard error, like Hadoop's log.
void Log(const Session& session, std::string_view level, std::string_view source,
         std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_SESSION_H_
