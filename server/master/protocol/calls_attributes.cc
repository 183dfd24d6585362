// Calls about attributes: permission, owner, times, replication, quotas, access control lists,
// extended attributes.

#include <iterator>
#include <optional>
#include <set>
#include <vector>

#include "core/ns/tree/xattr_rules.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

void PlanSetPermission(const ServiceFacts&, const SetPermissionRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan, ns::SetPermission{.path = in.src(), .mode = ModeOf(in.permission())},
         EmptyAnswer<SetPermissionResponseProto>);
}

void PlanSetOwner(const ServiceFacts&, const SetOwnerRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan) || !AreNames({in.username(), in.groupname()}, plan)) return;
  ns::SetOwner out{.path = in.src(), .user = std::nullopt, .group = std::nullopt};
  // Some clients send an empty name to say that there is none.
  if (!in.username().empty()) out.user = in.username();
  if (!in.groupname().empty()) out.group = in.groupname();
  Mutate(plan, std::move(out), EmptyAnswer<SetOwnerResponseProto>);
}

// Clients send -1 for a time that is not to change. HDFS accepts any negative number.
std::optional<WallMillis> TimeOf(uint64_t millis) {
  if (static_cast<int64_t>(millis) < 0) return std::nullopt;
  return WallMillis(millis);
}

void PlanSetTimes(const ServiceFacts&, const SetTimesRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan,
         ns::SetTimes{.path = in.src(), .mtime = TimeOf(in.mtime()), .atime = TimeOf(in.atime())},
         EmptyAnswer<SetTimesResponseProto>);
}

void PlanSetReplication(const ServiceFacts&, const SetReplicationRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan, ns::SetReplication{.path = in.src(), .replication = ReplicationOf(in.replication())},
         TruthAnswer<SetReplicationResponseProto>);
}

void PlanSetQuota(const ServiceFacts&, const SetQuotaRequestProto& in, Plan* plan) {
  if (!ArePaths({in.path()}, plan)) return;
  const auto names = static_cast<int64_t>(in.namespacequota());
  const auto space = static_cast<int64_t>(in.storagespacequota());
  if (in.has_storagetype() && names != ns::SetQuota::kUnchanged) {
    return Refuse(plan, rpc::UnsupportedError("A storage type cannot have a quota of names."));
  }
  const auto type = static_cast<uint8_t>(in.has_storagetype() ? in.storagetype() : 0);
  Mutate(plan,
         ns::SetQuota{.path = in.path(), .names = names, .space = space, .storage_type = type},
         EmptyAnswer<SetQuotaResponseProto>);
}

// ---- Access control lists ----

// Returns the entries of a request. Refuses the call and returns nothing if a name is invalid.
template <typename Request>
std::optional<std::vector<ns::AclEntry>> EntriesOf(const Request& in, Plan* plan) {
  std::vector<ns::AclEntry> out;
  out.reserve(static_cast<size_t>(in.aclspec_size()));
  for (const AclEntryProto& entry : in.aclspec()) {
    if (!AreNames({entry.name()}, plan)) return std::nullopt;
    out.push_back({.scope = static_cast<ns::AclScope>(entry.scope()),
                   .type = static_cast<ns::AclType>(entry.type()),
                   .name = entry.name(),
                   .permission = static_cast<uint8_t>(entry.permissions())});
  }
  return out;
}

// Plans modifyAclEntries, removeAclEntries and setAcl.
template <typename Operation, typename Request, typename Response>
void PlanAclEntries(const ServiceFacts&, const Request& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  std::optional<std::vector<ns::AclEntry>> entries = EntriesOf(in, plan);
  if (!entries.has_value()) return;
  Mutate(plan, Operation{.path = in.src(), .entries = *std::move(entries)}, EmptyAnswer<Response>);
}

// Plans removeDefaultAcl and removeAcl.
template <typename Operation, typename Request, typename Response>
void PlanWithoutEntries(const ServiceFacts&, const Request& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Mutate(plan, Operation{.path = in.src()}, EmptyAnswer<Response>);
}

Answer AclStatusAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& in = Get<ns::AclStatus>(reply);
  GetAclStatusResponseProto out;
  AclStatusProto* status = out.mutable_result();
  status->set_owner(in.owner);
  status->set_group(in.group);
  status->set_sticky((in.mode & 01000) != 0);
  if (!in.owner.empty()) status->mutable_permission()->set_perm(in.mode);
  for (const ns::AclEntry& entry : in.entries) FillAclEntry(entry, status->add_entries());
  return Serialized(out);
}

void PlanGetAclStatus(const ServiceFacts&, const GetAclStatusRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Ask(plan, ns::GetAclStatus{.path = in.src()}, AclStatusAnswer);
}

// ---- Extended attributes ----

ns::XAttrName NameOf(const XAttrProto& in) {
  return {.space = static_cast<ns::XAttrNamespace>(in.namespace_()), .name = in.name()};
}

