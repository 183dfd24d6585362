#ifndef CLI_FS_TESTING_FAKE_MASTERS_H_
#define CLI_FS_TESTING_FAKE_MASTERS_H_

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// A tree in memory for tests. It answers the calls of the shell like masters do, and lists
// directories in pages of two. It records the calls that change the tree. Thread-safe.
class FakeMasters : public client::CallChannel {
 public:
  FakeMasters() { Add("/", true); }

  void Add(const std::string& path, bool directory, uint64_t length = 0);
  bool Has(const std::string& path) const;
  client::FileStatus* Find(const std::string& path);
  // Answers `method` for `path` with this failure from now on.
  void Refuse(const std::string& method, const std::string& path, Failure failure);
  uint64_t trash_interval = 0;  // minutes

  // Returns the calls that changed something, in order, and forgets them: "setPermission /a 755".
  std::vector<std::string> TakeChanges();
  size_t listings() const;  // requested pages

  Result<std::string> Call(std::string_view method,
                           const google::protobuf::MessageLite& request) override;
  std::string client_name() const override { return "test"; }

 private:
  Result<std::string> Answered(std::string_view method, const std::string& bytes);
  std::string Listing(const std::string& directory, const std::string& start_after);
  void Move(const std::string& from, const std::string& to);
  void Erase(const std::string& path);

  mutable std::mutex mutex_;
  std::map<std::string, client::FileStatus> tree_;
  std::map<std::pair<std::string, std::string>, Failure> refusals_;
  std::vector<std::string> changes_;
  size_t listings_ = 0;
};

}  // namespace jfs::cli

#endif  // CLI_FS_TESTING_FAKE_MASTERS_H_
