#include "storage/backup_manifest.h"

#include <gtest/gtest.h>

#include <functional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"

namespace jfs::storage {
namespace {

BackupManifest Example() {
  return {.at = {raft::LogIndex(96500), raft::Term(7)},
          .cluster = "00c0ffee00c0ffee",
          .position = uint64_t{2} << 48 | 96412,
          .taken = WallMillis(1'700'000'000'123),
          .from = "master-1:8101",
          .files = {{.name = "000012.sst", .bytes = 67'108'864, .crc32c = 0x1a2b3c4d},
                    {.name = "CURRENT", .bytes = 16, .crc32c = 0x5e}}};
}

// Also in docs/internals/formats/backup.md.
constexpr std::string_view kText = R"({
  "format": "jindofs-backup",
  "version": 1,
  "cluster": "00c0ffee00c0ffee",
  "index": 96500,
  "term": 7,
  "lineage": 2,
  "sequence": 96412,
  "taken": "2023-11-14T22:13:20Z",
  "takenMillis": 1700000000123,
  "from": "master-1:8101",
  "files": [
    {"name": "000012.sst", "bytes": 67108864, "crc32c": "1a2b3c4d"},
    {"name": "CURRENT", "bytes": 16, "crc32c": "0000005e"}
  ],
  "crc32c": "CHECKSUM"
}
)";

// Puts the right checksum into a text that was changed on purpose.
std::string WithChecksum(const std::string& text) {
  const size_t end = text.rfind("  \"crc32c\": ");
  const std::string checksum = absl::StrFormat("%08x", Crc32c(text.substr(0, end)));
  return Concat(text.substr(0, end), "  \"crc32c\": \"", checksum, "\"\n}\n");
}

TEST(BackupManifest, HasTheDocumentedText) {
  EXPECT_EQ(EncodeBackupManifest(Example()), WithChecksum(std::string(kText)));
}

TEST(BackupManifest, RoundTrip) {
  const absl::StatusOr<BackupManifest> read = DecodeBackupManifest(EncodeBackupManifest(Example()));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(*read, Example());
}

TEST(BackupManifest, FindsEveryFlippedBitAndEveryCut) {
  const std::string good = EncodeBackupManifest(Example());
  for (size_t i = 0; i < good.size(); ++i) {
    EXPECT_FALSE(DecodeBackupManifest(std::string_view(good).substr(0, i)).ok()) << i;
    for (int bit = 0; bit < 8; ++bit) {
      std::string bad = good;
      bad[i] = static_cast<char>(bad[i] ^ (1 << bit));
      EXPECT_FALSE(DecodeBackupManifest(bad).ok()) << i << ", bit " << bit;
    }
  }
}

TEST(BackupManifest, RefusesWhatIsNoManifest) {
  const struct {
    std::string_view from, to;
  } changes[] = {
      {"\"version\": 1,", "\"version\": 0,"},
      {"\"version\": 1,", "\"version\": 1.0,"},
      {"\"index\": 96500", "\"index\": -1"},
      {"\"index\": 96500", "\"index\": 0"},
      {"\"index\": 96500", "\"index\": 96500.0"},
      {"\"index\": 96500", "\"index\": 18446744073709551616"},
      {"\"index\": 96500", "\"index\": \"96500\""},
      {"\"index\": 96500,", "\"index\": 1, \"index\": 96500,"},
      {"  \"term\": 7,\n", ""},
      {"\"lineage\": 2", "\"lineage\": 65536"},
      {"\"sequence\": 96412", "\"sequence\": 281474976710656"},
      {"2023-11-14", "2023-11-15"},
      {"00c0ffee00c0ffee", "00c0ffee00c0ffe"},
      {"00c0ffee00c0ffee", "00C0FFEE00C0FFEE"},
      {"master-1", "master\\u002d1"},
      {"\"CURRENT\"", "\"../CURRENT\""},
      {"\"CURRENT\"", "\"..\""},
      {"\"CURRENT\"", "\".\""},
      {"\"CURRENT\"", "\"\""},
      {"\"CURRENT\"", "\"CURRENT\\u0000\""},
      {"\"CURRENT\"", "\"000012.sst\""},
      {"\"CURRENT\"", "[\"CURRENT\"]"},
      {"\"bytes\": 16,", "\"bytes\": 9223372036854775807,"},
      {"0000005e", "5e"},
      {"0000005e", "0x00005e"},
      {"  ],\n", "  ],\n  \"more\": 1,\n"},
      {"  ],\n", "  ]]]],\n"},
  };
  for (const auto& [from, to] : changes) {
    const std::string changed = absl::StrReplaceAll(ToAbsl(kText), {{ToAbsl(from), ToAbsl(to)}});
    ASSERT_NE(changed, kText) << from;
    const absl::Status status = DecodeBackupManifest(WithChecksum(changed)).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kDataLoss) << from << " -> " << to << ": " << status;
  }
}

TEST(BackupManifest, NamesALaterVersion) {
  const std::string later =
      absl::StrReplaceAll(ToAbsl(kText), {{"\"version\": 1", "\"version\": 2"}});
  const absl::Status status = DecodeBackupManifest(later).status();
  EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition) << status;
  EXPECT_NE(MessageOf(status).find("version 2"), std::string::npos) << status;
}

TEST(BackupManifest, SurvivesDeepNesting) {
  std::string text = std::string(kText.substr(0, kText.find("  \"cluster\"")));
  text += Concat("  \"files\": ", std::string(1 << 20, '['), std::string(1 << 20, ']'), ",\n");
  text += "  \"crc32c\": ";
  EXPECT_EQ(DecodeBackupManifest(WithChecksum(text)).status().code(), absl::StatusCode::kDataLoss);
}

TEST(BackupManifest, ChecksFields) {
  EXPECT_TRUE(CheckBackupManifest(Example()).ok());
  const std::function<void(BackupManifest*)> changes[] = {
      [](BackupManifest* m) { m->cluster = "x"; },
      [](BackupManifest* m) { m->at = {}; },
      [](BackupManifest* m) { m->taken = WallMillis(UINT64_MAX); },
      [](BackupManifest* m) { m->from = "a\"b"; },
      [](BackupManifest* m) { m->files.clear(); },
      [](BackupManifest* m) { m->files[0].name = "a/b"; },
      [](BackupManifest* m) { m->files[0].name = "a\nb"; },
      [](BackupManifest* m) { m->files[0].name = m->files[1].name; },
      [](BackupManifest* m) { m->files[0].bytes = INT64_MAX; },
  };
  for (size_t i = 0; i < std::size(changes); ++i) {
    BackupManifest manifest = Example();
    changes[i](&manifest);
    EXPECT_EQ(CheckBackupManifest(manifest).code(), absl::StatusCode::kInvalidArgument) << i;
  }
}

}  // namespace
}  // namespace jfs::storage
