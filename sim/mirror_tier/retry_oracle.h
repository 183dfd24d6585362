#ifndef SIM_MIRROR_TIER_RETRY_ORACLE_H_
#define SIM_MIRROR_TIER_RETRY_ORACLE_H_

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "core/mirror/io.h"
#include "core/mirror/uploader.h"

namespace jfs::sim {

// Checks what one uploader does after a request to its bucket has failed: the operator must see the
// failure, and an outage must not cause a storm of retries.
class RetryOracle {
 public:
  explicit RetryOracle(Duration least_pause) : least_pause_(least_pause) {}

  // `status` is that after the step. Throws a Violation.
  void AfterStep(Micros now, std::span<const mirror::CallEnded> ended,
                 std::span<const mirror::Call> calls, const mirror::UploadStatus& status);

 private:
  const Duration least_pause_;
  mirror::UploadStatus before_;
  using Key = std::pair<mirror::ObjectRequest::Kind, std::string>;  // with the first name
  std::map<mirror::CallToken, Key> in_flight_;
  std::map<Key, Micros> failed_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_RETRY_ORACLE_H_
