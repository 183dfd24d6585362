// Calls about snapshots. No directory can be made snapshottable here. So these calls answer like
// HDFS does for a directory that is not snapshottable.

#include <iterator>

#include "core/base/concat.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

constexpr char kSnapshotException[] = "org.apache.hadoop.hdfs.protocol.SnapshotException";

rpc::IpcError NotSnapshottable(const std::string& path) {
  return {.exception_class = kSnapshotException,
          .message = Concat("Directory is not a snapshottable directory: ", path)};
}

// Returns HDFS's error for a snapshot root that is not a directory, or nothing if it is one.
std::optional<rpc::IpcError> NotADirectory(const std::string& path, const ns::Reply& reply) {
  if (std::holds_alternative<ns::Absent>(reply.value)) {
    return rpc::NotFoundError(Concat("Directory does not exist: ", path));
  }
  if (Get<ns::FileStatus>(reply).type == ns::FileType::kDirectory) return std::nullopt;
  return rpc::IpcError{.exception_class = "org.apache.hadoop.fs.PathIsNotDirectoryException",
                       .message = Concat("`", path, "': Is not a directory")};
}

// Does the same for calls that only the directory's owner may make.
std::optional<rpc::IpcError> NotTheOwners(const Plan& plan, const ns::Reply& reply) {
  if (std::holds_alternative<ns::Absent>(reply.value)) {
    return rpc::NotFoundError(Concat("Directory/File does not exist ", plan.subject));
  }
  if (!plan.superuser && Get<ns::FileStatus>(reply).owner != plan.user) {
    return rpc::AccessError(
        Concat("Permission denied. user=", plan.user, " is not the owner of inode=", plan.subject));
  }
  return NotADirectory(plan.subject, reply);
}

void AskAbout(const std::string& path, decltype(Plan::answer) answer, Plan* plan) {
  if (!ArePaths({path}, plan)) return;
  plan->subject = path;
  Ask(plan, ns::GetFileInfo{.path = path}, answer);
}

Answer AllowAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  if (auto error = NotADirectory(plan.subject, reply); error.has_value()) {
    return Failed(*std::move(error));
  }
  return Failed(rpc::UnsupportedError(
      Concat("Snapshots are not supported: ", plan.subject, " cannot be made snapshottable.")));
}

void PlanAllowSnapshot(const ServiceFacts&, const AllowSnapshotRequestProto& in, Plan* plan) {
  AskAbout(in.snapshotroot(), AllowAnswer, plan);
}

Answer DisallowAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  if (auto error = NotADirectory(plan.subject, reply); error.has_value()) {
    return Failed(*std::move(error));
  }
  return Serialized(DisallowSnapshotResponseProto());
}

void PlanDisallowSnapshot(const ServiceFacts&, const DisallowSnapshotRequestProto& in, Plan* plan) {
  AskAbout(in.snapshotroot(), DisallowAnswer, plan);
}

// Answers the calls that change a snapshot.
Answer OwnersAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  if (auto error = NotTheOwners(plan, reply); error.has_value()) return Failed(*std::move(error));
  return Failed(NotSnapshottable(plan.subject));
}

// createSnapshot checks the owner first, then the name, then the directory.
Answer BadNameAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  auto error = NotTheOwners(plan, reply);
  const bool owner_first =
      error.has_value() && !error->exception_class.ends_with("PathIsNotDirectoryException");
  if (owner_first) return Failed(*std::move(error));
  return Failed(rpc::InvalidPathError(Concat("Invalid snapshot name: ", plan.subjects.at(0))));
}

bool IsSnapshotName(const std::string& name) {
  return name != "." && name != ".." && name.find_first_of("/:") == std::string::npos;
}

void PlanCreateSnapshot(const ServiceFacts&, const CreateSnapshotRequestProto& in, Plan* plan) {
  if (!ArePaths({in.snapshotname()}, plan)) return;
  plan->subjects = {in.snapshotname()};
  AskAbout(in.snapshotroot(), IsSnapshotName(in.snapshotname()) ? OwnersAnswer : BadNameAnswer,
           plan);
  plan->needs_caller = true;
}

