#ifndef CORE_BLOCKS_BLOCK_WRITER_H_
#define CORE_BLOCKS_BLOCK_WRITER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "core/base/planted_bug.h"
#include "core/base/whims.h"
#include "core/blocks/object_format.h"
#include "core/blocks/open_block.h"
#include "core/blocks/packet.h"
#include "core/ns/request.h"

// Receives one block from its writer, and stores it. This machine decides what is done, and in
// which order. Its driver does it: a thread of the data server, or the simulator.
//
// The order is the promise of a data server:
//   - A packet is acknowledged when its bytes are in the local file, and durable if it asks for it.
//   - The last packet is acknowledged when the block is in the block store, and the namespace knows
//     its object. So a closed file never depends on a data server.
//
// Several servers can form a chain, in which each passes the packets on. A packet is acknowledged
// when all of them have its bytes. The first one stores the block, and the others keep their copies
// until it has done so.
namespace jfs::blocks {

// ---- What the driver does next ----

// Waits for the next packet, and passes it to OnPacket.
struct AwaitPacket {};
// Writes to the local files. The views are valid until OnDone.
struct WriteLocally {
  uint64_t offset = 0;  // of `addition.data` in the block
  Addition addition;
};
// Writes a mark into the file with the checksums, and makes both local files durable.
struct SyncLocally {
  uint64_t mark_offset = 0;
  std::string mark;
};
// Gets a new stamp for an object, and passes it to OnStamp.
struct TakeStamp {};
// Adds checksums and footer to the local file, and completes its upload as this object.
struct StoreObject {
  Footer footer;
};
// Sends this command to the leader until there is an answer, or until the writer would give up.
struct ReportBlock {
  ns::Operation command;
};
// Waits until the next server of the chain has answered this packet, or is lost. Its answer is sent
// with the next Acknowledge.
struct AwaitNext {
  int64_t sequence = 0;
};
struct Acknowledge {
  enum class Result : uint8_t { kOk, kWrongSums, kFailed };
  int64_t sequence = 0;
  Result result = Result::kOk;
};
// Waits until the server before this one says that the block is stored.
struct AwaitStored {};
// Ends the connection.
struct EndWrite {
  bool stored = false;  // The local files are not needed any more. Otherwise they are kept.
  std::string error;    // empty if the writer has ended the block
};

using WriteStep = std::variant<AwaitPacket, WriteLocally, SyncLocally, TakeStamp, StoreObject,
                               ReportBlock, AwaitNext, Acknowledge, AwaitStored, EndWrite>;

// One caller at a time. The caller gets the next step from Next(), does it, and tells the result.
// Then it asks again, until the step is EndWrite.
class BlockWriter {
 public:
  // What ends a block.
  enum class Ending : uint8_t {
    kByWriter,    // its last packet
    kElsewhere,   // the same, but the server before this one in the chain stores the block
    kKept,        // no packets come, and the server before this one stores the block
    kAtOnce,      // no packets come, because the writer has sent them all before
    kByRecovery,  // the same, but the writer has lost the file
  };

  // `sums` is the format of the packets. `has_next`: they are passed on to another server.
  BlockWriter(const OpenBlock& block, const SumFormat& sums, Ending ending, bool has_next = false,
              PlantedBugs bugs = {}, Whims whims = {});

  // Returns the same step until its result is known.
  const WriteStep& Next() const { return step_; }

  // REQUIRES: the step is AwaitPacket. `packet.data` must stay valid until the next AwaitPacket.
  void OnPacket(const Packet& packet);
  // The connection has ended, or another writer has taken over. May be called after any step is
  // done. The next step is EndWrite.
  void OnStopped(std::string reason);
  // REQUIRES: the step is TakeStamp.
  void OnStamp(uint64_t stamp);
  // The step is done, or has failed for good. Not for AwaitPacket, and for TakeStamp only if it has
  // failed. AwaitNext cannot fail.
  void OnDone();
  void OnFailed(std::string error);

  const OpenBlock& block() const { return block_; }

 private:
  // Returns whether somebody waits for acknowledgements.
  bool has_packets() const { return ending_ == Ending::kByWriter || ending_ == Ending::kElsewhere; }
  void AfterData();
  void Store();
  void Report(const ns::Object& object);
  void End(bool stored, std::string error);
  void Answer(Acknowledge::Result result);
  void AfterLastPacket();

  OpenBlock block_;
  SumFormat sums_;
  Ending ending_;
  bool has_next_;
  PlantedBugs bugs_;
  Whims whims_;
  WriteStep step_;
  Packet packet_;        // that is being handled
  Acknowledge answer_;   // that waits for the next server
  bool stored_ = false;  // the namespace knows the object
  std::string error_;    // that the writer is told before the connection ends
};

// Returns what ends a block that begins as planned. `forwarded`: the server before this one in the
// chain passes the packets on.
BlockWriter::Ending EndingOf(const WritePlan& plan, bool forwarded);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_BLOCK_WRITER_H_
