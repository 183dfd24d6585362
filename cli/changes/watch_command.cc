#include "cli/changes/watch_command.h"

#include <chrono>
#include <iostream>
#include <mutex>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"

#include "cli/common/complain.h"
#include "cli/common/interrupt_handler.h"
#include "cli/common/print_json.h"
#include "core/base/concat.h"
#include "net/hdfs/client/acl_spec.h"
#include "net/hdfs/client/attribute_value.h"
#include "net/hdfs/proto/inotify.pb.h"

namespace jfs::cli {
namespace {

namespace hdfs = ::hadoop::hdfs;

constexpr std::chrono::milliseconds kPollPause(100);
// Without such lines, the last position of a quiet path would drop out of the event log.
constexpr std::chrono::seconds kPositionEvery(10);

std::string OctalMode(const hdfs::FsPermissionProto& mode) {
  return absl::StrFormat("%o", mode.perm() & client::kModeBits);
}

JsonValue FieldsOf(const hdfs::CreateEventProto& in) {
  constexpr const char* kTypes[] = {"file", "directory", "symlink"};
  return {{"path", in.path()},       {"type", kTypes[in.type()]}, {"time", in.ctime()},
          {"owner", in.ownername()}, {"group", in.groupname()},   {"mode", OctalMode(in.perms())}};
}
JsonValue FieldsOf(const hdfs::CloseEventProto& in) {
  return {{"path", in.path()}, {"length", in.filesize()}, {"time", in.timestamp()}};
}
JsonValue FieldsOf(const hdfs::AppendEventProto& in) { return {{"path", in.path()}}; }
JsonValue FieldsOf(const hdfs::RenameEventProto& in) {
  return {{"path", in.srcpath()}, {"target", in.destpath()}, {"time", in.timestamp()}};
}
JsonValue FieldsOf(const hdfs::UnlinkEventProto& in) {
  return {{"path", in.path()}, {"time", in.timestamp()}};
}

// Has only the attributes that were set.
JsonValue FieldsOf(const hdfs::MetadataUpdateEventProto& in) {
  JsonValue out = {{"path", in.path()}};
  switch (in.type()) {
    case hdfs::META_TYPE_TIMES:
      if (in.mtime() != -1) out["mtime"] = in.mtime();
      if (in.atime() != -1) out["atime"] = in.atime();
      break;
    case hdfs::META_TYPE_REPLICATION:
      out["replication"] = in.replication();
      break;
    case hdfs::META_TYPE_OWNER:
      if (!in.ownername().empty()) out["owner"] = in.ownername();
      if (!in.groupname().empty()) out["group"] = in.groupname();
      break;
    case hdfs::META_TYPE_PERMS:
      out["mode"] = OctalMode(in.perms());
      break;
    case hdfs::META_TYPE_ACLS:
      out["acl"] = JsonValue::array();
      for (const auto& entry : in.acls()) out["acl"].push_back(client::FormatAclEntry(entry));
      break;
    case hdfs::META_TYPE_XATTRS:
      for (const auto& xattr : in.xattrs())
        out[in.xattrsremoved() ? "xattrs_removed" : "xattrs_set"].push_back(
            client::FormatAttributeName(xattr));
      break;
  }
  return out;
}

template <typename Contents>
Result<JsonValue> DescribeEventAs(const char* name, const hdfs::EventProto& event) {
  Contents contents;
  if (!contents.ParseFromString(event.contents())) return IoFailure("an event cannot be parsed");
  JsonValue out = {{"event", name}};
  out.update(FieldsOf(contents));
  return out;
}

Result<JsonValue> DescribeEvent(const hdfs::EventProto& event) {
  switch (event.type()) {
    case hdfs::EVENT_CREATE:
      return DescribeEventAs<hdfs::CreateEventProto>("create", event);
    case hdfs::EVENT_CLOSE:
      return DescribeEventAs<hdfs::CloseEventProto>("close", event);
    case hdfs::EVENT_APPEND:
      return DescribeEventAs<hdfs::AppendEventProto>("append", event);
    case hdfs::EVENT_RENAME:
      return DescribeEventAs<hdfs::RenameEventProto>("rename", event);
    case hdfs::EVENT_METADATA:
      return DescribeEventAs<hdfs::MetadataUpdateEventProto>("metadata", event);
    case hdfs::EVENT_UNLINK:
      return DescribeEventAs<hdfs::UnlinkEventProto>("unlink", event);
    case hdfs::EVENT_TRUNCATE:
      return DescribeEventAs<hdfs::CloseEventProto>("truncate", event);
  }
  return IoFailure("an event has an unknown type");
}

bool IsAtOrBelow(std::string_view path, std::string_view top) {
  return path == top || top == "/" || (path.starts_with(top) && path[top.size()] == '/');
}

bool Concerns(const JsonValue& event, const std::string& watched) {
  const bool whole_tree = event["event"] == "rename" || event["event"] == "unlink";
  const auto touches = [&](const std::string& path) {
    return IsAtOrBelow(path, watched) || (whole_tree && IsAtOrBelow(watched, path));
  };
  return touches(event["path"]) || (event.contains("target") && touches(event["target"]));
}

// Thread-safe.
class EventPrinter {
 public:
  EventPrinter(std::string path, int64_t position) : path_(std::move(path)), position_(position) {
    PrintPosition();
  }

