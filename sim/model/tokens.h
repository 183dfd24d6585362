#ifndef SIM_MODEL_TOKENS_H_
#define SIM_MODEL_TOKENS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/ns/api/request.h"

namespace jfs::sim::model {

// The delegation tokens that a cluster knows. A copy costs little.
class Tokens {
 public:
  struct One {
    ns::Token token;
    std::string user;
    uint64_t expires = 0, last = 0;  // in log time
    bool expired = false;
  };

  // Return the token. They throw if the cluster of `lineage` does not know it. The second one also
  // throws if it has expired.
  const One& Find(const ns::TokenIdentifier& identifier, uint16_t lineage) const;
  const One& FindValid(const ns::TokenIdentifier& identifier, uint16_t lineage) const;

  void Put(const One& token);
  void Erase(uint64_t id);
  // Lets log time reach `now`. A token is forgotten `kept` after it has expired. Returns whether a
  // client can see a difference.
  bool Age(uint64_t now, uint64_t kept);

 private:
  using All = std::map<uint64_t, One>;

  All& Change();

  std::shared_ptr<const All> all_;  // null: there are none
};

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_TOKENS_H_
