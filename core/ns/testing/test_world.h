#ifndef CORE_NS_TESTING_TEST_WORLD_H_
#define CORE_NS_TESTING_TEST_WORLD_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/kv/memory_store.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/namespace.h"

namespace jfs::ns {

inline Caller Superuser() { return {"root", {"supergroup"}, true, "10.0.0.1"}; }
inline Caller User(std::string name, std::vector<std::string> groups = {"users"}) {
  return {std::move(name), std::move(groups), false, "10.0.0.2"};
}

// Convert entries from and to the form of getfacl, separated by commas:
// "user:bob:rwx,group::r-x,default:other::---". The permission may be missing, as in
// removeAclEntries.
std::vector<AclEntry> AclOf(std::string_view text);
std::string AclText(const std::vector<AclEntry>& entries);

// A namespace over a store in memory, with functions for tests. If something fails that should
// succeed, they die.
class TestWorld {
 public:
  // Creates namespace 1, called "test".
  explicit TestWorld(PlantedBugs bugs = PlantedBugs());
  // Does the same, and records changes for a mirror.
  explicit TestWorld(SetMirror mirror);
  // Creates an empty store.
  struct Empty {};
  explicit TestWorld(Empty) { Reopen(); }

  // Applies one entry with one command and writes the batch.
  Reply Run(Operation operation, Caller caller = Superuser(), CallId call = {});
  std::vector<Reply> Run(const CommandBatch& batch);
  Reply Ask(Query query, Caller caller = Superuser()) const;

  // Makes the files and directories in `text`: "/d/ /d/f=0600,alice,users,1000". Directories end
  // with a slash. Mode, owner, group, and the length of a file may follow.
  void Make(std::string_view text);
  // Returns all paths in the same form, without attributes, in order: "/d/ /d/f". An empty tree is
  // "".
  std::string Tree() const;
  // Returns the rows of the tree, which are those that a mirror has.
  kv::MemoryStore::Map TreeRows() const;

  // Changes a row and the state hash, as if another release had written it. Call Reopen then.
  void ReplaceRow(const std::string& key, const std::string& value);
  // Drops the memory and rebuilds it from the rows.
  void Reopen();
  // Returns the findings of fsck, one a line. Empty means that all is well.
  std::string Findings() const;
  // Runs FinishDeletes with `rows` until nothing is pending. Returns how often.
  int FinishAllDeletes(uint32_t rows);

  Namespace& ns() { return *namespace_; }
  kv::MemoryStore& store() { return store_; }
  const kv::MemoryStore& store() const { return store_; }
  uint64_t wall = 1'000'000;
  Ownerships ownerships;        // of the last entry
  uint64_t elapsed_millis = 0;  // for the batches that Run makes itself
  uint64_t index = 0;           // of the last entry

 private:
  void Append(const std::string& directory, std::string* text) const;

  PlantedBugs bugs_;
  kv::MemoryStore store_;
  std::unique_ptr<Namespace> namespace_;
};

// Returns the id of the file or directory at `path`. REQUIRES: there is one.
InodeId IdOf(const TestWorld& world, const std::string& path);

}  // namespace jfs::ns

#endif  // CORE_NS_TESTING_TEST_WORLD_H_
