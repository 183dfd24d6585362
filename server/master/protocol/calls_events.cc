#include <cstdint>
#include <optional>
#include <span>

#include "core/base/concat.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package
using EventKind = ns::FileEvent::Kind;

// A transaction id is a position, shifted so that those of a new cluster count from 1.
constexpr uint64_t kTxidBase = ns::Position::Of(1, 0).packed;

int64_t TxidOf(uint64_t position) { return static_cast<int64_t>(position - kTxidBase); }

int64_t MillisOf(std::optional<WallMillis> time) {
  return time.has_value() ? static_cast<int64_t>(time->value) : -1;
}

CreateEventProto CreationOf(const ns::FileEvent& in) {
  CreateEventProto out;
  out.set_type(in.kind == EventKind::kCreateFile ? I_TYPE_FILE : I_TYPE_DIRECTORY);
  out.set_ctime(MillisOf(in.time));
  out.set_ownername(in.owner);
  out.set_groupname(in.group);
  out.mutable_perms()->set_perm(in.mode);
  out.set_replication(static_cast<int32_t>(in.replication));
  out.set_overwrite(in.flag);
  out.set_defaultblocksize(static_cast<int64_t>(in.bytes));
  if (in.kind == EventKind::kCreateFile) out.set_erasurecoded(false);
  return out;
}

MetadataUpdateEventProto UpdateOf(const ns::FileEvent& in) {
  MetadataUpdateEventProto out;
  if (in.kind == EventKind::kTimes) {
    out.set_type(META_TYPE_TIMES);
    out.set_mtime(MillisOf(in.mtime));
    out.set_atime(MillisOf(in.atime));
  } else if (in.kind == EventKind::kReplication) {
    out.set_type(META_TYPE_REPLICATION);
    out.set_replication(static_cast<int32_t>(in.replication));
  } else if (in.kind == EventKind::kOwner) {
    out.set_type(META_TYPE_OWNER);
    out.set_ownername(in.owner);
    out.set_groupname(in.group);
  } else if (in.kind == EventKind::kMode) {
    out.set_type(META_TYPE_PERMS);
    out.mutable_perms()->set_perm(in.mode);
  } else if (in.kind == EventKind::kAcl) {
    out.set_type(META_TYPE_ACLS);
    for (const ns::AclEntry& entry : in.acl) FillAclEntry(entry, out.add_acls());
  } else {
    out.set_type(META_TYPE_XATTRS);
    out.set_xattrsremoved(in.kind == EventKind::kRemoveXAttr);
    XAttrProto* const xattr = out.add_xattrs();
    xattr->set_namespace_(static_cast<XAttrProto::XAttrNamespaceProto>(in.xattr.name.space));
    xattr->set_name(in.xattr.name.name);
    if (!out.xattrsremoved()) xattr->set_value(in.xattr.value);
  }
  return out;
}

void FillEvent(const ns::FileEvent& in, EventProto* out) {
  const auto fill = [&](EventType type, auto event) {
    if constexpr (requires { event.path(); }) event.set_path(in.path);
    if constexpr (requires { event.timestamp(); }) event.set_timestamp(MillisOf(in.time));
    if constexpr (requires { event.filesize(); })
      event.set_filesize(static_cast<int64_t>(in.bytes));
    if constexpr (requires { event.newblock(); }) event.set_newblock(in.flag);
    if constexpr (requires { event.srcpath(); }) {
      event.set_srcpath(in.path);
      event.set_destpath(in.target);
    }
    out->set_type(type);
    out->set_contents(event.SerializeAsString());
  };
  switch (in.kind) {
    case EventKind::kCreateFile:
    case EventKind::kCreateDirectory:
      return fill(EVENT_CREATE, CreationOf(in));
    case EventKind::kClose:
      return fill(EVENT_CLOSE, CloseEventProto());
    case EventKind::kTruncate:
      return fill(EVENT_TRUNCATE, CloseEventProto());
    case EventKind::kAppend:
      return fill(EVENT_APPEND, AppendEventProto());
    case EventKind::kRename:
      return fill(EVENT_RENAME, RenameEventProto());
    case EventKind::kUnlink:
      return fill(EVENT_UNLINK, UnlinkEventProto());
    default:
      return fill(EVENT_METADATA, UpdateOf(in));
  }
}

// The client throws MissingEventsException if the first txid is not the one that it has asked for.
Answer EventsAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  const auto& page = Get<ns::EventPage>(reply);
  GetEditsFromTxidResponseProto out;
  EventsListProto* const list = out.mutable_eventslist();
  const bool nothing_new = page.last < page.first && page.first == plan.cookie;
  list->set_firsttxid(nothing_new ? -1 : TxidOf(page.first));
  list->set_lasttxid(nothing_new ? -1 : TxidOf(page.last));
  list->set_synctxid(TxidOf(page.newest));
  EventBatchProto* batch = nullptr;
  for (const ns::FileEvent& event : page.events) {
    if (batch == nullptr || batch->txid() != TxidOf(event.position)) batch = list->add_batch();
    batch->set_txid(TxidOf(event.position));
    FillEvent(event, batch->add_events());
  }
  return Serialized(out);
}

void PlanGetEditsFromTxid(const ServiceFacts&, const GetEditsFromTxidRequestProto& in, Plan* plan) {
  if (in.txid() < 1)
    return Refuse(
        plan, rpc::IoError(Concat("Gap in transactions. The first txid is 1, not ", in.txid())));
  plan->cookie = static_cast<uint64_t>(in.txid()) + kTxidBase;
  Ask(plan, ns::ListEvents{plan->cookie}, EventsAnswer);
}

Answer EditLogTxidAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  GetCurrentEditLogTxidResponseProto out;
  out.set_txid(TxidOf(Get<ns::EventPage>(reply).newest));
  return Serialized(out);
}

void PlanGetCurrentEditLogTxid(const ServiceFacts&, const GetCurrentEditLogTxidRequestProto&,
                               Plan* plan) {
  Ask(plan, ns::ListEvents{ns::ListEvents::kEnd}, EditLogTxidAnswer);
}

constexpr MethodEntry kEventCalls[] = {
    {"getCurrentEditLogTxid", kServed, kRead, "getCurrentEditLogTxid",
     Planned<PlanGetCurrentEditLogTxid>},
    {"getEditsFromTxid", kServed, kRead, "getEditsFromTxid", Planned<PlanGetEditsFromTxid>},
};

}  // namespace

std::span<const MethodEntry> EventCalls() { return kEventCalls; }

}  // namespace jfs::protocol
