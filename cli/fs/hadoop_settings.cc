#include "cli/fs/hadoop_settings.h"

#include <algorithm>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"
#include "pugixml.hpp"

namespace jfs::cli {

bool IsHonoured(std::string_view key) {
  constexpr std::string_view kKeys[] = {
      kDefaultFileSystem,          kUseHostNames,
      "fs.permissions.umask-mode", "fs.trash.interval",
      "dfs.replication",           "dfs.blocksize",
      "dfs.checksum.combine.mode", "hadoop.shell.safely.delete.limit.num.files"};
  return std::ranges::count(kKeys, key) > 0;
}

absl::Status ReadSiteFiles(const std::string& directory,
                           std::map<std::string, std::string>* settings) {
  for (const char* name : {"core-site.xml", "hdfs-site.xml"}) {
    const std::string path = Concat(directory, "/", name);
    pugi::xml_document document;
    const pugi::xml_parse_result parsed = document.load_file(path.c_str());
    if (parsed.status == pugi::status_file_not_found) continue;
    if (!parsed) return absl::InvalidArgumentError(Concat(path, ": ", parsed.description()));
    for (const pugi::xml_node property : document.child("configuration").children("property")) {
      const std::string key(absl::StripAsciiWhitespace(property.child_value("name")));
      const std::string value(absl::StripAsciiWhitespace(property.child_value("value")));
      if (!IsHonoured(key) || key == kDefaultFileSystem || value.empty()) continue;
      if (value.find("${") != std::string::npos) {
        return absl::InvalidArgumentError(Concat(path, ": ", key, " has a variable"));
      }
      (*settings)[key] = value;
    }
  }
  return absl::OkStatus();
}

}  // namespace jfs::cli
