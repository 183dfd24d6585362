#include "sim/model/text.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

#include "core/base/overload.h"

namespace jfs::sim::model {
namespace {

std::string Escape(const std::string& text, const char* also) {
  std::string out;
  for (const char c : text) {
    if (c >= ' ' && c <= '~' && c != '%' && std::string(also).find(c) == std::string::npos) {
      out += c;
    } else {
      absl::StrAppend(&out, absl::StrFormat("%%%02X", static_cast<unsigned char>(c)));
    }
  }
  return out;
}

std::string Octal(uint16_t mode) { return absl::StrFormat("%o", mode); }

// Return " key=value", or nothing if there is no value.
std::string If(const char* key, const std::optional<ns::Block>& block) {
  return block.has_value() ? absl::StrCat(" ", key, "=", TextOf(*block)) : "";
}
std::string If(const char* key, const std::optional<WallMillis>& time) {
  return time.has_value() ? absl::StrCat(" ", key, "=", time->value) : "";
}
std::string If(const char* key, const std::optional<std::string>& name) {
  return name.has_value() ? absl::StrCat(" ", key, "=", Word(*name)) : "";
}
std::string If(const char* key, const std::optional<uint64_t>& number) {
  return number.has_value() ? absl::StrCat(" ", key, "=", *number) : "";
}
std::string If(const char* key, uint64_t number) {
  return number != 0 ? absl::StrCat(" ", key, "=", number) : "";
}
std::string IfMode(const char* key, const std::optional<uint16_t>& mode) {
  return mode.has_value() ? absl::StrCat(" ", key, "=", Octal(*mode)) : "";
}
std::string IfQuota(const char* key, int64_t quota) {
  return quota == ns::SetQuota::kUnchanged ? "" : absl::StrCat(" ", key, "=", quota);
}
std::string Writer(const std::string& name) { return absl::StrCat(" writer=", Word(name)); }
std::string IfServer(const std::string& name) {
  return name.empty() ? "" : absl::StrCat(" server=", Word(name));
}
std::string Stored(const ns::Object& object) {
  return object.exists() ? absl::StrCat(" object=", TextOf(object)) : "";
}
std::string Entries(const std::vector<ns::AclEntry>& acl) {
  return acl.empty() ? "" : absl::StrCat(" entries=", TextOf(acl));
}

struct OperationText {
  std::string operator()(const ns::Mkdirs& c) const {
    return absl::StrCat("mkdirs ", Word(c.path), " mode=", Octal(c.mode),
                        c.create_parent ? "" : " parents=no", IfMode("unmasked", c.unmasked));
  }
  std::string operator()(const ns::Create& c) const {
    return absl::StrCat("create ", Word(c.path), " mode=", Octal(c.mode), " flags=", c.flags,
                        c.create_parent ? "" : " parents=no", " replication=", c.replication,
                        " block_size=", c.block_size, Writer(c.client_name),
                        IfMode("unmasked", c.unmasked), If("expired", c.expired_lease),
                        If("policy", static_cast<uint64_t>(c.policy)));
  }
  std::string operator()(const ns::Append& c) const {
    return absl::StrCat("append ", Word(c.path), c.new_block ? " newblock" : "",
                        Writer(c.client_name), If("expired", c.expired_lease), IfServer(c.server));
  }
  std::string operator()(const ns::AddBlock& c) const {
    return absl::StrCat("addblock ", Word(c.path), If("id", c.file_id), If("previous", c.previous),
                        " servers=", c.live_data_servers, Writer(c.client_name),
                        IfServer(c.server));
  }
  std::string operator()(const ns::Complete& c) const {
    return absl::StrCat("complete ", Word(c.path), If("id", c.file_id), If("last", c.last),
                        Writer(c.client_name));
  }
  std::string operator()(const ns::AbandonBlock& c) const {
    return absl::StrCat("abandon ", Word(c.path), " block=", TextOf(c.block), If("id", c.file_id),
                        Writer(c.client_name));
  }
  std::string operator()(const ns::Fsync& c) const {
    return absl::StrCat("fsync ", Word(c.path), If("id", c.file_id),
                        If("length", c.last_block_length), Writer(c.client_name));
  }
  std::string operator()(const ns::UpdateBlockForPipeline& c) const {
    return absl::StrCat("newstamp block=", TextOf(c.block), Writer(c.client_name));
  }
  std::string operator()(const ns::UpdatePipeline& c) const {
    return absl::StrCat("pipeline old=", TextOf(c.old_block), " new=", TextOf(c.new_block),
                        Writer(c.client_name), IfServer(c.server));
  }
  std::string operator()(const ns::RecoverLease& c) const {
    return absl::StrCat("recover ", Word(c.path), Writer(c.client_name));
  }
  std::string operator()(const ns::Truncate& c) const {
    return absl::StrCat("truncate ", Word(c.path), " length=", c.new_length, Writer(c.client_name),
                        If("expired", c.expired_lease));
  }
  std::string operator()(const ns::Concat& c) const {
    std::string text = absl::StrCat("concat ", Word(c.target));
    for (const std::string& source : c.sources) absl::StrAppend(&text, " ", Word(source));
    return text;
  }
  std::string operator()(const ns::SetReplication& c) const {
    return absl::StrCat("setrep ", Word(c.path), " replication=", c.replication);
  }
  std::string operator()(const ns::SetStoragePolicy& c) const {
    return absl::StrCat("setpolicy ", Word(c.path), If("policy", static_cast<uint64_t>(c.policy)));
  }
  std::string operator()(const ns::SetQuota& c) const {
    return absl::StrCat("quota ", Word(c.path), IfQuota("names", c.names),
                        IfQuota("space", c.space),
                        c.storage_type == 0 ? "" : absl::StrCat(" type=", c.storage_type));
  }
  std::string operator()(const ns::ModifyAclEntries& c) const {
    return absl::StrCat("acl-modify ", Word(c.path), Entries(c.entries));
  }
  std::string operator()(const ns::RemoveAclEntries& c) const {
    return absl::StrCat("acl-remove ", Word(c.path), Entries(c.entries));
  }
  std::string operator()(const ns::RemoveDefaultAcl& c) const {
    return absl::StrCat("acl-remove-default ", Word(c.path));
  }
  std::string operator()(const ns::RemoveAcl& c) const {
    return absl::StrCat("acl-clear ", Word(c.path));
  }
  std::string operator()(const ns::SetAcl& c) const {
    return absl::StrCat("acl-set ", Word(c.path), Entries(c.entries));
  }
  std::string operator()(const ns::SetXAttr& c) const {
    return absl::StrCat("xattr-set ", Word(c.path), " name=", TextOf(c.xattr.name),
                        " value=", Word(c.xattr.value), " flags=", c.flags);
  }
  std::string operator()(const ns::RemoveXAttr& c) const {
    return absl::StrCat("xattr-remove ", Word(c.path), " name=", TextOf(c.name));
  }
  std::string operator()(const ns::SetSafeMode& c) const {
    return c.on ? "safemode enter" : "safemode leave";
  }
  std::string operator()(const ns::SetMirror& c) const {
    return absl::StrCat("mirror ", c.on ? "on" : "off", " outbox_bytes=", c.outbox_bytes);
  }
  std::string operator()(const ns::MirrorProgress& c) const {
    return absl::StrCat("mirrored sequence=", c.sequence);
  }
  std::string operator()(const ns::DisableMirror&) const { return "mirror-disable"; }
  std::string operator()(const ns::BeginBackfill& c) const {
    return absl::StrCat("backfill outbox_bytes=", c.outbox_bytes, " replaces=", Word(c.replaces),
                        c.only_if_stale ? " only-if-stale" : "");
  }
  std::string operator()(const ns::FinishBackfill& c) const {
    return absl::StrCat("backfill-done begins=", c.begins);
  }
  std::string operator()(const ns::BeginRecovery& c) const {
    return absl::StrCat("recovery-begin lineage=", c.lineage, " last=", c.last,
                        " cluster=", Word(c.cluster), " directories=", c.directories,
                        " files=", c.files, " bytes=", c.bytes);
  }
  std::string operator()(const ns::LoadRows& c) const {
    return absl::StrCat("recovery-load rows=", c.rows.size(), " from=", Word(c.from),
                        " to=", Word(c.to));
  }
  std::string operator()(const ns::FinishRecovery& c) const {
    return absl::StrCat("recovery-finish ", c.ok ? "ok" : "failed",
                        c.reason.empty() ? "" : absl::StrCat(" reason=", Word(c.reason)));
  }
  std::string operator()(const ns::ClaimRecovered& c) const {
    return absl::StrCat("recovery-claim lineage=", c.lineage,
                        " mirror=", c.mirror_on ? "on" : "off", " outbox_bytes=", c.outbox_bytes);
  }
  std::string operator()(const ns::BeginLineage& c) const {
    return absl::StrCat("lineage-begin skip=", c.skip);
  }
  std::string operator()(const ns::Delete& c) const {
    return absl::StrCat("delete ", Word(c.path), c.recursive ? " recursive" : "");
  }
  std::string operator()(const ns::Rename& c) const {
    return absl::StrCat("rename ", Word(c.source), " ", Word(c.target));
  }
  std::string operator()(const ns::Rename2& c) const {
    return absl::StrCat("rename2 ", Word(c.source), " ", Word(c.target),
                        c.overwrite ? " overwrite" : "", c.to_trash ? " trash" : "");
  }
  std::string operator()(const ns::SetTimes& c) const {
    return absl::StrCat("times ", Word(c.path), If("mtime", c.mtime), If("atime", c.atime));
  }
  std::string operator()(const ns::SetPermission& c) const {
    return absl::StrCat("chmod ", Word(c.path), " ", Octal(c.mode));
  }
  std::string operator()(const ns::SetOwner& c) const {
    return absl::StrCat("chown ", Word(c.path), If("user", c.user), If("group", c.group));
  }
  std::string operator()(const ns::ImportFile& c) const {
    return absl::StrCat("import ", Word(c.path), " mode=", Octal(c.mode), " user=", Word(c.user),
                        " group=", Word(c.group), " mtime=", c.mtime.value,
                        " atime=", c.atime.value, " replication=", c.replication,
                        " block_size=", c.block_size, " length=", c.length);
  }
  std::string operator()(const ns::CreateNamespace& c) const {
    return absl::StrCat("namespace ", Word(c.name));
  }
  std::string operator()(const ns::RenameNamespace& c) const {
    return absl::StrCat("namespace-rename ", Word(c.from), " ", Word(c.to));
  }
  std::string operator()(const ns::Advance&) const { return "advance"; }
  std::string operator()(const ns::FinishDeletes& c) const {
    return absl::StrCat("finish-deletes rows=", c.max_rows);
  }
  std::string operator()(const ns::ReleaseLease& c) const {
    return absl::StrCat("release holder=", Word(c.holder), " lease=", c.lease,
                        c.max_files == 0 ? "" : absl::StrCat(" files=", c.max_files));
  }
  std::string operator()(const ns::FinalizeUpgrade&) const { return "finalize"; }
  std::string operator()(const ns::SetAccessTime& c) const {
    return absl::StrCat("accessed ", Word(c.path), " id=", c.file_id);
  }
  std::string operator()(const ns::IssueToken& c) const {
    return absl::StrCat("issue-token owner=", Word(c.owner), " renewer=", Word(c.renewer),
                        " real=", Word(c.real_user), " renew=", c.renew_millis,
                        " max=", c.max_millis);
  }
  std::string operator()(const ns::RenewToken& c) const {
    return absl::StrCat("renew-token id=", c.token.identifier.id, " renew=", c.renew_millis);
  }
  std::string operator()(const ns::CancelToken& c) const {
    return absl::StrCat("cancel-token id=", c.identifier.id);
  }
  std::string operator()(const ns::OpenVolume& c) const {
    return absl::StrCat("volume ", Word(c.uri), " id=", Word(c.id),
                        c.ns == 0 ? "" : absl::StrCat(" for=", c.ns));
  }
  std::string operator()(const ns::MoveVolume& c) const {
    return absl::StrCat("move-volume ", Word(c.uri), " number=", c.number);
  }
  std::string operator()(const ns::MarkBlock& c) const {
    return absl::StrCat("mark-block id=", c.file_id, " block=", c.block, " stamp=", c.stamp,
                        " fault=", static_cast<int>(c.fault));
  }
  std::string operator()(const ns::SetFencingToken&) const { return "mirror-title"; }
  std::string operator()(const ns::Supersede&) const { return "supersede"; }
  std::string operator()(const ns::Reinstate&) const { return "reinstate"; }
  std::string operator()(const ns::SetSettings&) const { return "settings"; }
  std::string operator()(const ns::AllowSnapshots& c) const {
    return absl::StrCat(c.allow ? "" : "dis", "allow-snapshots ", Word(c.path));
  }
  std::string operator()(const ns::CreateSnapshot& c) const {
    return absl::StrCat("create-snapshot ", Word(c.path), " name=", Word(c.name));
  }
  std::string operator()(const ns::DeleteSnapshot& c) const {
    return absl::StrCat("delete-snapshot ", Word(c.path), " name=", Word(c.name));
  }
  std::string operator()(const ns::RenameSnapshot& c) const {
    return absl::StrCat("rename-snapshot ", Word(c.path), " name=", Word(c.name),
                        " to=", Word(c.new_name));
  }
  std::string operator()(const ns::ScheduleSnapshots& c) const {
    return absl::StrCat("schedule ", Word(c.path), " every=", c.schedule.every_seconds,
                        " keep=", c.schedule.keep);
  }
  std::string operator()(const ns::RunSchedule& c) const {
    return absl::StrCat("run-schedule id=", c.root);
  }
  std::string operator()(const ns::CreateZone& c) const {
    return absl::StrCat("zone ", Word(c.path), " key=", Word(c.key.name),
                        " suite=", static_cast<int>(c.key.suite));
  }
  std::string operator()(const ns::ReencryptZone& c) const {
    return absl::StrCat("reencrypt ", Word(c.path), c.start ? "" : " cancel",
                        " key=", Word(c.key_name), " version=", Word(c.version));
  }
  std::string operator()(const ns::Migrate& c) const {
    return absl::StrCat("migrate step=", static_cast<int>(c.step));
  }
  std::string operator()(const ns::ReplaceEdeks& c) const {
    std::string text =
        absl::StrCat("replace-edeks zone=", c.zone, " began=", c.began, " from=", Word(c.from),
                     " to=", Word(c.to), If("failures", c.failures));
    for (const auto& file : c.files) {
      absl::StrAppend(&text, " ", file.file_id);
      for (const ns::Edek* edek : {&file.before, &file.after})
        absl::StrAppend(&text, " ", Word(edek->material), " ", Word(edek->iv), " ",
                        Word(edek->version));
    }
    return text;
  }
  std::string operator()(const ns::StoreCapture& c) const {
    return absl::StrCat("store-capture block=", c.block, " snapshot=", c.snapshot,
                        " stamp=", c.object.stamp);
  }
  std::string operator()(const ns::DiscardObject& c) const {
    return absl::StrCat("discard block=", c.block, " stamp=", c.object.stamp);
  }
  std::string operator()(const ns::HoldObjects& c) const {
    return absl::StrCat("hold id=", c.id, " since=", c.since, " millis=", c.millis);
  }
  std::string operator()(const ns::ReserveStamps& c) const {
    return absl::StrCat("stamps count=", c.count);
  }
  std::string operator()(const ns::StoreBlock& c) const {
    return absl::StrCat("stored id=", c.file_id, " block=", c.block, " stamp=", c.generation_stamp,
                        Stored(c.object), c.contents.empty() ? "" : " pending=1");
  }
  std::string operator()(const ns::PutPolicies& c) const {
    return absl::StrCat("put-policies generation=", c.generation, " chunk=", c.index,
                        c.last ? " last=1" : "");
  }
  std::string operator()(const ns::SettlePolicies& c) const {
    return c.accept ? "accept-policies" : "disable-policies";
  }
  std::string operator()(const ns::ConfirmUploads& c) const {
    return absl::StrCat("confirm-uploads count=", c.objects.size());
  }
  std::string operator()(const ns::BeginAppend& c) const {
    return absl::StrCat("begin-append id=", c.file_id, " block=", c.block, " stamp=", c.stamp);
  }
  std::string operator()(const ns::EndBlockRecovery& c) const {
    return absl::StrCat("block-recovered id=", c.file_id, " block=", c.block,
                        " stamp=", c.generation_stamp, Stored(c.object), IfServer(c.server),
                        c.forced ? " forced=1" : "");
  }
  std::string operator()(const ns::ForgetObjects& c) const {
    std::string text = "objects-deleted";
    for (const ns::DeadObjectId& id : c.objects) {
      absl::StrAppend(&text, " ", id.died, "_", id.block, ":", id.stamp);
    }
    return text;
  }
  std::string operator()(const ns::SetLimits& c) const {
    return absl::StrCat("limits retry_bytes=", c.retry_cache_bytes,
                        " retry_millis=", c.retry_cache_millis, " name=", c.max_name_bytes,
                        " path=", c.max_path_characters, " depth=", c.max_path_depth,
                        " items=", c.max_directory_items, " blocks=", c.max_blocks_per_file,
                        " block_size=", c.min_block_size, " least_replication=", c.min_replication,
                        " most_replication=", c.max_replication,
                        " access_precision=", c.access_time_precision_millis);
  }
};

struct QueryText {
  std::string operator()(const ns::GetFileInfo& q) const {
    return absl::StrCat("info ", Word(q.path));
  }
  std::string operator()(const ns::GetListing& q) const {
    return absl::StrCat("list ", Word(q.path), q.need_locations ? " locations" : "",
                        " after=", Word(q.start_after), " limit=", q.limit);
  }
  std::string operator()(const ns::GetContentSummary& q) const {
    return absl::StrCat("count ", Word(q.path));
  }
  std::string operator()(const ns::GetBlockLocations& q) const {
    return absl::StrCat("locate ", Word(q.path), " offset=", q.offset, " length=", q.length);
  }
  std::string operator()(const ns::GetLocatedFileInfo& q) const {
    return absl::StrCat("located ", Word(q.path));
  }
  std::string operator()(const ns::GetQuotaUsage& q) const {
    return absl::StrCat("usage ", Word(q.path));
  }
  std::string operator()(const ns::IsFileClosed& q) const {
    return absl::StrCat("closed ", Word(q.path));
  }
  std::string operator()(const ns::CheckAccess& q) const {
    return absl::StrCat("access ", Word(q.path), " rights=", TextOfAccess(q.access));
  }
  std::string operator()(const ns::GetAclStatus& q) const {
    return absl::StrCat("acl ", Word(q.path));
  }
  std::string operator()(const ns::GetXAttrs& q) const {
    const std::string names = absl::StrJoin(
        q.names, ",",
        [](std::string* out, const ns::XAttrName& name) { absl::StrAppend(out, TextOf(name)); });
    return absl::StrCat("xattrs ", Word(q.path), names.empty() ? "" : " names=", names);
  }
  std::string operator()(const ns::ListXAttrs& q) const {
    return absl::StrCat("xattr-names ", Word(q.path));
  }
  std::string operator()(const ns::ListOpenFiles& q) const {
    return absl::StrCat("open-files ", Word(q.below), " after=", q.start_after, " limit=", q.limit);
  }
  std::string operator()(const ns::GetSafeMode&) const { return "in-safemode"; }
  std::string operator()(const ns::ListDeadObjects& q) const {
    return absl::StrCat("dead-objects limit=", q.limit);
  }
  std::string operator()(const ns::ListBlockRecoveries& q) const {
    return absl::StrCat("block-recoveries after=", q.after, " limit=", q.limit);
  }
  std::string operator()(const ns::ListVolumes&) const { return "volumes"; }
  std::string operator()(const ns::FindBlock& q) const {
    return absl::StrCat("find-block id=", q.file_id, " block=", q.block);
  }
  std::string operator()(const ns::ListSnapshots& q) const {
    return absl::StrCat("snapshots ", Printable(q.path));
  }
  std::string operator()(const ns::DiffSnapshots& q) const {
    return absl::StrCat("diff ", Printable(q.path), " from=", Printable(q.from),
                        " to=", Printable(q.to));
  }
  std::string operator()(const ns::ListEvents& q) const {
    return absl::StrCat("events from=", q.from);
  }
  std::string operator()(const ns::GetZone& q) const {
    return absl::StrCat("zone-of ", Word(q.path));
  }
  std::string operator()(const ns::ListZones& q) const {
    return absl::StrCat("zones after=", q.after, " limit=", q.limit,
                        " which=", static_cast<int>(q.which));
  }
  std::string operator()(const ns::GetMigration&) const { return "migration"; }
  std::string operator()(const ns::ListOldEdeks& q) const {
    return absl::StrCat("old-edeks zone=", q.zone);
  }
  std::string operator()(const ns::ListCaptures& q) const {
    return absl::StrCat("captures limit=", q.limit);
  }
  std::string operator()(const ns::FindCapture& q) const {
    return absl::StrCat("capture block=", q.block, " snapshot=", q.snapshot);
  }
  std::string operator()(const ns::FindExtent& q) const {
    return absl::StrCat("extent block=", q.block, " stamp=", q.stamp);
  }
  std::string operator()(const ns::ListMigrated& q) const {
    return absl::StrCat("list-migrated after=", q.after);
  }
  std::string operator()(const ns::ReadPendingObject& q) const {
    return absl::StrCat("pending-object block=", q.id.block, " stamp=", q.id.stamp);
  }
  std::string operator()(const ns::ListNextFiles& q) const {
    return absl::StrCat("next-files id=", q.file_id, " limit=", q.limit);
  }
  std::string operator()(const ns::ListBlockFaults& q) const {
    return absl::StrCat("block-faults after=", q.after, " limit=", q.limit);
  }
  std::string operator()(const ns::FindToken& q) const {
    return absl::StrCat("find-token id=", q.identifier.id);
  }
  std::string operator()(const ns::ListUsedObjects& q) const {
    return absl::StrCat("used-objects limit=", q.limit);
  }
};

std::string Front(ns::NamespaceId ns, const ns::Caller& caller) {
  return absl::StrCat(ns == 1 ? "" : absl::StrCat("in=", ns, " "),
                      caller.superuser ? "" : absl::StrCat(Word(caller.user), " "));
}

struct ValueText {
  std::string operator()(std::monostate) const { return "done"; }
  std::string operator()(const ns::Truth& v) const { return v.value ? "true" : "false"; }
  std::string operator()(const ns::Absent&) const { return "absent"; }
  std::string operator()(const ns::FileStatus& v) const {
    std::string text = absl::StrFormat(
        "%s %o%s %s:%s mtime=%d atime=%d id=%d", v.type == ns::FileType::kFile ? "file" : "dir",
        v.mode, v.has_acl ? "+" : "", v.owner, v.group, v.mtime.value, v.atime.value, v.id);
    if (v.type == ns::FileType::kFile) {
      absl::StrAppend(&text, " length=", v.length, " replication=", v.replication,
                      " block_size=", v.block_size);
    } else {
      absl::StrAppend(&text, " children=", v.children);
    }
    if (v.in_zone) absl::StrAppend(&text, " encryption=", Printable(v.encryption));
    return text + If("policy", static_cast<uint64_t>(v.policy));
  }
  std::string operator()(const ns::Listing& v) const {
    std::string text;
    for (size_t i = 0; i < v.entries.size(); ++i) {
      absl::StrAppend(&text, Printable(v.entries[i].name), " ", (*this)(v.entries[i]), "\n");
      if (i < v.locations.size()) absl::StrAppend(&text, (*this)(v.locations[i]), "\n");
    }
    return absl::StrCat(text, v.remaining, " more");
  }
  std::string operator()(const ns::ContentSummary& v) const {
    return absl::StrCat(v.directories, " directories, ", v.files, " files, ", v.length, " bytes, ",
                        v.space_consumed, " with copies", Quotas(v));
  }
  std::string operator()(const ns::BlockLocations& v) const {
    std::string text = absl::StrCat(v.file_length, " bytes in blocks of ", v.block_size,
                                    v.under_construction ? ", open" : ", closed");
    uint64_t offset = v.first_offset;
    for (const auto& block : v.blocks) {
      absl::StrAppend(&text, "\n", TextOf(block), " at ", offset);
      offset += block.bytes;
    }
    if (v.last_block.has_value()) {
      absl::StrAppend(&text, "\nlast ", TextOf(*v.last_block),
                      v.last_block_complete ? ", complete" : "");
    }
    return text;
  }
  std::string operator()(const ns::Block& v) const { return TextOf(v); }
  std::string operator()(const ns::NewNamespace& v) const {
    return absl::StrCat("namespace ", v.id);
  }
  std::string operator()(const ns::AppendPoint& v) const {
    return absl::StrCat(v.last_block.has_value()
                            ? absl::StrCat("in ", TextOf(*v.last_block), " at ", v.offset)
                            : std::string("in a new block"),
                        " of ", (*this)(v.status));
  }
  std::string operator()(const ns::LocatedStatus& v) const {
    return absl::StrCat((*this)(v.status), v.locations.has_value() ? "\n" : "",
                        v.locations.has_value() ? (*this)(*v.locations) : "");
  }
  std::string operator()(const ns::QuotaUsage& v) const {
    return absl::StrCat(v.names, " names, ", v.space_consumed, " with copies", Quotas(v));
  }
  std::string operator()(const ns::AclStatus& v) const {
    return absl::StrCat(v.owner, ":", v.group, " ", Octal(v.mode), " acl=", TextOf(v.entries));
  }
  std::string operator()(const ns::XAttrs& v) const {
    return v.xattrs.empty()
               ? "no attributes"
               : absl::StrJoin(v.xattrs, "\n", [](std::string* out, const ns::XAttr& xattr) {
                   absl::StrAppend(out, TextOf(xattr.name), "=", Printable(xattr.value));
                 });
  }
  std::string operator()(const ns::OpenFileList& v) const {
    std::string text;
    for (const auto& file : v.files) {
      absl::StrAppend(&text, file.id, " ", Printable(file.path), " by ", Printable(file.holder),
                      " on ", file.holder_address, "\n");
    }
    return absl::StrCat(text, v.more ? "and more" : "no more");
  }

