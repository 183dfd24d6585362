#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/history/deleted_rows.h"
#include "core/history/path_history.h"
#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/tablestore_inspector.h"
#include "core/ns/rows/keys.h"
#include "core/ns/testing/test_world.h"
#include "ots_mock/engine/engine.h"

namespace jfs::history {
namespace {

using Kind = PathEvent::Kind;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr uint64_t kMemory = 1 << 30;

// A real namespace, whose outbox goes into a real engine of Tablestore.
class MirroredWorld {
 public:
  MirroredWorld() : engine_(*ots_mock::Engine::Open({}, &tables_)) {
    for (const ots::TableDefinition& table : mirror::TableDefinitions()) {
      Execute(ots::CreateTable(table));
    }
  }

  // Appends what is new to the journal, one run for each entry.
  void Append() {
    const std::string prefix = ns::PrefixOf(ns::Prefix::kOutbox);
    for (auto it = world.store().Scan(ns::OutboxKey(fence_.last + 1), ns::EndOf(prefix));
         it->Valid(); it->Next()) {
      const std::string bytes(it->value());
      outbox::OutboxRow& row = journal_.emplace_back();
      CHECK(outbox::DecodeOutboxRow(bytes, &row));
      Put(mirror::EncodeJournalRow({.first = row.first,
                                    .last = row.last,
                                    .lineage = 1,
                                    .bytes = mirror::PackRun({&bytes, 1})}));
      fence_.last = row.last;
      fence_.carried = row;
    }
    Put(mirror::CreateFence(fence_).row);
  }

  void Apply() {
    Append();
    for (const outbox::OutboxRow& row : journal_) {
      if (row.last <= fence_.checkpoint) continue;
      for (const outbox::RowChange& change : row.changes) {
        const mirror::DataRow data{change.key, change.after, mirror::PositionOf(1, row.last)};
        Execute(ots::WriteRow(mirror::kDataTable, mirror::TableChange(data)));
      }
    }
    fence_.checkpoint = fence_.last;
  }

  // Deletes the whole journal.
  void Forget() {
    Apply();
    for (const outbox::OutboxRow& row : std::exchange(journal_, {})) DeleteRun(row.first);
  }

  void DeleteRun(uint64_t first) {
    ots::RowChange change{.kind = ots::RowChange::Kind::kDelete};
    change.row.primary_key = mirror::JournalKey(1, first, 0);
    Execute(ots::WriteRow(mirror::kJournalTable, change));
  }

  KeptJournal Open() {
    Append();
    return *KeptJournal::Open(&inspector_);
  }

  std::vector<PathEvent> Events(const std::string& path) {
    const absl::StatusOr<PathHistory> history = ReadPathHistory(Open(), "", path, kMemory);
    CHECK(history.ok()) << history.status();
    return history->events;
  }

  std::vector<std::string> Tell(const std::string& path) {
    static constexpr const char* kKinds[] = {"created", "from", "changed", "to", "deleted"};
    std::vector<std::string> lines;
    for (const PathEvent& event : Events(path)) {
      lines.push_back(Concat(event.ancestor, event.ancestor.empty() ? "" : ": ",
                             kKinds[static_cast<int>(event.kind)],
                             event.other_path.empty() ? "" : " ", event.other_path));
    }
    return lines;
  }

  ns::TestWorld world{ns::SetMirror{.on = true}};

 private:
  std::string Execute(const ots::Request& request) {
    const ots::Answer answer = *engine_->Execute(request, WallMillis(1'700'000'000'000));
    CHECK(!answer.error) << ots::FormatError(*answer.error);
    return answer.body;
  }
  void Put(ots::Row row) {
    ots::RowChange change;
    change.row = std::move(row);
    Execute(ots::WriteRow(mirror::kJournalTable, change));
  }

