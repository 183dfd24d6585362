#include "server/webhdfs/fsck_page.h"

#include <optional>
#include <string>
#include <utility>

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/hdfs/client/block_search.h"
#include "net/hdfs/client/fsck.h"
#include "net/hdfs/client/java_text.h"

namespace jfs::webhdfs {
namespace {

constexpr std::string_view kListCorrupt = "listcorruptfileblocks";
// `hdfs fsck` gives up after a minute of silence.
constexpr Duration kFsckProgressEvery = 10 * kSecond;

struct UnsupportedOption {
  std::string_view parameter, refusal;
};
constexpr UnsupportedOption kUnsupportedOptions[] = {
    {"move", "-move is not supported. Move the files that fsck names with 'hdfs dfs -mv'."},
    {"delete", "-delete is not supported. Delete the files that fsck names with 'hdfs dfs -rm'."},
    {"replicate", "-replicate is not supported: the block store replicates the objects."},
};
// These only add to the report, and there is nothing to add here.
constexpr std::string_view kIgnoredOptions[] = {"racks", "replicadetails", "upgradedomains",
                                                "storagepolicies", "maintenance"};

// Returns the lines that come before the report.
std::string DescribeFsck(const Request& request, bool lists_files) {
  const std::string ns = request.text("namespace");
  std::string out = client::WithoutUnprintable(
      Concat("FSCK started by ", request.user, " for path ", request.path, " in ",
             ns.empty() ? "the first namespace" : Concat("namespace ", ns)));
  out += '\n';
  // With this option, `hdfs fsck` takes every other line for a corrupt block.
  if (request.parameters.contains(kListCorrupt)) return out;
  for (const std::string_view option : kIgnoredOptions) {
    if (request.parameters.contains(option)) out += Concat("-", option, " has no effect here.\n");
  }
  if (!lists_files &&
      (request.parameters.contains("files") || request.parameters.contains("openforwrite"))) {
    out += "-files and -openforwrite need dfs.webhdfs.enabled=true. Or use 'nameraft fsck'.\n";
  }
  return out;
}

template <bool kListsFiles>
OperationResult ServeFsck(const Call& call) {
  const auto has = [&](std::string_view name) { return call.request.parameters.contains(name); };
  const auto print = [&](std::string_view line) { return call.exchange->Send(Concat(line, "\n")); };
  const bool list_corrupt = has(kListCorrupt);
  Micros due = net::EventLoop::Now() + kFsckProgressEvery;
  const auto progress = [&](const std::function<std::string()>& describe) {
    if (net::EventLoop::Now() < due) return true;
    due = net::EventLoop::Now() + kFsckProgressEvery;
    return print(list_corrupt ? "" : describe());
  };
  call.exchange->BeginAnswer({}, std::nullopt);
  call.exchange->Send(DescribeFsck(call.request, kListsFiles));
  if (has("blockid")) {
    if (kListsFiles) {
      client::SearchBlocks(call.fs, call.request.path, call.request.text("blockid"),
                           {.print = print, .progress = progress});
    } else {
      print("-blockId needs dfs.webhdfs.enabled=true: fsck FAILED");
    }
    call.exchange->EndAnswer();
    return std::optional<net::HttpResponse>();
  }
  const client::FsckResult result =
      client::RunFsck(call.fs, call.request.path,
                      {.files = kListsFiles && has("files"),
                       .blocks = has("blocks"),
                       .locations = has("locations"),
                       .open_files = kListsFiles && has("openforwrite"),
                       .list_corrupt = list_corrupt,
                       .snapshots = has("includesnapshots"),
                       .print = print,
                       .progress = progress});
  if (list_corrupt) {
    // `hdfs fsck` asks again until it sees one of these lines. Only a broken connection tells it
    // that the list is not complete.
    if (result == client::FsckResult::kFailed) return std::optional<net::HttpResponse>();
    print(result == client::FsckResult::kHealthy ? "The path has no CORRUPT files"
                                                 : "The path has no more CORRUPT files");
  }
  call.exchange->EndAnswer();
  return std::optional<net::HttpResponse>();
}

}  // namespace

Result<Request> ParseFsckRequest(std::string_view target) {
  Result<Request> request = ParseRequest(Concat(kPrefix, target));
  if (!request.ok()) return request;
  for (const auto& [parameter, refusal] : kUnsupportedOptions) {
    if (request->parameters.contains(parameter)) return Misuse(std::string(refusal));
  }
  request->path = request->text("path");
  while (request->path.ends_with('/')) request->path.pop_back();
  if (request->path.empty()) request->path = "/";
  if (const std::string user = request->text("ugi"); !user.empty()) request->user = user;
  if (!IsUserName(request->user)) return RefuseParameter("ugi", "it is no user's name.");
  return request;
}

const Operation& FsckOperation(bool lists_files) {
  static constexpr Operation kWithFiles = {"GET", "FSCK", ServeFsck<true>};
  static constexpr Operation kWithoutFiles = {"GET", "FSCK", ServeFsck<false>};
  return lists_files ? kWithFiles : kWithoutFiles;
}

net::HttpResponse RefuseFsck(const net::HttpRequest& request, const Failure& failure) {
  // `hdfs fsck` prints the body only with status 200. But in a list, that would name corrupt
  // blocks.
  const bool lists = request.target.find(kListCorrupt) != std::string::npos;
  return {.status = lists ? 403u : 200u,
          .body = Concat(failure.message, "\nNothing was checked: fsck FAILED\n")};
}

}  // namespace jfs::webhdfs
