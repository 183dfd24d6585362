#include "sim/operator_tier/actors/actor.h"

#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/data_node/cache/cache_file.h"
#include "core/ns/api/error_text.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

ns::Reply Production::Call(const MasterGroup::Plan& call) const {
  absl::StatusOr<MasterGroup::Answer> answer = masters.Ask([&](auto&) { return call; });
  if (!answer.ok()) Violate("liveness", Concat("a call fails: ", MessageOf(answer.status())));
  return std::move(answer->reply);
}

ns::Value Production::Require(const MasterGroup::Plan& call) const {
  ns::Reply reply = Call(call);
  if (reply.code != ns::Code::kOk)
    Violate("files", "a call is refused: " + ns::TextOf(reply.code, reply.arguments).message);
  return std::move(reply.value);
}

std::set<std::string> Production::List(const std::string& directory) const {
  std::set<std::string> names;
  for (ns::GetListing query{directory, ""};; query.start_after = *names.rbegin()) {
    const ns::Reply reply = Call(query);
    const auto* const page = std::get_if<ns::Listing>(&reply.value);
    if (page == nullptr) return names;
    for (const ns::FileStatus& entry : page->entries) names.insert(entry.name);
    if (page->remaining == 0) return names;
  }
}

void Production::Put(FileClient* client, const std::string& path, const std::string& bytes) const {
  const auto attempt = [&] {
    return client->Delete(path).ok() && client->SyncNew(path, bytes).ok() &&
           client->Close(path).ok();
  };
  if (!faults.Retry(attempt)) Violate("files", "cannot write " + path);
}

std::shared_ptr<blocks::BlockManager> Production::Manager() const {
  return masters.ManagerOf(masters.AwaitLeader().id());
}

std::set<std::string> FindCaching(const Site& site, const std::string& bytes) {
  std::set<std::string> ids;
  for (const auto& [former_id, server] : site.servers) {
    for (const auto& [name, file] : server->cache_disk().Files()) {
      if (name.starts_with(blocks::CacheFile::kFolder) && file.find(bytes) != std::string::npos)
        ids.insert(server->id());
    }
  }
  return ids;
}

void Production::MakeSnapshottable(const std::string& directory) const {
  Require(ns::Mkdirs{directory});
  Require(ns::AllowSnapshots{directory});
}

ns::SnapshotList::One Production::DescribeSnapshot(const std::string& directory) const {
  return std::get<ns::SnapshotList>(Require(ns::ListSnapshots{directory})).snapshots.at(0);
}

void Production::DeleteSnapshots(const std::string& directory) const {
  for (const std::string& name : List(directory + "/.snapshot"))
    Call(ns::DeleteSnapshot{directory, name});
}

}  // namespace jfs::sim