void PlanDeleteSnapshot(const ServiceFacts&, const DeleteSnapshotRequestProto& in, Plan* plan) {
  if (in.snapshotname().empty()) {
    return Refuse(plan, rpc::IoError("The snapshot name is null or empty."));
  }
  AskAbout(in.snapshotroot(), OwnersAnswer, plan);
  plan->needs_caller = true;
}

void PlanRenameSnapshot(const ServiceFacts&, const RenameSnapshotRequestProto& in, Plan* plan) {
  if (in.snapshotnewname().empty()) {
    return Refuse(plan, rpc::IoError("The new snapshot name is null or empty."));
  }
  AskAbout(in.snapshotroot(), OwnersAnswer, plan);
  plan->needs_caller = true;
}

void PlanGetSnapshottableDirListing(const ServiceFacts&,
                                    const GetSnapshottableDirListingRequestProto&, Plan* plan) {
  AnswerWith(plan, EmptyLocally<GetSnapshottableDirListingResponseProto>);
}

Answer SnapshotListingAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  if (auto error = NotADirectory(plan.subject, reply); error.has_value()) {
    return Failed(*std::move(error));
  }
  return Failed(NotSnapshottable(plan.subject));
}

void PlanGetSnapshotListing(const ServiceFacts&, const GetSnapshotListingRequestProto& in,
                            Plan* plan) {
  AskAbout(in.snapshotroot(), SnapshotListingAnswer, plan);
}

Answer DiffAnswer(const ServiceFacts&, const Plan& plan, const ns::Reply& reply) {
  const auto* status = std::get_if<ns::FileStatus>(&reply.value);
  if (status != nullptr && status->type == ns::FileType::kFile) {
    return Failed(rpc::AccessError(Concat(plan.subject, " (is not a directory)")));
  }
  return Failed({.exception_class = kSnapshotException,
                 .message = Concat("The path ", plan.subject,
                                   " is neither snapshottable nor under a snapshot root!")});
}

// Plans both calls: the report in one piece, and the report in pages.
template <typename Request>
void PlanDiff(const ServiceFacts&, const Request& in, Plan* plan) {
  AskAbout(in.snapshotroot(), DiffAnswer, plan);
}

constexpr MethodEntry kSnapshotCalls[] = {
    {"allowSnapshot", Support::kRefused, Category::kWrite, "allowSnapshot",
     Planned<PlanAllowSnapshot>},
    {"disallowSnapshot", Support::kFeatureOff, Category::kWrite, "disallowSnapshot",
     Planned<PlanDisallowSnapshot>},
    {"createSnapshot", Support::kFeatureOff, Category::kWrite, "", Planned<PlanCreateSnapshot>},
    {"deleteSnapshot", Support::kFeatureOff, Category::kWrite, "", Planned<PlanDeleteSnapshot>},
    {"renameSnapshot", Support::kFeatureOff, Category::kWrite, "", Planned<PlanRenameSnapshot>},
    {"getSnapshottableDirListing", Support::kFeatureOff, Category::kRead, "",
     Planned<PlanGetSnapshottableDirListing>},
    {"getSnapshotListing", Support::kFeatureOff, Category::kRead, "",
     Planned<PlanGetSnapshotListing>},
    {"getSnapshotDiffReport", Support::kFeatureOff, Category::kRead, "",
     Planned<PlanDiff<GetSnapshotDiffReportRequestProto>>},
    {"getSnapshotDiffReportListing", Support::kFeatureOff, Category::kRead, "",
     Planned<PlanDiff<GetSnapshotDiffReportListingRequestProto>>},
};

}  // namespace

std::span<const MethodEntry> SnapshotCalls() { return kSnapshotCalls; }

}  // namespace jfs::protocol
