// Measures the latency of one user while another sends the most expensive legal requests.
// docs/benchmarks.md has results.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"

#include "bench/load_client.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/system_names.h"

namespace jfs::bench {
namespace {

namespace hdfs = ::hadoop::hdfs;

struct Settings {
  std::vector<net::HostPort> addresses;
  std::string root = "/noisy-neighbor";
  uint64_t entries = 200'000;
  uint64_t seconds = 5;
  size_t connections = 16;
};

struct Request {
  std::string method, bytes;
  const char* protocol = rpc::kClientProtocol;
};

struct Attack {
  const char* name;
  size_t in_flight;  // on each connection
  std::function<Request(rpc::IpcClient* client, uint64_t number)> next;
};

std::unique_ptr<rpc::IpcClient> Connect(const Settings& settings, std::string user) {
  return std::make_unique<rpc::IpcClient>(
      rpc::IpcClient::Options{.addresses = settings.addresses, .user = std::move(user)});
}

void Require(const rpc::IpcClient::Result& result) {
  if (result.ok()) return;
  const std::string why = result.error ? result.error->message : MessageOf(result.status);
  std::fprintf(stderr, "noisy_neighbor: %s\n", why.c_str());
  std::_Exit(1);
}

// Imports `count` files of so many blocks, or directories if `blocks` is negative.
::jfs::jindo::ImportBatchRequestProto BatchOf(rpc::IpcClient* client, const std::string& prefix,
                                              int32_t count, int blocks) {
  ::jfs::jindo::ImportBatchRequestProto batch;
  const auto first = static_cast<uint32_t>(client->ReserveCallIds(count));
  for (uint32_t i = 0; i < static_cast<uint32_t>(count); ++i) {
    ::jfs::jindo::OperationProto* const operation = batch.add_operations();
    operation->set_callid(first + i);
    if (blocks < 0) {
      operation->mutable_mkdirs()->set_path(Concat(prefix, i));
      operation->mutable_mkdirs()->set_mode(0700);
      continue;
    }
    auto* const file = operation->mutable_importfile();
    file->set_path(Concat(prefix, i));
    file->set_mode(0644);
    file->set_mtime(1);
    file->set_atime(1);
    file->set_replication(1);
    file->set_blocksize(1 << 20);
    file->set_length(static_cast<uint64_t>(blocks) << 20);
  }
  return batch;
}

void Prepare(const Settings& settings) {
  const auto admin = Connect(settings, os::ProcessUser());
  hdfs::MkdirsRequestProto shared = MkdirsOf(settings.root);
  for (const auto& [path, mode] :
       {std::pair(settings.root, 0777), {settings.root + "/sticky", 01777}}) {
    shared.set_src(path);
    shared.mutable_masked()->set_perm(static_cast<uint32_t>(mode));
    Require(admin->Call(rpc::kClientProtocol, "mkdirs", shared));
  }
  const auto client = Connect(settings, "mallory");
  const auto import = [&](const std::string& prefix, int32_t count, int blocks) {
    Require(client->Call(rpc::kJindoProtocol, "importBatch",
                         BatchOf(client.get(), settings.root + prefix, count, blocks)));
  };
  for (uint64_t made = 0; made < settings.entries; made += 1000) {
    import(Concat("/tree/", made, "/"), 1000, -1);
    import(Concat("/sticky/", made, "-"), 1000, 0);
  }
  // A user would have to write these blocks.
  Require(admin->Call(rpc::kJindoProtocol, "importBatch",
                      BatchOf(admin.get(), settings.root + "/blocks", 1, 10'000)));
}

std::vector<Attack> ListAttacks(const std::string& root) {
  const auto same = [](const char* method, const google::protobuf::MessageLite& message) {
    return
        [request = Request{method, message.SerializeAsString()}](auto*, auto) { return request; };
  };
  hdfs::GetContentSummaryRequestProto summary;
  summary.set_path(root + "/tree");
  hdfs::GetQuotaUsageRequestProto usage;
  usage.set_path(root + "/sticky");
  hdfs::DeleteRequestProto remove;  // it fails, but only after the check of all directories
  remove.set_src(root + "/tree");
  remove.set_recursive(false);
  hdfs::GetListingRequestProto listing;
  listing.set_src(root + "/sticky");
  listing.set_startafter("0");
  listing.set_needlocation(true);
  hdfs::GetBlockLocationsRequestProto locations;
  locations.set_src(root + "/blocks0");
  locations.set_offset(0);
  locations.set_length(INT64_MAX);
  std::string deep;
  for (int depth = 0; depth < 990; ++depth) deep += "/d";
  hdfs::GetFileInfoRequestProto huge;
  for (int i = 0; i < 130; ++i) huge.mutable_src()->append(deep);
  const auto mkdirs = [root](const std::string& tail) {
    return [=](auto*, uint64_t number) {
      return Request{
          "mkdirs",
          MkdirsOf(Concat(root, "/m", tail.size(), "/", number, tail)).SerializeAsString()};
    };
  };
  const auto import = [root](rpc::IpcClient* client, uint64_t number) {
    const auto batch = BatchOf(client, Concat(root, "/i/", number, "-"), 1000, 0);
    return Request{"importBatch", batch.SerializeAsString(), rpc::kJindoProtocol};
  };
  return {{"idle", 0, nullptr},
          {"getContentSummary, large tree", 1, same("getContentSummary", summary)},
          {"getQuotaUsage, sticky directory", 1, same("getQuotaUsage", usage)},
          {"delete, large tree", 1, same("delete", remove)},
          {"getListing, 1,000 entries", 128, same("getListing", listing)},
          {"getBlockLocations, 10,000 blocks", 16, same("getBlockLocations", locations)},
          {"getFileInfo, 256 KB path", 8, same("getFileInfo", huge)},
          {"mkdirs", 512, mkdirs("")},
          {"importBatch", 2, import},
          {"mkdirs, 990 levels", 8, mkdirs(deep)}};
}

// Returns the number of responses.
uint64_t RunAttack(const Settings& settings, const Attack& attack, const std::atomic<bool>& stop) {
  std::vector<std::unique_ptr<rpc::IpcClient>> clients(settings.connections);
  for (auto& client : clients) client = Connect(settings, "mallory");
  uint64_t sent = 0, answered = 0;
  std::vector<rpc::IpcClient::Result> results;
  while (!stop) {
    for (const auto& client : clients) {
      while (client->outstanding() < attack.in_flight) {
        Request request = attack.next(client.get(), sent++);
        client->Submit(request.protocol, request.method, std::move(request.bytes));
      }
      client->Poll(0, &results);
    }
    if (results.empty()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    answered += std::exchange(results, {}).size();
  }
  return answered;
}

// Makes a call every 5 ms, and returns the percentiles. A latency counts from the time when its
// call was due, so that one long stall weighs as much as it lasts.
std::string Probe(const Settings& settings, const char* method,
                  const google::protobuf::MessageLite& request) {
  constexpr Duration kInterval = 5 * kMillisecond;
  const auto client = Connect(settings, "alice");
  const Micros begin = net::EventLoop::Now();
  const uint64_t calls = settings.seconds * kSecond / kInterval;
  std::vector<double> millis;
  std::vector<rpc::IpcClient::Result> results;
  for (uint64_t sent = 0; millis.size() < calls;) {
    for (; sent < calls && begin + sent * kInterval <= net::EventLoop::Now(); ++sent) {
      client->Submit(rpc::kClientProtocol, method, request, sent);
    }
    if (client->outstanding() == 0) std::this_thread::sleep_for(std::chrono::microseconds(200));
    client->Poll(kMillisecond, &results);
    for (const rpc::IpcClient::Result& result : std::exchange(results, {})) {
      const Duration latency = net::EventLoop::Now() - (begin + result.tag * kInterval);
      millis.push_back(static_cast<double>(latency) / kMillisecond);
      Require(result);
    }
  }
  std::sort(millis.begin(), millis.end());
  return absl::StrFormat("%.1f | %.1f", millis[calls / 2], millis[calls * 99 / 100]);
}

void Run(const Settings& settings, const std::string& only) {
  std::fprintf(stderr, "creating %s\n", settings.root.c_str());
  Prepare(settings);
  hdfs::GetFileInfoRequestProto read;
  read.set_src(settings.root);
  const hdfs::MkdirsRequestProto write = MkdirsOf(settings.root + "/alice");
  std::puts("| other user | its calls | read p50 | read p99 | write p50 | write p99 |");
  for (const Attack& attack : ListAttacks(settings.root)) {
    if (!std::string_view(attack.name).starts_with(only)) continue;
    std::atomic<bool> stop = false;
    uint64_t answered = 0;
    std::string writes;
    std::thread attacker([&] { answered = RunAttack(settings, attack, stop); });
    std::thread writer([&] { writes = Probe(settings, "mkdirs", write); });
    const std::string reads = Probe(settings, "getFileInfo", read);
    writer.join();
    stop = true;
    attacker.join();
    std::puts(
        Concat("| ", attack.name, " | ", answered, " | ", reads, " | ", writes, " |").c_str());
    std::fflush(stdout);
    // What it has sent is still queued, and these come after that.
    const auto client = Connect(settings, "mallory");
    Require(client->Call(rpc::kClientProtocol, "mkdirs", MkdirsOf(settings.root + "/tree")));
    hdfs::GetContentSummaryRequestProto summary;
    summary.set_path(settings.root + "/tree");
    (void)client->Call(rpc::kClientProtocol, "getContentSummary", summary);
  }
}

}  // namespace
}  // namespace jfs::bench

int main(int argc, char** argv) {
  jfs::bench::Settings settings;
  std::string only;
  CLI::App app(
      "Prints one user's latencies, in milliseconds, under each attack of another user. Needs "
      "the superuser of a cluster without Kerberos and data servers, and leaves its files there.");
  jfs::bench::AddAddressesOption(&app, &settings.addresses);
  jfs::bench::AddRootOption(&app, &settings.root);
  app.add_option("--entries", settings.entries, "of the large trees")->capture_default_str();
  app.add_option("--seconds", settings.seconds, "for each attack")->check(CLI::Range(1, 3600));
  app.add_option("--connections", settings.connections, "of the attacker")->capture_default_str();
  app.add_option("--only", only, "the attacks whose names begin with this");
  CLI11_PARSE(app, argc, argv);
  jfs::bench::Run(settings, only);
}
