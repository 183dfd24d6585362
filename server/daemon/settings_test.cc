#include "server/daemon/settings.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

using testing::HasSubstr;

constexpr KeyInfo kKeys[] = {
    {"logger.dir", "", ""}, {"storage.port", "", ""}, {"jfs.namespaces", "", ""}};
constexpr NamespaceField kFields[] = {{"oss.uri", "TEXT", ""}};
constexpr KeyTable kTable = {
    .keys = kKeys, .namespace_fields = kFields, .section = "bigboot-storage"};

// Returns the settings and then, with a '-', the keys that were left out. Or returns the error.
std::string Parse(const std::string& text) {
  Settings left_out;
  const absl::StatusOr<Settings> settings = ParseFile("f", text, kTable, &left_out);
  if (!settings.ok()) return MessageOf(settings.status());
  std::string out;
  for (const auto& [key, setting] : *settings) out += Concat(key, "=", setting.value, ";");
  for (const auto& [key, setting] : left_out) out += Concat("-", key, "@", setting.source, ";");
  return out;
}

TEST(Sections, AProgramReadsItsOwnAndTheSharedOne) {
  EXPECT_EQ(Parse("[bigboot]\nlogger.dir = /l\n[bigboot-client]\nstorage.port = 1\nclient.x = 1\n"
                  "[bigboot-storage] # ours\nstorage.port = 2\nstorage.ram = 1\nstorage.ram = 2\n"),
            "logger.dir=/l;storage.port=2;-storage.ram@f:8;");
}

TEST(Sections, NamespacesComeFromTheMastersUnlessTheProgramHasItsOwn) {
  const std::string masters =
      "[bigboot-namespace]\njfs.namespaces = a\njfs.namespaces.a.oss.uri = x\nlogger.dir = /m\n";
  EXPECT_EQ(Parse(masters), "jfs.namespaces=a;jfs.namespaces.a.oss.uri=x;");
  EXPECT_EQ(Parse(masters + "[bigboot-storage]\njfs.namespaces.a.oss.uri = y\n"),
            "jfs.namespaces=a;jfs.namespaces.a.oss.uri=y;");
}

TEST(Sections, OnlyThereCommentsMayFollowValues) {
  EXPECT_EQ(Parse("logger.dir=/a #1\n"), "logger.dir=/a #1;");
  EXPECT_EQ(Parse("[bigboot]\r\nlogger.dir=/a#1\t# 日志 # 2\r\n"), "logger.dir=/a#1;");
  EXPECT_EQ(Parse("[bigboot]\nlogger.dir = # none\n"), "logger.dir=;");
}

TEST(Sections, SlipsAreStillErrors) {
  EXPECT_THAT(Parse("[bigboot-manager]\nstorage.port = 1\n"),
              HasSubstr("move it to [bigboot-storage]"));
  EXPECT_EQ(Parse("[bigboot-storage]\nstorage.prot = 1\n"),
            "f:2: storage.prot: there is no such key; did you mean storage.port?");
  EXPECT_THAT(Parse("[bigboot-storage]\njfs.namespaces.a.oss.url = 1\n"),
              HasSubstr("did you mean jfs.namespaces.a.oss.uri?"));
  for (const char* const line : {"[bigboot-storge]", "[bigboot", "[", "[]"}) {
    EXPECT_THAT(Parse(line), HasSubstr("f:1: there is no such section; there are [bigboot] "));
  }
  EXPECT_THAT(Parse("[bigboot]\nstorage.port=1\n[bigboot-storage]\nstorage.port=2\n"),
              HasSubstr("f:4: storage.port: is set already at f:2"));
  EXPECT_THAT(Parse("storage.ram=1\n[bigboot]\n"), HasSubstr("f:1: storage.ram: there is no such"));
}

}  // namespace
}  // namespace jfs::daemon
