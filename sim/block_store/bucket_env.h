#ifndef SIM_BLOCK_STORE_BUCKET_ENV_H_
#define SIM_BLOCK_STORE_BUCKET_ENV_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/s3/env.h"
#include "sim/bucket/bucket.h"
#include "sim/world/dice.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// What the servers of a run share.
struct BucketSite {
  World* world;
  Ratio fault_rate;
  Bucket bucket;
  std::function<void()> check;  // is called before and after each request that can change objects
  std::function<bool(uint64_t bytes)> has_room = [](uint64_t) { return true; };
  uint64_t most_latency_millis = 50;  // in each direction
  Micros away_until = {};
};

// Half of all buckets verify the CRC-32C of a part.
Bucket::Crc32cMode DrawCrc32cMode(World* world);

// The surroundings of one run of one server's s3::Store, with all faults of the line to the bucket.
// Subclasses have the local files.
class BucketEnv : public s3::Env {
 public:
  // The server's `threads` must end before this object. `who` is unique in the run.
  BucketEnv(BucketSite* site, Threads* threads, DecisionKey who)
      : site_(site), threads_(threads), dice_(site->world, who) {}

  Micros Now() override { return site_->world->now(); }
  WallMillis WallNow() override;
  uint64_t RandomNumber() override { return dice_.Between(0, UINT64_MAX); }
  void Sleep(Duration time) override { sim::Sleep(time); }
  std::unique_ptr<Monitor> NewMonitor() override { return std::make_unique<FiberMonitor>(); }
  void RunInBackground(std::function<void()> task) override { threads_->Spawn(std::move(task)); }
  void RunInParallel(size_t count, size_t threads, absl::FunctionRef<void(size_t)> task) override;
  absl::StatusOr<s3::Credentials> GetCredentials() override;
  bool RefreshCredentials() override { return dice_.Percent(70); }
  std::string CredentialSource() const override { return ""; }
  absl::StatusOr<s3::HttpAnswer> Exchange(const s3::OutgoingRequest& request,
                                          const s3::Deadline& deadline, Duration* moving) override;
  bool MayGoOn(const s3::Deadline& deadline, Micros when) const override {
    return when < deadline.until && !(deadline.cancelled && deadline.cancelled());
  }

 protected:
  // Returns false if the request is to take no time and suffer no fault.
  virtual bool BeginRequest(const s3::OutgoingRequest& request) = 0;

  Dice& dice() { return dice_; }
  bool Strikes(FaultKind kind, uint64_t target = 0) {
    return dice_.Fault(kind, site_->fault_rate, target);
  }

 private:
  // Returns nothing if no answer arrives.
  std::optional<s3::HttpAnswer> Deliver(s3::Request request);
  s3::HttpAnswer Misbehave(s3::Request request);

  BucketSite* const site_;
  Threads* const threads_;
  Dice dice_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCK_STORE_BUCKET_ENV_H_
