#ifndef CLI_ADMIN_CLUSTER_VIEW_H_
#define CLI_ADMIN_CLUSTER_VIEW_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/jindo/proto/jindo.pb.h"

// Turns the answers of all masters into the output of `nameraft master status` and `-stateHash`.
namespace jfs::cli {

// The answer of one master, or the reason why there is none.
template <typename Response>
struct MasterAnswer {
  std::string client_address;  // the address that was asked
  std::optional<Response> response;
  std::string trouble;
};
using StatusAnswer = MasterAnswer<::jfs::jindo::MetaStatusResponseProto>;
using HashAnswer = MasterAnswer<::jfs::jindo::StateHashResponseProto>;

struct MasterLine {
  uint32_t node = 0;  // 0: not known
  std::string role;   // LEADER, FOLLOWER, …, UNREACHABLE
  // From initial-conf. The client address if there is only one master, or if nothing else is known.
  std::string address;
  std::vector<std::pair<std::string, std::string>> fields;
};

// Masters with namespace.backend.type=ots have no numbers, and do not know each other. Gives each
// of them its place in `answers` as its number, and the address that was asked as its address.
// Changes nothing for other masters.
void NumberMasters(std::vector<StatusAnswer>* answers);

// Returns what the master that has answered says about itself, or an empty string.
std::string OwnFieldOf(const ::jfs::jindo::MetaStatusResponseProto& status, std::string_view name);
// Returns the first answer with the newest set of masters, or null if nobody has answered.
const StatusAnswer* NewestOf(const std::vector<StatusAnswer>& answers);

// Returns one line for each master. A line has what the master says about itself, and what the
// leader adds. A master that did not answer is UNREACHABLE, even if others know more about it.
std::vector<MasterLine> ViewOf(const std::vector<StatusAnswer>& answers);

// Returns the value of a field, or nullptr if the master has not said it.
const std::string* FieldOf(const MasterLine& line, std::string_view name);

// Returns "LEADER emr-header-1:8103 _synced=1 …". Without `detail`, only `state` and the fields
// that begin with '_' follow the address.
std::string FormatMasterLine(const MasterLine& line, bool detail);
// The field with the client addresses of all masters. No line prints it.
inline constexpr std::string_view kClientAddressesField = "client_addresses";
// The field with the explanation. No line prints it.
inline constexpr std::string_view kExplainField = "explain";
// Returns what the leader says about a mirror that is not synced, or a recovery that is not
// finished: why, and when it will be.
std::string ExplainMirror(const std::vector<MasterLine>& lines);
std::string FormatMastersJson(const std::vector<MasterLine>& lines);

// Whether there is a mirror that could be given up. The leader says this, even if it does not
// serve.
enum class MirrorStanding {
  kKept,
  kNone,
  kUndecided,  // the cluster is being set up
  kRecovering,
  kNotKnown,
};
MirrorStanding MirrorStandingOf(const std::vector<MasterLine>& lines);

// The exit codes of 'nameraft master status'.
enum ClusterHealth : int {
  kAllFine = 0,        // a leader serves, and all masters follow it
  kMasterMissing = 1,  // a leader serves, but a master does not answer or does not take part
  kNoLeader = 2,       // no master serves
};
ClusterHealth HealthOf(const std::vector<MasterLine>& lines);
// Returns the serving leader with the highest term, or nullptr if there is none.
const MasterLine* LeaderOf(const std::vector<MasterLine>& lines);

enum class HashVerdict : int {
  kEqual = 0,          // all masters have applied the same entry and have equal hashes and counts
  kNotComparable = 1,  // they have applied different entries, or a master did not answer
  kDiverged = 2,       // two masters have applied the same entry and differ
};
HashVerdict Compare(const std::vector<HashAnswer>& answers);
std::string FormatHashAnswer(const HashAnswer& answer);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_CLUSTER_VIEW_H_
