#ifndef CLI_FS_TEXT_COUNT_FORMAT_H_
#define CLI_FS_TEXT_COUNT_FORMAT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// The columns of -count. Each ends with a blank, so that they can be joined.
namespace jfs::cli {

using StorageType = ::hadoop::hdfs::StorageTypeProto;

// Parses "ssd,disk", in any case. "" and "all" mean all types that can have a quota. Misuse if a
// type is unknown.
Result<std::vector<StorageType>> ParseStorageTypes(std::string_view text);

// The quotas of a directory, and how much of them is used. Negative: no quota.
struct Quotas {
  int64_t names = -1, names_used = 0;
  int64_t space = -1, space_used = 0;  // bytes, including all replicas
};
Quotas QuotasOf(const client::QuotaUsage& usage);
Quotas QuotasOf(const client::Summary& summary);

std::string QuotaHeader();
std::string FormatQuotas(const Quotas& quotas, bool human);
std::string TypeQuotaHeader(const std::vector<StorageType>& types);
std::string FormatTypeQuotas(const client::QuotaUsage& usage, const std::vector<StorageType>& types,
                             bool human);
std::string SummaryHeader();
std::string FormatSummary(const client::Summary& summary, bool human, bool without_snapshots);
std::string PolicyHeader();
std::string FormatPolicy(const client::Summary& summary);
std::string SnapshotHeader();
std::string FormatSnapshots(const client::Summary& summary, bool human);

// Returns "17%". Returns NaN% or Infinity%, as Java does, if the file system has no space at all.
std::string FormatPercent(uint64_t part, uint64_t whole);

}  // namespace jfs::cli

#endif  // CLI_FS_TEXT_COUNT_FORMAT_H_
