#ifndef CLI_ADMIN_MASTER_CHANGE_H_
#define CLI_ADMIN_MASTER_CHANGE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "net/jindo/proto/jindo.pb.h"

// Decides what a command that changes the set of masters does next, and describes that set.
namespace jfs::cli {

using MasterListing = ::jfs::jindo::ListMastersResponseProto;

// What the operator has asked for.
struct MasterChange {
  std::vector<std::string> add = {};     // PEER or PEER=CLIENT, each host:port
  std::vector<std::string> remove = {};  // peer or client addresses
  bool learners = false;
  bool abort = false;
};

struct ChangeStep {
  enum class Kind : uint8_t { kRequest, kWait, kDone };
  Kind kind = Kind::kDone;
  ::jfs::jindo::ChangeMastersRequestProto request = {};
};
// Compares the wish with the set. So a repeated command waits for its change, or finds it done. An
// error says why the change is refused.
absl::StatusOr<ChangeStep> PlanChange(const MasterChange& change, const MasterListing& set);

// Returns a line for each master, or only for those that a change affects.
std::vector<std::string> DescribeMasters(const MasterListing& set, bool only_changing);
// Returns the lines for the configuration of masters, data servers and jindo.
std::string FormatSettings(const MasterListing& set);
// Returns hdfs-site.xml for stock clients.
std::string FormatHdfsSite(const MasterListing& set);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_MASTER_CHANGE_H_
