#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/units.h"
#include "server/data/config/config.h"

// The settings of the cache for buckets.
namespace jfs::data_server {
namespace {

constexpr char kDirs[] = "storage.data-dirs";
constexpr char kCapacities[] = "storage.data-dirs.capacities";
constexpr char kHigh[] = "storage.watermark.high.ratio";
constexpr char kLow[] = "storage.watermark.low.ratio";
// The default cache shares its disk with replicas, and often with the operating system.
constexpr double kDefaultShare = 0.25;

absl::Status ReadRatio(const daemon::ConfigReader& reader, std::string_view key, double* ratio) {
  const std::string text = reader.Text(key);
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, *ratio);
  if (error == std::errc() && rest == end && *ratio > 0 && *ratio <= 1) return absl::OkStatus();
  return reader.Error(key, Concat("'", text, "' is not a part between 0 and 1, such as 0.4"));
}

}  // namespace

absl::Status ReadCacheDirs(const daemon::ConfigReader& reader, Config* out) {
  CacheDirectory usual;
  JFS_RETURN_IF_ERROR(ReadRatio(reader, kHigh, &usual.high_ratio));
  JFS_RETURN_IF_ERROR(ReadRatio(reader, kLow, &usual.low_ratio));
  if (usual.low_ratio > usual.high_ratio) {
    return reader.Error(kLow, Concat("is above ", kHigh, ": make it smaller"));
  }
  const std::string dirs = reader.Text(kDirs), capacities = reader.Text(kCapacities);
  if (dirs.empty()) {
    if (!capacities.empty()) return reader.Error(kCapacities, Concat("needs ", kDirs));
    usual.path = out->staging_dirs[0];
    usual.high_ratio *= kDefaultShare;
    usual.low_ratio *= kDefaultShare;
    out->cache_dirs = {std::move(usual)};
    return absl::OkStatus();
  }
  for (std::string& path : daemon::Split(dirs, ',')) {
    if (path.empty()) {
      return reader.Error(kDirs, Concat("'", dirs, "' has an empty entry: remove a comma"));
    }
    out->cache_dirs.push_back(usual);
    out->cache_dirs.back().path = std::move(path);
  }
  if (capacities.empty()) return absl::OkStatus();
  const std::vector<std::string> sizes = daemon::Split(capacities, ',');
  if (sizes.size() != out->cache_dirs.size()) {
    return reader.Error(kCapacities, Concat("has ", sizes.size(), " entries, and ", kDirs, " has ",
                                            out->cache_dirs.size(), ": give one for each"));
  }
  for (size_t i = 0; i < sizes.size(); ++i) {
    const std::optional<uint64_t> bytes = daemon::ParseQuantity(sizes[i], daemon::kBytesUnit);
    if (bytes.value_or(0) == 0 || *bytes >> 60 != 0)
      return reader.Error(kCapacities, Concat("'", sizes[i], "' is no size such as 80g"));
    out->cache_dirs[i].capacity_bytes = *bytes;
  }
  return absl::OkStatus();
}

}  // namespace jfs::data_server
