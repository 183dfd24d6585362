#include "core/blocks/block_token.h"

#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

TEST(BlockTokenTest, ReadsWhatItWrites) {
  const BlockToken tokens[] = {
      {},
      {.cluster = UINT64_MAX,
       .ns = 1,
       .file_id = 16386,
       .open = true,
       .generation_stamp = UINT64_MAX},
      {.ns = 3, .object = {.volume = 2, .stamp = 1'000'001, .bytes = 1, .crc32c = 0xffffffff}},
      {.ns = UINT32_MAX,
       .file_id = UINT64_MAX,
       .object = {UINT32_MAX, UINT64_MAX, kMaxBlockBytes, 0x80000000},
       .volume = UINT64_MAX,
       .bytes = 700},
  };
  for (const BlockToken& token : tokens) {
    EXPECT_EQ(DecodeBlockToken(EncodeBlockToken(token)), token);
  }
}

TEST(BlockTokenTest, RefusesOtherBytes) {
  const std::string bytes =
      EncodeBlockToken({.ns = 1, .object = {.volume = 1, .stamp = 300, .bytes = 5}});
  EXPECT_FALSE(DecodeBlockToken(""));
  EXPECT_FALSE(DecodeBlockToken(bytes + "x"));
  EXPECT_FALSE(DecodeBlockToken("\1" + bytes.substr(1)));
  EXPECT_FALSE(DecodeBlockToken(EncodeBlockToken({.object = {1, 300, 5}, .bytes = 6})));
  EXPECT_FALSE(DecodeBlockToken(EncodeBlockToken(
      {.ns = 1, .object = {.volume = 1, .stamp = 300, .bytes = kMaxBlockBytes + 1}})));
  for (size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(DecodeBlockToken(bytes.substr(0, size))) << size;
  }
}

TEST(BlockTokenTest, HasExtentsOnlyIfTheyCoverTheBlock) {
  const auto token = [](std::vector<ns::Extent> base) {
    return BlockToken{.object = {1, 9, 3000, 7, 2048, std::move(base), true, std::nullopt, true}};
  };
  const BlockToken whole = token({{7, 0, 1100, 1}, {8, 1024, 2048, 2}});
  EXPECT_EQ(DecodeBlockToken(EncodeBlockToken(whole)), whole);
  const std::vector<ns::Extent> wrong[] = {{},
                                           {{7, 0, 2047, 1}},
                                           {{7, 512, 2048, 1}},
                                           {{7, 0, 2048, 1}, {8, 1000, 2048, 2}},
                                           {{7, 0, 2048, 1}, {8, 2048, 2500, 2}},
                                           {{7, 0, kMaxBlockBytes + 1, 1}}};
  for (const auto& base : wrong) EXPECT_FALSE(DecodeBlockToken(EncodeBlockToken(token(base))));
}

}  // namespace
}  // namespace jfs::blocks
