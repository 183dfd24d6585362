#include "data_server/spare_files.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

namespace jfs::data_server {
namespace {

// Each takes a descriptor.
constexpr size_t kMostSpareFiles = 32;

}  // namespace

SpareFiles::~SpareFiles() {
  for (const File& file : files_) unlink(file.path.c_str());
}

void SpareFiles::Put(File file) {
  const std::lock_guard lock(mutex_);
  files_.push_back(std::move(file));
  if (files_.size() <= kMostSpareFiles) return;
  unlink(files_.front().path.c_str());
  files_.erase(files_.begin());
}

std::optional<SpareFiles::File> SpareFiles::Take(const std::string& directory, ns::BlockId block) {
  const std::lock_guard lock(mutex_);
  const auto found = std::find_if(files_.begin(), files_.end(), [&](const File& file) {
    return file.last_block < block && file.directory == directory;
  });
  if (found == files_.end()) return std::nullopt;
  File file = std::move(*found);
  files_.erase(found);
  return file;
}

}  // namespace jfs::data_server
