#include "core/history/find_namespace.h"

#include <memory>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::history {

absl::StatusOr<FoundNamespace> FindNamespace(const kv::View& rows, std::string_view name) {
  const std::string prefix = ns::PrefixOf(ns::Prefix::kNamespace);
  std::vector<std::string> names;
  FoundNamespace found;
  const std::unique_ptr<kv::Iterator> it = rows.Scan(prefix, ns::EndOf(prefix));
  for (; it->Valid(); it->Next()) {
    ns::NamespaceRecord record;
    if (!ns::ParseNamespaceKey(it->key(), &found.id) || !ns::DecodeRecord(it->value(), &record)) {
      return ns::CorruptRow(it->key());
    }
    found.root = record.root;
    if (record.name == name || absl::c_linear_search(record.former_names, name)) return found;
    names.push_back(record.name);
  }
  JFS_RETURN_IF_ERROR(it->status());
  if (name.empty() && names.size() == 1) return found;
  return absl::NotFoundError(Concat("name one of these namespaces: ", absl::StrJoin(names, ", ")));
}

}  // namespace jfs::history
