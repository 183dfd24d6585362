#include <gtest/gtest.h>

#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "core/ns/api/error_text.h"
#include "core/ns/testing/test_world.h"

// Access control lists in the namespace: who may change and read them, what they allow, and what is
// inherited. acl_test.cc tests how entries are combined.
namespace jfs::ns {
namespace {

std::string Outcome(const Reply& reply) {
  if (reply.code != Code::kOk) return TextOf(reply.code, reply.arguments).message;
  if (const auto* status = std::get_if<AclStatus>(&reply.value)) {
    char mode[8];
    std::snprintf(mode, sizeof mode, "%04o", static_cast<unsigned>(status->mode));
    return status->owner + ":" + status->group + " " + mode + " " + AclText(status->entries);
  }
  return "ok";
}

std::string AclAt(const TestWorld& world, const std::string& path) {
  return Outcome(world.Ask(GetAclStatus{path}));
}

FileStatus StatOf(const TestWorld& world, const std::string& path) {
  return std::get<FileStatus>(world.Ask(GetFileInfo{path}).value);
}

// alice's tree, in a directory with a sticky bit.
constexpr char kTree[] =
    "/t/=1777,root,supergroup /t/d/=0755,alice,supergroup /t/f=0644,alice,supergroup "
    "/t/private/=0700,alice,supergroup /t/private/f=0644,alice,supergroup";

struct RefusalCase {
  std::string name;
  std::string caller;  // "root" is the superuser
  std::variant<Operation, Query> call;
  std::string want_class, want;
};

TEST(AclCallsTest, Refusals) {
  const std::string access_control = "org.apache.hadoop.security.AccessControlException";
  const std::string not_found = "java.io.FileNotFoundException";
  const std::string acl = "org.apache.hadoop.hdfs.protocol.AclException";
  const std::vector<AclEntry> bob = AclOf("user:bob:rwx");
  const std::vector<RefusalCase> cases = {
      {"get missing", "alice", Query(GetAclStatus{"/t/none"}), not_found, "cannot find /t/none"},
      {"get missing, root", "root", Query(GetAclStatus{"/t/none"}), not_found,
       "cannot find /t/none"},
      {"get snapshot directory", "alice", Query(GetAclStatus{"/t/d/.snapshot"}), not_found,
       "cannot find /t/d/.snapshot"},
      {"get under a private directory", "carol", Query(GetAclStatus{"/t/private/f"}),
       access_control,
       "Permission denied: user=carol, access=EXECUTE, "
       "inode=\"/t/private\":alice:supergroup:drwx------"},
      {"get under a file", "alice", Query(GetAclStatus{"/t/f/x"}), access_control,
       "/t/f (is not a directory)"},
      {"modify missing", "alice", Operation(ModifyAclEntries{"/t/none", bob}), not_found,
       "Directory/File does not exist /t/none"},
      {"modify, not the owner", "carol", Operation(ModifyAclEntries{"/t/f", bob}), access_control,
       "Permission denied. user=carol is not the owner of inode=/t/f"},
      {"modify, default on a file", "alice",
       Operation(ModifyAclEntries{"/t/f/", AclOf("default:user:bob:rwx")}), acl,
       "Invalid ACL: only directories may have a default ACL. Path: /t/f Path: /t/f"},
      {"remove entries, missing", "root", Operation(RemoveAclEntries{"/t/none", bob}), not_found,
       "Directory/File does not exist /t/none"},
      {"remove owner", "alice", Operation(RemoveAclEntries{"/t/d", AclOf("user::")}), acl,
       "Invalid ACL: the user, group and other entries are required. Path: /t/d"},
      {"remove default, missing", "alice", Operation(RemoveDefaultAcl{"/t/none"}), not_found,
       "Directory/File does not exist /t/none"},
      {"remove default, not the owner", "carol", Operation(RemoveDefaultAcl{"/t/d"}),
       access_control, "Permission denied. user=carol is not the owner of inode=/t/d"},
      {"remove, missing", "alice", Operation(RemoveAcl{"/t/none"}), not_found,
       "Directory/File does not exist /t/none"},
      {"remove, not the owner", "carol", Operation(RemoveAcl{"/t/d"}), access_control,
       "Permission denied. user=carol is not the owner of inode=/t/d"},
      {"remove under a file", "alice", Operation(RemoveAcl{"/t/f/x"}), access_control,
       "/t/f (is not a directory)"},
      {"set, missing", "alice",
       Operation(SetAcl{"/t/none", AclOf("user::rw-,group::r--,other::r--")}), not_found,
       "Directory/File does not exist /t/none"},
      {"set, no owner entry", "alice", Operation(SetAcl{"/t/f", bob}), acl,
       "Invalid ACL: the user, group and other entries are required. Path: /t/f"},
      {"access, missing", "alice", Query(CheckAccess{"/t/none", 4}), not_found,
       "Path not found: /t/none"},
      {"access, denied", "carol", Query(CheckAccess{"/t/f", 2}), access_control,
       "Permission denied: user=carol, access=WRITE, inode=\"/t/f\":alice:supergroup:-rw-r--r--"},
      {"access, two denied", "carol", Query(CheckAccess{"/t/f", 6}), access_control,
       "Permission denied: user=carol, access=READ_WRITE, "
       "inode=\"/t/f\":alice:supergroup:-rw-r--r--"},
  };
  TestWorld world;
  world.Make(kTree);
  const kv::MemoryStore::Map before = world.TreeRows();
  for (const RefusalCase& c : cases) {
    SCOPED_TRACE(c.name);
    const Caller caller = c.caller == "root" ? Superuser() : User(c.caller);
    const Reply reply = std::holds_alternative<Query>(c.call)
                            ? world.Ask(std::get<Query>(c.call), caller)
                            : world.Run(std::get<Operation>(c.call), caller);
    ASSERT_NE(reply.code, Code::kOk);
    EXPECT_EQ(Outcome(reply), c.want);
    EXPECT_EQ(TextOf(reply.code, reply.arguments).java_class, c.want_class);
  }
  EXPECT_EQ(world.TreeRows(), before);
}

TEST(AclCallsTest, OwnerChangesThem) {
  TestWorld world;
  world.Make(kTree);
  const Caller alice = User("alice");
  EXPECT_EQ(AclAt(world, "/t/f"), "alice:supergroup 0644 ");
  EXPECT_FALSE(StatOf(world, "/t/f").has_acl);
  const auto run = [&](const Operation& operation) {
    EXPECT_EQ(Outcome(world.Run(operation, alice)), "ok");
    EXPECT_EQ(world.Findings(), "");
    world.Reopen();
  };
  run(ModifyAclEntries{"/t/f", AclOf("user:bob:rwx")});
  EXPECT_EQ(AclAt(world, "/t/f"), "alice:supergroup 0674 user:bob:rwx,group::r--");
  EXPECT_TRUE(StatOf(world, "/t/f").has_acl);
  EXPECT_EQ(StatOf(world, "/t/f").mode, 0674);
  // chmod sets the mask, not the group's entry.
  run(SetPermission{"/t/f", 0640});
  EXPECT_EQ(AclAt(world, "/t/f"), "alice:supergroup 0640 user:bob:rwx,group::r--");
  const Position position = world.ns().position();
  run(ModifyAclEntries{"/t/f", {}});
  EXPECT_EQ(world.ns().position(), position) << "nothing changed";
  run(SetAcl{"/t/f", {}});
  EXPECT_EQ(AclAt(world, "/t/f"), "alice:supergroup 0640 ");
  run(RemoveDefaultAcl{"/t/f"});
  run(SetAcl{"/t/d", AclOf("default:user:bob:rwx")});
  const std::string defaults =
      "default:user::rwx,default:user:bob:rwx,default:group::r-x,default:mask::rwx,"
      "default:other::r-x";
  EXPECT_EQ(AclAt(world, "/t/d"), "alice:supergroup 0755 " + defaults);
  EXPECT_TRUE(StatOf(world, "/t/d").has_acl);
  run(ModifyAclEntries{"/t/d", AclOf("user:bob:rwx")});
  EXPECT_EQ(AclAt(world, "/t/d"), "alice:supergroup 0775 user:bob:rwx,group::r-x," + defaults);
  run(RemoveAclEntries{"/t/d", AclOf("user:bob,default:user:bob")});
  EXPECT_EQ(AclAt(world, "/t/d"),
            "alice:supergroup 0755 group::r-x,default:user::rwx,default:group::r-x,"
            "default:mask::r-x,default:other::r-x");
  run(RemoveDefaultAcl{"/t/d"});
  EXPECT_EQ(AclAt(world, "/t/d"), "alice:supergroup 0755 group::r-x");
  run(RemoveAcl{"/t/d"});
  EXPECT_EQ(AclAt(world, "/t/d"), "alice:supergroup 0755 ");
  // The list moves with the inode, and is removed with it.
  run(ModifyAclEntries{"/t/d", AclOf("user:bob:---")});
  run(ModifyAclEntries{"/t/f", AclOf("user:bob:---")});
  run(Rename{"/t/f", "/t/d/f"});
  run(Rename{"/t/d", "/t/e"});
  EXPECT_EQ(AclAt(world, "/t/e"), "alice:supergroup 0755 user:bob:---,group::r-x");
  EXPECT_EQ(AclAt(world, "/t/e/f"), "alice:supergroup 0640 user:bob:---,group::r--");
  run(Delete{"/t/e", true});
  run(Mkdirs{"/t/e"});
  EXPECT_FALSE(StatOf(world, "/t/e").has_acl);
}

// Returns the rights of a caller as "rwx".
std::string Allowed(const TestWorld& world, const std::string& path, const Caller& caller) {
  std::string text;
  for (int bit = 2; bit >= 0; --bit) {
    const Reply reply = world.Ask(CheckAccess{path, static_cast<uint8_t>(1 << bit)}, caller);
    text.push_back(reply.code == Code::kOk ? "xwr"[bit] : '-');
  }
  return text;
}

struct EvaluationCase {
  std::string name;
  uint16_t mode;
  std::string acl;  // in addition to the mode
  Caller caller;
  std::string want;
};

TEST(AclCallsTest, Evaluation) {
  const Caller owner = User("alice", {"staff", "users"});
  const std::vector<EvaluationCase> cases = {
      {"owner's bits, not masked", 0700, "user:alice:---,mask::---", owner, "rwx"},
      {"owner gets no more by a group", 0070, "group:users:rwx", owner, "---"},
      {"named user", 0700, "user:bob:rw-", User("bob"), "rw-"},
      {"named user, masked", 0700, "user:bob:rw-,mask::r-x", User("bob"), "r--"},
      {"named user before his group", 0777, "user:bob:---", User("bob", {"staff"}), "---"},
      {"named user before others", 0707, "user:bob:r--", User("bob"), "r--"},
      {"owning group, masked", 0770, "user:bob:rwx,mask::r--", User("carol", {"staff"}), "r--"},
      {"one of several groups grants", 0740, "group:a:-w-,group:b:--x",
       User("carol", {"a", "staff", "b"}), "rwx"},
      {"no sum of groups", 0700, "group:a:r--,group:b:-w-", User("carol", {"a", "b"}), "rw-"},
      {"a group that does not grant ends it", 0707, "group:a:---", User("carol", {"a"}), "---"},
      {"others are not masked", 0707, "user:bob:rwx,mask::---", User("carol"), "rwx"},
      {"a default ACL alone changes nothing", 0770, "default:user:carol:---",
       User("carol", {"staff"}), "rwx"},
      {"superuser", 0000, "user:root:---", Superuser(), "rwx"},
  };
  for (const EvaluationCase& c : cases) {
    SCOPED_TRACE(c.name);
    TestWorld world;
    world.Make("/d/=0777,alice,staff");
    world.Run(SetPermission{"/d", c.mode});
    ASSERT_EQ(Outcome(world.Run(ModifyAclEntries{"/d", AclOf(c.acl)})), "ok");
    EXPECT_EQ(Allowed(world, "/d", c.caller), c.want);
  }
  // One entry must grant everything: rights of several entries are not added up.
  TestWorld world;
  world.Make("/d/=0700,alice,staff");
  world.Run(ModifyAclEntries{"/d", AclOf("group:a:r--,group:b:-w-")});
  const Caller carol = User("carol", {"a", "b"});
  EXPECT_NE(world.Ask(CheckAccess{"/d", 6}, carol).code, Code::kOk);
  EXPECT_EQ(world.Ask(CheckAccess{"/d", 0}, User("bob")).code, Code::kOk);
}

TEST(AclCallsTest, Denials) {
  TestWorld world;
  world.Make(kTree);
  const Caller alice = User("alice");
  const Caller carol = User("carol");
  world.Run(Mkdirs{"/t/acld"}, alice);
  world.Run(SetOwner{"/t/acld", std::nullopt, "supergroup"});
  EXPECT_EQ(Outcome(world.Run(
                SetAcl{"/t/acld", AclOf("user::rwx,user:carol:---,group::r-x,other::rwx")}, alice)),
            "ok");
  // In this version of HDFS the text does not show that there is an ACL.
  EXPECT_EQ(Outcome(world.Run(Mkdirs{"/t/acld/x"}, carol)),
            "Permission denied: user=carol, access=EXECUTE, "
            "inode=\"/t/acld\":alice:supergroup:drwxr-xrwx");
  EXPECT_EQ(Outcome(world.Run(Mkdirs{"/t/acld/x"}, User("dave"))), "ok");
  EXPECT_EQ(Outcome(world.Ask(GetContentSummary{"/t/acld"}, carol)),
            "Permission denied: user=carol, access=READ_EXECUTE, "
            "inode=\"/t/acld\":alice:supergroup:drwxr-xrwx");
  EXPECT_EQ(Outcome(world.Ask(GetContentSummary{"/t/acld"}, User("dave"))), "ok");
  EXPECT_EQ(Outcome(world.Run(SetPermission{"/t/acld/x", 0777}, User("dave"))), "ok");
  world.Run(Mkdirs{"/t/acld/x/y"});
  world.Run(ModifyAclEntries{"/t/acld/x", AclOf("user:dave:r-x")});
  world.Run(ModifyAclEntries{"/t/acld/x", AclOf("user:erin:r-x")});
  EXPECT_EQ(Outcome(world.Run(Delete{"/t/acld/x", true}, User("erin"))),
            "Permission denied: user=erin, access=ALL, "
            "inode=\"/t/acld/x\":dave:supergroup:drwxrwxrwx");
}

TEST(AclCallsTest, Inheritance) {
  TestWorld world;
  world.Make(kTree);
  const Caller alice = User("alice");
  world.Run(Mkdirs{"/t/acle", 0700}, alice);
  world.Run(SetOwner{"/t/acle", std::nullopt, "supergroup"});
  world.Run(SetAcl{"/t/acle", AclOf("default:user:carol:---,default:other::r-x")}, alice);
  EXPECT_EQ(Outcome(world.Run(Mkdirs{"/t/acle/x"}, User("carol"))),
            "Permission denied: user=carol, access=EXECUTE, "
            "inode=\"/t/acle\":alice:supergroup:drwx------");
  world.Run(ModifyAclEntries{"/t/acle", AclOf("default:user:carol:rwx,default:group::rwx")}, alice);
  world.Run(Create{.path = "/t/acle/file", .mode = 0644, .client_name = "w", .unmasked = 0666},
            alice);
  EXPECT_EQ(AclAt(world, "/t/acle/file"), "alice:supergroup 0664 user:carol:rwx,group::rwx");
  world.Run(Mkdirs{.path = "/t/acle/dir/sub", .mode = 0755, .unmasked = 0777}, alice);
  const std::string inherited =
      "user:carol:rwx,group::rwx,default:user::rwx,default:user:carol:rwx,default:group::rwx,"
      "default:mask::rwx,default:other::r-x";
  EXPECT_EQ(AclAt(world, "/t/acle/dir"), "alice:supergroup 0775 " + inherited);
  EXPECT_EQ(AclAt(world, "/t/acle/dir/sub"), "alice:supergroup 0775 " + inherited);
  // Without `unmasked`, `mode` is used. Directories on the way can always be entered by their
  // owner.
  world.Run(Mkdirs{.path = "/t/acle/old/sub", .mode = 0444}, alice);
  EXPECT_EQ(AclAt(world, "/t/acle/old"), "alice:supergroup 0744 " + inherited);
  EXPECT_EQ(AclAt(world, "/t/acle/old/sub"), "alice:supergroup 0444 " + inherited);
  // Directories that create makes on the way start from the mode of the directory above. What the
  // client sends does not matter.
  world.Run(SetPermission{"/t/acle", 0700}, alice);
  world.Run(Create{.path = "/t/acle/p/q/f", .mode = 0600, .client_name = "w", .unmasked = 0666},
            alice);
  EXPECT_EQ(AclAt(world, "/t/acle/p"), "alice:supergroup 0700 " + inherited);
  EXPECT_EQ(AclAt(world, "/t/acle/p/q"), "alice:supergroup 0700 " + inherited);
  EXPECT_EQ(AclAt(world, "/t/acle/p/q/f"), "alice:supergroup 0664 user:carol:rwx,group::rwx");
  // Without a default ACL, `mode` is used.
  world.Run(Mkdirs{.path = "/t/d/a/b", .mode = 0550, .unmasked = 01777}, alice);
  EXPECT_EQ(AclAt(world, "/t/d/a"), "alice:supergroup 0750 ");
  EXPECT_EQ(AclAt(world, "/t/d/a/b"), "alice:supergroup 0550 ");
  // A directory that is moved in inherits nothing.
  world.Run(Rename{"/t/d/a", "/t/acle/a"}, alice);
  EXPECT_EQ(AclAt(world, "/t/acle/a"), "alice:supergroup 0750 ");
  EXPECT_EQ(world.Findings(), "");
  world.Reopen();
  EXPECT_EQ(AclAt(world, "/t/acle/dir/sub"), "alice:supergroup 0775 " + inherited);
}

TEST(AclCallsTest, TheNamesOfAListAndTheirCopiesInOneCallAreLimited) {
  TestWorld world;
  world.Make("/d/");
  const auto add = [&](char name) {
    const std::string entry = "default:user:" + std::string(1024, name) + ":rwx";
    return Outcome(world.Run(ModifyAclEntries{"/d", AclOf(entry)}));
  };
  EXPECT_EQ(add('a'), "ok");
  EXPECT_EQ(add('b'), "ok");
  EXPECT_EQ(add('c'),
            "Invalid ACL: the names in its default entries have 3072 bytes, which exceeds "
            "maximum of 2048. Path: /d");
  std::string path = "/d";
  for (int level = 0; level < 128; ++level) path += "/a";
  EXPECT_EQ(Outcome(world.Run(Mkdirs{.path = path + "/a", .create_parent = true})),
            "Cannot create " + path +
                "/a: one call can copy this default ACL into at most 128 directories. Create its "
                "parents first");
  EXPECT_EQ(world.Tree(), "/d/");
  EXPECT_EQ(Outcome(world.Run(Mkdirs{.path = path, .create_parent = true})), "ok");
  EXPECT_EQ(Outcome(world.Run(Mkdirs{.path = path + "/a"})), "ok");
}

}  // namespace
}  // namespace jfs::ns
