#include "server/master/protocol/request_fields.h"

#include <string>

#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "server/master/protocol/testing/translate_testing.h"

namespace jfs::protocol {
namespace {

TEST(CheckFieldCount, CountsNestedFields) {
  ::hadoop::hdfs::ReportBadBlocksRequestProto in;
  auto* block = in.add_blocks();
  for (size_t i = 1; i < kMaxRequestFields; ++i) block->add_storageids("");
  EXPECT_FALSE(CheckFieldCount(in.SerializePartialAsString()).has_value());
  block->add_storageids("");
  EXPECT_EQ(ErrorIn(PlanOf("reportBadBlocks", in)).message,
            "The request has more than 30000 fields.");
  block->add_storageids("cut short");
  const std::string bytes = in.SerializePartialAsString();
  EXPECT_TRUE(CheckFieldCount(bytes.substr(0, bytes.size() - 1)).has_value());
}

TEST(CheckFieldCount, PassesTheLargestConcatAndMalformedBytes) {
  ::hadoop::hdfs::ConcatRequestProto in;
  in.set_trg("/target");
  for (int i = 0; i < 10'000; ++i) in.add_srcs("/" + std::string(100, 'p'));
  EXPECT_FALSE(CheckFieldCount(in.SerializeAsString()).has_value());
  EXPECT_FALSE(CheckFieldCount(std::string(1 << 20, '\xff')).has_value());
}

}  // namespace
}  // namespace jfs::protocol
