#include "storage/s3/s3_store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/random.h"
#include "net/event_loop.h"
#include "os/testing/eventually.h"
#include "os/testing/thread_shortage.h"
#include "storage/s3/testing/fake_s3.h"

namespace jfs::storage {
namespace {

using testing::AllOf;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::SizeIs;
using Fault = FakeS3::Fault;
using Crc32cMode = sim::Bucket::Crc32cMode;

constexpr uint64_t kPart = s3::kPartBytes;
constexpr char kObject[] = "/bucket/dir/a";

std::string RandomBytes(size_t bytes) {
  Random random(1);
  std::string out(bytes, '\0');
  for (char& c : out) c = static_cast<char>(random.Next());
  return out;
}

// A file that grows.
class StagedFile {
 public:
  StagedFile() : path_(testing::TempDir() + "/staged-XXXXXX"), fd_(mkstemp(path_.data())) {
    unlink(path_.c_str());
  }
  ~StagedFile() { close(fd_); }
  void Append(const std::string& bytes) {
    ASSERT_EQ(write(fd_, bytes.data(), bytes.size()), static_cast<ssize_t>(bytes.size()));
  }
  void Corrupt(off_t offset) const { ASSERT_EQ(pwrite(fd_, "rot", 3, offset), 3); }
  blocks::LocalFile file() const { return {.fd = fd_, .path = path_}; }

 private:
  std::string path_;
  const int fd_;
};

class S3StoreTest : public testing::Test {
 protected:
  S3StoreTest() {
    Connect([](S3Options&) {});
  }

  template <typename Change>
  void Connect(Change change) {
    S3Options options;
    options.address = {.uri = "s3://bucket/dir", .endpoint = service_.endpoint()};
    options.credentials.fixed = FakeS3::credentials();
    options.calls.first_pause = kMillisecond;
    options.calls.longest_pause = 10 * kMillisecond;
    options.upload_threads = 4;
    change(options);
    auto store = OpenBucket(options);
    ASSERT_TRUE(store.ok()) << store.status();
    store_ = *std::move(store);
    // Tests count requests and spoil them, so only some want the probe among these.
    store_->client().NoteCrc32cSupport(s3::Crc32cSupport::kVerified);
  }
  void ForgetProbe() { store_->client().NoteCrc32cSupport(s3::Crc32cSupport::kUnknown); }

  absl::Status Put(const std::string& name, const std::string& content) {
    StagedFile staged;
    staged.Append(content);
    return store_->StartUpload(name, staged.file())->Complete(content.size(), Crc32c(content));
  }
  absl::Status Delete(const std::string& name) { return store_->Delete({&name, 1}).at(0); }
  absl::Status List() {
    return store_->List("", [](const std::string&, uint64_t) {});
  }
  // Puts objects into the service, and returns their names.
  std::vector<std::string> Fill(int count) {
    std::vector<std::string> names;
    for (int i = 0; i < count; ++i) {
      names.push_back(Concat("v/", i));
      service_.Put("/bucket/dir/" + names.back(), "x");
    }
    return names;
  }
  std::string Get(const std::string& name, uint64_t offset, uint64_t length) {
    std::string out(length, '\0');
    const absl::Status read = store_->Read(name, offset, length, out.data());
    return read.ok() ? out : std::string(read.message());
  }
  // Returns how many requests began with `request`.
  size_t Count(const std::string& request) const {
    const std::vector<std::string> all = service_.Requests();
    return static_cast<size_t>(std::count_if(
        all.begin(), all.end(), [&](const auto& one) { return one.starts_with(request); }));
  }

