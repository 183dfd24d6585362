#ifndef SIM_CLUSTER_CALL_SOURCE_H_
#define SIM_CLUSTER_CALL_SOURCE_H_

#include <string>
#include <variant>
#include <vector>

#include "core/ns/reply.h"
#include "core/ns/request.h"

namespace jfs::sim {

// A client says that these holders of leases are alive.
struct Renewal {
  std::vector<std::string> holders;
};

using Call = std::variant<ns::Command, ns::ReadRequest, Renewal>;

// Decides what one client does, call by call.
class CallSource {
 public:
  virtual ~CallSource() = default;
  // Returns the next call. The client adds the call id and the names of its attempts.
  virtual Call Next() = 0;
  // Takes the answer to the last call. Null if the client gave up and will never know.
  virtual void Answered(const ns::Reply* reply) = 0;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_CALL_SOURCE_H_