  std::string operator()(const ns::Volume& v) const {
    return absl::StrCat("volume ", v.number, " at ", Printable(v.uri));
  }
  std::string operator()(const ns::Token& v) const {
    return absl::StrCat("token ", v.identifier.id, " of ", Printable(v.identifier.owner));
  }
  std::string operator()(const ns::TokenExpiry& v) const {
    return absl::StrCat("until ", v.at.value);
  }
  std::string operator()(const ns::NewStamps& v) const {
    return absl::StrCat("stamps from ", v.first, ", ", v.count, " of them");
  }
  std::string operator()(const ns::DeadObjects& v) const {
    return absl::StrCat(v.objects.size(), " dead objects");
  }
  std::string operator()(const ns::BlockRecoveries& v) const {
    std::string text;
    for (const auto& one : v.blocks) {
      absl::StrAppend(&text, one.file_id, " ", TextOf(one.block), "\n");
    }
    return absl::StrCat(text, v.blocks.size(), " blocks");
  }
  std::string operator()(const ns::VolumeList& v) const {
    return absl::StrCat(v.volumes.size(), " volumes");
  }
  std::string operator()(const ns::BlockState& v) const {
    return absl::StrCat(v.file_id, " ", TextOf(v.block), v.open ? ", open" : "",
                        v.recovering ? ", recovering" : "");
  }
  std::string operator()(const ns::NewSnapshot& v) const {
    return absl::StrCat("snapshot ", Printable(v.path));
  }
  std::string operator()(const ns::Captures& v) const {
    return absl::StrCat(v.captures.size(), " captures");
  }
  std::string operator()(const ns::PendingObject& v) const {
    return absl::StrCat(v.contents.size(), " pending bytes");
  }
  std::string operator()(const ns::NextFiles& v) const {
    return absl::StrCat(v.blocks.size(), " next files");
  }
  std::string operator()(const ns::SnapshotList& v) const {
    return absl::StrCat(v.snapshots.size(), " snapshots");
  }
  std::string operator()(const ns::ZoneList& v) const {
    std::string text = "zones";
    for (const ns::Zone& zone : v.zones)
      absl::StrAppend(&text, " ", Printable(zone.path), ":", zone.key.name,
                      If("files", zone.reencryption.files));
    return text;
  }
  std::string operator()(const ns::EncodedMigration&) const { return "a migration"; }
  std::string operator()(const ns::OldEdeks& v) const {
    return absl::StrCat(v.files.size(), " old EDEKs");
  }
  std::string operator()(const ns::EventPage& v) const {
    return absl::StrCat(v.events.size(), " events");
  }
  std::string operator()(const ns::SnapshotDiff& v) const {
    std::string text = v.reversed ? "reversed diff" : "diff";
    for (const ns::SnapshotChange& line : v.changes) {
      absl::StrAppend(&text, " ", std::string(1, "M+-R"[static_cast<int>(line.kind)]),
                      Printable("./" + line.path),
                      line.target.empty() ? "" : ">" + Printable(line.target));
    }
    return text;
  }
  std::string operator()(const ns::BlockFaults& v) const {
    return absl::StrCat(v.blocks.size(), " faults", v.next == 0 ? "" : ", and more");
  }
  std::string operator()(const ns::UsedObjects& v) const {
    return absl::StrCat(v.objects.size(), " used objects", v.next.empty() ? "" : ", and more");
  }

