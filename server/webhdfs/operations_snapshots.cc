// Operations on snapshots.

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"

#include "core/base/concat.h"
#include "nlohmann/json.hpp"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/operations.h"

namespace jfs::webhdfs {
namespace {

constexpr char kSnapshot[] = "snapshotname", kOldSnapshot[] = "oldsnapshotname";

template <bool kAllow>
OperationResult AllowSnapshots(const Call& call) {
  return Conclude(call.fs->AllowSnapshots(call.request.path, kAllow));
}

OperationResult CreateSnapshot(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const std::string path,
                     call.fs->CreateSnapshot(call.request.path, call.request.text(kSnapshot)));
  return Succeed(AnswerJson("Path", path));
}

OperationResult DeleteSnapshot(const Call& call) {
  const std::string name = call.request.text(kSnapshot);
  if (name.empty()) return Miss(call, kSnapshot);
  return Conclude(call.fs->DeleteSnapshot(call.request.path, name));
}

OperationResult RenameSnapshot(const Call& call) {
  const std::string from = call.request.text(kOldSnapshot), to = call.request.text(kSnapshot);
  if (from.empty() || to.empty()) return Miss(call, from.empty() ? kOldSnapshot : kSnapshot);
  return Conclude(call.fs->RenameSnapshot(call.request.path, from, to));
}

OperationResult ListSnapshottable(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const auto listing, call.fs->ListSnapshottable());
  Json out;  // a NameNode answers null if there are none
  for (const auto& root : listing.snapshottabledirlisting()) {
    out.push_back({{"dirStatus", DescribeFile(root.dirstatus())},
                   {"parentFullPath", root.parent_fullpath()},
                   {"snapshotNumber", root.snapshot_number()},
                   {"snapshotQuota", root.snapshot_quota()}});
  }
  return Succeed(AnswerJson("SnapshottableDirectoryList", std::move(out)));
}

OperationResult ListSnapshots(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const auto listing, call.fs->ListSnapshots(call.request.path));
  Json out = Json::array();
  for (const auto& one : listing.snapshotlisting()) {
    const std::string& root = one.parent_fullpath();
    out.push_back(
        {{"deletionStatus", "ACTIVE"},
         {"dirStatus", DescribeFile(one.dirstatus())},
         {"fullPath", Concat(root == "/" ? "" : root, "/.snapshot/", one.dirstatus().path())},
         {"snapshotID", one.snapshotid()}});
  }
  return Succeed(AnswerJson("SnapshotList", std::move(out)));
}

const char* TypeOfChange(const std::string& label) {
  if (label == "+") return "CREATE";
  if (label == "-") return "DELETE";
  return label == "R" ? "RENAME" : "MODIFY";
}

OperationResult GetDiff(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const auto report,
                     call.fs->DiffSnapshots(call.request.path, call.request.text(kOldSnapshot),
                                            call.request.text(kSnapshot)));
  Json list = Json::array();
  for (const auto& entry : report.diffreportentries()) {
    list.push_back(
        {{"sourcePath", entry.fullpath()}, {"type", TypeOfChange(entry.modificationlabel())}});
    if (entry.has_targetpath()) list.back()["targetPath"] = entry.targetpath();
  }
  return Succeed(AnswerJson("SnapshotDiffReport", {{"diffList", std::move(list)},
                                                   {"fromSnapshot", report.fromsnapshot()},
                                                   {"snapshotRoot", report.snapshotroot()},
                                                   {"toSnapshot", report.tosnapshot()}}));
}

template <typename Entries>
Json DescribeChanges(const Entries& entries) {
  Json list = Json::array();
  for (const auto& entry : entries) {
    list.push_back({{"dirId", entry.dirid()},
                    {"fileId", entry.fileid()},
                    {"isReference", entry.isreference()},
                    {"sourcePath", entry.fullpath()}});
    if (entry.has_targetpath()) list.back()["targetPath"] = entry.targetpath();
  }
  return list;
}

OperationResult GetDiffPage(const Call& call) {
  const Request& request = call.request;
  int32_t index = -1;
  if (const std::string text = request.text("snapshotdiffindex");
      !text.empty() && !absl::SimpleAtoi(text, &index))
    return RefuseParameter("snapshotdiffindex", "it must be a number.");
  JFS_ASSIGN_OR_FAIL(
      const client::DiffPage page,
      call.fs->DiffSnapshots(request.path, request.text(kOldSnapshot), request.text(kSnapshot),
                             request.text("snapshotdiffstartpath"), index));
  return Succeed(AnswerJson("SnapshotDiffReportListing",
                            {{"createList", DescribeChanges(page.createdentries())},
                             {"deleteList", DescribeChanges(page.deletedentries())},
                             {"isFromEarlier", page.isfromearlier()},
                             {"lastIndex", page.cursor().index()},
                             {"lastPath", page.cursor().startpath()},
                             {"modifyList", DescribeChanges(page.modifiedentries())}}));
}

constexpr Operation kSnapshotOperations[] = {
    {"PUT", "ALLOWSNAPSHOT", AllowSnapshots<true>},
    {"PUT", "CREATESNAPSHOT", CreateSnapshot},
    {"DELETE", "DELETESNAPSHOT", DeleteSnapshot},
    {"PUT", "DISALLOWSNAPSHOT", AllowSnapshots<false>},
    {"GET", "GETSNAPSHOTDIFF", GetDiff},
    {"GET", "GETSNAPSHOTDIFFLISTING", GetDiffPage},
    {"GET", "GETSNAPSHOTLIST", ListSnapshots},
    {"GET", "GETSNAPSHOTTABLEDIRECTORYLIST", ListSnapshottable},
    {"PUT", "RENAMESNAPSHOT", RenameSnapshot},
};

}  // namespace

std::span<const Operation> ListSnapshotOperations() { return kSnapshotOperations; }

}  // namespace jfs::webhdfs