  // Prints the next page. Returns the transaction up to which all is printed.
  Result<int64_t> Print(const hdfs::EventsListProto& page) {
    const std::lock_guard lock(mutex_);
    if (stopped_) return position_;
    if (page.lasttxid() != -1) {
      if (page.firsttxid() != position_ + 1)
        PrintLine({{"event", "gap"}, {"after", Concat(position_)}}, page.firsttxid() - 1);
      for (const hdfs::EventBatchProto& batch : page.batch())
        JFS_RETURN_IF_FAILED(PrintBatch(batch));
      position_ = page.lasttxid();
    }
    if (printed_ != position_ && std::chrono::steady_clock::now() - printed_at_ >= kPositionEvery)
      PrintPosition();
    if (!std::cout.flush()) return IoFailure("cannot write to standard output");
    return position_;
  }

  // Prints the last line.
  void Stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    PrintPosition();
    std::cout.flush();
  }

 private:
  Result<void> PrintBatch(const hdfs::EventBatchProto& batch) {
    std::vector<JsonValue> lines;
    for (const hdfs::EventProto& event : batch.events()) {
      JFS_ASSIGN_OR_FAIL(JsonValue line, DescribeEvent(event));
      if (Concerns(line, path_)) lines.push_back(std::move(line));
    }
    // A reader that resumes in the middle of a batch must get the batch again.
    for (size_t i = 0; i < lines.size(); ++i)
      PrintLine(std::move(lines[i]), batch.txid() - (i + 1 < lines.size() ? 1 : 0));
    return {};
  }

  void PrintPosition() { PrintLine({{"event", "position"}}, position_); }

  void PrintLine(JsonValue line, int64_t position) {
    // As a string, because many JSON parsers round numbers above 2^53.
    line["position"] = Concat(position);
    std::cout << line.dump(-1, ' ', /*ensure_ascii=*/true, JsonValue::error_handler_t::replace)
              << '\n';
    printed_ = position;
    printed_at_ = std::chrono::steady_clock::now();
  }

  const std::string path_;
  std::mutex mutex_;
  int64_t position_, printed_ = 0;
  std::chrono::steady_clock::time_point printed_at_;
  bool stopped_ = false;
};

}  // namespace

Result<void> Watch(client::FileSystem* fs, const std::string& path, std::optional<int64_t> from) {
  // Also with `from`: a wrong address must fail, while a later outage is waited out.
  JFS_ASSIGN_OR_FAIL(const int64_t now, fs->GetCurrentTxid());
  int64_t position = from.value_or(now);
  InterruptHandler::Defer();
  EventPrinter printer(path, position);
  const InterruptHandler handler([&printer] { printer.Stop(); });
  while (true) {
    const Result<hdfs::EventsListProto> page = fs->ListEvents(position + 1);
    if (page.ok()) {
      JFS_ASSIGN_OR_FAIL(position, printer.Print(*page));
      if (page->lasttxid() == -1 || position >= page->synctxid())
        std::this_thread::sleep_for(kPollPause);
    } else if (page.failure().exception_class.empty()) {
      Complain("watch", Concat(page.failure().message, "; still trying"));
      std::this_thread::sleep_for(std::chrono::seconds(1));
    } else {
      return page.failure();
    }
  }
}

}  // namespace jfs::cli