void PlanSetXAttr(const ServiceFacts&, const SetXAttrRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan) || !AreNames({in.xattr().name()}, plan)) return;
  if (!in.has_xattr())
    return Refuse(plan, rpc::IllegalArgumentError("setXAttr names no attribute."));
  ns::XAttr xattr = {.name = NameOf(in.xattr()), .value = in.xattr().value()};
  // This one is refused with any value, also an empty one. But to the namespace, that is none.
  if (in.xattr().has_value() && xattr.value.empty() && xattr.name == ns::UnreadableBySuperuser())
    xattr.value = " ";
  Mutate(plan,
         ns::SetXAttr{.path = in.src(),
                      .xattr = std::move(xattr),
                      .flags = in.flag() & (ns::SetXAttr::kCreate | ns::SetXAttr::kReplace)},
         EmptyAnswer<SetXAttrResponseProto>);
}

void PlanRemoveXAttr(const ServiceFacts&, const RemoveXAttrRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan) || !AreNames({in.xattr().name()}, plan)) return;
  Mutate(plan, ns::RemoveXAttr{.path = in.src(), .name = NameOf(in.xattr())},
         EmptyAnswer<RemoveXAttrResponseProto>);
}

template <typename Response>
Answer XAttrsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  Response out;
  for (const ns::XAttr& in : Get<ns::XAttrs>(reply).xattrs) {
    XAttrProto* to = out.add_xattrs();
    to->set_namespace_(static_cast<XAttrProto::XAttrNamespaceProto>(in.name.space));
    to->set_name(in.name.name);
    to->set_value(in.value);
  }
  return Serialized(out);
}

void PlanGetXAttrs(const ServiceFacts&, const GetXAttrsRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  ns::GetXAttrs out{.path = in.src(), .names = {}};
  // Without repetitions, the answer is no larger than the attributes of one inode. Clients put it
  // into a map anyway.
  std::set<ns::XAttrName> seen;
  for (const XAttrProto& wanted : in.xattrs()) {
    if (!AreNames({wanted.name()}, plan)) return;
    if (seen.insert(NameOf(wanted)).second) out.names.push_back(NameOf(wanted));
  }
  Ask(plan, std::move(out), XAttrsAnswer<GetXAttrsResponseProto>);
}

void PlanListXAttrs(const ServiceFacts&, const ListXAttrsRequestProto& in, Plan* plan) {
  if (!ArePaths({in.src()}, plan)) return;
  Ask(plan, ns::ListXAttrs{.path = in.src()}, XAttrsAnswer<ListXAttrsResponseProto>);
}

constexpr MethodEntry kAttributeCalls[] = {
    {"setPermission", Support::kServed, Category::kWrite, "", Planned<PlanSetPermission>},
    {"setOwner", Support::kServed, Category::kWrite, "", Planned<PlanSetOwner>},
    {"setTimes", Support::kServed, Category::kWrite, "", Planned<PlanSetTimes>},
    {"setReplication", Support::kServed, Category::kWrite, "", Planned<PlanSetReplication>},
    {"setQuota", Support::kServed, Category::kWrite, "", Planned<PlanSetQuota>},
    {"modifyAclEntries", Support::kServed, Category::kWrite, "",
     Planned<PlanAclEntries<ns::ModifyAclEntries, ModifyAclEntriesRequestProto,
                            ModifyAclEntriesResponseProto>>},
    {"removeAclEntries", Support::kServed, Category::kWrite, "",
     Planned<PlanAclEntries<ns::RemoveAclEntries, RemoveAclEntriesRequestProto,
                            RemoveAclEntriesResponseProto>>},
    {"removeDefaultAcl", Support::kServed, Category::kWrite, "",
     Planned<PlanWithoutEntries<ns::RemoveDefaultAcl, RemoveDefaultAclRequestProto,
                                RemoveDefaultAclResponseProto>>},
    {"removeAcl", Support::kServed, Category::kWrite, "",
     Planned<PlanWithoutEntries<ns::RemoveAcl, RemoveAclRequestProto, RemoveAclResponseProto>>},
    {"setAcl", Support::kServed, Category::kWrite, "",
     Planned<PlanAclEntries<ns::SetAcl, SetAclRequestProto, SetAclResponseProto>>},
    {"getAclStatus", Support::kServed, Category::kRead, "", Planned<PlanGetAclStatus>},
    {"setXAttr", Support::kServed, Category::kWrite, "", Planned<PlanSetXAttr>},
    {"removeXAttr", Support::kServed, Category::kWrite, "", Planned<PlanRemoveXAttr>},
    {"getXAttrs", Support::kServed, Category::kRead, "", Planned<PlanGetXAttrs>},
    {"listXAttrs", Support::kServed, Category::kRead, "", Planned<PlanListXAttrs>},
};

}  // namespace

std::span<const MethodEntry> AttributeCalls() { return kAttributeCalls; }

}  // namespace jfs::protocol
