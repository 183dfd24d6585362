#ifndef SIM_CLUSTER_CALL_SOURCE_H_
#define SIM_CLUSTER_CALL_SOURCE_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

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
  // Returns the number of the call after `last`, which is greater.
  virtual uint64_t NumberAfter(uint64_t last) const { return last + 1; }
  // Returns the call with this number. A replay leaves calls out, so it should depend on earlier
  // ones only where it must. The client adds the call id and the names of its attempts.
  virtual Call Make(uint64_t number) = 0;
  // Takes the answer to the last call. Null if the client gave up and will never know.
  virtual void Answered(const ns::Reply* reply) = 0;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_CALL_SOURCE_H_
