#ifndef SIM_BLOCKS_CONTENT_ORACLE_H_
#define SIM_BLOCKS_CONTENT_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/block_manager/block_recovery.h"
#include "core/blocks/object_format.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "sim/block_store/block_store.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Names the stream that appends to a block, which it got with this stamp. A client may append again
// after it has lost its lease. The stream of a new block has the name of the holder.
std::string NameAppender(const std::string& holder, const ns::Block& block);

// Returns the bytes that a stream writes into a block. Those of two streams differ, so that bytes
// from before a truncation do not pass for those of a later append.
std::string BlockContent(ns::BlockId block, const std::string& stream, uint64_t offset,
                         uint64_t bytes);

// Checks HDFS's guarantees for the contents of one cluster, from what its clients have sent and
// heard, what its masters have committed, and what has happened to its servers:
//   - A stored block has the bytes of its writers.
//   - It has all flushed bytes if one server of the pipeline has not restarted, and all synced
//     bytes if one disk is left. If a recovery has waited in vain for those, they end up in
//     lost+found.
//   - A reader gets the bytes of a version that is not older than its start, and all that were
//     visible then.
// Servers are known by their ids. All functions may throw a Violation.
class ContentOracle {
 public:
  ContentOracle(World* world, Probes* probes, const BlockStore* store,
                const blocks::RecoveryTimeouts& timeouts)
      : world_(world), probes_(probes), store_(store), timeouts_(timeouts) {}

  // Orders everything that the oracle hears, also within a microsecond.
  using Tick = uint64_t;
  Tick Now() { return ++tick_; }

  void OnCommand(const ns::Operation& operation, const ns::Reply& reply);
  void OnRestart(const std::string& server) { restarts_[server] = Now(); }
  void OnCutOff(const std::string& server, Micros until) { cut_off_[server] = until; }
  // The disk has lost or changed bytes of this block, or with 0 of all.
  void OnCorruption(const std::string& server, ns::BlockId block) {
    corrupt_.emplace(server, block);
  }

  // Checks what a server tells the masters about its replica.
  void CheckReport(const std::string& server, const blocks::ReplicaReport& report) const;

  // ---- Writers ----

  // The stream is about to fill the block up to `bytes` bytes.
  void OnSending(ns::BlockId block, const std::string& stream, uint64_t bytes);
  // `servers` have acknowledged `bytes` bytes in a pipeline that was begun at `since`.
  void OnAcknowledged(ns::BlockId block, const std::string& stream, uint64_t bytes, bool synced,
                      const std::vector<std::string>& servers, Tick since);
  // A server is asked to write the block, as the target of a transfer or as part of a pipeline.
  void OnRequested(ns::BlockId block, const std::string& server, bool transfer) {
    if (!requested_.emplace(server, block).second && transfer) returned_.emplace(server, block);
  }
  // A server has got a replica, and the masters know that.
  void OnJoined(ns::BlockId block, const std::string& stream, const std::string& server);

  // ---- Readers that have started at `start` ----

  void CheckLength(ns::BlockId block, uint64_t bytes, Tick start) const;
  void CheckBytes(ns::BlockId block, std::string_view bytes, Tick start) const;
  // Returns whether some file was truncated or joined since then.
  bool WasReshaped(Tick start) const { return reshaped_ > start; }

  // ---- Data servers ----

  // Acknowledged bytes that only replicas have.
  struct Unstored {
    ns::InodeId file = 0;
    std::string tail;  // the last few of them
  };
  // Returns those that a server must keep for as long as the block is open.
  std::optional<Unstored> FindUnstored(const std::string& server, ns::BlockId block) const;

  // ---- At rest ----

  // `files` are those of the server's staging disk, by their names.
  void CheckLostAndFound(const std::string& server,
                         const std::map<std::string, std::string>& files) const;
  // Without a way back, only corruption and forced recoveries may trouble an operator.
  void CheckNothingElseIsLost(const std::string& server,
                              const std::map<std::string, std::string>& files) const;
  // Returns the objects that the masters have accepted or refused. Each must be in use, noted as
  // garbage, or deleted.
  const std::vector<blocks::ObjectId>& reported() const { return reported_; }

 private:
  // The time in which one stream writes a block.
  struct Epoch {
    std::string stream;
    ns::InodeId file = 0;
    Tick opened = 0;
    uint64_t base = 0;     // bytes that the block had before
    uint64_t unknown = 0;  // bytes that an earlier cluster has written
    std::string content = {};
    std::map<Tick, uint64_t> flushed = {};        // bytes, by the time of their acknowledgement
    Micros last_ack = {};                         // by a pipeline that could reach the masters
    std::map<std::string, Tick> flushed_on = {};  // with the beginning of their pipeline
    uint64_t synced = 0;
    std::set<std::string> synced_on = {};
    std::optional<uint64_t> ended = {};  // bytes that the block has kept
    bool forced = false;
    uint64_t resumed_at = 0;  // bytes that were stored when the writer went on
  };

  void Open(ns::InodeId file, const ns::Block& block, const std::string& stream);
  void End(ns::BlockId block, const ns::Object& object, bool forced);
  void KeepOnly(ns::BlockId block, const std::vector<std::string>& servers);
  Epoch* Find(ns::BlockId block, const std::string& stream);
  // Returns how many acknowledged bytes a server must still have.
  uint64_t OwedBy(const std::string& server, ns::BlockId block, const Epoch& epoch) const;
  // Returns whether the block lacks bytes that a server has. Violates unless it was forced to.
  bool CheckKept(ns::BlockId block, const Epoch& epoch) const;
  static bool Matches(const Epoch& epoch, std::string_view bytes);

  World* const world_;
  Probes* const probes_;
  const BlockStore* const store_;
  const blocks::RecoveryTimeouts timeouts_;
  Tick tick_ = 0, reshaped_ = 0;
  std::map<ns::BlockId, std::vector<Epoch>> epochs_;
  std::map<std::string, Tick> restarts_;
  std::map<std::string, Micros> cut_off_;  // from the masters, until then
  std::set<std::pair<std::string, ns::BlockId>> corrupt_, requested_;
  std::set<std::pair<std::string, ns::BlockId>> returned_;  // to a pipeline, as a replacement
  std::vector<blocks::ObjectId> reported_;
  ns::BlockId moved_through_ = 0;  // a concat may have moved the blocks up to this one
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CONTENT_ORACLE_H_
