#ifndef SERVER_DATA_OBJECT_CACHE_H_
#define SERVER_DATA_OBJECT_CACHE_H_

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/cache_index.h"
#include "core/blocks/object_store.h"
#include "os/posix.h"
#include "os/thread_pool.h"
#include "os/unique_fd.h"
#include "server/data/config/config.h"

namespace jfs::data_server {

// Keeps parts of objects from a bucket in local files. A request to a bucket takes long, whatever
// it asks for. So the cache fetches pages of 1 MiB, and fetches the next ones ahead of a reader
// that goes on and on.
//
// It begins empty, and never has anything that is not in the bucket. Objects change only by
// corruption and its repair, and whoever suspects that evicts them. Any thread may call any
// function.
class ObjectCache {
 public:
  // The error names a directory that cannot be used. REQUIRES: there is one.
  static absl::StatusOr<std::unique_ptr<ObjectCache>> Create(
      const std::vector<CacheDirectory>& directories);
  ~ObjectCache();
  ObjectCache(const ObjectCache&) = delete;
  ObjectCache& operator=(const ObjectCache&) = delete;

  // Reads the bytes [offset, offset + length) of an object with `object_bytes` bytes. Errors are
  // those of the store. If the local disk has a problem, the bytes come from the store.
  // REQUIRES: length > 0.
  absl::Status Read(const std::shared_ptr<blocks::ObjectStore>& store, const std::string& name,
                    uint64_t object_bytes, uint64_t offset, uint64_t length, char* to);

  // The next read of this object goes to the store.
  void Evict(const std::string& name);

  uint64_t bytes();  // in all directories

 private:
  static constexpr uint64_t kPageBytes = uint64_t{1} << 20;
  // Each piece has a checksum of its own, so that a small read checks little.
  static constexpr uint64_t kPieceBytes = uint64_t{64} << 10;

  struct Page {
    enum class State : uint8_t { kMissing, kLoading, kReady };
    State state = State::kMissing;
    std::array<uint32_t, kPageBytes / kPieceBytes> sums = {};
  };
  struct Directory {
    std::string path;
    uint64_t least_bytes = 0;  // that an object counts for, because its file stays open
    blocks::CacheIndex index;
  };
  struct Object {
    std::shared_ptr<blocks::ObjectStore> store;
    std::string name;
    uint64_t bytes = 0;
    Directory* directory = nullptr;
    // Without a name, so that nothing is left after a crash. Invalid if it cannot be made.
    os::UniqueFd file;
    std::once_flag file_made;
    std::vector<Page> pages;
  };

  ObjectCache();
  std::shared_ptr<Object> Find(const std::shared_ptr<blocks::ObjectStore>& store,
                               const std::string& name, uint64_t object_bytes);
  // Returns when the page is in the file.
  absl::Status Load(const std::shared_ptr<Object>& object, uint64_t page);
  static absl::Status Fetch(Object* object, uint64_t page, Page* loaded);
  // Fetches pages that the reader of `page` will want next, if it reads from front to back.
  void ReadAhead(const std::shared_ptr<Object>& object, uint64_t page);
  // Reads within one page. DataLoss if the file has other bytes than were written.
  static absl::Status ReadPage(const Object& object, uint64_t page, uint64_t offset,
                               uint64_t length, char* to);
  // Notes a use, and that the cache has `more_bytes` more of the object. Drops what must go.
  // REQUIRES: the mutex is held, and the object is in `objects_`.
  void Use(const Object& object, uint64_t more_bytes);

  std::atomic<bool> ends_ = false;  // so nothing is fetched ahead any more
  std::mutex mutex_;                // guards all below, but not the files
  std::condition_variable loaded_;
  std::vector<std::unique_ptr<Directory>> directories_;
  std::map<std::string, std::shared_ptr<Object>, std::less<>> objects_;
  os::ThreadPool ahead_;  // last, because its threads use all the others
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_OBJECT_CACHE_H_
