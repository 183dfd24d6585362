#ifndef CLI_FS_HADOOP_SETTINGS_H_
#define CLI_FS_HADOOP_SETTINGS_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/status/status.h"

// The client settings of Hadoop that `jindo fs` honours (docs/reference/jindo-fs.md).
namespace jfs::cli {

inline constexpr char kDefaultFileSystem[] = "fs.defaultFS";
inline constexpr char kUseHostNames[] = "dfs.client.use.datanode.hostname";

bool IsHonoured(std::string_view key);

// Sets the honoured keys that core-site.xml and hdfs-site.xml in `directory` have, except
// fs.defaultFS. A missing file is no error; a malformed one, or a variable in such a value, is.
absl::Status ReadSiteFiles(const std::string& directory,
                           std::map<std::string, std::string>* settings);

}  // namespace jfs::cli

#endif  // CLI_FS_HADOOP_SETTINGS_H_
