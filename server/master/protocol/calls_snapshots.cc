#include <span>
#include <string_view>

#include "core/ns/api/path.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package
using ChangeKind = ns::SnapshotChange::Kind;

// HDFS shows this number, whatever its configured limit is.
constexpr uint32_t kShownSnapshotQuota = 65536;
// getSnapshotListing has no pages, and repeats the directory's path for each snapshot.
constexpr size_t kMaxRepeatedPathBytes = 8 << 20;

template <typename Request, bool kAllow>
void PlanAllowSnapshots(const ServiceFacts&, const Request& in, Plan* plan) {
  if (!ArePaths({in.snapshotroot()}, plan)) return;
  Mutate(plan, ns::AllowSnapshots{in.snapshotroot(), kAllow},
         EmptyAnswer<AllowSnapshotResponseProto>);
}

Answer CreateSnapshotAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  CreateSnapshotResponseProto out;
  out.set_snapshotpath(Get<ns::NewSnapshot>(reply).path);
  return Serialized(out);
}

void PlanCreateSnapshot(const ServiceFacts&, const CreateSnapshotRequestProto& in, Plan* plan) {
  if (!ArePaths({in.snapshotroot(), in.snapshotname()}, plan)) return;
  Mutate(plan, ns::CreateSnapshot{in.snapshotroot(), in.snapshotname()}, CreateSnapshotAnswer);
}

void PlanDeleteSnapshot(const ServiceFacts&, const DeleteSnapshotRequestProto& in, Plan* plan) {
  if (in.snapshotname().empty()) {
    return Refuse(plan, rpc::IoError("The snapshot name is null or empty."));
  }
  if (!ArePaths({in.snapshotroot(), in.snapshotname()}, plan)) return;
  Mutate(plan, ns::DeleteSnapshot{in.snapshotroot(), in.snapshotname()},
         EmptyAnswer<DeleteSnapshotResponseProto>);
}

void PlanRenameSnapshot(const ServiceFacts&, const RenameSnapshotRequestProto& in, Plan* plan) {
  if (in.snapshotnewname().empty()) {
    return Refuse(plan, rpc::IoError("The new snapshot name is null or empty."));
  }
  if (!ArePaths({in.snapshotroot(), in.snapshotoldname(), in.snapshotnewname()}, plan)) return;
  Mutate(plan, ns::RenameSnapshot{in.snapshotroot(), in.snapshotoldname(), in.snapshotnewname()},
         EmptyAnswer<RenameSnapshotResponseProto>);
}

void PlanScheduleSnapshots(const ServiceFacts&, const ScheduleSnapshotsRequestProto& in,
                           Plan* plan) {
  if (!ArePaths({in.snapshotroot()}, plan)) return;
  Mutate(plan,
         ns::ScheduleSnapshots{in.snapshotroot(),
                               {in.schedule().everyseconds(), in.schedule().keep()}},
         EmptyAnswer<ScheduleSnapshotsResponseProto>);
}

// ---- Listings ----

// As in HDFS, these statuses have no flags.
void FillPlainStatus(const ns::FileStatus& in, HdfsFileStatusProto* out) {
  FillStatus(in, out);
  out->set_flags(0);
}

void FillSnapshotRoot(const ns::SnapshotList::Root& in, SnapshottableDirectoryStatusProto* out) {
  FillPlainStatus(in.status, out->mutable_dirstatus());
  out->set_snapshot_quota(kShownSnapshotQuota);
  out->set_snapshot_number(static_cast<uint32_t>(in.counts.snapshots));
  out->set_parent_fullpath(in.path == "/" ? "" : ns::Path::Parse(in.path)->Parent());
  out->mutable_schedule()->set_everyseconds(in.schedule.every_seconds);
  out->mutable_schedule()->set_keep(in.schedule.keep);
  if (in.schedule.every_seconds != 0) out->set_lastscheduled(in.taken.value);
  out->set_keptbytes(in.counts.usage.bytes);
}

Answer SnapshotRootsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  GetSnapshottableDirListingResponseProto out;
  for (const ns::SnapshotList::Root& root : Get<ns::SnapshotList>(reply).roots)
    FillSnapshotRoot(root, out.mutable_snapshottabledirlist()->add_snapshottabledirlisting());
  return Serialized(out);
}

void PlanGetSnapshottableDirListing(const ServiceFacts&,
                                    const GetSnapshottableDirListingRequestProto&, Plan* plan) {
  Ask(plan, ns::ListSnapshots{}, SnapshotRootsAnswer);
}

Answer SnapshotListingAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& in = Get<ns::SnapshotList>(reply);
  if (in.snapshots.size() * in.roots.front().path.size() > kMaxRepeatedPathBytes)
    return Failed(rpc::IoError(
        "Too many snapshots for one response. List the directory's .snapshot instead"));
  GetSnapshotListingResponseProto out;
  SnapshotListingProto* const list = out.mutable_snapshotlist();
  FillSnapshotRoot(in.roots.front(), list->mutable_directory());
  list->set_mirrored(in.mirrored);
  for (const ns::SnapshotList::One& one : in.snapshots) {
    SnapshotStatusProto* const status = list->add_snapshotlisting();
    FillPlainStatus(one.status, status->mutable_dirstatus());
    status->set_snapshotid(static_cast<uint32_t>((one.id - 1) & INT32_MAX));
    status->set_parent_fullpath(in.roots.front().path);
    status->set_isdeleted(false);
    status->set_scheduled(one.scheduled);
    status->set_unstoredfiles(one.unstored);
    status->set_durable(one.durable);
    status->set_damaged(one.damaged);
  }
  return Serialized(out);
}

