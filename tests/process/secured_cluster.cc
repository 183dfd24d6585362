#include "tests/process/secured_cluster.h"

#include <filesystem>
#include <utility>

#include "core/base/concat.h"
#include "httplib.h"
#include "tests/process/jindo_process.h"

namespace jfs {

SecuredCluster::SecuredCluster(const std::string& directory)
    : directory_(directory), flags_({directory + "/1", directory + "/2", directory + "/3"}) {}

std::string SecuredCluster::HostOf(size_t master) { return Concat("127.0.0.", 11 + master); }

std::unique_ptr<MasterProcess> SecuredCluster::Launch(const GroupFlags& flags, size_t master,
                                                      const std::string& host,
                                                      std::vector<std::string> all) {
  std::filesystem::create_directory(flags.meta_dirs[master]);
  std::string peers;
  for (size_t i = 0; i < masters_.size(); ++i) {
    peers += Concat(i == 0 ? "" : ",", HostOf(i), ":", flags.peer_ports[i]);
  }
  all.insert(all.end(), {Concat("--namespace.backend.raft.initial-conf=", peers),
                         Concat("--namespace.backend.raft.hostname=", HostOf(master)),
                         Concat("--namespace.rpc.port=", flags.rpc_ports[master]),
                         Concat("--namespace.peer.bind-host=", host),
                         "--namespace.peer.hosts=masters,127.0.0.20",
                         Concat("--namespace.superuser.hosts=", kAdministrator),
                         Concat("--namespace.data-server.hosts=", kDataServer)});
  for (const std::string& flag : flags.ToVector(master)) {
    // The others have the address of every master.
    if (flag.find("127.0.0.1:") == std::string::npos) all.push_back(flag);
  }
  return std::make_unique<MasterProcess>(all, Concat(directory_, "/", ++launches_, ".log"));
}

void SecuredCluster::Start(size_t master, const std::vector<std::string>& more) {
  if (masters_[master] != nullptr) {
    masters_[master]->Terminate();
    masters_[master]->WaitForEnd();
    masters_[master].reset();
  }
  masters_[master] = Launch(flags_, master, HostOf(master), more);
}

void SecuredCluster::StartAll(const std::vector<std::string>& more) {
  for (size_t i = 0; i < masters_.size(); ++i) Start(i, more);
}

void SecuredCluster::Wipe(size_t master) {
  masters_[master].reset();
  std::filesystem::remove_all(flags_.meta_dirs[master]);
}

std::unique_ptr<MasterProcess> SecuredCluster::StartDouble(size_t master, const std::string& host) {
  GroupFlags flags = flags_;
  flags.meta_dirs[master] = directory_ + "/double";
  flags.rpc_ports[master] = FreePort();
  flags.http_ports[master] = FreePort();
  return Launch(flags, master, host, {});
}

bool SecuredCluster::WaitUntilWhole() const {
  const std::string command = "jfs -metaStatus --masters " + MastersText(flags_.rpc_ports);
  return Eventually([&] {
    if (RunJindo(command).status == 0) return true;
    SleepMillis(200);
    return false;
  });
}

std::string SecuredCluster::FetchStatus(size_t master) const {
  const httplib::Result page =
      httplib::Client("127.0.0.1", flags_.http_ports[master]).Get("/status?format=json");
  return page && page->status == 200 ? page->body : "";
}

}  // namespace jfs