  kv::MemoryStore tables_;
  const std::unique_ptr<ots_mock::Engine> engine_;
  mirror::Fence fence_;
  std::vector<outbox::OutboxRow> journal_;
  mirror::TablestoreInspector inspector_{
      [this](const ots::Request& request) { return Execute(request); }};
};

// Returns the rows of the tree below an entry, and the entry. The counts of directories are left
// out.
std::map<std::string, std::string> Collect(const kv::View& view, const std::string& entry_key) {
  std::map<std::string, std::string> rows;
  const auto take = [&](const std::string& prefix) {
    for (auto it = view.Scan(prefix, ns::EndOf(prefix)); it->Valid(); it->Next()) {
      rows.emplace(it->key(), it->value());
    }
  };
  bool found = false;
  ns::EntryRecord entry;
  CHECK(view.Get(entry_key, &rows[entry_key], &found).ok());
  CHECK(found && ns::DecodeRecord(rows[entry_key], &entry)) << ns::KeyText(entry_key);
  const ns::InodeId id = FindInodeId(entry);
  take(ns::BlocksOf(id));
  take(ns::XAttrsOf(id));
  take(ns::DirectoryKey(id));
  if (ns::DirectoryRecord directory; entry.type == ns::FileType::kDirectory) {
    CHECK(ns::DecodeRecord(rows[ns::DirectoryKey(id)], &directory));
    rows[ns::DirectoryKey(id)] = Concat(directory.owner, directory.mode, directory.mtime.value);
  }
  const std::string prefix = ns::EntriesOf(id);
  for (auto it = view.Scan(prefix, ns::EndOf(prefix)); it->Valid(); it->Next()) {
    rows.merge(Collect(view, std::string(it->key())));
  }
  return rows;
}

// Without earlier deletions.
absl::StatusOr<kv::MemoryStore> ReadAtOnce(const KeptJournal& journal, const PathEvent& deletion,
                                           uint64_t most_bytes) {
  return ReadDeletedRows(journal, deletion, {deletion.moment}, most_bytes);
}

TEST(PathHistoryTest, FollowsThePathAndNotTheFile) {
  MirroredWorld mirrored;
  ns::TestWorld& world = mirrored.world;
  world.Make("/a/ /a/b/ /a/b/f /other/ /other/f /new");
  mirrored.Forget();
  EXPECT_THAT(mirrored.Tell("/a/b/f"), IsEmpty());
  world.Run(ns::SetPermission{"/a/b/f", 0600});
  world.Run(ns::SetPermission{"/other/f", 0600});
  world.Run(ns::Rename2{"/a/b", "/other/b"});
  mirrored.Apply();
  world.Run(ns::Rename2{"/other/b", "/a/b"});
  world.Run(ns::Rename2{"/new", "/a/b/f", /*overwrite=*/true});
  world.Run(ns::Rename2{"/other", "/today"});
  world.Run(ns::Delete{"/a", /*recursive=*/true});
  world.FinishAllDeletes(1);
  world.Make("/a/ /a/b/ /a/b/f/ /a/b/f/entry");
  world.Run(ns::SetOwner{"/a/b/f", "alice", {}});
  EXPECT_THAT(mirrored.Tell("/a/b/f"),
              ElementsAre("changed", "/a/b: to /today/b", "/a/b: from /today/b", "deleted",
                          "from /new", "/a: deleted", "created", "changed"));
}

TEST(PathHistoryTest, KnowsTheRoot) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/");
  mirrored.world.Run(ns::SetPermission{"/", 0777});
  EXPECT_THAT(mirrored.Tell("/"), ElementsAre("created", "changed"));
}

TEST(PathHistoryTest, NoticesThatTheLeaderWentOn) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/ /a/f");
  mirrored.Forget();
  const KeptJournal journal = mirrored.Open();
  mirrored.world.Run(ns::Delete{"/a/f"});
  mirrored.Apply();
  EXPECT_TRUE(absl::IsAborted(ReadPathHistory(journal, "", "/a/f", kMemory).status()));

  const PathEvent deletion = mirrored.Events("/a/f").back();
  const KeptJournal later = mirrored.Open();
  mirrored.Forget();
  EXPECT_TRUE(absl::IsAborted(ReadAtOnce(later, deletion, kMemory).status()));
}

TEST(PathHistoryTest, BeginsBehindAGap) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/");
  const uint64_t lost = mirrored.world.Run(ns::Mkdirs{"/a/b"}).position.sequence();
  mirrored.world.Run(ns::Delete{"/a/b"});
  mirrored.Apply();
  mirrored.DeleteRun(lost);
  const KeptJournal first = mirrored.Open();
  EXPECT_TRUE(absl::IsAborted(ReadPathHistory(first, "", "/a/b", kMemory).status()));
  const auto history = ReadPathHistory(mirrored.Open(), "", "/a/b", kMemory);
  ASSERT_TRUE(history.ok()) << history.status();
  EXPECT_EQ(history->first->sequence(), lost + 1);
  EXPECT_EQ(history->events.size(), 1u);
}

TEST(PathHistoryTest, KeepsItsLimitOfMemory) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/ /a/f");
  mirrored.world.Run(ns::Delete{"/a/f"});
  const KeptJournal journal = mirrored.Open();
  EXPECT_TRUE(absl::IsResourceExhausted(ReadPathHistory(journal, "", "/a", 10).status()));
  EXPECT_TRUE(
      absl::IsResourceExhausted(ReadAtOnce(journal, mirrored.Events("/a/f").back(), 10).status()));
}

