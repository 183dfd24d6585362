#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/ns/api/error_text.h"
#include "core/ns/testing/test_world.h"

// Extended attributes: the answers of HDFS, and what happens to the rows when the inode is moved or
// removed.
namespace jfs::ns {
namespace {

constexpr char kUnreadable[] = "security.hdfs.unreadable.by.superuser";
constexpr uint32_t kCreate = SetXAttr::kCreate;
constexpr uint32_t kReplace = SetXAttr::kReplace;

// Returns the name that shells write as `text`.
XAttrName NameOf(std::string_view text) {
  static constexpr std::string_view kSpaces[] = {"user", "trusted", "security", "system", "raw"};
  const size_t dot = text.find('.');
  XAttrName name;
  while (kSpaces[static_cast<int>(name.space)] != text.substr(0, dot)) {
    name.space = static_cast<XAttrNamespace>(static_cast<int>(name.space) + 1);
  }
  name.name = std::string(text.substr(dot + 1));
  return name;
}

Operation Set(std::string path, std::string_view name, std::string value = "1",
              uint32_t flags = kCreate | kReplace) {
  return SetXAttr{std::move(path), {NameOf(name), std::move(value)}, flags};
}

Operation Remove(std::string path, std::string_view name) {
  return RemoveXAttr{std::move(path), NameOf(name)};
}

Query Get(std::string path, const std::vector<std::string_view>& names = {}) {
  GetXAttrs get;
  get.path = std::move(path);
  for (const std::string_view name : names) get.names.push_back(NameOf(name));
  return get;
}

std::string Outcome(const Reply& reply) {
  if (reply.code != Code::kOk) return TextOf(reply.code, reply.arguments).message;
  const auto* const xattrs = std::get_if<XAttrs>(&reply.value);
  if (xattrs == nullptr) return "ok";
  std::string text;
  for (const XAttr& xattr : xattrs->xattrs) {
    if (!text.empty()) text.push_back(' ');
    text += std::to_string(static_cast<int>(xattr.name.space)) + "." + xattr.name.name;
    if (!xattr.value.empty()) text += "=" + xattr.value;
  }
  return "{" + text + "}";
}

uint64_t XAttrRows(const TestWorld& world) {
  uint64_t rows = 0;
  for (const auto& [key, value] : world.TreeRows()) rows += key[0] == 'x' ? 1 : 0;
  return rows;
}

// alice's tree, in a directory with a sticky bit.
constexpr char kTree[] =
    "/t/=1777,root,supergroup /t/d/=0755,alice,supergroup /t/f=0644,alice,supergroup "
    "/t/p=0600,alice,supergroup "
    "/t/private/=0700,alice,supergroup /t/private/f=0644,alice,supergroup";

TEST(XAttrTest, Answers) {
  const std::string access_control = "org.apache.hadoop.security.AccessControlException";
  const std::string illegal = "org.apache.hadoop.HadoopIllegalArgumentException";
  const std::string io = "java.io.IOException";
  const std::string file_not_found = "java.io.FileNotFoundException";
  const std::string not_found = "org.apache.hadoop.hdfs.protocol.XAttrNotFoundException";
  const std::string none_found = "At least one of the attributes provided was not found.";
  const std::string denied = "User doesn't have permission for xattr: ";
  const std::string not_removed = "No matching attributes found for remove operation";
  const std::string private_denied =
      "Permission denied: user=carol, access=EXECUTE, "
      "inode=\"/t/private\":alice:supergroup:drwx------";
  // The calls are made one after the other, on the same tree.
  struct Step {
    std::string caller;  // "root" is the superuser
    std::variant<Operation, Query> call;
    std::string want_class, want;
  };
  const std::vector<Step> steps = {
      {"alice", Get("/t/none", {"user.a"}), file_not_found, "cannot find /t/none"},
      {"alice", Get("/t/f", {"user.a"}), not_found, none_found},
      {"alice", Get("/t/f"), "", "{}"},
      {"alice", Get("/t/f", {"user.a", "user.b"}), not_found, none_found},
      {"alice", Query(ListXAttrs{"/t/f"}), "", "{}"},
      {"alice", Query(ListXAttrs{"/t/none"}), file_not_found, "cannot find /t/none"},
      {"alice", Set("/t/none", "user.a"), file_not_found, "cannot find /t/none"},
      {"root", Set("/t/none", "trusted.a"), file_not_found, "cannot find /t/none"},
      {"alice", Set("/t/f", "user.a", "1", kReplace), io,
       "XAttr: a does not exist. The CREATE flag must be specified."},
      {"alice", Set("/t/f", "user.a", "1", kCreate), "", "ok"},
      {"alice", Get("/t/f", {"user.a"}), "", "{0.a=1}"},
      {"alice", Set("/t/f", "user.a", "1", kCreate), io,
       "XAttr: a already exists. The REPLACE flag must be specified."},
      {"alice", Set("/t/f", "user.a", "2", 0), illegal, "A flag must be specified."},
      {"alice", Set("/t/f", "user.a", "2", 4), illegal, "A flag must be specified."},
      {"alice", Set("/t/f", "user.a", "2", kReplace), "", "ok"},
      {"alice", Set("/t/f", "user.e", ""), "", "ok"},
      {"alice", Get("/t/f", {"user.e", "user.a", "user.e"}), "", "{0.e 0.a=2 0.e}"},
      {"alice", Get("/t/f", {"user.a", "user.b"}), not_found, none_found},
      {"alice", Set("/t/f", "trusted.a"), access_control, denied + "trusted.a"},
      {"alice", Set("/t/f", "security.a"), access_control, denied + "security.a"},
      {"alice", Set("/t/f", "system.a"), access_control, denied + "system.a"},
      {"alice", Set("/t/f", "raw.a"), access_control, denied + "raw.a"},
      {"root", Set("/t/f", "trusted.a"), "", "ok"},
      {"root", Set("/t/f", "security.a"), access_control, denied + "security.a"},
      {"root", Set("/t/f", "system.a"), access_control, denied + "system.a"},
      {"root", Set("/t/f", "raw.a"), access_control, denied + "raw.a"},
      {"root", Get("/t/f", {"system.a"}), access_control, denied + "system.a"},
      {"carol", Get("/t/f", {"security.a"}), access_control, denied + "security.a"},
      {"carol", Get("/t/f", {"trusted.a"}), access_control, denied + "trusted.a"},
      {"root", Get("/t/f", {"trusted.a", "user.a"}), "", "{1.a=1 0.a=2}"},
      {"alice", Set("/t/f", "user.", "x", kCreate), "", "ok"},
      {"carol", Get("/t/f"), "", "{0.=x 0.a=2 0.e}"},
      {"carol", Query(ListXAttrs{"/t/f"}), "", "{0.=x 0.a=2 0.e}"},
      {"root", Query(ListXAttrs{"/t/f"}), "", "{0.=x 0.a=2 0.e 1.a=1}"},
      {"alice", Set("/t/f", "user.big", std::string(16384, 'x')), illegal,
       "The XAttr is too big. The maximum combined size of the name and value is 16384, but the "
       "total size is 16387"},
      {"alice", Set("/t/f", "user.big", std::string(16384 - 2, 'x')), illegal,
       "The XAttr is too big. The maximum combined size of the name and value is 16384, but the "
       "total size is 16385"},
      {"alice", Set("/t/f", "user.big", std::string(16384 - 3, 'x')), "", "ok"},
      {"alice", Remove("/t/f", "user.big"), "", "ok"},
      {"alice", Remove("/t/f", "user.big"), io, not_removed},
      {"carol", Set("/t/f", "user.c"), access_control,
       "Permission denied: user=carol, access=WRITE, inode=\"/t/f\":alice:supergroup:-rw-r--r--"},
      {"carol", Remove("/t/f", "user.a"), access_control,
       "Permission denied: user=carol, access=WRITE, inode=\"/t/f\":alice:supergroup:-rw-r--r--"},
      {"carol", Set("/t", "user.c"), access_control,
       "Permission denied. user=carol is not the owner of inode=/t"},
      {"root", Set("/t", "user.c"), "", "ok"},
      {"carol", Remove("/t", "user.c"), access_control,
       "Permission denied. user=carol is not the owner of inode=/t"},
      {"carol", Query(ListXAttrs{"/t"}), "", "{0.c=1}"},
      {"root", Remove("/t", "user.c"), "", "ok"},
      {"carol", Get("/t/p", {"user.a"}), access_control,
       "Permission denied: user=carol, access=READ, inode=\"/t/p\":alice:supergroup:-rw-------"},
      {"carol", Get("/t/p"), access_control,
       "Permission denied: user=carol, access=READ, inode=\"/t/p\":alice:supergroup:-rw-------"},
      {"carol", Query(ListXAttrs{"/t/p"}), access_control,
       "Permission denied: user=carol, access=READ, inode=\"/t/p\":alice:supergroup:-rw-------"},
      {"carol", Query(ListXAttrs{"/t/private/f"}), access_control, private_denied},
      {"alice", Remove("/t/none", "user.zz"), file_not_found, "cannot find /t/none"},
      {"alice", Remove("/t/f", "trusted.a"), access_control, denied + "trusted.a"},
      {"root", Remove("/t/f", "system.a"), access_control, denied + "system.a"},
      {"alice", Set("/t/f/x", "user.a"), access_control, "/t/f (is not a directory)"},
      {"alice", Get("/t/f/x"), access_control, "/t/f (is not a directory)"},
      {"root", Set("/t/d", "user.a"), "", "ok"},
      {"alice", Get("/t/d"), "", "{0.a=1}"},
      {"alice", Remove("/t/d", "user.a"), "", "ok"},
      {"alice", Get("/t/d"), "", "{}"},

      {"alice", Set("/t/f", kUnreadable, "1"), access_control,
       std::string("Attempt to set a value for '") + kUnreadable +
           "'. Values are not allowed for this xattr."},
      {"alice", Set("/t/d", kUnreadable, ""), io,
       std::string("Can only set '") + kUnreadable + "' on a file."},
      {"root", Remove("/t/p", kUnreadable), io, not_removed},
      {"root", Query(GetBlockLocations{"/t/p"}), "", "ok"},
      {"carol", Set("/t/p", kUnreadable, ""), "", "ok"},
      {"alice", Query(ListXAttrs{"/t/p"}), "", std::string("{2.hdfs.unreadable.by.superuser}")},
      {"root", Query(GetBlockLocations{"/t/p"}), access_control,
       "Access is denied for root since the superuser is not allowed to perform this operation."},
      {"alice", Query(GetBlockLocations{"/t/p"}), "", "ok"},
      {"alice", Remove("/t/p", kUnreadable), access_control,
       std::string("The xattr '") + kUnreadable + "' can not be deleted."},
      {"alice", Set("/t/p", "user.a"), "", "ok"},
      {"alice", Remove("/t/p", "user.zz"), io, not_removed},
  };
  TestWorld world;
  world.Make(kTree);
  for (size_t i = 0; i < steps.size(); ++i) {
    const Step& step = steps[i];
    SCOPED_TRACE("step " + std::to_string(i) + ": " + step.want);
    const Caller caller = step.caller == "root" ? Superuser() : User(step.caller);
    const kv::MemoryStore::Map before = world.TreeRows();
    const Reply reply = std::holds_alternative<Query>(step.call)
                            ? world.Ask(std::get<Query>(step.call), caller)
                            : world.Run(std::get<Operation>(step.call), caller);
    EXPECT_EQ(Outcome(reply), step.want);
    if (reply.code != Code::kOk) {
      EXPECT_EQ(TextOf(reply.code, reply.arguments).java_class, step.want_class);
      EXPECT_EQ(world.TreeRows(), before);
    }
    EXPECT_EQ(world.Findings(), "");
    if (i % 7 == 0) world.Reopen();
  }
}

TEST(XAttrTest, Number) {
  TestWorld world;
  world.Make(kTree);
  const Caller alice = User("alice");
  const std::string full = "Cannot add additional XAttr to inode, would exceed limit of 32";
  // Attributes that users cannot see do not count.
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", kUnreadable, ""), alice)), "ok");
  for (int i = 0; i < 32; ++i) {
    ASSERT_EQ(Outcome(world.Run(Set("/t/f", "user.n" + std::to_string(i)), alice)), "ok");
  }
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", "user.n32"), alice)), full);
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", "trusted.z"))), full);
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", "user.n5", "again"), alice)), "ok");
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", kUnreadable, ""), alice)), "ok");
  EXPECT_EQ(Outcome(world.Run(Remove("/t/f", "user.n7"), alice)), "ok");
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", "trusted.z"))), "ok");
  EXPECT_EQ(Outcome(world.Run(Set("/t/f", "user.n7"), alice)), full);
  EXPECT_EQ(std::get<XAttrs>(world.Ask(GetXAttrs{"/t/f", {}}).value).xattrs.size(), 33u);
  EXPECT_EQ(world.Findings(), "");
}

TEST(XAttrTest, NothingChangedIsNoMutation) {
  TestWorld world;
  world.Make("/f");
  world.Run(Set("/f", "user.a", "1"));
  const Position position = world.ns().position();
  EXPECT_EQ(Outcome(world.Run(Set("/f", "user.a", "1"))), "ok");
  EXPECT_EQ(world.ns().position(), position);
  EXPECT_EQ(Outcome(world.Run(Set("/f", "user.a", "2"))), "ok");
  EXPECT_GT(world.ns().position(), position);
}

TEST(XAttrTest, FollowTheInodeAndDieWithIt) {
  TestWorld world;
  world.Make("/d/e/ /d/f=0644,alice,users,40 /g /h/");
  for (const char* const path : {"/d", "/d/e", "/d/f", "/g", "/h"}) {
    for (const char* const name : {"user.a", "user.b", "trusted.c"}) {
      ASSERT_EQ(Outcome(world.Run(Set(path, name, path))), "ok");
    }
  }
  EXPECT_EQ(XAttrRows(world), 15u);
  // The file is moved: alone, and with its directory.
  world.Run(Rename{"/d/f", "/d/e/f"});
  world.Run(Rename{"/d", "/c"});
  EXPECT_EQ(Outcome(world.Ask(Get("/c/e/f", {"user.a"}))), "{0.a=/d/f}");
  EXPECT_EQ(Outcome(world.Ask(Get("/c/e", {"user.a"}))), "{0.a=/d/e}");
  EXPECT_EQ(Outcome(world.Ask(Get("/c", {"user.a"}))), "{0.a=/d}");
  EXPECT_EQ(world.Findings(), "");
  // The file is overwritten. The new one has no attributes, and the old ones are removed.
  world.Run(
      Create{.path = "/g", .client_name = "w", .flags = Create::kCreate | Create::kOverwrite});
  EXPECT_EQ(Outcome(world.Ask(Get("/g"))), "{}");
  EXPECT_TRUE(world.ns().deletes_pending());
  EXPECT_EQ(world.Findings(), "");
  world.FinishAllDeletes(2);
  EXPECT_EQ(XAttrRows(world), 12u);
  // A rename replaces a file and an empty directory.
  world.Make("/i /j/");
  world.Run(Rename2{"/i", "/c/e/f", true});
  world.Run(Rename2{"/j", "/h", true});
  EXPECT_EQ(Outcome(world.Ask(Get("/c/e/f"))), "{}");
  EXPECT_EQ(Outcome(world.Ask(Get("/h"))), "{}");
  EXPECT_EQ(world.Findings(), "");
  world.Reopen();
  while (world.ns().deletes_pending()) {
    world.Run(FinishDeletes{1});
    ASSERT_EQ(world.Findings(), "");
    world.Reopen();
  }
  EXPECT_EQ(XAttrRows(world), 6u);
  // A tree and an empty directory are deleted.
  world.Run(Rename{"/c/e", "/h/e"});
  world.Run(Delete{"/c", false});
  EXPECT_EQ(world.Findings(), "");
  EXPECT_EQ(XAttrRows(world), 6u);
  world.Run(Delete{"/h", true});
  while (world.ns().deletes_pending()) {
    world.Run(FinishDeletes{1});
    ASSERT_EQ(world.Findings(), "");
    world.Reopen();
  }
  EXPECT_EQ(XAttrRows(world), 0u);
  EXPECT_EQ(world.Tree(), "/g");
}

// concat keeps the blocks of a source, but not its attributes.
TEST(XAttrTest, GoneWithAConcatenatedFile) {
  TestWorld world;
  for (const char* const path : {"/a", "/b"}) {
    ASSERT_EQ(world.Run(ImportFile{.path = path, .block_size = 1 << 20, .length = 20 << 20}).code,
              Code::kOk);
    world.Run(Set(path, "user.a", path));
    world.Run(ModifyAclEntries{path, AclOf("user:bob:rwx")});
  }
  ASSERT_EQ(Outcome(world.Run(Concat{"/a", {"/b"}})), "ok");
  EXPECT_EQ(world.Findings(), "");
  EXPECT_TRUE(world.ns().deletes_pending());
  world.FinishAllDeletes(3);
  EXPECT_EQ(world.Findings(), "");
  EXPECT_EQ(XAttrRows(world), 1u);
  EXPECT_EQ(Outcome(world.Ask(Get("/a", {"user.a"}))), "{0.a=/a}");
  const auto status = std::get<FileStatus>(world.Ask(GetFileInfo{"/a"}).value);
  EXPECT_TRUE(status.has_acl);
  EXPECT_EQ(status.length, uint64_t{40} << 20);
}

TEST(XAttrTest, AStepRemovesAboutAMegabyteOfLargeAttributes) {
  for (const bool in_snapshot : {false, true}) {
    TestWorld world;
    for (int i = 0; i < 20 * 32; ++i) {
      const std::string path = "/s/t/" + std::to_string(i / 32);
      world.Run(Mkdirs{.path = path, .create_parent = true});
      ASSERT_EQ(Outcome(world.Run(SetXAttr{
                    path, {{XAttrNamespace::kUser, std::to_string(i)}, std::string(16'000, 'v')}})),
                "ok");
    }
    if (in_snapshot) {
      world.Run(AllowSnapshots{"/s"});
      ASSERT_EQ(world.Run(CreateSnapshot{"/s", "one"}).code, Code::kOk);
    }
    world.Run(Delete{"/s/t", true});
    EXPECT_GE(world.FinishAllDeletes(1000), 10);
    if (in_snapshot) {
      ASSERT_EQ(world.Run(DeleteSnapshot{"/s", "one"}).code, Code::kOk);
      EXPECT_GE(world.FinishAllDeletes(1000), 10);
    }
    EXPECT_EQ(XAttrRows(world), 0u);
    EXPECT_EQ(world.Findings(), "");
  }
}

TEST(XAttrTest, LongFileLosesBlocksAndAttributes) {
  TestWorld world;
  ASSERT_EQ(world.Run(ImportFile{.path = "/f", .block_size = 1 << 20, .length = 20 << 20}).code,
            Code::kOk);
  for (int i = 0; i < 5; ++i) world.Run(Set("/f", "user.n" + std::to_string(i)));
  world.Run(Delete{"/f", false});
  while (world.ns().deletes_pending()) {
    world.Run(FinishDeletes{4});
    ASSERT_EQ(world.Findings(), "");
    world.Reopen();
  }
  for (const auto& [key, value] : world.TreeRows()) {
    EXPECT_TRUE(key[0] != 'x' && key[0] != 'b' && key[0] != 'g') << key[0];
  }
}

}  // namespace
}  // namespace jfs::ns
