#include "server/master/node_driver.h"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <variant>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/ns/testing/test_world.h"
#include "os/testing/temporary_directory.h"

namespace jfs::master {
namespace {

// A single master on a real disk.
class NodeDriverTest : public testing::Test {
 protected:
  void SetUp() override {
    const auto settings = daemon::ParseFile(
        "test.cfg", Concat("namespace.meta-dir=", directory_.path(), "\n"), kNamespaced.keys);
    ASSERT_TRUE(settings.ok()) << settings.status();
    const auto config = Interpret(*settings, "box");
    ASSERT_TRUE(config.ok()) << config.status();
    config_ = *config;
    auto meta = storage::MetaDirectory::Open(config_.meta_dir, config_.self);
    ASSERT_TRUE(meta.ok()) << meta.status();
    meta_ = *std::move(meta);
    loop_->AtIterationEnd([this] { driver_->Step(); });
  }
  void Restart() {
    driver_.reset();
    auto driver = NodeDriver::Open(&config_, meta_.get(), loop_.get());
    ASSERT_TRUE(driver.ok()) << driver.status();
    driver_ = *std::move(driver);
    driver_->set_hooks({.on_cluster = [this](ClusterId cluster) { cluster_ = cluster; }});
    ASSERT_TRUE(Until([&] { return driver_->serving(); })) << driver_->fatal();
  }
  bool Until(const std::function<bool()>& done) {
    const Micros end = net::EventLoop::Now() + 30 * kSecond;
    while (!done() && net::EventLoop::Now() < end) loop_->RunOnce(kMillisecond);
    return done();
  }

  os::TemporaryDirectory directory_;
  std::unique_ptr<net::EventLoop> loop_ = std::move(*net::EventLoop::Create());
  Config config_;
  std::unique_ptr<storage::MetaDirectory> meta_;
  std::unique_ptr<NodeDriver> driver_;
  ClusterId cluster_;
};

TEST_F(NodeDriverTest, AnAnsweredCommandSurvivesARestart) {
  ASSERT_NO_FATAL_FAILURE(Restart());
  EXPECT_NE(cluster_, ClusterId{});
  std::optional<node::ClientReply> got;
  const auto take = [&](const node::ClientReply& reply) { got = reply; };
  const uint64_t logged = driver_->devices().logged_bytes();
  driver_->Submit({driver_->NamespaceOf(0), ns::Superuser(), {}, ns::Mkdirs{.path = "/d"}}, {},
                  take);
  ASSERT_TRUE(Until([&] { return got.has_value(); }));
  EXPECT_EQ(got->outcome, node::ClientReply::Outcome::kReply);
  EXPECT_GT(driver_->devices().logged_bytes(), logged);

  ASSERT_NO_FATAL_FAILURE(Restart());
  got.reset();
  driver_->Submit({driver_->NamespaceOf(0), ns::Superuser(), ns::GetFileInfo{.path = "/d"}}, {}, {},
                  take);
  ASSERT_TRUE(Until([&] { return got.has_value(); }));
  EXPECT_TRUE(std::holds_alternative<ns::FileStatus>(got->reply.value));
}

TEST_F(NodeDriverTest, TheWaitingCommandsOfAClosedConnectionAreCancelled) {
  ASSERT_NO_FATAL_FAILURE(Restart());
  const auto closed = std::make_shared<std::atomic<bool>>(false);
  size_t answered = 0, executed = 0;
  const auto submit = [&](rpc::ClosedFlag connection) {
    driver_->Submit({driver_->NamespaceOf(0), ns::Superuser(), {}, ns::Mkdirs{.path = "/d"}},
                    {.closed = std::move(connection)}, [&](const node::ClientReply& reply) {
                      ++answered;
                      executed += reply.outcome == node::ClientReply::Outcome::kReply;
                    });
  };
  // Half of them wait for the user's share.
  for (size_t i = 0; i < 2 * kWriteShare; ++i) submit(closed);
  submit(std::make_shared<std::atomic<bool>>(false));
  *closed = true;
  submit(closed);
  ASSERT_TRUE(Until([&] { return answered == 2 * kWriteShare + 2; }));
  EXPECT_EQ(executed, 1u);
}

}  // namespace
}  // namespace jfs::master
