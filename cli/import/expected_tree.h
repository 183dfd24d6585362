#ifndef CLI_IMPORT_EXPECTED_TREE_H_
#define CLI_IMPORT_EXPECTED_TREE_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cli/import/ack_log.h"
#include "net/hdfs/client/file_system.h"

// Says what must be in the tree, and what must not, after the operations in acknowledgement logs.
namespace jfs::cli {

class ExpectedTree {
 public:
  struct Verdict {
    enum class Kind : uint8_t {
      kFine,
      kMissing,         // acknowledged, but not there
      kWrong,           // there, but different from what was acknowledged
      kRefusedPresent,  // refused, but there
      kBeyondPresent,   // created after the end position, but there
    };
    Kind kind = Kind::kFine;
    std::string text;  // what differs
  };

  // The place of an operation in the log. Later operations override earlier ones.
  struct Place {
    uint64_t index = 0;
    uint32_t ordinal = 0;
    friend auto operator<=>(const Place&, const Place&) = default;
  };
  template <typename T>
  struct Known {
    std::optional<T> value;
    Place since;
    void Learn(const T& v, Place place) {
      if (value.has_value() && place < since) return;
      value = v;
      since = place;
    }
  };
  struct Entry {
    bool acknowledged = false;  // an operation that needs it was acknowledged
    bool beyond = false;        // all its acknowledged creations came after the end position
    // The creation was refused, but not because the entry existed.
    bool refused = false;
    // An operation on it has no answer. Checks only what that operation cannot have changed.
    bool unknown = false;
    Known<bool> directory;
    Known<uint64_t> length, block_size, mtime, atime;
    Known<uint32_t> mode, replication;
    Known<std::string> owner, group;
    // For a directory: the last acknowledged creation in it, which changed its modification time.
    Place changed;
    bool perhaps_changed = false;  // the same for a creation without an answer
  };

  using Entries = std::map<std::string, Entry>;  // by path

  ExpectedTree() = default;
  // The tree was lost, and recovered as of position `end`. Everything that was acknowledged up to
  // there must exist, and nothing that was created later.
  explicit ExpectedTree(uint64_t end) : end_(end) {}

  // Adds a record. The order does not matter, because each record has its operation's place in the
  // log.
  void Add(const AckRecord& record);
  const Entries& entries() const { return entries_; }
  // Returns true if the logs say something about the entry that can be checked.
  static bool IsChecked(const Entry& entry);
  // Compares the entry with what the masters say about its path.
  static Verdict Check(const Entry& entry, const std::optional<client::FileStatus>& found);
  // Returns true if something below this directory was created before the end, or may have been.
  // Then the directory was created with it, even if its own creation failed.
  bool MadeForOthers(const std::string& path) const;

 private:
  void TouchParent(const std::string& path, const AckRecord& record);
  const uint64_t end_ = UINT64_MAX;
  Entries entries_;
};

}  // namespace jfs::cli

#endif  // CLI_IMPORT_EXPECTED_TREE_H_
