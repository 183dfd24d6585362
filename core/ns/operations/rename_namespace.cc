#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/ns/api/namespace_name.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/keys.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {
namespace {

// Gives the namespace its new name, and remembers the old one. It may have had the new name before.
void SetName(Transaction* tx, NamespaceId id, const std::string& name) {
  NamespaceRecord& record = tx->state().namespaces.at(id);
  const std::string key = NamespaceKey(id);
  const uint64_t old_hash = RowHash(key, EncodeRecord(record));
  std::erase(record.former_names, name);
  record.former_names.push_back(std::exchange(record.name, name));
  tx->rows().Replace(key, old_hash, EncodeRecord(record));
  tx->MarkChanged();
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RenameNamespace& op) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "renameNamespace"});
  }
  const auto refuse = [&op](std::string why) {
    return Refuse(Code::kNamespaceNotRenamed, {op.from, op.to, std::move(why)});
  };
  if (!IsNamespaceName(op.to)) {
    return refuse(absl::StrCat("the new name must have ", kNamespaceNameRule));
  }
  const State& state = tx->state();
  const std::optional<NamespaceId> from = state.FindNamespace(op.from);
  if (!from) return refuse("there is no such namespace");
  const std::string& name = state.namespaces.at(*from).name;
  // The same command again, perhaps from an operator who saw no answer.
  if (name == op.to) return Answer(Truth{false});
  if (name != op.from) return refuse(absl::StrCat("it is called ", name, " now"));
  const std::optional<NamespaceId> other = state.FindNamespace(op.to);
  if (other && *other != *from) {
    const std::string& owner = state.namespaces.at(*other).name;
    return refuse(owner == op.to
                      ? "there is a namespace with the new name"
                      : absl::StrCat("the new name is the old one of namespace ", owner));
  }
  SetName(tx, *from, op.to);
  return Answer(Truth{true});
}

}  // namespace jfs::ns
