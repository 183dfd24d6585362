#include "server/daemon/command_line.h"

#include <cstdio>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/version.h"

namespace jfs::daemon {
namespace {

using testing::HasSubstr;

constexpr KeyInfo kKeys[] = {
    {"shop.port", "8101", "port of the shop"},
    {"shop.directory", "", "where the goods are"},
};
constexpr NamespaceField kFields[] = {
    {"oss.uri", "TEXT", "where blocks are"},
    {"rpc.port", "PORT", "its port"},
};
constexpr TaskInfo kTasks[] = {
    {"take-stock", "", "counts the goods"},
    {"buy", "GOODS", "buys something"},
};
constexpr ProgramInfo kShop = {
    .name = "shopd",
    .description = "Sells goods.",
    .config_file = "conf/shop.cfg",
    .keys = {.keys = kKeys, .namespace_fields = kFields},
    .tasks = kTasks,
};

absl::StatusOr<CommandLine> Parse(std::vector<const char*> arguments) {
  arguments.insert(arguments.begin(), "shopd");
  return ParseCommandLine(kShop, static_cast<int>(arguments.size()), arguments.data());
}

TEST(CommandLine, EveryKeyIsAFlag) {
  const absl::StatusOr<CommandLine> line =
      Parse({"--shop.port=9001", "--shop.directory", "/x",
             "--jfs.namespaces.test.oss.uri=file:///b", "--conf", "c.cfg", "--check-config"});
  ASSERT_TRUE(line.ok()) << line.status();
  EXPECT_EQ(line->action, CommandLine::Action::kCheck);
  EXPECT_EQ(line->config_file, "c.cfg");
  EXPECT_TRUE(line->config_file_given);
  EXPECT_EQ(line->settings.at("shop.port").value, "9001");
  EXPECT_EQ(line->settings.at("shop.directory").value, "/x");
  EXPECT_EQ(line->settings.at("jfs.namespaces.test.oss.uri").value, "file:///b");
  EXPECT_EQ(line->settings.at("shop.port").source, "command line");
}

TEST(CommandLine, ATaskInsteadOfRunning) {
  const absl::StatusOr<CommandLine> buy = Parse({"--buy", "apples", "--shop.port=9001"});
  ASSERT_TRUE(buy.ok()) << buy.status();
  EXPECT_EQ(buy->action, CommandLine::Action::kTask);
  EXPECT_EQ(buy->task, "buy");
  EXPECT_EQ(buy->task_value, "apples");
  const absl::StatusOr<CommandLine> count = Parse({"--take-stock"});
  ASSERT_TRUE(count.ok()) << count.status();
  EXPECT_EQ(count->task, "take-stock");
  EXPECT_THAT(MessageOf(Parse({"--take-stock", "--buy", "x"}).status()),
              HasSubstr("--buy cannot be combined with --take-stock"));
  EXPECT_THAT(MessageOf(Parse({"--take-stock", "--check-config"}).status()),
              HasSubstr("cannot be combined with --check-config"));
  EXPECT_FALSE(Parse({"--buy"}).ok());
}

TEST(CommandLine, AFlagOfTheOtherServerIsNotSuggested) {
  const KeyTable keys = {.keys = {}, .namespace_fields = {}, .other_server = &kShop.keys};
  const ProgramInfo warehouse = {.name = "warehoused", .keys = keys};
  const char* arguments[] = {"warehoused", "--shop.port=1"};
  EXPECT_EQ(MessageOf(ParseCommandLine(warehouse, 2, arguments).status()),
            "command line: --shop.port is a flag of the other kind of server");
}

TEST(CommandLine, UnknownFlagsAreRefused) {
  const absl::StatusOr<CommandLine> line = Parse({"--shop.prot=1"});
  ASSERT_FALSE(line.ok());
  EXPECT_THAT(MessageOf(line.status()), HasSubstr("did you mean --shop.port?"));
  EXPECT_FALSE(Parse({"stray"}).ok());
  EXPECT_FALSE(Parse({"--jfs.namespaces.test.oss.uri"}).ok());
}

TEST(CommandLine, Version) {
  const absl::StatusOr<CommandLine> line = Parse({"--version"});
  ASSERT_TRUE(line.ok()) << line.status();
  EXPECT_EQ(line->action, CommandLine::Action::kPrint);
  EXPECT_EQ(line->text, Concat("shopd of NameRaft ", kVersion, "\n"));
}

TEST(CommandLine, HelpListsTheKeys) {
  const absl::StatusOr<CommandLine> line = Parse({"--help"});
  ASSERT_TRUE(line.ok()) << line.status();
  EXPECT_EQ(line->action, CommandLine::Action::kPrint);
  EXPECT_THAT(line->text, HasSubstr("Sells goods."));
  EXPECT_THAT(line->text, HasSubstr("[conf/shop.cfg]"));
  EXPECT_THAT(line->text, HasSubstr("port of the shop [8101]"));
  EXPECT_THAT(line->text, HasSubstr("--buy GOODS"));
  EXPECT_THAT(line->text, HasSubstr("  --jfs.namespaces.NAME.oss.uri TEXT\n      where blocks are\n"
                                    "  --jfs.namespaces.NAME.rpc.port PORT\n      its port\n"));
}

TEST(LoadSettings, FlagsWinOverTheFile) {
  const std::string file = testing::TempDir() + "/shop.cfg";
  FILE* const out = fopen(file.c_str(), "w");
  ASSERT_NE(out, nullptr);
  fputs("shop.port=1\nshop.directory=/d\n", out);
  fclose(out);
  const absl::StatusOr<CommandLine> line = Parse({"--conf", file.c_str(), "--shop.port=2"});
  ASSERT_TRUE(line.ok()) << line.status();
  const absl::StatusOr<Settings> settings = LoadSettings(*line, kShop.keys);
  ASSERT_TRUE(settings.ok()) << settings.status();
  EXPECT_EQ(settings->at("shop.port").value, "2");
  EXPECT_EQ(settings->at("shop.port").source, "command line");
  EXPECT_EQ(settings->at("shop.directory").value, "/d");
  EXPECT_EQ(settings->at("shop.directory").source, file + ":2");
}

TEST(LoadSettings, MissingFileIsNamed) {
  const absl::StatusOr<CommandLine> line = Parse({"--conf=/no/such.cfg"});
  ASSERT_TRUE(line.ok());
  EXPECT_THAT(MessageOf(LoadSettings(*line, kShop.keys).status()), HasSubstr("/no/such.cfg"));
}

TEST(LoadSettings, FileThatCannotBeReadIsAnErrorAndNotAnEmptyOne) {
  CommandLine command_line;
  command_line.settings["shop.directory"] = {"/d", "command line"};
  command_line.config_file = testing::TempDir();  // a directory
  const absl::StatusOr<Settings> directory = LoadSettings(command_line, kShop.keys);
  ASSERT_FALSE(directory.ok());
  EXPECT_THAT(MessageOf(directory.status()), HasSubstr("cannot read "));
  command_line.config_file = "/dev/zero";
  const absl::StatusOr<Settings> endless = LoadSettings(command_line, kShop.keys);
  ASSERT_FALSE(endless.ok());
  EXPECT_THAT(MessageOf(endless.status()), HasSubstr("is larger than 1048576 bytes"));
  // The default file may be missing if there are flags.
  command_line.config_file = testing::TempDir() + "/there/is/none";
  EXPECT_TRUE(LoadSettings(command_line, kShop.keys).ok());
}

}  // namespace
}  // namespace jfs::daemon
