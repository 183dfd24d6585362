#include "server/data/testing/test_server.h"

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_format.h"
#include "core/blocks/packet.h"
#include "os/testing/eventually.h"
#include "server/data/testing/data_client.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

// Returns the object with the bytes of `block` from `start` on, as
// docs/internals/formats/objects.md has it. `footer` has the fields that do not depend on them.
std::string ObjectWith(std::string_view block, uint64_t start, blocks::Footer footer) {
  const std::string data(block.substr(start)), sums = blocks::SumsOf({}, data);
  footer.bytes = data.size();
  footer.crc32c = Crc32c(block);
  footer.sums_crc32c = Crc32c(sums);
  footer.prefix = {start, Crc32c(block.substr(0, start))};
  return data + sums + blocks::EncodeFooter(footer);
}

}  // namespace

TestServer::TestServer(const TestServer* peer)
    : cluster_(peer == nullptr ? std::make_shared<Cluster>() : peer->cluster_) {
  // As programs do. sendfile to a client that has closed would end the test.
  signal(SIGPIPE, SIG_IGN);
  // Creates the logger before other threads start, as programs do.
  spdlog::default_logger();
  std::filesystem::create_directory(staging_path());
  std::filesystem::create_directory(store_path());
  config_.masters = {masters().address()};
  config_.bind_host = "127.0.0.1";
  config_.host_name = "box";
  config_.staging_dirs = {staging_path()};
  config_.cache_dirs = {
      {.path = staging_path(), .capacity_bytes = 64 << 20, .high_ratio = 0.4, .low_ratio = 0.2}};
  config_.namespaces = {{.name = FakeMasters::kNamespaceName, .uri = "file://" + store_path()}};
  config_.max_connections = 64;
  blocks::DataNodeOptions& node = config_.node;
  node.poll_interval = node.refresh_interval = node.gc_interval = 100 * kMillisecond;
}

TestServer::~TestServer() { Stop(); }

void TestServer::UseBucket(const std::string& endpoint, const s3::Credentials& credentials) {
  config_.namespaces = {{.name = FakeMasters::kNamespaceName,
                         .uri = "s3://bucket/dir",
                         .endpoint = endpoint,
                         .region = "us-east-1",
                         .access_key = credentials.access_key_id,
                         .access_secret = credentials.secret}};
}

// Does what main() does, with one loop for each server.
void TestServer::Run(std::promise<absl::Status> started) {
  absl::StatusOr<std::unique_ptr<DataServer>> server = DataServer::Create(config_, loop_.get());
  if (!server.ok()) return started.set_value(server.status());
  server_ = *std::move(server);
  started.set_value(absl::OkStatus());
  loop_->Run();
  server_.reset();
}

absl::Status TestServer::Start() {
  Stop();
  loop_ = *net::EventLoop::Create();
  std::promise<absl::Status> started;
  std::future<absl::Status> result = started.get_future();
  thread_ = std::thread(&TestServer::Run, this, std::move(started));
  const absl::Status status = result.get();
  running_ = status.ok();
  if (!running_) thread_.join();
  return status;
}

absl::Status TestServer::Serve() {
  JFS_RETURN_IF_ERROR(Start());
  const bool serves = Eventually([&] {
    const std::optional<blocks::DataServerInfo> heartbeat = masters().heartbeat(id());
    return heartbeat.has_value() && heartbeat->ready;
  });
  return serves ? absl::OkStatus() : absl::UnavailableError(Page("/health"));
}

void TestServer::BeginStop() {
  if (!std::exchange(running_, false)) return;
  loop_->Post([this] { server_->Drain(); });
}

void TestServer::Kill() {
  running_ = false;
  loop_->Stop();
  Stop();
}

void TestServer::Stop() {
  BeginStop();
  if (thread_.joinable()) thread_.join();
}

std::string TestServer::id() const {
  std::string id;
  std::ifstream(staging_path() + "/server-id") >> id;
  return id;
}

std::string TestServer::ReplicaPath(const ClientBlock& block) const {
  return Concat(staging_path(), "/", absl::Hex(block.id, absl::kZeroPad16), ".data");
}

ClientBlock TestServer::NewBlock() {
  static std::atomic<uint64_t> count = 0;
  const uint64_t number = ++count;
  ClientBlock block{
      .file_id = 16385 + number, .id = 1073741824 + number * 3, .cluster = masters().cluster()};
  Reopen(&block);
  return block;
}

