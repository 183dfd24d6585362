#include "server/data/object_cache.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::data_server {
namespace {

// Requests for later pages that run at a time, for all readers together.
constexpr int kAheadThreads = 8;
constexpr uint64_t kPagesAhead = 4;
// The size of an object comes from a client. Larger ones would need much memory for their pages.
constexpr uint64_t kLargestObject = uint64_t{16} << 30;

// Returns a new file without a name.
absl::StatusOr<os::UniqueFd> MakeFile(const std::string& directory) {
  std::string path = os::JoinPath(directory, "cached-XXXXXX");
  os::UniqueFd file(mkostemp(path.data(), O_CLOEXEC));
  if (!file.valid() || unlink(path.c_str()) != 0) {
    return os::ErrnoStatus(errno, "create a file of the cache in", directory);
  }
  return file;
}

}  // namespace

ObjectCache::ObjectCache()
    : ahead_({.name = "readahead", .max_threads = kAheadThreads, .drain = true}) {}
ObjectCache::~ObjectCache() { ends_ = true; }

absl::StatusOr<std::unique_ptr<ObjectCache>> ObjectCache::Create(
    const std::vector<CacheDirectory>& directories) {
  CHECK(!directories.empty());
  // The file of each object stays open. Clients need descriptors, too.
  rlimit files = {};
  CHECK(getrlimit(RLIMIT_NOFILE, &files) == 0);
  const uint64_t max_objects = files.rlim_cur / 4 / directories.size();
  std::unique_ptr<ObjectCache> cache(new ObjectCache());
  for (const CacheDirectory& one : directories) {
    if (one.is_ours) JFS_RETURN_IF_ERROR(os::MakeDirectory(one.path));
    JFS_RETURN_IF_ERROR(MakeFile(one.path).status());
    uint64_t capacity = one.capacity_bytes;
    if (capacity == 0) {
      struct statvfs disk;
      if (statvfs(one.path.c_str(), &disk) != 0) {
        return os::ErrnoStatus(errno, "look at", one.path);
      }
      capacity = disk.f_blocks * disk.f_frsize;
    }
    const auto part = [capacity](double ratio) {
      return static_cast<uint64_t>(static_cast<double>(capacity) * ratio);
    };
    cache->directories_.push_back(std::make_unique<Directory>(
        Directory{one.path, std::max(kPageBytes, part(one.high_ratio) / max_objects),
                  blocks::CacheIndex(part(one.high_ratio), part(one.low_ratio))}));
  }
  return cache;
}

uint64_t ObjectCache::bytes() {
  const std::lock_guard lock(mutex_);
  uint64_t bytes = 0;
  for (const auto& directory : directories_) bytes += directory->index.bytes();
  return bytes;
}

std::shared_ptr<ObjectCache::Object> ObjectCache::Find(
    const std::shared_ptr<blocks::ObjectStore>& store, const std::string& name,
    uint64_t object_bytes) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Object>& object = objects_[name];
  uint64_t more_bytes = 0;
  if (object == nullptr) {
    object = std::make_shared<Object>();
    object->store = store;
    object->name = name;
    object->bytes = object_bytes;
    object->directory = directories_[std::hash<std::string>()(name) % directories_.size()].get();
    object->pages.resize((object_bytes + kPageBytes - 1) / kPageBytes);
    more_bytes = object->directory->least_bytes;
  }
  const std::shared_ptr<Object> found = object;
  Use(*found, more_bytes);
  return found;
}

void ObjectCache::Use(const Object& object, uint64_t more_bytes) {
  for (const std::string& gone : object.directory->index.Use(object.name, more_bytes)) {
    // Those who read it now can finish.
    objects_.erase(gone);
  }
}

void ObjectCache::Evict(const std::string& name) {
  const std::lock_guard lock(mutex_);
  const auto known = objects_.find(name);
  if (known == objects_.end()) return;
  known->second->directory->index.Remove(name);
  objects_.erase(known);
}

absl::Status ObjectCache::Fetch(Object* object, uint64_t page, Page* loaded) {
  std::call_once(object->file_made, [object] {
    absl::StatusOr<os::UniqueFd> file = MakeFile(object->directory->path);
    if (file.ok()) object->file = *std::move(file);
  });
  if (!object->file.valid()) return absl::ResourceExhaustedError("the cache cannot make a file");
  const uint64_t begin = page * kPageBytes;
  std::string data(std::min(kPageBytes, object->bytes - begin), '\0');
  JFS_RETURN_IF_ERROR(object->store->Read(object->name, begin, data.size(), data.data()));
  for (uint64_t at = 0; at < data.size(); at += kPieceBytes) {
    loaded->sums[at / kPieceBytes] = Crc32c(std::string_view(data).substr(at, kPieceBytes));
  }
  const int error = os::WriteAt(object->file.get(), begin, data.data(), data.size());
  return error == 0 ? absl::OkStatus()
                    : os::ErrnoStatus(error, "write to the cache in", object->directory->path);
}