TEST(DeletedRowsTest, WaitsForTheLastStepOfTheMasters) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/ /a/b/ /a/b/c/ /a/b/c/f /a/b/g");
  mirrored.world.Run(ns::Delete{"/a", /*recursive=*/true});
  const PathEvent deletion = mirrored.Events("/a/b/c").back();
  absl::StatusOr<kv::MemoryStore> rows;
  while (!(rows = ReadAtOnce(mirrored.Open(), deletion, kMemory)).ok()) {
    ASSERT_TRUE(absl::IsAborted(rows.status()) && mirrored.world.ns().deletes_pending());
    mirrored.world.Run(ns::FinishDeletes{1});
  }
  EXPECT_EQ(Collect(*rows, deletion.entry_key).size(), 3u);
}

TEST(DeletedRowsTest, LeavesOutWhatWasMovedAwayInTheSameEntry) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/ /a/keep/ /a/keep/f /a/g");
  ns::CommandBatch both;
  both.commands = {{1, ns::Superuser(), {}, ns::Rename2{"/a/keep", "/keep"}},
                   {1, ns::Superuser(), {}, ns::Delete{"/a", /*recursive=*/true}}};
  mirrored.world.Run(both);
  mirrored.world.FinishAllDeletes(100);
  EXPECT_THAT(mirrored.Tell("/a/keep/f"), ElementsAre("created", "/a/keep: to /keep"));
  const PathEvent deletion = mirrored.Events("/a").back();
  EXPECT_EQ(Collect(*ReadAtOnce(mirrored.Open(), deletion, kMemory), deletion.entry_key).size(),
            3u);
}

// Deletes as `rm -r` does through a mount.
void DeleteEntryByEntry(ns::TestWorld* world, std::string_view paths) {
  for (const auto path : absl::StrSplit(ToAbsl(paths), ' ')) {
    world->wall += kMaxDeletionPauseMillis;
    ASSERT_EQ(world->Run(ns::Delete{std::string(path)}).code, ns::Code::kOk) << path;
  }
}

std::map<std::string, std::string> Undelete(MirroredWorld* mirrored, const std::string& path) {
  mirrored->world.FinishAllDeletes(100);
  const PathEvent deletion = mirrored->Events(path).back();
  const KeptJournal journal = mirrored->Open();
  const DeletionStart start = FindDeletionStart(journal, deletion, kMemory).value();
  return Collect(ReadDeletedRows(journal, deletion, start, kMemory).value(), deletion.entry_key);
}

TEST(DeletionStartTest, ATreeThatWasDeletedEntryByEntryIsWhole) {
  MirroredWorld mirrored;
  ns::TestWorld& world = mirrored.world;
  world.Make("/a/ /a/old /a/f /a/b/ /a/b/c/ /a/b/c/g /a/b/h /a/empty/ /other");
  world.Run(ns::SetXAttr{"/a/b", {{ns::XAttrNamespace::kUser, "k"}, "v"}});
  world.Run(ns::Delete{"/a/old"});
  ++world.wall;
  const auto whole = Collect(world.store(), ns::EntryKey(IdOf(world, "/"), "a"));
  const auto part = Collect(world.store(), ns::EntryKey(IdOf(world, "/a"), "b"));
  DeleteEntryByEntry(&world, "/a/f /a/b/c/g /a/b/c /a/b/h /a/b /a/empty");
  world.Run(ns::Delete{"/other"});
  DeleteEntryByEntry(&world, "/a");
  EXPECT_EQ(Undelete(&mirrored, "/a"), whole);
  EXPECT_EQ(Undelete(&mirrored, "/a/b"), part);
  EXPECT_TRUE(absl::IsResourceExhausted(
      FindDeletionStart(mirrored.Open(), mirrored.Events("/a").back(), 10).status()));
}

// Otherwise the tree would have files that never existed together, or show one to more users.
TEST(DeletionStartTest, ItIsAfterAnyOtherChangeInTheTree) {
  const ns::Operation changes[] = {ns::Mkdirs{"/a/b/new"}, ns::SetPermission{"/a/b", 0777},
                                   ns::SetOwner{"/a", "eve"}, ns::Rename2{"/a/b/new", "/out"}};
  for (const ns::Operation& change : changes) {
    MirroredWorld mirrored;
    ns::TestWorld& world = mirrored.world;
    world.Make("/a/ /a/b/ /a/b/f /a/b/earlier /a/earlier");
    if (&change != changes) world.Make("/a/b/new/");
    DeleteEntryByEntry(&world, "/a/earlier /a/b/earlier");
    ASSERT_EQ(world.Run(change).code, ns::Code::kOk);
    const auto then = Collect(world.store(), ns::EntryKey(IdOf(world, "/"), "a"));
    world.Run(ns::Delete{"/a/b/new"});
    DeleteEntryByEntry(&world, "/a/b/f /a/b /a");
    EXPECT_EQ(Undelete(&mirrored, "/a"), then) << &change - changes;
  }
}

