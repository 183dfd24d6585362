#include "server/data/testing/server_test.h"

#include <memory>

#include "core/base/check.h"
#include "server/data/testing/data_client.h"

namespace jfs::data_server {
namespace {

// Ends the server after the last test.
class SharedServer : public testing::Environment {
 public:
  TestServer& Get() {
    if (server_ == nullptr) {
      server_ = std::make_unique<TestServer>();
      const absl::Status serves = server_->Serve();
      CHECK(serves.ok()) << serves;
    }
    return *server_;
  }
  void TearDown() override { server_.reset(); }

 private:
  std::unique_ptr<TestServer> server_;
};

auto* const shared_server =
    static_cast<SharedServer*>(testing::AddGlobalTestEnvironment(new SharedServer));

}  // namespace

TestServer& ServerTest::server() { return shared_server->Get(); }

std::string ServerTest::Stored(const ClientBlock& block) {
  const auto stored = server().FindStored(block);
  return stored.ok() ? stored->data : stored.status().ToString();
}

std::string ServerTest::Read(const ClientBlock& block, uint64_t offset, uint64_t length) {
  DataClient client(port());
  const auto data = ReadRange(ReadRequest(block, offset, length), &client);
  return data.ok() ? *data : data.status().ToString();
}

ClientBlock ServerTest::Write(const std::string& data) {
  const ClientBlock block = NewBlock();
  const absl::Status written = WriteNew(port(), block, data);
  EXPECT_TRUE(written.ok()) << written;
  return Refreshed(block);
}

ClientBlock ServerTest::Refreshed(ClientBlock block) {
  const auto stored = server().FindStored(block);
  EXPECT_TRUE(stored.ok()) << stored.status();
  if (!stored.ok()) return block;
  block.object = stored->object;
  block.bytes = stored->data.size();
  block.open = false;
  return block;
}

}  // namespace jfs::data_server
