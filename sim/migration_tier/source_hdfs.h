#ifndef SIM_MIGRATION_TIER_SOURCE_HDFS_H_
#define SIM_MIGRATION_TIER_SOURCE_HDFS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/ns/api/migration.h"
#include "core/ns/api/reply.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// An HDFS with random writers. It shares no code with core/ns, and logs what a NameNode would.
class SourceHdfs {
 public:
  struct Inode {
    ns::InodeId id = 0;
    uint64_t block_size = 0;  // 0: a directory
    WallMillis mtime = {};
    uint16_t mode = 0755;
    std::string xattr = {};  // of user.a; empty: none
    bool striped = false;
    std::vector<std::string> blocks = {};
    bool open = false;
    bool writing = false;     // into the last block
    uint64_t unreported = 0;  // bytes of it that the NameNode does not know

    std::string Contents() const;
    std::vector<uint64_t> KnownLengths() const;
    bool HasAttributes(const ns::FileStatus& status, const ns::XAttrs& xattrs) const;
  };

  explicit SourceHdfs(Dice* dice);

  // These do nothing in safe mode.
  void Change();
  void RecoverLeases();
  void Roll();

  bool safe_mode = false;
  uint64_t txid() const { return log_.size(); }
  // The edit with txid n is at n - 1. Only those up to finalized() may be read.
  const std::vector<ns::SourceEdit>& log() const { return log_; }
  uint64_t finalized() const { return finalized_; }
  std::vector<ns::SourceEdit> Image() const;
  // Reads the present, whatever has been replayed.
  std::optional<std::string> Read(const ns::MissingBlock& range) const;
  // By path; that of the root is empty.
  const std::map<std::string, Inode>& tree() const { return tree_; }

 private:
  using How = ns::SetContents::How;

  std::string AnyPath();
  void Log(std::vector<ns::SourceEdit::Change> changes);
  void TouchParent(const std::string& path);
  void Add(const std::string& path, bool file);
  // An empty target deletes.
  void Move(const std::string& path, const std::string& target);
  void Write(const std::string& path);
  void Close(const std::string& path, bool recovered);
  void Truncate(const std::string& path);
  void Concatenate(const std::string& path, const std::string& source);
  void SetAttribute(const std::string& path);

  Dice& dice_;
  std::map<std::string, Inode> tree_;
  std::vector<ns::SourceEdit> log_;
  uint64_t finalized_ = 0;
  ns::InodeId next_id_ = 16385;
  WallMillis now_{1};
};

}  // namespace jfs::sim

#endif  // SIM_MIGRATION_TIER_SOURCE_HDFS_H_
