#ifndef SIM_WORKLOAD_TOKEN_USER_H_
#define SIM_WORKLOAD_TOKEN_USER_H_

#include <cstdint>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/ns/api/request.h"
#include "sim/cluster/call_source.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Fetches delegation tokens, logs in with them, and renews and cancels them. Some of these calls
// come from the wrong user, or with a changed token. Tokens live for seconds here.
class TokenUser : public CallSource {
 public:
  // `tokens` are the latest ones that anybody has got, also from earlier clusters.
  TokenUser(const World* world, Probes* probes, int number, PlantedBugs bugs,
            std::vector<ns::Token>* tokens)
      : world_(world), probes_(probes), number_(number), bugs_(bugs), tokens_(tokens) {}

  Call Make(uint64_t call) override;
  void Answered(const ns::Reply* reply) override;

 private:
  ns::Command Fetch(Random& random) const;

  const World* world_;
  Probes* probes_;
  const int number_;
  const PlantedBugs bugs_;
  std::vector<ns::Token>* tokens_;
  bool logs_in_ = false;  // with the present call
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_TOKEN_USER_H_
