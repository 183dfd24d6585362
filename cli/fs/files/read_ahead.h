#ifndef CLI_FS_FILES_READ_AHEAD_H_
#define CLI_FS_FILES_READ_AHEAD_H_

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

using Page = std::vector<client::FileStatus>;

// Reads the directories of a tree over several connections, before they are needed. A walk through
// the tree (depth first, in the order of listings) gets the same pages as without it.
//
// The connections take the directory that the walk reaches first. `max_entries`, and one page per
// connection, limit what is read but not used yet. If no connection has begun a directory when the
// walk reaches it, the walk reads it itself. So it never waits for the limit.
//
// Only for walks that change nothing, because a listing may be older than the call that asks for
// it.
class ReadAhead {
 public:
  // Returns a new connection. The pointer also keeps everything alive that the connection needs.
  using Connect = std::function<std::shared_ptr<client::FileSystem>()>;

  // Starts `connections` threads. Each calls `connect` and uses the result.
  ReadAhead(Connect connect, size_t connections, size_t max_entries);
  ~ReadAhead();
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  // Starts again and forgets what an earlier walk has read. Not allowed during a walk.
  void Reset();

  // One directory of the walk, page by page. One thread reads one directory at a time. Others may
  // have been started before.
  class Directory {
   public:
    // Returns the next page, or nothing after the last one. The inner value is empty if the
    // directory does not exist.
    Result<std::optional<Page>> Next();
    bool done() const { return done_; }

   private:
    friend class ReadAhead;
    Directory(ReadAhead* owner, client::FileSystem* own, std::string path)
        : owner_(owner), own_(own), path_(std::move(path)) {}
    ReadAhead* owner_;  // may be null: then nothing is read ahead
    client::FileSystem* own_;
    std::string path_;
    bool by_itself_ = false, done_ = false;
    std::string start_after_;
  };
  // Opens a directory. `owner` can be null: then nothing is read ahead. `own` is the connection of
  // the walk itself.
  static Directory Open(ReadAhead* owner, client::FileSystem* own, const std::string& path) {
    return {owner, own, path};
  }

 private:
  struct Reading {
    std::string path;
    bool begun = false, done = false;
    bool wanted = false;  // the walk waits for it
    std::deque<Page> pages;
    bool missing = false;
    Result<void> result;
  };

  void Work();
  void Read(client::FileSystem* fs, Reading* reading, std::unique_lock<std::mutex>& lock);
  void Enqueue(const std::string& directory, const Page& page);
  // Returns a key that sorts paths in the order of the walk: '/' comes before every other
  // character.
  static std::string KeyOf(std::string path);

  const Connect connect_;
  const size_t max_entries_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, std::shared_ptr<Reading>> readings_;  // by KeyOf
  std::set<std::string> queued_;  // keys of readings that have not begun
  size_t entries_ = 0;            // in pages that are not used yet
  bool stop_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_READ_AHEAD_H_
