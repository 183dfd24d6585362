#ifndef SIM_WORKLOAD_CONTENT_WRITER_H_
#define SIM_WORKLOAD_CONTENT_WRITER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/ns/reply.h"
#include "core/ns/request.h"
#include "sim/cluster/call_source.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Returns the path of a file that has contents, perhaps. All clients use the same names, so that
// files are moved, joined, read and deleted.
std::string ContentPath(absl::FunctionRef<uint64_t(uint64_t low, uint64_t high)> draw);

// A client that writes files with contents, as a Hadoop client does: it creates or reopens a file,
// gets a block, sends its bytes to two data servers, and completes the file. If a server is lost,
// it goes on with the other one and a new generation stamp, or it falls silent.
class ContentWriter : public CallSource {
 public:
  // With `own_file`, it always works on the same file: it cuts it, appends to it, and takes it back
  // when it has lost it. Then data servers often have old copies of the last block.
  ContentWriter(const World* world, int client, std::vector<std::string> servers, bool own_file)
      : world_(world), client_(client), all_servers_(std::move(servers)), own_file_(own_file) {}

  Call Next() override;
  // Violates if the masters do not know a block whose end was acknowledged.
  void Answered(const ns::Reply* reply) override;

 private:
  enum class Step : uint8_t {
    kOpen,
    kLocate,  // find the object of the block that is continued
    kAddBlock,
    kAbandon,  // a block that no data server has begun
    kSend,
    kTellLength,  // of a block that stays open
    // After a break, in this order. The servers get the new stamp before the masters do.
    kNewStamp,
    kLocateAgain,
    kJoin,
    kUseStamp,
    kComplete,
  };

  uint64_t Draw(uint64_t low, uint64_t high);
  bool Percent(uint64_t percent) { return Draw(0, 99) < percent; }
  void ChooseServers();
  ns::Operation Open();
  std::optional<ns::Operation> ReopenOwnFile();
  ns::Operation NextOperation();
  Transfer NextTransfer();
  void OnAnswer(const ns::Reply& reply);
  void OnOpened(const ns::Reply& reply);
  // What follows when a transfer has ended.
  void OnSent(const ns::Reply* reply);
  void AfterBlock();

  const World* world_;
  int client_;
  std::vector<std::string> all_servers_;
  bool own_file_;
  uint64_t calls_ = 0, draws_ = 0;

  Step step_ = Step::kOpen;
  std::string path_, holder_;
  std::vector<std::string> servers_;  // that write the block
  ns::InodeId file_ = 0;
  uint64_t blocks_left_ = 0;
  std::optional<ns::Block> before_, last_;  // the file's last two blocks, as far as they are known
  blocks::WriteStage stage_ = blocks::WriteStage::kCreate;
  uint64_t new_stamp_ = 0;
  uint64_t stored_bytes_ = 0;  // of the last block, before this client wrote to it
  uint64_t known_bytes_ = 0;   // what a data server hears from the masters in a close recovery
  uint64_t sending_ = 0;       // bytes that the block gets
  bool left_open_ = false;     // the own file
  bool ends_ = true;           // the last packet is sent, too
  bool stored_ = false;        // the end of the last block was acknowledged
  bool begins_block_ = false;  // the append leaves the last block as it is
  uint64_t breaks_ = 0;        // of the connection, in this block
  std::shared_ptr<uint64_t> acknowledged_;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_CONTENT_WRITER_H_
