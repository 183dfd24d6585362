#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class TokenActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    if (cluster.masters.has_journal()) return;  // that backend has none
    for (Issued& one : issued_) {
      const ns::Reply found = cluster.Call(ns::FindToken{one.token.identifier});
      const bool valid = found.code == ns::Code::kOk;
      if (valid && one.cancelled) Violate("tokens", "a cancelled token is valid again");
      if (!valid && !one.cancelled && one.issuer == IssuerOf(cluster, found))
        Violate("tokens", "a token is lost without a recovery");
      if (!valid || dice->Percent(50)) continue;
      // A retry finds it cancelled.
      cluster.Call(ns::CancelToken{one.token.identifier});
      one.cancelled = true;
    }
    constexpr uint64_t kLifeMillis = 24 * 3'600'000;
    const ns::Reply reply = cluster.Call(ns::IssueToken{.owner = "ann@SIM",
                                                        .renewer = "hdfs",
                                                        .real_user = "",
                                                        .password = Concat(issued_.size()),
                                                        .renew_millis = kLifeMillis,
                                                        .max_millis = kLifeMillis});
    if (reply.code != ns::Code::kOk) Violate("tokens", "a token is refused");
    issued_.push_back({std::get<ns::Token>(reply.value), IssuerOf(cluster, reply)});
  }

 private:
  // The masters, and their lineage. Two restores of one backup have the same lineage.
  using Issuer = std::pair<uint64_t, uint16_t>;
  struct Issued {
    ns::Token token;
    Issuer issuer;
    bool cancelled = false;
  };

  static Issuer IssuerOf(const Production& cluster, const ns::Reply& reply) {
    return {cluster.masters.number(), reply.position.lineage()};
  }

  std::vector<Issued> issued_;
};

}  // namespace

std::unique_ptr<Actor> MakeTokenActor() { return std::make_unique<TokenActor>(); }

}  // namespace jfs::sim
