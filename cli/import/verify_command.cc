#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

#include "cli/common/complain.h"
#include "cli/import/ack_log.h"
#include "cli/import/expected_tree.h"
#include "cli/import/import_command.h"
#include "core/base/concat.h"
#include "core/mirror/position.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kVerify = "verify";
constexpr size_t kCallsInFlight = 512;

}  // namespace

int Verify(const ServiceFlags& flags, const std::vector<std::string>& logs,
           const VerifyOptions& options) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kVerify, service.status(), kUsageError);
  uint64_t end = UINT64_MAX;
  if (!options.recovered.empty()) {
    const std::optional<uint64_t> position = mirror::ParsePosition(options.recovered);
    if (!position.has_value()) {
      return Fail(kVerify,
                  Concat("'", options.recovered,
                         "' is not a position like 1:96412; 'nameraft master status --detail' "
                         "shows positions"),
                  kUsageError);
    }
    end = *position;
  }
  ExpectedTree expected(end);
  std::map<AckRecord::Fate, uint64_t> fates;
  uint64_t up_to_end = 0, behind_end = 0, last = 0;
  for (const std::string& log : logs) {
    const absl::StatusOr<AckLogSummary> read = ReadAckLog(log, [&](const AckRecord& record) {
      ++fates[record.fate];
      if (record.fate == AckRecord::Fate::kAcknowledged) {
        ++(record.result.position() <= end ? up_to_end : behind_end);
        last = std::max(last, record.result.position());
      }
      expected.Add(record);
    });
    if (!read.ok()) return Fail(kVerify, read.status());
    if (read->truncated_last_line) {
      Complain(kVerify,
               Concat(log,
                      ": the last line is cut off, because the import was killed while it wrote. "
                      "The line is ignored"));
    }
  }
  std::cout << absl::StrFormat(
      "%u operations acknowledged, %u refused, %u without an answer in %u log(s)\n",
      fates[AckRecord::Fate::kAcknowledged], fates[AckRecord::Fate::kRefused],
      fates[AckRecord::Fate::kUnknown], logs.size());

  if (!options.recovered.empty()) {
    std::cout << absl::StrFormat(
        "recovered at %s: %u acknowledged up to there, %u after it, the last one at %s\n",
        options.recovered, up_to_end, behind_end, mirror::PositionText(last));
  }

  rpc::IpcClient client(ClientOptions(flags, service->masters));
  uint64_t checked = 0, missing = 0, wrong = 0, refused_present = 0, beyond_present = 0, shown = 0;
  Result<void> lookup;
  std::map<uint64_t, const ExpectedTree::Entries::value_type*> asked;
  uint64_t next_tag = 0;
  auto next = expected.entries().begin();
  const auto skip_unchecked = [&] {
    while (next != expected.entries().end() && !ExpectedTree::IsChecked(next->second)) ++next;
  };
  skip_unchecked();
  while (lookup.ok() && (next != expected.entries().end() || !asked.empty())) {
    for (; next != expected.entries().end() && asked.size() < kCallsInFlight;
         ++next, skip_unchecked()) {
      ::hadoop::hdfs::GetFileInfoRequestProto request;
      request.set_src(next->first);
      asked.emplace(next_tag, &*next);
      client.Submit(rpc::kClientProtocol, "getFileInfo", request, next_tag++);
    }
    std::vector<rpc::IpcClient::Result> results;
    client.Poll(kSecond, &results);
    for (const rpc::IpcClient::Result& result : results) {
      const auto it = asked.find(result.tag);
      const std::string& path = it->second->first;
      const ExpectedTree::Entry& entry = it->second->second;
      asked.erase(it);
      std::optional<client::FileStatus> found;
      ::hadoop::hdfs::GetFileInfoResponseProto response;
      lookup = client::CheckResponse(result);
      // If a parent is a file, HDFS answers with this error. Then the path does not exist.
      if (!lookup.ok() &&
          lookup.failure().exception_class.ends_with("ParentNotDirectoryException")) {
        lookup = {};
      } else if (!lookup.ok()) {
        lookup = Failure{.message = Concat(path, ": ", lookup.failure().message)};
        break;
      } else if (!response.ParseFromString(result.response)) {
        lookup = Failure{.message = Concat(path, ": the answer cannot be parsed")};
        break;
      } else if (response.has_fs()) {
        found = response.fs();
      }
      ++checked;
      const ExpectedTree::Verdict verdict = ExpectedTree::Check(entry, found);
      using Kind = ExpectedTree::Verdict::Kind;
      if (verdict.kind == Kind::kFine) continue;
      if (verdict.kind == Kind::kBeyondPresent) {
        const bool directory = found->filetype() == client::FileStatus::IS_DIR;
        if (directory && expected.MadeForOthers(path)) continue;
        ++beyond_present;
      }
      if (verdict.kind == Kind::kMissing) ++missing;
      if (verdict.kind == Kind::kWrong) ++wrong;
      if (verdict.kind == Kind::kRefusedPresent) ++refused_present;
      if (shown++ < options.show) Complain(kVerify, Concat(EscapePath(path), ": ", verdict.text));
    }
  }
  if (shown > options.show)
    Complain(kVerify, Concat("and ", shown - options.show, " more; --show N prints more"));
  if (!options.recovered.empty()) {
    std::cout << absl::StrFormat("created after %s but present: %u\n", options.recovered,
                                 beyond_present);
  }
  std::cout << absl::StrFormat("checked %u, missing %u, wrong %u, refused-but-present %u\n",
                               checked, missing, wrong, refused_present);
  if (!lookup.ok()) {
    return Fail(kVerify, Concat("not everything could be checked: ", lookup.failure().message));
  }
  return missing + wrong + refused_present + beyond_present == 0 ? 0 : 1;
}

}  // namespace jfs::cli
