#include "net/hdfs/transfer/answer.h"

#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/transfer/messages.h"

namespace jfs::transfer {
namespace {

using testing::ElementsAre;

std::string HexOf(void (*append)(std::string*)) {
  std::string bytes;
  append(&bytes);
  return absl::BytesToHexString(bytes);
}

// The bytes of a DataNode, except for texts.
TEST(Answer, Bytes) {
  EXPECT_EQ(HexOf(AppendWriteAccepted), "0408001200");
  EXPECT_EQ(HexOf([](std::string* out) { AppendReadAccepted(blocks::SumFormat(), 1024, out); }),
            "0e0800220a0a050802108004108008");
  EXPECT_EQ(
      HexOf([](std::string* out) { AppendReadAccepted({.type = blocks::SumType::kNone}, 0, out); }),
      "0d080022090a0508001080041000");
  EXPECT_EQ(HexOf([](std::string* out) {
              AppendDigest({.bytes = "0123456789abcdef", .chunks = 3}, out);
            }),
            "2308001a1f08800410031a103031323334353637383961626364656620022a0408011000");
  EXPECT_EQ(HexOf([](std::string* out) {
              AppendDigest({.type = DigestType::kComposite, .bytes = "0123", .chunks = 1}, out);
            }),
            "1708001a1308800410011a043031323320022a0408021000");
  EXPECT_EQ(HexOf([](std::string* out) { AppendError(TransferStatus::kErrorExists, "no", out); }),
            "0608042a026e6f");
  EXPECT_EQ(HexOf([](std::string* out) { AppendBadTarget("a:1", "no", out); }),
            "0b08011203613a312a026e6f");
}

TEST(Ack, Bytes) {
  EXPECT_EQ(HexOf([](std::string* out) { AppendAck(4, TransferStatus::kSuccess, out); }),
            "09080810001800220100");
  EXPECT_EQ(HexOf([](std::string* out) { AppendAck(-1, TransferStatus::kSuccess, out); }),
            "09080110001800220100");
  EXPECT_EQ(HexOf([](std::string* out) { AppendAck(0, TransferStatus::kErrorChecksum, out); }),
            "09080010021800220102");
  EXPECT_EQ(HexOf([](std::string* out) { AppendAck(-2, TransferStatus::kRestart, out); }),
            "09080310081800220108");
}

TEST(Ack, OfAChainHasAReplyOfEachServer) {
  const TransferStatus replies[] = {TransferStatus::kSuccess, TransferStatus::kError};
  std::string bytes;
  AppendAck(7, replies, &bytes);
  std::string_view in = bytes;
  Ack ack;
  ASSERT_TRUE(TakeAck(&in, &ack).value());
  EXPECT_EQ(ack.sequence, 7);
  EXPECT_THAT(ack.replies, ElementsAre(TransferStatus::kSuccess, TransferStatus::kError));
}

TEST(Answer, IsLongEnoughForClientsThatReadFiveBytesFirst) {
  std::string bytes;
  AppendError(TransferStatus::kError, "", &bytes);
  EXPECT_EQ(bytes.size(), 5u);
}

struct RefusalCase {
  Op op;
  TransferStatus status;
  bool about_memory = false;  // another message, with the text in another field
};

TEST(Answer, RefusalsHaveAStatusAndAText) {
  const RefusalCase cases[] = {
      {Op::kReplaceBlock, TransferStatus::kErrorUnsupported},
      {Op::kCopyBlock, TransferStatus::kErrorUnsupported},
      {Op::kRequestDescriptors, TransferStatus::kError},
      {Op::kReleaseDescriptors, TransferStatus::kErrorInvalid, true},
      {Op::kRequestSharedMemory, TransferStatus::kErrorInvalid, true},
      {Op::kBlockGroupChecksum, TransferStatus::kErrorUnsupported},
  };
  for (const RefusalCase& c : cases) {
    SCOPED_TRACE(static_cast<int>(c.op));
    std::string bytes;
    AppendRefusal(c.op, &bytes);
    std::string_view in = bytes;
    Answer answer;
    ASSERT_TRUE(TakeAnswer(&in, &answer).value());
    EXPECT_TRUE(in.empty());
    EXPECT_EQ(answer.status, c.status);
    // Field 2 is the text of answers about memory, and a bad target in all others.
    EXPECT_EQ(answer.bad_target.empty(), !c.about_memory);
    EXPECT_EQ(answer.message.empty(), c.about_memory);
  }
}

}  // namespace
}  // namespace jfs::transfer
