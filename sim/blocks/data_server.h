#ifndef SIM_BLOCKS_DATA_SERVER_H_
#define SIM_BLOCKS_DATA_SERVER_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/planted_bug.h"
#include "core/blocks/block_writer.h"
#include "core/blocks/open_block.h"
#include "core/blocks/purge.h"
#include "core/ns/reply.h"
#include "core/ns/request.h"
#include "sim/block_store/block_store.h"
#include "sim/cluster/call_source.h"
#include "sim/oracle/synced_bytes.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

class DataServer;

// What a data server knows of the others in its cluster, and of the rules for all.
class DataServerGroup {
 public:
  virtual ~DataServerGroup() = default;
  virtual const std::vector<std::unique_ptr<DataServer>>& servers() const = 0;
  virtual const std::vector<std::string>& names() const = 0;
  // Returns the names of those that run.
  virtual std::vector<std::string> live() const = 0;
  // REQUIRES: there is one with this name.
  virtual DataServer* Find(const std::string& name) const = 0;
  virtual Whims whims() const = 0;
  // An object is deleted when it has been dead for so long.
  virtual uint64_t dead_for_millis() const = 0;
  // For so long after a client has asked for a block, the client must find its object. Shorter than
  // the time before, because a command can take long to be committed. 0: not checked in this run.
  virtual Duration readers_time() const = 0;
};

// A data server. It runs the machines of core/blocks with a disk that forgets what was not synced,
// with writers whose connections break, and with the simulated block store. As a CallSource, it
// calls the masters like any client.
//
// Two data servers write a block, as in production: the first one passes the packets on.
class DataServer : public CallSource {
 public:
  // Gets null if the connection broke.
  using Done = absl::AnyInvocable<void(const ns::Reply*) &&>;

  // `all` are the data servers of its cluster.
  DataServer(World* world, Probes* probes, BlockStore* store, SyncedBytes* synced,
             const DataServerGroup* all, std::string name, PlantedBugs bugs);

  const std::string& name() const { return name_; }

  // A client sends a part of a block. `who` identifies the transfer.
  void Write(DecisionKey who, const Transfer& transfer, Done done);
  // A client reads a stored block. Violates if it gets other bytes than were written.
  void Read(DecisionKey who, const Fetch& fetch, Done done);

  // The process ends, and starts again after a while. If the machine was switched off, it loses a
  // part of what was not synced. If its disk is lost, it knows no block any more.
  enum class Loss : uint8_t { kNothing, kUnsynced, kDisk };
  void Crash(Loss loss, Duration down);
  bool down() const { return down_; }
  // Stops deleting objects, so that the cluster can come to rest.
  void StopPurging() { purging_ = false; }
  // Returns true if it runs, has no writer, and nothing to tell the masters.
  bool idle() const { return !down_ && writers_.empty() && asks_.empty() && purge_.empty(); }

  Call Next() override;
  void Answered(const ns::Reply* reply) override;

 private:
  // The two local files of an open block, and how much of them is durable.
  struct LocalBlock {
    std::string data, sums;
    size_t synced_data = 0, synced_sums = 0;
    uint64_t writer = 0;  // that is connected, or 0
    bool recovering = false;
  };
  // Prepares the local files of a block for more writes.
  void Continue(const blocks::OpenBlock& block);
  // The other end of a connection between two data servers.
  struct Peer {
    DataServer* server = nullptr;  // null: there is none
    uint64_t writer = 0;
  };
  // A packet that the server before this one passes on.
  struct Forwarded {
    blocks::Packet packet;
    std::string data, sums;
  };
  struct Writer {
    blocks::BlockWriter machine;
    DecisionKey who;
    Transfer transfer;
    Done done;
    uint64_t sent = 0;                // bytes
    uint64_t synced = 0;              // bytes
    uint64_t steps = 0;               // done
    std::string packet;               // its data
    std::string sums;                 // and their checksums
    bool sync = false;                // it must be durable
    bool ended = false;               // its last packet was sent
    std::deque<Forwarded> under_way;  // from the server before this one
    uint64_t arrived = 0;             // of these
    Peer previous, next;              // in the chain
    bool next_ok = true;              // it has the packet that is being acknowledged
    bool next_lost = false;
    std::optional<bool> next_answer;
    bool told_stored = false;  // by the previous server
  };
  // A question for the masters. `writer` waits for the answer; 0: the server itself.
  struct Ask {
    std::variant<ns::Operation, ns::Query> what;
    uint64_t writer = 0;
  };

