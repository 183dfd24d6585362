#ifndef SERVER_DATA_TESTING_FAKE_MASTERS_H_
#define SERVER_DATA_TESTING_FAKE_MASTERS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/block_manager/block_manager.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/socket.h"

namespace jfs::data_server {

// A master for data servers, in the process of a test: a real BlockManager, and a table of blocks
// in place of the namespace. It believes everything. Any thread may call any function.
class FakeMasters : public rpc::CallHandler {
 public:
  // There are also the namespaces "a", "b" and "c", with the ids 11, 12 and 13.
  static constexpr ns::NamespaceId kNamespace = 3;
  static constexpr char kNamespaceName[] = "test";
  static constexpr char kFormerName[] = "old-test";
  static constexpr uint32_t kFirstVolume = 7;

  FakeMasters();
  ~FakeMasters() override;
  net::HostPort address() const { return {.host = "127.0.0.1", .port = port_}; }

  // ---- How it answers the calls of a method from now on ----

  // With this error. Calls that were held get it, too.
  void Refuse(std::string_view method, std::string message,
              std::string java_class = "java.io.IOException");
  // With an error, after having done what was asked.
  void LoseAnswers(std::string_view method);
  // Not at all, until the next Allow.
  void Hold(std::string_view method);
  // As usual. Calls that were held get their answers now.
  void Allow(std::string_view method);

  // ---- What data servers have said ----

  // The number of calls of a method so far, with or without an answer.
  size_t calls(std::string_view method);
  // The last heartbeat of a server that has not left.
  std::optional<blocks::DataServerInfo> heartbeat(std::string_view server);
  // What was stored last for a block. An empty block has no object in it.
  std::optional<ns::StoreBlock> stored(ns::BlockId block);
  std::optional<ns::EndBlockRecovery> recovered(ns::BlockId block);

  // ---- What they are told ----

  uint64_t cluster();
  std::vector<ns::VolumeInfo> volumes();
  void SetVolumes(std::vector<ns::VolumeInfo> volumes);
  // Begins the next lineage, with a mirror that retains the moments from `floor` on. The sequence
  // is always 100.
  void Recover(uint64_t floor);
  // From now on, an earlier moment may need the replica of a deleted file.
  void StartMirror();
  // Returns a generation stamp. A test may use the next 100, too.
  uint64_t NewStamp();
  // What the list of volumes says of the history. A lower one than before is a rollback.
  void SetLastStamp(uint64_t stamp);
  // Does what a client asks for once it has recovered its pipeline.
  void UpdatePipeline(ns::BlockId block, uint64_t generation_stamp, const std::string& writers);
  // Adds or replaces a block. storeBlock and endBlockRecovery change it, too.
  void SetBlock(const ns::BlockState& state);
  ns::BlockState block(ns::BlockId id);
  // Asks for the deletion of an object, until it is forgotten.
  void AddGarbage(ns::BlockId block, const ns::Object& object);
  size_t garbage();

  void OnCall(const rpc::IncomingCall& call) override;

 private:
  struct Refusal {
    std::string java_class, message;
    bool done = false;  // what was asked
  };
  using Held = std::vector<std::pair<rpc::IpcHandle, std::string>>;

  // These are called with the mutex.
  void Release(const std::string& method);
  void Answer(rpc::IpcHandle handle, const std::string& method, const std::string& request);
  absl::StatusOr<std::string> TakeHeartbeat(const std::string& request);
  absl::StatusOr<std::string> Execute(const std::string& method, const std::string& request);
  ns::Value Do(const ns::ListVolumes& call);
  ns::Value Do(const ns::OpenVolume& call);
  ns::Value Do(const ns::ReserveStamps& call);
  ns::Value Do(const ns::StoreBlock& call);
  ns::Value Do(const ns::FindBlock& call);
  ns::Value Do(const ns::FindExtent& call) { return Do(ns::FindBlock{call.file_id, call.block}); }
  ns::Value Do(const blocks::FindLiveWriters& call) {
    return Do(ns::FindBlock{call.file_id, call.block});
  }
  ns::Value Do(const blocks::Poll& call);
  ns::Value Do(const ns::EndBlockRecovery& call);
  ns::Value Do(const ns::ListDeadObjects& call);
  ns::Value Do(const ns::ForgetObjects& call);
  ns::Value Do(const ns::ListUsedObjects& call);
  static ns::Value Do(const auto& /*call*/) { return {}; }
  static ns::Value Do(const blocks::PlanPrefetch& /*call*/) { return ns::NextFiles{}; }
  static ns::Value Do(const ns::ReadPendingObject& /*call*/) { return ns::PendingObject{}; }
  static ns::Value Do(const ns::ListBlockFaults& /*call*/) { return ns::BlockFaults{}; }

  std::unique_ptr<net::EventLoop> loop_;
  std::unique_ptr<rpc::IpcServer> server_;
  uint16_t port_ = 0;

  std::mutex mutex_;  // guards all below
  std::map<std::string, size_t, std::less<>> calls_;
  std::map<std::string, Refusal, std::less<>> refused_;
  std::map<std::string, Held, std::less<>> held_;
  blocks::BlockManager manager_;
  std::vector<ns::VolumeInfo> volumes_;
  uint16_t lineage_ = 1;
  ns::Position oldest_retained_ = {UINT64_MAX};
  uint64_t next_stamp_ = 5000;
  uint64_t last_stamp_ = 0;
  bool mirrored_ = false;
  std::map<ns::BlockId, ns::BlockState> blocks_;
  std::map<ns::BlockId, ns::StoreBlock> stored_;
  std::map<ns::BlockId, ns::EndBlockRecovery> recovered_;
  std::map<ns::DeadObjectId, ns::Object> garbage_;

  std::thread thread_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_FAKE_MASTERS_H_