void PlanGetSnapshotListing(const ServiceFacts&, const GetSnapshotListingRequestProto& in,
                            Plan* plan) {
  if (in.snapshotroot().empty()) return Refuse(plan, rpc::InvalidPathError("it is empty"));
  if (!ArePaths({in.snapshotroot()}, plan)) return;
  Ask(plan, ns::ListSnapshots{in.snapshotroot()}, SnapshotListingAnswer);
}

// ---- Diffs ----

// The `subjects` of the plan are the path and the two names.
Answer DiffReportAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  const auto& diff = Get<ns::SnapshotDiff>(reply);
  GetSnapshotDiffReportResponseProto out;
  SnapshotDiffReportProto* const report = out.mutable_diffreport();
  report->set_snapshotroot(plan.subjects[0]);
  report->set_fromsnapshot(plan.subjects[1]);
  report->set_tosnapshot(plan.subjects[2]);
  const std::string_view labels = diff.reversed ? "M-+R" : "M+-R";
  for (const ns::SnapshotChange& change : diff.changes) {
    SnapshotDiffReportEntryProto* const entry = report->add_diffreportentries();
    entry->set_modificationlabel(std::string(1, labels[static_cast<size_t>(change.kind)]));
    entry->set_fullpath(change.path);
    if (change.kind != ChangeKind::kRenamed) continue;
    entry->set_targetpath(change.target);
    if (diff.reversed) entry->mutable_fullpath()->swap(*entry->mutable_targetpath());
  }
  return Serialized(out);
}

void PlanDiffReport(const ServiceFacts&, const GetSnapshotDiffReportRequestProto& in, Plan* plan) {
  if (!ArePaths({in.snapshotroot(), in.fromsnapshot(), in.tosnapshot()}, plan)) return;
  plan->subjects = {in.snapshotroot(), in.fromsnapshot(), in.tosnapshot()};
  Ask(plan,
      ns::DiffSnapshots{.path = in.snapshotroot(),
                        .from = in.fromsnapshot(),
                        .to = in.tosnapshot(),
                        .whole = true},
      DiffReportAnswer);
}

// The client joins the pages, and turns a reversed diff round. It shows created and deleted entries
// behind the modified entry of their directory, which must be a "reference".
Answer DiffPageAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& diff = Get<ns::SnapshotDiff>(reply);
  GetSnapshotDiffReportListingResponseProto out;
  SnapshotDiffReportListingProto* const page = out.mutable_diffreport();
  page->set_isfromearlier(!diff.reversed);
  page->mutable_cursor()->set_startpath(diff.cursor);
  page->mutable_cursor()->set_index(diff.cursor.empty() ? -1 : 0);
  for (const ns::SnapshotChange& change : diff.changes) {
    const bool modified = change.kind == ChangeKind::kModified,
               renamed = change.kind == ChangeKind::kRenamed;
    auto* const entry = modified                              ? page->add_modifiedentries()
                        : change.kind == ChangeKind::kCreated ? page->add_createdentries()
                                                              : page->add_deletedentries();
    entry->set_fullpath(change.path);
    entry->set_dirid(change.modified);
    entry->set_fileid(change.inode);
    entry->set_isreference(renamed || (modified && change.directory));
    if (renamed) entry->set_targetpath(change.target);
  }
  return Serialized(out);
}

void PlanDiffPage(const ServiceFacts&, const GetSnapshotDiffReportListingRequestProto& in,
                  Plan* plan) {
  if (!ArePaths({in.snapshotroot(), in.fromsnapshot(), in.tosnapshot()}, plan)) return;
  Ask(plan,
      ns::DiffSnapshots{in.snapshotroot(), in.fromsnapshot(), in.tosnapshot(),
                        in.cursor().startpath()},
      DiffPageAnswer);
}

constexpr MethodEntry kSnapshotCalls[] = {
    {"allowSnapshot", kServed, kWrite, "allowSnapshot",
     Planned<PlanAllowSnapshots<AllowSnapshotRequestProto, true>>},
    {"disallowSnapshot", kServed, kWrite, "disallowSnapshot",
     Planned<PlanAllowSnapshots<DisallowSnapshotRequestProto, false>>},
    {"createSnapshot", kServed, kWrite, "", Planned<PlanCreateSnapshot>},
    {"deleteSnapshot", kServed, kWrite, "", Planned<PlanDeleteSnapshot>},
    {"renameSnapshot", kServed, kWrite, "", Planned<PlanRenameSnapshot>},
    {"scheduleSnapshots", kServed, kWrite, "", Planned<PlanScheduleSnapshots>},
    {"getSnapshottableDirListing", kServed, kRead, "", Planned<PlanGetSnapshottableDirListing>},
    {"getSnapshotListing", kServed, kRead, "", Planned<PlanGetSnapshotListing>},
    {"getSnapshotDiffReport", kServed, kRead, "", Planned<PlanDiffReport>},
    {"getSnapshotDiffReportListing", kServed, kRead, "", Planned<PlanDiffPage>},
};

}  // namespace

std::span<const MethodEntry> SnapshotCalls() { return kSnapshotCalls; }

}  // namespace jfs::protocol