TEST(DeletionStartTest, ARecursiveDeletionStandsAlone) {
  MirroredWorld mirrored;
  mirrored.world.Make("/a/ /a/f /a/g");
  DeleteEntryByEntry(&mirrored.world, "/a/f");
  const auto then = Collect(mirrored.world.store(), ns::EntryKey(IdOf(mirrored.world, "/"), "a"));
  mirrored.world.Run(ns::Delete{"/a", /*recursive=*/true});
  EXPECT_EQ(Undelete(&mirrored, "/a"), then);
}

// Random calls on few names. The oracle looks at one path after each call.
TEST(PathHistoryTest, AgreesWithAnObserver) {
  uint64_t deleted_rows = 0, moves = 0;
  for (uint64_t seed = 1; seed <= 150; ++seed) {
    Random random(seed);
    MirroredWorld mirrored;
    ns::TestWorld& world = mirrored.world;
    const auto draw = [&](uint64_t depth) {
      std::string path;
      while (depth-- > 0) path += random.Chance(2, 3) ? "/a" : "/b";
      return path;
    };
    const std::string parent = draw(seed % 3), path = parent + "/a";
    const auto find_id = [&]() -> ns::InodeId {
      const ns::Reply reply = world.Ask(ns::GetFileInfo{path});
      const auto* status = std::get_if<ns::FileStatus>(&reply.value);
      return status != nullptr ? status->id : 0;
    };
    std::vector<std::pair<uint64_t, ns::InodeId>> expected;  // positions, and who came or went
    std::map<uint64_t, std::map<std::string, std::string>> deleted;
    for (int step = 0; step < 120; ++step) {
      const std::string one = draw(random.Between(1, 5)), other = draw(random.Between(1, 4));
      const ns::Operation calls[] = {
          ns::Mkdirs{one},
          ns::Mkdirs{one},
          ns::ImportFile{.path = one, .block_size = 1 << 20, .length = random.Below(12 << 20)},
          ns::SetXAttr{other, {{ns::XAttrNamespace::kUser, "k"}, Concat(step)}},
          ns::Rename2{one, other, /*overwrite=*/true},
          ns::Rename2{other, one},
          ns::Delete{other, /*recursive=*/true},
          ns::FinishDeletes{static_cast<uint32_t>(random.Between(1, 9))}};
      const ns::InodeId before = find_id();
      std::map<std::string, std::string> rows;
      if (before != 0) rows = Collect(world.store(), ns::EntryKey(IdOf(world, parent + "/"), "a"));
      ++world.wall;
      const uint64_t position = world.Run(calls[random.Below(std::size(calls))]).position.packed;
      if (const ns::InodeId after = find_id(); after != before) {
        if (before != 0) expected.emplace_back(position, before);
        if (after != 0) expected.emplace_back(position, after);
        deleted[position] = std::move(rows);
      }
      if (random.Chance(1, 20)) mirrored.Apply();
      if (step == 30) {
        mirrored.Forget();
        expected.clear();
      }
    }
    world.FinishAllDeletes(5);
    std::vector<std::pair<uint64_t, ns::InodeId>> found;
    for (const PathEvent& event : mirrored.Events(path)) {
      if (event.kind == Kind::kChanged) continue;
      found.emplace_back(event.moment.position, FindInodeId(event.entry));
      moves += event.kind == Kind::kMovedAway ? 1 : 0;
      if (event.kind != Kind::kDeleted) continue;
      const absl::StatusOr<kv::MemoryStore> rows = ReadAtOnce(mirrored.Open(), event, kMemory);
      ASSERT_TRUE(rows.ok()) << "seed " << seed << ": " << rows.status();
      EXPECT_EQ(Collect(*rows, event.entry_key), deleted[event.moment.position]) << "seed " << seed;
      deleted_rows += rows->contents().size();
    }
    EXPECT_EQ(found, expected) << "seed " << seed;
  }
  EXPECT_GT(deleted_rows, 500u);
  EXPECT_GT(moves, 10u);
}

}  // namespace
}  // namespace jfs::history