absl::Status ObjectCache::Load(const std::shared_ptr<Object>& object, uint64_t page) {
  using State = Page::State;
  std::unique_lock lock(mutex_);
  loaded_.wait(lock, [&] { return object->pages[page].state != State::kLoading; });
  if (object->pages[page].state == State::kReady) return absl::OkStatus();
  object->pages[page].state = State::kLoading;
  lock.unlock();
  Page loaded;
  const absl::Status fetched = Fetch(object.get(), page, &loaded);
  loaded.state = fetched.ok() ? State::kReady : State::kMissing;
  lock.lock();
  object->pages[page] = loaded;
  const auto known = objects_.find(object->name);
  if (fetched.ok() && known != objects_.end() && known->second == object) {
    Use(*object, std::min(kPageBytes, object->bytes - page * kPageBytes));
  }
  lock.unlock();
  loaded_.notify_all();
  return fetched;
}

void ObjectCache::ReadAhead(const std::shared_ptr<Object>& object, uint64_t page) {
  std::vector<uint64_t> missing;
  {
    const std::lock_guard lock(mutex_);
    // Who reads here and there does not need the next pages.
    if (page > 0 && object->pages[page - 1].state != Page::State::kReady) return;
    const uint64_t end = std::min<uint64_t>(object->pages.size(), page + 1 + kPagesAhead);
    for (uint64_t next = page + 1; next < end; ++next) {
      if (object->pages[next].state == Page::State::kMissing) missing.push_back(next);
    }
  }
  for (const uint64_t next : missing) {
    // If it fails, the reader finds out by itself.
    ahead_.Run([this, object, next] {
      if (!ends_) (void)Load(object, next);
    });
  }
}

absl::Status ObjectCache::ReadPage(const Object& object, uint64_t page, uint64_t offset,
                                   uint64_t length, char* to) {
  const uint64_t page_end = std::min(object.bytes, (page + 1) * kPageBytes);
  const uint64_t begin = offset / kPieceBytes * kPieceBytes;
  const uint64_t end =
      std::min(page_end, (offset + length + kPieceBytes - 1) / kPieceBytes * kPieceBytes);
  std::string data(end - begin, '\0');
  uint64_t got = 0;
  const int error = os::ReadAt(object.file.get(), begin, data.data(), data.size(), &got);
  if (error != 0) return os::ErrnoStatus(error, "read the cache in", object.directory->path);
  for (uint64_t at = 0; at < data.size(); at += kPieceBytes) {
    const uint64_t piece = (begin + at) % kPageBytes / kPieceBytes;
    if (Crc32c(std::string_view(data).substr(at, kPieceBytes)) != object.pages[page].sums[piece]) {
      return absl::DataLossError(
          Concat("the cache in ", object.directory->path, " has other bytes than were written"));
    }
  }
  data.copy(to, length, offset - begin);
  return absl::OkStatus();
}

absl::Status ObjectCache::Read(const std::shared_ptr<blocks::ObjectStore>& store,
                               const std::string& name, uint64_t object_bytes, uint64_t offset,
                               uint64_t length, char* to) {
  if (offset + length > object_bytes || object_bytes > kLargestObject) {
    return store->Read(name, offset, length, to);
  }
  const std::shared_ptr<Object> object = Find(store, name, object_bytes);
  // One of two clients was wrong about the size.
  if (object->bytes != object_bytes) return store->Read(name, offset, length, to);
  const uint64_t end = offset + length;
  for (uint64_t at = offset; at < end;) {
    const uint64_t page = at / kPageBytes;
    const uint64_t part = std::min(end, (page + 1) * kPageBytes) - at;
    // Begin with the next pages now, so that they come while this one is read.
    if ((at + part) % kPageBytes == 0 || (at + part) % kPageBytes > kPageBytes / 2) {
      ReadAhead(object, page);
    }
    absl::Status read = Load(object, page);
    if (read.ok()) read = ReadPage(*object, page, at, part, to + (at - offset));
    if (!read.ok()) {
      // Whatever is wrong here, the store can have the bytes. If not, its error is the right one.
      Evict(name);
      return store->Read(name, offset, length, to);
    }
    at += part;
  }
  return absl::OkStatus();
}

}  // namespace jfs::data_server
