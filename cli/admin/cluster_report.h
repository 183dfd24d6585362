#ifndef CLI_ADMIN_CLUSTER_REPORT_H_
#define CLI_ADMIN_CLUSTER_REPORT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/admin/cluster_view.h"
#include "cli/common/service.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/jindo/proto/jindo.pb.h"

// What `nameraft status` prints: whether clients can read and write, and which bytes are where.
namespace jfs::cli {

size_t CountLive(const ClusterReport& report);  // data servers

// Objects in the block store that no file needs.
struct DeadObjects {
  uint64_t objects = 0, bytes = 0;
  bool all = true;  // false: there are more
  ::jfs::jindo::CountDeadObjectsResponseProto::Reason oldest =
      ::jfs::jindo::CountDeadObjectsResponseProto::NOTHING_WAITS;
  uint64_t snapshots = 0, snapshot_bytes = 0;  // these bytes die with the snapshots
};

// Counts for up to two seconds. Returns nothing if the master does not answer.
std::optional<DeadObjects> CountDeadObjects(rpc::IpcClient* client);

struct ReportFacts {
  std::vector<MasterLine> masters;
  std::string leader_address;  // for clients; empty: no master leads
  // What the leader says. Absent: it did not answer, and `trouble` says why.
  std::optional<ClusterReport> cluster;
  std::optional<DeadObjects> dead_objects;
  std::string trouble;
  // Why none of the data servers that are ready could be reached from here. Empty: one was, or
  // there are none. The masters notice only after 20 s that one is gone.
  std::string unreachable;
};

// Returns why clients cannot read and write now, and what to do. Returns an empty text if they can.
std::string WhyNotReady(const ReportFacts& facts);
std::string FormatStatus(const ReportFacts& facts);
// For `jindo jfs -report`. Its first lines are those of JindoFS, because programs read them.
std::string FormatReport(const ReportFacts& facts);
std::string FormatReportJson(const ReportFacts& facts);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_CLUSTER_REPORT_H_
