#include "core/blocks/object_format.h"

#include <string>

#include "gtest/gtest.h"

#include "core/base/crc32c.h"

namespace jfs::blocks {
namespace {

constexpr Footer kFooter{{0x102, 0x304}, 1025, 0x11223344, 0x55667788};

TEST(ObjectFormatTest, CountsChunksAndBytes) {
  EXPECT_EQ(ChunksOf(0), 0u);
  EXPECT_EQ(ChunksOf(1), 1u);
  EXPECT_EQ(ChunksOf(512), 1u);
  EXPECT_EQ(ChunksOf(513), 2u);
  EXPECT_EQ(ObjectBytes(513), 513u + 8 + 64);
}

TEST(ObjectFormatTest, ReadsBackAFooter) {
  const std::string bytes = EncodeFooter(kFooter);
  ASSERT_EQ(bytes.size(), kFooterBytes);
  EXPECT_EQ(DecodeFooter(bytes), kFooter);
}

// Objects outlive the version that wrote them.
TEST(ObjectFormatTest, FooterKeepsItsPlaces) {
  std::string expected = "NRBLOCK1";
  expected += std::string("\0\0\0\0\0\0\x01\x02", 8);  // block
  expected += std::string("\0\0\0\0\0\0\x03\x04", 8);  // stamp
  expected += std::string("\0\0\0\0\0\0\x04\x01", 8);  // bytes
  expected += std::string("\x02\0\0\0", 4);            // CRC-32C
  expected += std::string("\0\0\x02\0", 4);            // bytes in a chunk
  expected += "\x11\x22\x33\x44\x55\x66\x77\x88";
  expected.resize(60);
  EXPECT_EQ(EncodeFooter(kFooter).substr(0, 60), expected);
}

TEST(ObjectFormatTest, ExtendedFooterKeepsItsPlaces) {
  Footer footer = kFooter;
  footer.format = {SumType::kCrc32, 100};
  footer.prefix = {1024, 0x61626364};
  footer.file_tag = FileTagOf(0x4001);
  const std::string bytes = EncodeFooter(footer);
  EXPECT_EQ(bytes.substr(0, 8), "NRX1abcd");
  EXPECT_EQ(bytes.substr(24, 16), std::string("\x01\0\0\0\0\0\x04\x01\0\0\x40\x02\0\0\0\x02", 16));
  EXPECT_EQ(DecodeFooter(bytes), footer);
}

TEST(ObjectFormatTest, RefusesEveryCorruptFooter) {
  const std::string bytes = EncodeFooter(kFooter);
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string corrupt = bytes;
    corrupt[i] = static_cast<char>(corrupt[i] ^ 1);
    EXPECT_EQ(DecodeFooter(corrupt), std::nullopt) << "byte " << i;
  }
  EXPECT_EQ(DecodeFooter(bytes.substr(1)), std::nullopt);
  EXPECT_EQ(DecodeFooter(bytes + '\0'), std::nullopt);
  EXPECT_EQ(DecodeFooter(""), std::nullopt);
}

TEST(ObjectFormatTest, NamesAnObject) {
  const std::string volume = "0123456789abcdef";
  const std::string name = ObjectName(volume, {0x4000012f, 0x3e9});
  EXPECT_EQ(name, "30313233343536373839616263646566/2f/4000012f_3e9");
  EXPECT_EQ(ParseObjectName(volume, name), (ObjectId{0x4000012f, 0x3e9}));
}

TEST(ObjectFormatTest, RefusesOtherNames) {
  const std::string volume = "0123456789abcdef";
  const std::string folder = "30313233343536373839616263646566/";
  for (const std::string& name : {
           std::string(),
           std::string("/"),
           folder,
           folder + "2f/",
           folder + "2f/4000012f",
           folder + "2f/4000012f_",
           folder + "2f/4000012f_3e9.tmp",
           folder + "2f/4000012F_3e9",
           folder + "2f/04000012f_3e9",
           folder + "2f/4000012f-3e9",
           folder + "2e/4000012f_3e9",
           folder + "2f/14000000000000012f_3e9",
           std::string("2f/4000012f_3e9"),
           "4" + folder.substr(1) + "2f/4000012f_3e9",
       }) {
    EXPECT_EQ(ParseObjectName(volume, name), std::nullopt) << name;
  }
}

TEST(ObjectFormatTest, AFooterNamesThePrefixOfAnExtent) {
  const Footer footer{.id = {5, 6}, .bytes = 7, .prefix = {kMaxBlockBytes - kChunkBytes, 8}};
  EXPECT_EQ(EncodeFooter(footer).size(), kFooterBytes);
  EXPECT_EQ(DecodeFooter(EncodeFooter(footer)), footer);
}

TEST(ObjectFormatTest, TheChecksumOfAPrefixFollowsFromThatOfTheRest) {
  EXPECT_EQ(Crc32cOfFirst(Crc32c("123456789"), Crc32c("6789"), 4), Crc32c("12345"));
  for (const uint64_t bytes : {uint64_t{1}, (uint64_t{1} << 31) - 1, kMaxBlockBytes})
    EXPECT_EQ(Crc32cOfFirst(JoinCrc32c(0xfeedbeef, 77, bytes), 77, bytes), 0xfeedbeef);
}

}  // namespace
}  // namespace jfs::blocks