void TestServer::Reopen(ClientBlock* block) {
  block->generation_stamp = masters().NewStamp();
  block->open = true;
  masters().SetBlock({.file_id = block->file_id,
                      .ns = FakeMasters::kNamespace,
                      .block = {block->id, block->generation_stamp, block->bytes, block->object},
                      .open = true,
                      .writers = id()});
}

void TestServer::Recover(const ClientBlock& block, const std::string& writers) {
  ns::BlockState state = masters().block(block.id);
  state.file_id = block.file_id;
  state.open = state.recovering = true;
  state.writers = writers.empty() ? id() : writers;
  masters().SetBlock(state);
}

std::string TestServer::Page(const std::string& path) const {
  DataClient client(server_->http_port());
  if (const absl::Status sent = client.Send(Concat("GET ", path, " HTTP/1.0\r\n\r\n"));
      !sent.ok()) {
    return sent.ToString();
  }
  const auto page = client.ReadToEnd();
  return page.ok() ? *page : page.status().ToString();
}

absl::StatusOr<TestServer::StoredBlock> TestServer::FindStored(const ClientBlock& block) {
  const std::optional<ns::StoreBlock> known = masters().stored(block.id);
  if (!known.has_value()) return absl::NotFoundError("the masters do not know that it is stored");
  if (known->file_id != block.file_id || known->generation_stamp != block.generation_stamp) {
    return absl::InternalError(Concat("the masters know it with stamp ", known->generation_stamp));
  }
  if (!known->object.exists()) return StoredBlock{};
  return ReadObject(block.id, known->object);
}

absl::StatusOr<TestServer::StoredBlock> TestServer::ReadObject(ns::BlockId id,
                                                               const ns::Object& object) {
  std::string data;
  for (const ns::Extent& extent : object.extents()) {
    const std::string path = ObjectPath(id, object.volume, extent.stamp);
    std::ifstream file(path, std::ios::binary);
    if (!file) return absl::NotFoundError("there is no object " + path);
    const std::string bytes{std::istreambuf_iterator<char>(file), {}};
    const absl::Status corrupt = absl::DataLossError(
        Concat(path, " has ", bytes.size(), " bytes, and should store ", extent.bytes()));
    if (bytes.size() != blocks::ObjectBytes(extent.bytes()) || data.size() < extent.start)
      return corrupt;
    auto footer = blocks::DecodeFooter(bytes.substr(bytes.size() - blocks::kFooterBytes));
    if (!footer.has_value()) return corrupt;
    footer->id = {id, extent.stamp};
    data.resize(extent.start);
    data.append(bytes, 0, extent.bytes());
    if (extent.crc32c != Crc32c(data) || bytes != ObjectWith(data, extent.start, *footer))
      return corrupt;
  }
  return StoredBlock{object, data};
}

std::string TestServer::ObjectName(ns::BlockId block, uint32_t volume, uint64_t stamp) {
  return Concat(
      absl::BytesToHexString(masters().volumes().at(volume - FakeMasters::kFirstVolume).id), "/",
      absl::Hex(block & 0xff, absl::kZeroPad2), "/", absl::Hex(block), "_", absl::Hex(stamp));
}

std::string TestServer::ObjectPath(ns::BlockId block, uint32_t volume, uint64_t stamp) {
  return Concat(store_path(), "/", ObjectName(block, volume, stamp));
}

void TestServer::StoreElsewhere(const std::string& data, ClientBlock* block) {
  block->object = {.volume = FakeMasters::kFirstVolume,
                   .stamp = masters().NewStamp(),
                   .bytes = data.size(),
                   .crc32c = Crc32c(data)};
  block->bytes = data.size();
  block->open = false;
  const std::string path = ObjectPath(block->id, block->object.volume, block->object.stamp);
  std::filesystem::create_directories(std::filesystem::path(path).parent_path());
  std::ofstream(path, std::ios::binary) << ObjectWith(data, 0, {{block->id, block->object.stamp}});
  masters().SetBlock({.file_id = block->file_id,
                      .ns = FakeMasters::kNamespace,
                      .block = {block->id, block->generation_stamp, block->bytes, block->object}});
}

}  // namespace jfs::data_server
