#ifndef SERVER_WEBHDFS_VERIFIED_TOKENS_H_
#define SERVER_WEBHDFS_VERIFIED_TOKENS_H_

#include <cstddef>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

namespace jfs::webhdfs {

// The delegation tokens that a master has accepted lately. Anybody can write a token with any
// owner, so only these may take threads from that user's share. It grants no access: the masters
// verify the token of every request. Thread-safe.
class VerifiedTokens {
 public:
  // It remembers at least the last `capacity` tokens, and at most twice as many.
  explicit VerifiedTokens(size_t capacity = 10'000) : capacity_(capacity) {}

  void Add(std::string_view token);
  bool Contains(std::string_view token) const;

 private:
  const size_t capacity_;
  mutable std::mutex mutex_;             // guards all below
  std::set<std::string> newer_, older_;  // SHA-256, so that no password stays in memory
};

}  // namespace jfs::webhdfs

#endif  // SERVER_WEBHDFS_VERIFIED_TOKENS_H_