  FakeS3 service_;
  std::unique_ptr<s3::Store> store_;
};

TEST_F(S3StoreTest, ASmallFileIsOneRequest) {
  ASSERT_EQ(Put("a", "content"), absl::OkStatus());
  EXPECT_THAT(service_.Requests(), ElementsAre("PUT /bucket/dir/a"));
  EXPECT_EQ(service_.Objects()[kObject], "content");
  EXPECT_EQ(Get("a", 2, 3), "nte");
  EXPECT_EQ(*store_->SizeOf("a"), 7u);
  char to[8];
  EXPECT_TRUE(absl::IsOutOfRange(store_->Read("a", 3, 5, to)));
  EXPECT_TRUE(absl::IsOutOfRange(store_->Read("a", 7, 1, to)));
  EXPECT_TRUE(absl::IsNotFound(store_->Read("b", 0, 1, to)));
  EXPECT_TRUE(absl::IsNotFound(store_->SizeOf("b").status()));
  ASSERT_EQ(Put("empty", ""), absl::OkStatus());
  EXPECT_EQ(*store_->SizeOf("empty"), 0u);
}

TEST_F(S3StoreTest, ALargeFileGoesInPartsWhileItGrows) {
  const std::string content = RandomBytes(3 * kPart + 5);
  StagedFile staged;
  const auto upload = store_->StartUpload("a", staged.file());
  constexpr size_t kStep = 1'000'000;
  for (size_t at = 0; at < content.size(); at += kStep) {
    staged.Append(content.substr(at, kStep));
    ASSERT_EQ(upload->Advance(std::min(at + kStep, content.size())), absl::OkStatus());
  }
  // Two parts may still be on their way, so the first one has arrived.
  EXPECT_GE(Count("PUT /bucket/dir/a?partNumber="), 1u);
  EXPECT_TRUE(service_.Objects().empty());
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
  EXPECT_EQ(Count("PUT /bucket/dir/a?partNumber="), 4u);
}

TEST_F(S3StoreTest, ALargeFileThatIsCompleteAtOnce) {
  const std::string content = RandomBytes(2 * kPart);
  ASSERT_EQ(Put("a", content), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
}

TEST_F(S3StoreTest, PartsNeedNoMd5IfTheStoreRefusesAWrongCrc32c) {
  ForgetProbe();
  const std::string content = RandomBytes(kPart + 1);
  for (int i = 0; i < 2; ++i) ASSERT_EQ(Put("a", content), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
  // One probe, and two parts for each upload. Only the completions have an MD5.
  EXPECT_EQ(service_.CountHeader(s3::kCrc32cHeader), 5u);
  EXPECT_EQ(service_.CountHeader("Content-MD5"), 2u);
  EXPECT_EQ(store_->traffic().failed, 0u);
}

TEST_F(S3StoreTest, PartsHaveAnMd5IfTheProbeFails) {
  const std::string content = RandomBytes(kPart + 1);
  for (const auto mode : {Crc32cMode::kIgnores, Crc32cMode::kEchoes, Crc32cMode::kRejects}) {
    SCOPED_TRACE(static_cast<int>(mode));
    service_.SetCrc32cMode(mode);
    ForgetProbe();
    const size_t before = service_.CountHeader(s3::kCrc32cHeader);
    for (int i = 0; i < 2; ++i) ASSERT_EQ(Put("a", content), absl::OkStatus());
    EXPECT_TRUE(service_.Objects()[kObject] == content);
    EXPECT_LE(service_.CountHeader(s3::kCrc32cHeader), before + 1);
    EXPECT_TRUE(Eventually([&] { return service_.OpenUploads() == 0; }));
  }
}

TEST_F(S3StoreTest, AnUploadBeginsAgainIfTheStoreNoLongerVerifiesCrc32c) {
  const std::string content = RandomBytes(kPart + 1);
  for (const auto mode : {Crc32cMode::kIgnores, Crc32cMode::kRejects}) {
    Connect([](S3Options&) {});
    service_.SetCrc32cMode(mode);
    ASSERT_EQ(Put("a", content), absl::OkStatus());
    EXPECT_TRUE(service_.Objects()[kObject] == content);
    EXPECT_EQ(store_->client().crc32c_support(), s3::Crc32cSupport::kMissing);
  }
  EXPECT_EQ(Count("POST /bucket/dir/a?uploads"), 4u);
}

TEST_F(S3StoreTest, AnUploadBeginsAgainIfTheStoreCannotJoinPartsWithCrc32c) {
  service_.Refuse("POST /bucket/dir/a?uploadId", 400, "MalformedXML");
  ASSERT_EQ(Put("a", RandomBytes(kPart + 1)), absl::OkStatus());
  EXPECT_EQ(service_.CountHeader(s3::kCrc32cHeader), 2u);
  EXPECT_EQ(Count("PUT"), 4u);
}

TEST_F(S3StoreTest, APartIsSignedOverPlainHttp) {
  // This store would take the corrupt part if only its CRC-32C described it.
  service_.SetCrc32cMode(Crc32cMode::kEchoes);
  service_.Inject(Fault::kCorruptBody, "PUT");
  const std::string content = RandomBytes(kPart + 1);
  ASSERT_EQ(Put("a", content), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
}

TEST_F(S3StoreTest, FaultsAreWaitedOut) {
  const std::string content = RandomBytes(kPart + 1);
  for (const Fault fault : {Fault::kBusy, Fault::kLostRequest, Fault::kLostAnswer,
                            Fault::kCutAnswer, Fault::kTwice, Fault::kCorruptBody}) {
    SCOPED_TRACE(static_cast<int>(fault));
    for (const char* const request :
         {"POST /bucket/dir/a?uploads", "PUT /bucket/dir/a?partNumber=2", "POST /bucket/dir/a?uplo",
          "PUT /bucket/dir/b", "GET /bucket/dir/b", "GET /bucket/?", "DELETE /bucket/dir/b"}) {
      service_.Inject(fault, request);
    }
    ASSERT_EQ(Put("a", content), absl::OkStatus());
    EXPECT_TRUE(service_.Objects()[kObject] == content);
    ASSERT_EQ(Put("b", "0123456789"), absl::OkStatus());
    EXPECT_EQ(Get("b", 0, 10), "0123456789");
    size_t found = 0;
    EXPECT_EQ(store_->List("", [&](const std::string&, uint64_t) { ++found; }), absl::OkStatus());
    EXPECT_EQ(found, 2u);
    EXPECT_EQ(Delete("b"), absl::OkStatus());
    EXPECT_EQ(Delete("a"), absl::OkStatus());
    EXPECT_TRUE(service_.Objects().empty());
  }
}

TEST_F(S3StoreTest, ACorruptOrShortFileMakesNoObject) {
  for (const uint64_t bytes : {uint64_t{100}, kPart + 100}) {
    const std::string content = RandomBytes(bytes);
    StagedFile staged;
    staged.Append(content);
    staged.Corrupt(7);
    for (const uint64_t end : {bytes, bytes + 1}) {
      const absl::Status stored =
          store_->StartUpload("a", staged.file())->Complete(end, Crc32c(content));
      EXPECT_TRUE(absl::IsDataLoss(stored)) << stored;
    }
  }
  store_.reset();
  EXPECT_TRUE(service_.Objects().empty());
  EXPECT_EQ(service_.OpenUploads(), 0u);
}

TEST_F(S3StoreTest, AFileIsCheckedAgainAfterADigestMismatch) {
  for (const char* const code : {"BadDigest", "XAmzContentSHA256Mismatch"}) {
    StagedFile staged;
    staged.Append("content");
    Connect([&](S3Options& options) {
      options.calls.retry_time = 5 * kSecond;
      // This runs between two attempts.
      options.jitter = [&] {
        staged.Corrupt(0);
        return uint64_t{0};
      };
    });
    service_.Refuse("PUT", 400, code);
    const absl::Status stored =
        store_->StartUpload("a", staged.file())->Complete(7, Crc32c("content"));
    EXPECT_TRUE(absl::IsDataLoss(stored)) << stored;
  }
  EXPECT_TRUE(service_.Objects().empty());
}

TEST_F(S3StoreTest, OnlyABadFileIsDataLoss) {
  const std::string content = RandomBytes(kPart + 1);
  // Answers without an upload id, and without an ETag. Complete tries twice.
  for (const char* const request :
       {"POST /bucket/dir/a?uploads", "PUT /bucket/dir/a?partNumber=2"}) {
    for (int i = 0; i < 2; ++i) service_.Refuse(request, 200, "Nonsense");
    const absl::Status stored = Put("a", content);
    EXPECT_TRUE(absl::IsUnavailable(stored)) << stored;
  }
  // As if the descriptor could not be duplicated.
  EXPECT_TRUE(absl::IsUnavailable(store_->StartUpload("a", {})->Complete(1, 0)));
  EXPECT_TRUE(service_.Objects().empty());
}

TEST_F(S3StoreTest, PutsFromMemory) {
  service_.Inject(Fault::kCorruptBody, "PUT");
  for (int i = 0; i < 2; ++i) ASSERT_EQ(store_->Put("a", "marker"), absl::OkStatus());
  EXPECT_EQ(service_.Objects()[kObject], "marker");
  ASSERT_EQ(store_->Put("empty", ""), absl::OkStatus());
  EXPECT_EQ(*store_->SizeOf("empty"), 0u);
}

TEST_F(S3StoreTest, DeletesInBatches) {
  std::vector<std::string> names = Fill(2'001);
  names.emplace_back("absent");
  EXPECT_THAT(store_->Delete(names), AllOf(SizeIs(names.size()), Each(absl::OkStatus())));
  EXPECT_TRUE(service_.Objects().empty());
  EXPECT_THAT(store_->Delete({}), SizeIs(0));
  EXPECT_THAT(service_.Requests(), AllOf(SizeIs(9), Each("POST /bucket/?delete")));
}

TEST_F(S3StoreTest, DeletesWithoutAnotherThread) {
  const std::vector<std::string> names = Fill(600);
  ASSERT_EQ(Delete("absent"), absl::OkStatus());  // so the service has its threads
  const ThreadShortage shortage;
  EXPECT_THAT(store_->Delete(names), Each(absl::OkStatus()));
  EXPECT_TRUE(service_.Objects().empty());
}

TEST_F(S3StoreTest, EachObjectOfABatchHasItsOwnStatus) {
  service_.RefuseInBatch("/bucket/dir/v/1", "AccessDenied");
  service_.RefuseInBatch("/bucket/dir/v/2", "InternalError");
  service_.RefuseInBatch("/bucket/dir/v/3", "");
  std::vector<absl::Status> statuses = store_->Delete(Fill(4));
  EXPECT_TRUE(absl::IsPermissionDenied(statuses.at(1))) << statuses[1];
  statuses.erase(statuses.begin() + 1);
  EXPECT_THAT(statuses, Each(absl::OkStatus()));
  EXPECT_THAT(service_.Objects(), ElementsAre(testing::Key("/bucket/dir/v/1")));
  EXPECT_EQ(Count("DELETE"), 2u);
}

TEST_F(S3StoreTest, DeletesOneByOneIfBatchesDoNotWork) {
  for (const int http_status : {200, 400, 405, 501}) {
    service_.Refuse("POST /bucket/?delete", http_status, "NotImplemented");
    EXPECT_THAT(store_->Delete(Fill(3)), Each(absl::OkStatus()));
    EXPECT_TRUE(service_.Objects().empty()) << http_status;
  }
  service_.Refuse("POST /bucket/?delete", 404, "NoSuchBucket");
  EXPECT_THAT(store_->Delete(Fill(3)), Each(testing::Truly(absl::IsUnavailable)));
}

TEST_F(S3StoreTest, AProbeGivesUpSoon) {
  EXPECT_TRUE(absl::IsNotFound(store_->Probe("a")));
  service_.Put(kObject, "x");
  EXPECT_EQ(store_->Probe("a"), absl::OkStatus());
  service_.Inject(Fault::kBusy, "HEAD", 1'000'000);
  const Micros start = net::EventLoop::Now();
  const absl::Status busy = store_->Probe("a");
  EXPECT_TRUE(absl::IsUnavailable(busy) || absl::IsDeadlineExceeded(busy)) << busy;
  EXPECT_LT(net::EventLoop::Now() - start, 20 * kSecond);
}

TEST_F(S3StoreTest, AMissingBucketIsNoMissingObject) {
  // The empty code is a proxy that does not know the store.
  for (const char* const code : {"NoSuchBucket", ""}) {
    for (const char* const method : {"GET", "HEAD", "GET", "HEAD", "GET"}) {
      service_.Refuse(method, 404, code);
    }
    char byte;
    for (const absl::Status& status :
         {store_->Read("a", 0, 1, &byte), store_->SizeOf("a").status(), store_->Probe("a")}) {
      EXPECT_TRUE(absl::IsUnavailable(status)) << status;
    }
  }
}

TEST_F(S3StoreTest, ALateErrorIsAnError) {
  // The status is 200, because the store sent it before it knew the outcome.
  service_.Refuse("POST /bucket/dir/a?uploadId", 200, "InternalError");
  ASSERT_EQ(Put("a", RandomBytes(kPart + 1)), absl::OkStatus());
  EXPECT_EQ(Count("POST /bucket/dir/a?uploadId"), 2u);
}

TEST_F(S3StoreTest, LostPartsAreSentAgain) {
  const std::string content = RandomBytes(kPart + 1);
  StagedFile staged;
  staged.Append(content);
  const auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(kPart), absl::OkStatus());
  while (Count("PUT /bucket/dir/a?partNumber=1") == 0) std::this_thread::yield();
  // The rules of a bucket may do that to old uploads.
  service_.Refuse("POST /bucket/dir/a?uploadId", 404, "NoSuchUpload");
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
  EXPECT_EQ(Count("PUT /bucket/dir/a?partNumber=1"), 2u);
}

TEST_F(S3StoreTest, AnUploadThatVanishesBetweenPartsBeginsAgain) {
  const std::string content = RandomBytes(kPart + 1);
  StagedFile staged;
  staged.Append(content);
  const auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(kPart), absl::OkStatus());
  service_.DropUploads();
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
}

TEST_F(S3StoreTest, AnOldUploadIsNeverCompleted) {
  Connect([](S3Options& options) { options.calls.upload_lifetime = 1; });
  const std::string content = RandomBytes(kPart + 1);
  StagedFile staged;
  staged.Append(content);
  const auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(kPart), absl::OkStatus());
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
  EXPECT_EQ(Count("POST /bucket/dir/a?uploads"), 2u);
  EXPECT_TRUE(Eventually([&] { return service_.OpenUploads() == 0; }));
}

TEST_F(S3StoreTest, OnlyOldUploadsOfTheVolumeWithoutAnObjectAreAborted) {
  service_.BeginUpload("/bucket/dir/v/old", absl::Hours(49));
  service_.BeginUpload("/bucket/dir/v/young", absl::Hours(47));
  service_.BeginUpload("/bucket/dir/w/foreign", absl::Hours(49));
  service_.BeginUpload("/bucket/dir/v/stored", absl::Hours(49));
  service_.BeginUpload("/bucket/dir/v/older", absl::Hours(490));
  service_.Put("/bucket/dir/v/stored", "x");
  EXPECT_EQ(store_->AbortAbandonedUploads("v/").value_or(0), 2u);
  EXPECT_EQ(Count("DELETE /bucket/dir/v/old"), 2u);
  EXPECT_EQ(service_.OpenUploads(), 3u);
}

TEST_F(S3StoreTest, TheOwnerOfAnUploadHearsThatItWaits) {
  for (const uint64_t bytes : {uint64_t{1}, kPart + 1}) {
    const std::string content = RandomBytes(bytes);
    StagedFile staged;
    staged.Append(content);
    const auto upload = store_->StartUpload("a", staged.file());
    const Micros start = net::EventLoop::Now();
    bool during_silence = false;
    upload->while_waiting = [&, owner = std::this_thread::get_id()] {
      EXPECT_EQ(std::this_thread::get_id(), owner);
      during_silence |= service_.Objects().empty() && net::EventLoop::Now() > start + kSecond / 2;
    };
    service_.Inject(Fault::kSilence, "PUT");
    ASSERT_EQ(upload->Complete(bytes, Crc32c(content)), absl::OkStatus());
    EXPECT_TRUE(during_silence) << bytes;
    ASSERT_EQ(Delete("a"), absl::OkStatus());
  }
}

TEST_F(S3StoreTest, QueuedCallsDoNotEachWaitOutAnOutage) {
  Connect([](S3Options& options) { options.calls.retry_time = 0; });
  service_.Refuse("POST /bucket/?delete", 501, "NotImplemented");
  service_.Inject(Fault::kBusy, "DELETE", 1'000'000);
  EXPECT_THAT(store_->Delete(Fill(250)), Each(testing::Truly(absl::IsUnavailable)));
  EXPECT_LT(Count("DELETE"), 250u);
  EXPECT_EQ(Put("a", RandomBytes(kPart + 1)), absl::OkStatus());
}

TEST_F(S3StoreTest, RejectedCredentialsAreRefreshedAndTheCallGoesOn) {
  Connect([fetches = std::make_shared<std::atomic<int>>()](S3Options& options) {
    options.credentials = {.variable = [fetches](const std::string& name) -> std::string {
      if (name == "AWS_ACCESS_KEY_ID") return FakeS3::credentials().access_key_id;
      if (name != "AWS_SECRET_ACCESS_KEY") return "";
      return ++*fetches == 1 ? "expired" : FakeS3::credentials().secret;
    }};
  });
  EXPECT_EQ(Put("a", "x"), absl::OkStatus());
  EXPECT_GT(Count("PUT"), 1u);
}

TEST_F(S3StoreTest, AnErrorOfAdvanceIsNotFinal) {
  const std::string content = RandomBytes(2 * kPart);
  StagedFile staged;
  staged.Append(content);
  const auto upload = store_->StartUpload("a", staged.file());
  service_.Refuse("PUT /bucket/dir/a?partNumber=1", 403, "AccessDenied");
  absl::Status advanced;
  while (advanced.ok()) advanced = upload->Advance(kPart);
  EXPECT_TRUE(absl::IsPermissionDenied(advanced)) << advanced;
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(service_.Objects()[kObject] == content);
}

TEST_F(S3StoreTest, AnAbandonedUploadIsAborted) {
  StagedFile staged;
  staged.Append(RandomBytes(kPart));
  auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(kPart), absl::OkStatus());
  EXPECT_EQ(service_.OpenUploads(), 1u);
  upload.reset();
  store_.reset();
  EXPECT_EQ(service_.OpenUploads(), 0u);
}

TEST_F(S3StoreTest, AnUploadThatMayBeCompleteIsNeverAborted) {
  StagedFile staged;
  staged.Append(RandomBytes(kPart + 1));
  auto upload = store_->StartUpload("a", staged.file());
  service_.Refuse("POST /bucket/dir/a?uploadId", 403, "AccessDenied");
  EXPECT_TRUE(
      absl::IsPermissionDenied(upload->Complete(kPart + 1, Crc32c(RandomBytes(kPart + 1)))));
  upload.reset();
  store_.reset();
  EXPECT_EQ(Count("DELETE"), 0u);
}

TEST_F(S3StoreTest, AStoreThatStaysAwayIsAnError) {
  // Long enough for a first answer on a busy machine.
  Connect([](S3Options& options) { options.calls.retry_time = 2 * kSecond; });
  service_.Inject(Fault::kBusy, "PUT /bucket/dir/a", 10'000);
  const absl::Status busy = Put("a", "x");
  EXPECT_TRUE(absl::IsUnavailable(busy)) << busy;
  EXPECT_THAT(std::string(busy.message()),
              AllOf(HasSubstr("cannot write a"), HasSubstr("SlowDown")));
  service_.Inject(Fault::kSilence, "PUT /bucket/dir/b", 10'000);
  const absl::Status silent = Put("b", "x");
  EXPECT_TRUE(absl::IsDeadlineExceeded(silent) || absl::IsUnavailable(silent)) << silent;

  Connect([](S3Options& options) {
    options.calls.retry_time = 2 * kSecond;
    options.address.endpoint = "http://127.0.0.1:1";
  });
  const absl::Status closed = Put("c", "x");
  EXPECT_TRUE(absl::IsUnavailable(closed)) << closed;
  EXPECT_THAT(std::string(closed.message()), HasSubstr("127.0.0.1:1"));
}

TEST_F(S3StoreTest, ErrorsSayWhatToDo) {
  const struct {
    int http_status;
    const char* code;
    absl::StatusCode want;
    const char* advice;
  } cases[] = {
      {403, "AccessDenied", absl::StatusCode::kPermissionDenied, "Allow it to read, write"},
      {403, "RequestTimeTooSkewed", absl::StatusCode::kPermissionDenied, "clock"},
      {404, "NoSuchBucket", absl::StatusCode::kUnavailable, "no such bucket"},
      {400, "SomethingNew", absl::StatusCode::kUnavailable, "as the test wants"},
  };
  for (const auto& c : cases) {
    service_.Refuse("GET", c.http_status, c.code);
    const absl::Status read = List();
    EXPECT_EQ(read.code(), c.want) << read;
    EXPECT_THAT(std::string(read.message()), AllOf(HasSubstr(c.advice), HasSubstr(c.code)));
    // Answers to HEAD have no body, so the store is asked again with GET.
    service_.Refuse("HEAD", c.http_status, c.code);
    service_.Refuse("GET", c.http_status, c.code);
    EXPECT_EQ(store_->SizeOf("a").status().code(), c.want);
  }
  EXPECT_EQ(List(), absl::OkStatus());

  Connect([](S3Options& options) { options.credentials.fixed.secret = "a wrong secret"; });
  for (const absl::Status& status :
       {List(), Put("a", "x"), store_->SizeOf("a").status(), Delete("a")}) {
    EXPECT_TRUE(absl::IsPermissionDenied(status)) << status;
    EXPECT_THAT(status.ToString(), AllOf(HasSubstr("The secret does not belong to the access key"),
                                         Not(HasSubstr("wrong secret"))));
  }
}

TEST_F(S3StoreTest, ListsAllPages) {
  std::map<std::string, uint64_t> expected;
  for (int i = 0; i < 10; ++i) {
    service_.Put(Concat("/bucket/dir/v/", i), std::string(i, 'x'));
    expected[Concat("v/", i)] = static_cast<uint64_t>(i);
  }
  service_.Put("/bucket/dir/other", "");
  service_.Put("/bucket/directory", "");
  service_.Put("/bucket/dir/v/", "");  // consoles show this as a folder
  std::map<std::string, uint64_t> found;
  const auto add = [&](const std::string& name, uint64_t bytes) { found[name] = bytes; };
  EXPECT_EQ(store_->List("v/", add), absl::OkStatus());
  EXPECT_EQ(found, expected);
  // A list that ends early must not look complete.
  service_.Refuse("GET /bucket/?continuation-token", 403, "AccessDenied");
  EXPECT_TRUE(absl::IsPermissionDenied(store_->List("v/", add)));
}

TEST_F(S3StoreTest, TheBucketCanBePartOfTheHost) {
  Connect([](S3Options& options) {
    // libcurl knows that names below localhost are this machine.
    options.address.endpoint.replace(7, 9, "localhost");
    options.address.addressing = s3::Addressing::kHost;
  });
  ASSERT_EQ(Put("a", "x"), absl::OkStatus());
  EXPECT_EQ(service_.Objects()["/dir/a"], "x");
}

TEST_F(S3StoreTest, ManyThreads) {
  std::vector<std::thread> threads;
  threads.reserve(16);
  for (int i = 0; i < 16; ++i) {
    threads.emplace_back([&, i] {
      const std::string name = Concat("v/", i);
      const std::string content = std::string(i % 4 == 0 ? kPart + 9 : 100, static_cast<char>(i));
      EXPECT_EQ(Put(name, content), absl::OkStatus());
      EXPECT_TRUE(Get(name, 0, content.size()) == content);
      EXPECT_EQ(*store_->SizeOf(name), content.size());
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(service_.Objects().size(), 16u);
}

TEST(S3Store, WrongOptions) {
  S3Options good;
  good.address.uri = "s3://bucket";
  good.credentials.fixed = FakeS3::credentials();
  ASSERT_TRUE(OpenBucket(good).ok());
  const struct {
    void (*spoil)(S3Options&);
    const char* want;
  } cases[] = {
      {[](S3Options& o) { o.address.uri = "file:///x"; }, "s3://BUCKET/DIRECTORY"},
      {[](S3Options& o) { o.credentials.fixed.access_key_id = ""; }, "the id of the access key"},
      {[](S3Options& o) { o.credentials.fixed.secret = ""; }, "the secret"},
      {[](S3Options& o) { o.credentials.fixed.security_token = "a\nb"; }, "not allowed in an HTTP"},
      {[](S3Options& o) { o.upload_threads = 0; }, "upload_threads"},
  };
  for (const auto& c : cases) {
    S3Options options = good;
    c.spoil(options);
    const absl::Status status = OpenBucket(options).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
    EXPECT_THAT(status.ToString(),
                AllOf(HasSubstr(c.want), Not(HasSubstr(FakeS3::credentials().secret))));
  }
}

}  // namespace
}  // namespace jfs::storage
