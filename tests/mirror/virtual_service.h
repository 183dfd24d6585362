#ifndef TESTS_MIRROR_VIRTUAL_SERVICE_H_
#define TESTS_MIRROR_VIRTUAL_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/random.h"
#include "core/base/time.h"
#include "core/kv/memory_store.h"
#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"
#include "ots_mock/engine/engine.h"
#include "ots_mock/engine/faults.h"

// Tablestore in virtual time, with faults, for tests of the mirror. It uses the mock's engine and
// the retries of the real client, but no network and no real clock.
namespace jfs::mirror {

class VirtualService {
 public:
  explicit VirtualService(const ots_mock::EngineOptions& options = {}, uint64_t seed = 1);

  Micros now() const { return now_; }
  WallMillis wall() const;
  ots_mock::FaultPlan& faults() { return faults_; }

  // Runs `event` at that time; events of one time run in the order in which they were added.
  void At(Micros time, std::function<void()> event);
  // Runs the next event, and moves the time to it. If there is none up to `until`, moves the time
  // there and returns false.
  bool RunOne(Micros until);
  void RunUntil(Micros until);

  // Makes a call with retries, like storage/tablestore.
  void Call(const ots::Request& request, const ots::CallOptions& options,
            std::function<void(ots::Outcome)> done);

  // Executes a request at once and without faults, to prepare or check data. The test fails on an
  // error.
  std::string Do(const ots::Request& request);
  // Like Do, but returns the error, if any.
  std::optional<ots::ServiceError> Try(const ots::Request& request);
  // Returns all rows of a table, in order.
  std::vector<ots::Row> ReadAll(std::string_view table, const ots::PrimaryKey& any_key);
  // Returns the names of all tables.
  std::vector<std::string> Tables();

 private:
  struct UnderWay;
  void Follow(const std::shared_ptr<UnderWay>& call, const ots::NextStep& step);
  void Attempt(const std::shared_ptr<UnderWay>& call, Micros until);
  ots::Answer Execute(const ots::Request& request, const ots_mock::Fault& fault);

  kv::MemoryStore store_;
  std::unique_ptr<ots_mock::Engine> engine_;
  ots_mock::FaultPlan faults_;
  Random random_;
  Micros now_ = Micros(1'000'000);
  std::multimap<Micros, std::function<void()>> events_;
};

}  // namespace jfs::mirror

#endif  // TESTS_MIRROR_VIRTUAL_SERVICE_H_
