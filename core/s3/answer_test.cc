#include "core/s3/answer.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::s3 {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr char kPage[] = R"(<?xml version="1.0" encoding="UTF-8"?>
<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
  <Name>bucket</Name><Prefix>dir/</Prefix><KeyCount>2</KeyCount><MaxKeys>2</MaxKeys>
  <IsTruncated>true</IsTruncated>
  <NextContinuationToken>1ueGcxLPRx1Tr/XYExHnhbYLgveDs2J/wm36Hy4vbOwM=</NextContinuationToken>
  <Contents><Key>dir/a&amp;b</Key><ETag>&quot;70ee&quot;</ETag><Size>142863</Size></Contents>
  <Contents><Key>dir/&#228;</Key><Size>0</Size><StorageClass>STANDARD</StorageClass></Contents>
</ListBucketResult>
)";

TEST(ParsePage, NamesSizesAndToken) {
  const absl::StatusOr<Page> page = ParsePage(kPage);
  ASSERT_TRUE(page.ok()) << page.status();
  EXPECT_THAT(page->objects, ElementsAre(Listed{"dir/a&b", 142863}, Listed{"dir/\xc3\xa4", 0}));
  EXPECT_EQ(page->next_token, "1ueGcxLPRx1Tr/XYExHnhbYLgveDs2J/wm36Hy4vbOwM=");
}

TEST(ParsePage, ACutPageIsNoShortPage) {
  const std::string_view page = kPage;
  for (size_t bytes = 0; bytes + 2 < page.size(); ++bytes) {
    EXPECT_TRUE(absl::IsDataLoss(ParsePage(page.substr(0, bytes)).status())) << bytes;
  }
}

TEST(ParsePage, SomethingMissing) {
  for (const char* const part :
       {"<IsTruncated>true</IsTruncated>", "<Size>0</Size>", "<Key>dir/&#228;</Key>",
        "1ueGcxLPRx1Tr/XYExHnhbYLgveDs2J/wm36Hy4"
        "vbOwM="}) {
    std::string page = kPage;
    page.erase(page.find(part), std::string_view(part).size());
    EXPECT_TRUE(absl::IsDataLoss(ParsePage(page).status())) << part;
  }
}

TEST(ParseDeletions, OnlyFromAWholeDeleteResult) {
  constexpr std::string_view kBody =
      "<DeleteResult xmlns='x'><Deleted><Key>a&amp;b</Key></Deleted><Error><Key>c</Key>"
      "<Code>AccessDenied</Code><Message>No</Message></Error><Deleted><Key>c</Key></Deleted>"
      "</DeleteResult>";
  EXPECT_EQ(*ParseDeletions(kBody),
            (Deletions{{"a&b", std::nullopt}, {"c", Error{500, "AccessDenied", "No"}}}));
  for (size_t bytes = 0; bytes + 1 < kBody.size(); ++bytes) {
    EXPECT_FALSE(ParseDeletions(kBody.substr(0, bytes)).ok()) << bytes;
  }
  EXPECT_FALSE(ParseDeletions("<html>Log in</html>").ok());
}

TEST(ParseUploadId, OnlyFromTheRightAnswer) {
  EXPECT_EQ(*ParseUploadId("<InitiateMultipartUploadResult xmlns='x'><Bucket>b</Bucket>"
                           "<UploadId>VXBsb2Fk</UploadId></InitiateMultipartUploadResult>"),
            "VXBsb2Fk");
  EXPECT_TRUE(absl::IsDataLoss(ParseUploadId("<html>Log in</html>").status()));
}

TEST(FindLateError, StoresSendBlanksWhileTheyWork) {
  EXPECT_FALSE(FindLateError("<?xml version='1.0'?>\n   \n <CompleteMultipartUploadResult>"
                             "<ETag>x</ETag></CompleteMultipartUploadResult>")
                   .has_value());
  const std::optional<Error> error = FindLateError(
      "<?xml version='1.0'?>\n  \n<Error><Code>InternalError</Code><Message>Try</Message></Error>");
  ASSERT_TRUE(error.has_value());
  EXPECT_EQ(*error, (Error{500, "InternalError", "Try"}));
  EXPECT_TRUE(IsTemporary(*error));
  EXPECT_FALSE(FindLateError("<CompleteMultipartUploadResponse/>").has_value());
  EXPECT_TRUE(FindLateError("").has_value());
}

TEST(ParseError, WhatPeopleSee) {
  const Error error =
      ParseError(403, "<Error><Code>SignatureDoesNotMatch</Code><Message>no</Message></Error>");
  EXPECT_FALSE(IsTemporary(error));
  EXPECT_EQ(MessageOf(ToStatus(error, "write a")),
            "cannot write a. The secret does not belong to the access key. Check both "
            "(SignatureDoesNotMatch, HTTP status 403)");
  const Error strange =
      ParseError(400, "<Error><Code>New</Code><Message>Why\nnot</Message></Error>");
  EXPECT_EQ(MessageOf(ToStatus(strange, "write a")),
            "cannot write a: Why not (New, HTTP status 400)");
}

TEST(ParseError, OnlyAStoreKnowsThatAnObjectIsMissing) {
  // A proxy that does not know the store answers like this.
  const Error proxy = ParseError(404, "<html><body>Not found</body></html>");
  EXPECT_EQ(proxy.code, "");
  const absl::Status status = ToStatus(proxy, "read a");
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_THAT(MessageOf(status), HasSubstr("no code of S3, HTTP status 404"));
  EXPECT_TRUE(absl::IsNotFound(ToStatus({404, "NoSuchKey", ""}, "read a")));
}

}  // namespace
}  // namespace jfs::s3
