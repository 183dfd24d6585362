#include "server/master/audit/audit_line.h"

#include <algorithm>
#include <string>

#include "gtest/gtest.h"

#include "core/base/random.h"

namespace jfs::master {
namespace {

constexpr WallMillis kTime(1'798'259'031'007);

AuditEvent Deletion(std::string path) {
  AuditEvent event;
  event.user = "alice";
  event.address = "10.0.0.2";
  event.command = "delete";
  event.source = std::move(path);
  return event;
}

std::string Format(const AuditEvent& event, std::string_view ns = "") {
  std::string line;
  AuditLineFormat(absl::UTCTimeZone()).Append(kTime, event, ns, &line);
  return line;
}

TEST(AuditLineTest, HasTheFieldsOfANameNode) {
  AuditEvent event = Deletion("/a");
  EXPECT_EQ(Format(event),
            "2026-12-26 04:23:51,007 INFO FSNamesystem.audit: allowed=true\tugi=alice (auth:SIMPLE)"
            "\tip=/10.0.0.2\tcmd=delete\tsrc=/a\tdst=null\tperm=null\tproto=rpc\n");
  event.ownership = {"bob", "staff", 01777};
  event.outcome_known = false;
  EXPECT_TRUE(
      Format(event, "prod")
          .ends_with("\tperm=bob:staff:rwxrwxrwt\tproto=rpc\tnamespace=prod\toutcome=unknown\n"));
}

TEST(AuditLineTest, TheTimeMovesOn) {
  AuditLineFormat format(absl::FixedTimeZone(3600));
  std::string lines;
  format.AppendGap(kTime, 1, &lines);
  format.AppendGap(WallMillis(kTime.value + 993), 2, &lines);
  EXPECT_EQ(lines,
            "2026-12-26 05:23:51,007 WARN FSNamesystem.audit: dropped=1\n"
            "2026-12-26 05:23:52,000 WARN FSNamesystem.audit: dropped=2\n");
}

TEST(AuditLineTest, EscapesAsJavaDoes) {
  const std::pair<std::string, std::string> kCases[] = {
      {"/a b", "/a b"},
      {"/a\tb\nc\r\"\\", R"(/a\tb\nc\r\"\\)"},
      {"/\x1b", "/\\u001B"},
      {"/\xc3\xbc", "/\\u00FC"},
      {"/\xe2\x82\xac", "/\\u20AC"},
      {"/\xf0\x9f\x98\x80", "/\\uD83D\\uDE00"},
      {"/\xe2\x82", "/\\u00E2\\u0082"},
  };
  for (const auto& [path, escaped] : kCases) {
    const std::string line = Format(Deletion(path));
    EXPECT_NE(line.find("\tsrc=" + escaped + "\tdst="), std::string::npos) << line;
  }
}

TEST(AuditLineTest, NoNameForgesAFieldOrALine) {
  Random random(1);
  const auto draw = [&] {
    std::string text(random.Below(12), '\0');
    for (char& c : text) c = static_cast<char>(random.Below(256));
    return text;
  };
  for (int i = 0; i < 20'000; ++i) {
    AuditEvent event = Deletion(draw());
    event.user = draw();
    event.target = draw();
    event.ownership = {draw(), draw(), static_cast<uint16_t>(random.Next())};
    std::string line = Format(event);
    ASSERT_EQ(std::erase(line, '\t'), 7u) << line;
    ASSERT_EQ(std::erase(line, '\n'), 1u) << line;
    ASSERT_TRUE(std::all_of(line.begin(), line.end(), [](char c) { return c >= ' ' && c <= '~'; }));
  }
}

}  // namespace
}  // namespace jfs::master
