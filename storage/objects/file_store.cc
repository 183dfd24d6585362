#include "storage/objects/file_store.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "storage/objects/posix_env.h"

namespace jfs::storage {

absl::StatusOr<std::unique_ptr<FileStore>> FileStore::Create(const std::string& directory) {
  auto env = std::make_unique<PosixEnv>();
  const PosixEnv& posix = *env;
  std::unique_ptr<FileStore> store(new FileStore(std::move(env), directory));
  JFS_RETURN_IF_ERROR(store->Start());
  store->root_ = posix.root();
  return store;
}

absl::Status FileStore::Probe(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  const auto probe = [directory = store_directory(), name] { return directory->Probe(name); };
  return probes_.Run(kProbeTimeout, probe)
      .value_or(absl::DeadlineExceededError(Concat("cannot look at ", name,
                                                   " in time: the disk or share of ",
                                                   store_directory()->path(), " does not answer")));
}

absl::StatusOr<os::UniqueFd> FileStore::Open(const std::string& name) const {
  CHECK(blocks::IsObjectName(name)) << name;
  os::UniqueFd fd(openat(root_, name.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat info;
  if (!fd.valid() || fstat(fd.get(), &info) != 0)
    return store_directory()->Error(errno, "open", name);
  if (S_ISDIR(info.st_mode)) return store_directory()->Error(EISDIR, "open", name);
  return fd;
}

}  // namespace jfs::storage
