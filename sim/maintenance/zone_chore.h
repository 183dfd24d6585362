#ifndef SIM_MAINTENANCE_ZONE_CHORE_H_
#define SIM_MAINTENANCE_ZONE_CHORE_H_

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/zones/key_broker.h"
#include "core/zones/reencryptor.h"
#include "sim/maintenance/chore.h"

namespace jfs::sim {

// Users create and rename files in encryption zones, while an operator rolls keys, re-encrypts and
// takes snapshots. Each master runs the machines of core/zones against a KMS that fails at times.
// Violates if two files share a data key, if one loses it, or keeps an old version of its zone's
// key after a re-encryption.
class ZoneChore final : public Chore {
 public:
  using Chore::Chore;
  void Do(uint64_t call, Dice* dice) override;

 private:
  // What one run of a master waits for. Each returns true once it has delivered its result.
  using Pending = std::list<std::function<bool()>>;
  struct File {
    ns::Edek edek;
    std::string zone;  // its path
  };

  // Returns when this run of the process ends.
  void RunMaster(Process& process, Dice* dice);
  void Submit(Process& process, zones::Reencryptor::Request request, zones::KeyBroker::Done done,
              Pending* pending);
  absl::StatusOr<zones::KmsResponse> AnswerAsKms(const zones::KmsRequest& request, Dice* dice);
  void CheckCommitted();
  void CheckReplacement(const ns::ReplaceEdeks& page);

  std::vector<ns::Operation> wanted_;  // for the next leader that looks
  uint64_t version_ = 0;               // of all keys
  uint64_t issued_ = 0, submitted_ = 0, checked_ = 0;
  std::set<std::string> used_ivs_;
  std::map<ns::InodeId, File> files_;
  std::map<uint64_t, ns::ReencryptZone> started_;  // by position
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_ZONE_CHORE_H_
