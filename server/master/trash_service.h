#ifndef SERVER_MASTER_TRASH_SERVICE_H_
#define SERVER_MASTER_TRASH_SERVICE_H_

#include <cstddef>
#include <functional>
#include <optional>

#include "absl/time/clock.h"

#include "core/trash/trash_emptier.h"
#include "server/master/config/config.h"
#include "server/master/rpc/node_client.h"

namespace jfs::master {

// Makes the calls of a TrashEmptier while this master serves. Lives on the loop's thread.
class TrashService {
 public:
  // `node` must outlive the service. REQUIRES: the trash is on in `config`.
  TrashService(const Config& config, NodeClient* node,
               std::function<absl::Time()> clock = absl::Now);

  // Begins a round if one is due. Call it once a second.
  void Tick();

 private:
  void Submit(std::optional<trash::TrashEmptier::Call> call);

  NodeClient* const node_;
  const std::function<absl::Time()> clock_;
  const size_t listeners_;
  const ns::Caller caller_;
  trash::TrashEmptier emptier_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_TRASH_SERVICE_H_
