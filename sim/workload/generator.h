#ifndef SIM_WORKLOAD_GENERATOR_H_
#define SIM_WORKLOAD_GENERATOR_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "sim/cluster/call_source.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Makes up the calls of one client. All clients use the same few names, so that they get in each
// other's way. There are calls of every kind:
// - directories are moved over each other, into each other and across quotas
// - big subtrees are imported, joined and deleted
// - files are written, reopened, truncated and joined; writers fall silent, and others take their
//   files over or not
// - inodes get attributes up to the limit
// - there are listings, counts, a little safe mode, and some backfills of the mirror
//
// Calls that belong together, such as those on one file, form an episode. A call's number is 1000
// times its episode plus its step, and decides what is drawn. So leaving out calls does not change
// those of other episodes.
class Generator : public CallSource {
 public:
  // `mirrored`: the cluster keeps a mirror. Then some calls begin a backfill. `finalizes`: some
  // calls finalize the upgrade. It changes only what is below `root`.
  Generator(const World* world, int client, uint32_t read_percent, bool mirrored, bool finalizes,
            std::string root = "");

  uint64_t NumberAfter(uint64_t last) const override;
  Call Make(uint64_t call) override;
  void Answered(const ns::Reply* reply) override;

 private:
  uint64_t Draw(uint64_t low, uint64_t high) { return random_.Between(low, high); }
  bool Percent(uint64_t percent) { return Draw(0, 99) < percent; }
  // Returns a path that this client has used lately, or any path.
  std::string Path();
  std::string FilePath();
  // Returns the same numbers for several episodes in a row.
  Random Lately() const;
  // Returns the step by which this episode has made about so many writes.
  uint64_t StepAfter(uint64_t writes) const;
  ns::Caller CallerFor(bool needs_superuser);
  std::optional<ns::Operation> SafeMode();
  // Independent of the other draws of this call.
  Random Apart(uint64_t what) const;
  ns::Operation NextOperation(bool* superuser);
  ns::Operation ContinueSubtree();
  ns::Operation ContinueAttributes();
  ns::Operation ContinueFile();
  ns::Operation Write();
  ns::Operation CreateFile();
  ns::Operation OpenForAppend();
  ns::Operation Truncate();
  ns::Operation SetQuota();
  ns::Operation Reshape(bool* superuser);
  ns::Operation Import();
  ns::Operation ChangeAttributes();
  std::vector<ns::AclEntry> AclEntries();
  ns::Query NextQuery();
  // Returns a holder for the next file to be written. Mostly it is a new name, whose lease runs out
  // if the file is forgotten.
  std::string NewHolder();

  // A file that this client writes. It is created or reopened, then blocks are added, then it is
  // completed.
  struct OpenFile {
    std::string path;
    std::string holder;
    ns::InodeId id = 0;      // 0: unknown
    uint64_t last_step = 0;  // that may add a block
    uint64_t block_size = 0;
    std::optional<ns::Block> last;
    bool incomplete = false;              // data may still be written into the last block
    std::optional<ns::Block> next_stamp;  // for the last block; handed out but not used yet
    bool completing = false;
  };
  // A subtree that is filled, and then deleted or moved.
  struct Subtree {
    std::string path;
    uint64_t last_step = 0;  // that imports a file
    bool refused = false;
    // The files in each directory.
    std::array<std::vector<std::string>, 4> files;
    bool joined = false;
  };
  // An inode that gets more attributes than it may have.
  struct ManyAttributes {
    std::string path;
    uint64_t last_step = 0;
  };
  // Safe mode that this client asked for and will end again.
  struct OwnSafeMode {
    uint64_t calls_left = 0;
    bool ending = false;
  };
  struct PagedListing {
    std::string path;
    std::string start_after;
  };

  const World* world_;
  int client_;
  uint32_t read_percent_;
  const bool mirrored_, finalizes_;
  const std::string root_;
  uint64_t episode_ = 0, step_ = 0;
  Random random_{0};  // of this call
  std::optional<OpenFile> file_;
  // Holders of files that this client keeps open without writing.
  std::vector<std::string> kept_;
  std::optional<Subtree> subtree_;
  std::optional<ManyAttributes> attributes_;
  std::optional<OwnSafeMode> safe_mode_;
  std::optional<PagedListing> listing_;
  bool last_was_file_ = false;
  bool last_was_listing_ = false;
  bool last_was_attribute_ = false;
  bool last_was_import_ = false;
};

}  // namespace jfs::sim

#endif  // SIM_WORKLOAD_GENERATOR_H_
