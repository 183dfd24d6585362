#include "core/s3/place.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::s3 {
namespace {

TEST(IsAt, SameBucketAndDirectory) {
  const Place place = *FindPlace({.uri = "s3://b/d/e", .endpoint = "http://10.0.0.1:9000"});
  for (const char* const uri :
       {"s3://b/d/e", "s3://b//d/./e//", "oss://b.host/d/e", "oss://b/d/e"}) {
    EXPECT_TRUE(IsAt(place, uri)) << uri;
  }
  for (const char* const uri : {"s3://c/d/e", "s3://b/d", "s3://b/d/ef", "file:///b/d/e", ""}) {
    EXPECT_FALSE(IsAt(place, uri)) << uri;
  }
}

TEST(FindPlace, Addresses) {
  const struct {
    Address address;
    const char* want;  // "URL of a name in the store, region"
  } cases[] = {
      {{.uri = "s3://b"}, "https://b.s3.us-east-1.amazonaws.com/a us-east-1"},
      {{.uri = "s3://b/", .region = "eu-west-3"},
       "https://b.s3.eu-west-3.amazonaws.com/a eu-west-3"},
      // The certificate of *.s3.us-east-1.amazonaws.com does not cover this one.
      {{.uri = "s3://my.b/d/e/"}, "https://s3.us-east-1.amazonaws.com/my.b/d/e/a us-east-1"},
      {{.uri = "s3://b/d", .endpoint = "http://10.0.0.1:9000"},
       "http://10.0.0.1:9000/b/d/a us-east-1"},
      {{.uri = "s3://b/d", .endpoint = "http://[::1]:9000/"}, "http://[::1]:9000/b/d/a us-east-1"},
      {{.uri = "s3://b/d", .endpoint = "http://localhost:9000"},
       "http://localhost:9000/b/d/a us-east-1"},
      {{.uri = "s3://b/d", .endpoint = "https://minio.example"},
       "https://minio.example/b/d/a us-east-1"},
      {{.uri = "s3://b/d", .endpoint = "https://minio.example", .addressing = Addressing::kHost},
       "https://b.minio.example/d/a us-east-1"},
      {{.uri = "s3://b", .endpoint = "https://cos.ap-beijing.myqcloud.com:443"},
       "https://b.cos.ap-beijing.myqcloud.com:443/a us-east-1"},
      {{.uri = "s3://b", .region = "cn-north-1"},
       "https://b.s3.cn-north-1.amazonaws.com.cn/a cn-north-1"},
      {{.uri = "oss://b.oss-cn-hangzhou.aliyuncs.com/d"},
       "https://b.s3.oss-cn-hangzhou.aliyuncs.com/d/a cn-hangzhou"},
      {{.uri = "oss://b.oss-cn-hangzhou-internal.aliyuncs.com"},
       "https://b.s3.oss-cn-hangzhou-internal.aliyuncs.com/a cn-hangzhou"},
      {{.uri = "oss://b.oss.example/d", .addressing = Addressing::kPath},
       "https://oss.example/b/d/a us-east-1"},
      {{.uri = "oss://b/d", .endpoint = "http://oss.example:80"},
       "http://b.oss.example:80/d/a us-east-1"},
  };
  for (const auto& c : cases) {
    const absl::StatusOr<Place> place = FindPlace(c.address);
    ASSERT_TRUE(place.ok()) << place.status();
    EXPECT_EQ(Concat(place->scheme, "://", place->host, place->bucket_path, "/", place->directory,
                     "a ", place->region),
              c.want);
  }
}

TEST(FindPlace, Mistakes) {
  const struct {
    Address address;
    const char* want;
  } cases[] = {
      {{.uri = "/mnt/blocks"}, "should be like s3://BUCKET/DIRECTORY"},
      {{.uri = "s3://"}, "has no bucket"},
      {{.uri = "s3:///d"}, "has no bucket"},
      {{.uri = "oss://b/d"}, "has no endpoint after the bucket"},
      {{.uri = "s3://b", .endpoint = "minio.example"}, "https://HOST:PORT"},
      {{.uri = "s3://b", .endpoint = "https://minio.example/x"}, "https://HOST:PORT"},
      {{.uri = "s3://b", .endpoint = "https://"}, "https://HOST:PORT"},
  };
  for (const auto& c : cases) {
    const absl::Status status = FindPlace(c.address).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
    EXPECT_THAT(MessageOf(status), testing::HasSubstr(c.want));
  }
}

}  // namespace
}  // namespace jfs::s3
