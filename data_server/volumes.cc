#include "data_server/volumes.h"

#include <fcntl.h>

#include <cerrno>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "data_server/random_id.h"
#include "net/s3/s3_store.h"
#include "storage/objects/file_store.h"
#include "storage/posix.h"

namespace jfs::data_server {
namespace {

constexpr std::string_view kFilePrefix = "file://";
constexpr char kMarkerFile[] = "volume-marker";
constexpr char kMarkerText[] =
    "This folder has the contents of files of a NameRaft cluster. Do not change anything in it.\n";

// Each volume has this object from the beginning. A server that does not find it has another store
// than the servers before it, or the store has lost everything.
std::string MarkerName(const std::string& id) {
  return Concat(absl::BytesToHexString(ToAbsl(id)), "/volume");
}

absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> OpenStore(const NamespaceStore& from) {
  if (from.uri.starts_with(kFilePrefix)) {
    JFS_ASSIGN_OR_RETURN(std::unique_ptr<storage::FileStore> store,
                         storage::FileStore::Create(from.uri.substr(kFilePrefix.size())));
    return store;
  }
  net::S3Options options;
  options.address.uri = from.uri;
  options.address.endpoint = from.endpoint;
  options.address.region = from.region;
  options.credentials.access_key_id = from.access_key;
  options.credentials.secret = from.access_secret;
  options.http.ca_file = from.ca_file;
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<net::S3Store> store, net::S3Store::Create(options));
  return store;
}

absl::Status WriteMarker(const std::string& directory, const std::string& name,
                         blocks::ObjectStore* store) {
  JFS_RETURN_IF_ERROR(storage::ReplaceFile(directory, kMarkerFile, kMarkerText));
  const std::string path = storage::JoinPath(directory, kMarkerFile);
  const storage::UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return storage::ErrnoStatus(errno, "open", path);
  return store->StartUpload(name, {file.get(), path})->Complete(sizeof(kMarkerText) - 1);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Volumes>> Volumes::Create(
    const std::vector<NamespaceStore>& namespaces, const std::string& directory,
    ObjectCache* cache) {
  std::unique_ptr<Volumes> volumes(new Volumes());
  volumes->directory_ = directory;
  volumes->cache_ = cache;
  std::map<std::string, std::shared_ptr<blocks::ObjectStore>> by_uri;
  for (const NamespaceStore& one : namespaces) {
    std::shared_ptr<blocks::ObjectStore>& store = by_uri[one.uri];
    if (store == nullptr) {
      absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> opened = OpenStore(one);
      if (!opened.ok()) {
        return absl::Status(
            opened.status().code(),
            Concat("jfs.namespaces.", one.name, ".oss.uri: ", ToStd(opened.status().message())));
      }
      store = *std::move(opened);
    }
    volumes->stores_[one.name] = {one.uri, store};
  }
  return volumes;
}

absl::Status Volume::Read(const std::string& name, uint64_t object_bytes, uint64_t offset,
                          uint64_t length, char* to) const {
  if (cache == nullptr) return store->Read(name, offset, length, to);
  return cache->Read(store, name, object_bytes, offset, length, to);
}

absl::StatusOr<Volume> Volumes::OpenVolume(Store& store, Masters* masters) const {
  // The marker is there before the masters know the volume. So a crash in between does no harm.
  if (store.marked_id.empty()) {
    const std::string id = RandomId();
    JFS_RETURN_IF_ERROR(WriteMarker(directory_, MarkerName(id), store.store.get()));
    store.marked_id = id;
  }
  const std::string new_id = store.marked_id;
  ::jfs::jindo::OpenVolumeRequestProto in;
  ::jfs::jindo::OpenVolumeResponseProto out;
  in.set_uri(store.uri);
  in.set_id(new_id);
  JFS_RETURN_IF_ERROR(masters->Call("openVolume", in, &out));
  if (out.id() != new_id) {
    JFS_RETURN_IF_ERROR(store.store->Delete(MarkerName(new_id)));
    store.marked_id.clear();
    const absl::Status known = store.store->SizeOf(MarkerName(out.id())).status();
    if (absl::IsNotFound(known)) {
      return absl::FailedPreconditionError(Concat(
          store.uri, " lacks the files of this cluster: ", MarkerName(out.id()),
          " is missing. All data servers must use the same store. Check that the disk or share is "
          "mounted"));
    }
    JFS_RETURN_IF_ERROR(known);
  }
  const auto* const files = dynamic_cast<const storage::FileStore*>(store.store.get());
  ObjectCache* const cache = files != nullptr ? nullptr : cache_;
  return Volume{out.number(), out.id(), store.uri, store.store, files, cache};
}

absl::Status Volumes::Open(const std::map<std::string, ns::NamespaceId>& ids, Masters* masters) {
  for (auto& [name, store] : stores_) {
    const auto id = ids.find(name);
    if (id == ids.end()) {
      return absl::UnavailableError(
          Concat("the masters have no namespace ", name, " yet: check jfs.namespaces"));
    }
    if (Of(id->second) != nullptr) continue;
    JFS_ASSIGN_OR_RETURN(Volume volume, OpenVolume(store, masters));
    const std::lock_guard lock(mutex_);
    numbers_[id->second] = volume.number;
    volumes_.emplace(volume.number, std::move(volume));
  }
  return absl::OkStatus();
}

const Volume* Volumes::Of(ns::NamespaceId ns) const {
  const std::lock_guard lock(mutex_);
  const auto number = numbers_.find(ns);
  return number == numbers_.end() ? nullptr : &volumes_.at(number->second);
}

const Volume* Volumes::Numbered(uint32_t number) const {
  const std::lock_guard lock(mutex_);
  const auto at = volumes_.find(number);
  return at == volumes_.end() ? nullptr : &at->second;
}

std::vector<const Volume*> Volumes::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<const Volume*> all;
  for (const auto& [number, volume] : volumes_) all.push_back(&volume);
  return all;
}

}  // namespace jfs::data_server