  // ---- How a writer begins (data_server.cc) ----

  // Plans a write, and prepares the local files for it.
  blocks::WritePlan Prepare(DecisionKey who, const blocks::WriteRequest& request,
                            blocks::OpenBlock* block);
  bool CopyObject(DecisionKey who, const blocks::WriteRequest& request, blocks::OpenBlock* block,
                  LocalBlock* copy);
  // The server before this one begins a write here. Returns nothing if it is refused. The peer has
  // no server if there is nothing to write.
  std::optional<Peer> Join(DecisionKey who, const Transfer& transfer);
  // Ends the connection of the block's writer. Returns false if there is none.
  bool Interrupt(ns::BlockId block);
  uint64_t Begin(DecisionKey who, const blocks::OpenBlock& block,
                 blocks::BlockWriter::Ending ending, const Transfer& transfer, Done done,
                 Peer next);

  // ---- The steps of a writer (writer_steps.cc) ----

  void Drive(uint64_t id);
  // Runs `next` after a delay, if the writer still exists.
  void Later(uint64_t id, Duration low, Duration high, void (DataServer::*next)(uint64_t));
  void SendPacket(uint64_t id);
  void WriteLocally(uint64_t id);
  void SyncLocally(uint64_t id);
  void BeginStoring(uint64_t id) { StoreObject(id, 0); }
  void StoreObject(uint64_t id, int attempts);
  // Violates unless the block of this writer would have `bytes` bytes after a power cut now.
  void CheckDurable(uint64_t id, uint64_t bytes) const;
  void Acknowledge(uint64_t id);
  void Acknowledged(uint64_t id);
  void End(uint64_t id);
  void Stop(uint64_t id, std::string reason);
  // Tells the client how its transfer has ended. `leave_out` names a server.
  static void Tell(Writer* writer, const std::string& error, const std::string& leave_out = "");

  // Messages between two data servers.
  void SendTo(const Peer& peer, absl::AnyInvocable<void(DataServer*, uint64_t) &&> message);
  void Forward(uint64_t id, const blocks::Packet& packet);
  // Takes the next packet that has arrived, if the machine waits for one.
  void TakeForwarded(uint64_t id);
  void OnNextAnswer(uint64_t id, bool ok);
  void OnNextLost(uint64_t id);
  void OnStored(uint64_t id);
  // Goes on if the other server has answered.
  void CheckPeers(uint64_t id);
  void LeaveChain(const Writer& writer, bool stored);
  void TellNext(const Peer& next, bool stored);

  // ---- Work for the masters (data_server.cc) ----

  void Recover(const ns::BlockRecoveries& recoveries);
  void Purge(const ns::DeadObjects& dead);
  void OnAnswer(const Ask& ask, const ns::Reply& reply);
  std::optional<blocks::OpenBlock> Load(const LocalBlock& local) const;
  uint64_t Draw(DecisionKey who, uint64_t what, uint64_t low, uint64_t high) const;

  World* world_;
  Probes* probes_;
  BlockStore* store_;
  SyncedBytes* synced_;
  const DataServerGroup* all_;
  std::string name_;
  PlantedBugs bugs_;

  uint64_t run_ = 1;  // the number of its process
  bool down_ = false;
  uint64_t draws_ = 0;
  std::optional<ns::Volume> volume_;
  std::map<ns::BlockId, LocalBlock> blocks_;
  std::map<uint64_t, Writer> writers_;
  uint64_t last_writer_ = 0;
  std::vector<uint64_t> stamps_;
  std::deque<Ask> asks_;
  std::optional<Ask> asked_;  // that is on its way
  uint64_t asked_in_ = 0;     // the run that asked it
  // Blocks that are not here. While their recovery ends, nobody can begin them.
  std::set<ns::BlockId> given_up_;
  bool purging_ = true;
  blocks::Purge purge_;
};

// Returns the bytes that every writer writes into a block, from `offset` on.
std::string BlockContent(ns::BlockId block, uint64_t offset, uint64_t bytes);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_DATA_SERVER_H_