  template <typename Sums>
  static std::string Quotas(const Sums& v) {
    std::string text = v.name_quota < 0 ? "" : absl::StrCat(", name quota ", v.name_quota);
    if (v.space_quota >= 0) absl::StrAppend(&text, ", space quota ", v.space_quota);
    for (const auto& [type, quota] : v.type_quotas) {
      absl::StrAppend(&text, ", quota of type ", type, " ", quota);
    }
    return text;
  }
};

}  // namespace

std::string Printable(const std::string& text) { return Escape(text, ""); }

std::string Word(const std::string& text) { return text.empty() ? "%-" : Escape(text, " =,"); }

std::string TextOf(const ns::Operation& operation) {
  return std::visit(OperationText{}, operation);
}
std::string TextOf(const ns::Query& query) { return std::visit(QueryText{}, query); }
std::string TextOf(const ns::Value& value) { return std::visit(ValueText{}, value); }

std::string TextOf(const ns::Command& command) {
  return absl::StrCat(
      Front(command.ns, command.caller),
      command.call.remembered() ? absl::StrCat("retry=", command.call.call, " ") : "",
      TextOf(command.operation));
}

std::string TextOf(const ns::ReadRequest& request) {
  return absl::StrCat(Front(request.ns, request.caller), TextOf(request.query));
}

std::string TextOf(const ns::AclEntry& entry) {
  static constexpr const char* kTypes[] = {"user", "group", "mask", "other"};
  return absl::StrCat(entry.scope == ns::AclScope::kDefault ? "default:" : "",
                      kTypes[static_cast<int>(entry.type)], ":", entry.name, ":",
                      TextOfAccess(entry.permission));
}

std::string TextOf(const std::vector<ns::AclEntry>& acl) {
  return absl::StrJoin(acl, ",", [](std::string* out, const ns::AclEntry& entry) {
    absl::StrAppend(out, TextOf(entry));
  });
}

std::string TextOf(const ns::XAttrName& name) {
  static constexpr const char* kSpaces[] = {"user", "trusted", "security", "system", "raw"};
  return absl::StrCat(kSpaces[static_cast<int>(name.space)], ".", Escape(name.name, " =,"));
}

std::string TextOfAccess(int access) {
  return absl::StrCat((access & 4) != 0 ? "r" : "-", (access & 2) != 0 ? "w" : "-",
                      (access & 1) != 0 ? "x" : "-");
}

std::string TextOf(const ns::Block& block) {
  const std::string text = absl::StrCat(block.id, "_", block.generation_stamp, ":", block.bytes);
  return block.object.exists() ? absl::StrCat(text, "@", TextOf(block.object)) : text;
}

std::string TextOf(const ns::Object& object) {
  std::string text = absl::StrCat(object.volume, "_", object.stamp, ":", object.bytes);
  if (object.start > 0) absl::StrAppend(&text, "/", object.start);
  for (const ns::Extent& extent : object.base) absl::StrAppend(&text, "+", extent.stamp);
  return object.lost ? text + "!" : text;
}

}  // namespace jfs::sim::model
