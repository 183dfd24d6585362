#include "server/webhdfs/verified_tokens.h"

#include <utility>

#include "core/digest/digest.h"

namespace jfs::webhdfs {

void VerifiedTokens::Add(std::string_view token) {
  std::string digest = Sha256(token);
  const std::lock_guard lock(mutex_);
  newer_.insert(std::move(digest));
  if (newer_.size() >= capacity_) older_ = std::exchange(newer_, {});
}

bool VerifiedTokens::Contains(std::string_view token) const {
  const std::string digest = Sha256(token);
  const std::lock_guard lock(mutex_);
  return newer_.contains(digest) || older_.contains(digest);
}

}  // namespace jfs::webhdfs
