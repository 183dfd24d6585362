#ifndef CORE_NS_API_USER_LIST_H_
#define CORE_NS_API_USER_LIST_H_

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"

namespace jfs::ns {

// Users and groups, as Hadoop's lists of proxy users and of services have them.
struct UserList {
  bool everybody = false;
  std::set<std::string> users = {}, groups = {};

  bool Contains(const std::string& user, const std::vector<std::string>& its_groups,
                PlantedBugs bugs = {}) const {
    if (bugs.Has(PlantedBug::kS03ProxyIgnoresGroups) && !groups.empty()) return true;
    return everybody || users.contains(user) ||
           std::ranges::any_of(its_groups, [&](const auto& one) { return groups.contains(one); });
  }
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_USER_LIST_H_
