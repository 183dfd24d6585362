#ifndef CORE_NS_API_SERVER_LIST_H_
#define CORE_NS_API_SERVER_LIST_H_

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

// Lists of data servers, as Append has them: names separated by ','.
namespace jfs::ns {

inline std::vector<std::string> ServersIn(const std::string& list) {
  return absl::StrSplit(list, ',', absl::SkipEmpty());
}

inline std::string ServerList(const std::vector<std::string>& servers) {
  return absl::StrJoin(servers, ",");
}

// Returns the list without the servers after the first `count`.
inline std::string FirstServers(const std::string& list, size_t count) {
  std::vector<std::string> servers = ServersIn(list);
  if (servers.size() > count) servers.resize(count);
  return ServerList(servers);
}

}  // namespace jfs::ns

#endif  // CORE_NS_API_SERVER_LIST_H_
