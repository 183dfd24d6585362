#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/ns/api/error_text.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/test_mirror.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

struct Renaming {
  std::string from, to;
  std::string answer;  // "done", "was done", or the reason of the refusal
};

// Runs one after the other, in a world with the namespaces "test" and "logs".
TEST(RenameNamespaceTest, AnswersInOrder) {
  const std::string long_name(64, 'n');
  const std::vector<Renaming> renamings = {
      {"none", "prod", "there is no such namespace"},
      {"test", "", "the new name must have up to 63 letters, digits, '-' and '_'"},
      {"test", "a/b", "the new name must have up to 63 letters, digits, '-' and '_'"},
      {"test", long_name, "the new name must have up to 63 letters, digits, '-' and '_'"},
      {"test", "logs", "there is a namespace with the new name"},
      {"test", "test", "was done"},
      {"test", "prod", "done"},
      {"test", "prod", "was done"},
      {"test", "other", "it is called prod now"},
      {"logs", "test", "the new name is the old one of namespace prod"},
      {"prod", "new", "done"},
      {"test", "new", "was done"},
      {"new", "test", "done"},
      {"prod", "test", "was done"},
      {"logs", "prod", "the new name is the old one of namespace test"},
  };
  TestWorld world;
  world.Run(CreateNamespace{"logs"});
  for (const Renaming& one : renamings) {
    SCOPED_TRACE(one.from + " to " + one.to);
    const Position before = world.ns().position();
    const Reply reply = world.Run(RenameNamespace{one.from, one.to});
    const bool done = one.answer == "done";
    EXPECT_EQ(world.ns().position().sequence(), before.sequence() + (done ? 1 : 0));
    if (done || one.answer == "was done") {
      EXPECT_EQ(reply.value, Value(Truth{done}));
    } else {
      ASSERT_EQ(reply.code, Code::kNamespaceNotRenamed);
      EXPECT_EQ(TextOf(reply.code, reply.arguments).message,
                "Cannot rename namespace " + one.from + " to " + one.to + ": " + one.answer);
    }
    EXPECT_EQ(world.Findings(), "");
  }
}

TEST(RenameNamespaceTest, EverythingElseStaysAsItIs) {
  TestWorld world;
  world.Make("/d/ /d/f=0644,alice,users,700");
  kv::MemoryStore::Map expected = world.TreeRows();
  world.Run(RenameNamespace{"test", "prod"});
  expected[NamespaceKey(1)] = EncodeRecord(NamespaceRecord{"prod", 16385, {"test"}});
  EXPECT_EQ(world.TreeRows(), expected);
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(world.ns().namespaces()[0].name, "prod");
    EXPECT_EQ(world.ns().FindNamespace("prod"), 1u);
    EXPECT_EQ(world.ns().FindNewName("prod"), std::nullopt);
    EXPECT_EQ(world.ns().FindNewName("none"), std::nullopt);
    EXPECT_EQ(world.ns().FindNewName("test"), "prod");
    // A master whose configuration has the old name finds the same files, and no empty tree.
    EXPECT_EQ(world.ns().FindNamespace("test"), 1u);
    EXPECT_EQ(world.Run(CreateNamespace{"test"}).value, Value(NewNamespace{1}));
    EXPECT_EQ(world.Tree(), "/d/ /d/f");
    world.Reopen();
  }
}

TEST(RenameNamespaceTest, OnlyASuperuserAndNotInSafeMode) {
  TestWorld world;
  const RenameNamespace rename{"test", "prod"};
  EXPECT_EQ(world.Run(rename, User("alice")).code, Code::kSuperuserRequired);
  world.Run(SetSafeMode{true});
  const Reply refused = world.Run(rename);
  ASSERT_EQ(refused.code, Code::kSafeMode);
  EXPECT_NE(TextOf(refused.code, refused.arguments).message.find("Cannot rename namespace test"),
            std::string::npos);
  world.Run(SetSafeMode{false});
  EXPECT_EQ(world.ns().FindNewName("test"), std::nullopt);
  EXPECT_EQ(world.Run(rename).code, Code::kOk);
}

// An older version would serve an empty tree under the old name.
TEST(RenameNamespaceTest, TheMirrorHasItAndOlderVersionsRefuseTheState) {
  TestWorld world(SetMirror{.on = true});
  world.Make("/d/");
  TestMirror mirror;
  mirror.Take(world);
  world.Run(RenameNamespace{"test", "prod"});
  mirror.Take(world);
  EXPECT_EQ(mirror.rows(), world.TreeRows());
  TestWorld recovered{TestWorld::Empty{}};
  Random random(1);
  RecoverFrom(mirror, 1, &random, &recovered);
  EXPECT_EQ(recovered.Tree(), "/d/");
  EXPECT_EQ(recovered.ns().FindNewName("test"), "prod");
}

TEST(NamespaceRecordTest, HasOneEncoding) {
  for (const NamespaceRecord& record :
       {NamespaceRecord{"a", 16385}, NamespaceRecord{"a", 16385, {"b", "c"}}}) {
    const std::string bytes = EncodeRecord(record);
    NamespaceRecord decoded;
    ASSERT_TRUE(DecodeRecord(bytes, &decoded));
    EXPECT_EQ(EncodeRecord(decoded), bytes);
    for (size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(DecodeRecord(bytes.substr(0, size), &decoded)) << size;
    }
    EXPECT_FALSE(DecodeRecord(bytes + '\0', &decoded));
  }
  // Without former names, the version must be the older one.
  std::string bytes = EncodeRecord(NamespaceRecord{"a", 16385}) + '\0';
  bytes[0] = 3;
  NamespaceRecord decoded;
  EXPECT_FALSE(DecodeRecord(bytes, &decoded));
}

}  // namespace
}  // namespace jfs::ns
