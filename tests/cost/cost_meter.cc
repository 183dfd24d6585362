#include "tests/cost/cost_meter.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/overload.h"
#include "core/kv/watched/watched_view.h"
#include "core/ns/api/codec.h"

namespace {

thread_local uint64_t allocations = 0, allocated_bytes = 0;

void CountAllocation(const volatile void*, size_t bytes) {
  ++allocations;
  allocated_bytes += bytes;
}

}  // namespace

// A sanitizer has its own operator new, which takes precedence over the one below.
extern "C" __attribute__((weak)) int __sanitizer_install_malloc_and_free_hooks(  // NOLINT
    void (*)(const volatile void*, size_t), void (*)(const volatile void*));

#if !defined(__clang__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
void* operator new(size_t bytes) {
  CountAllocation(nullptr, bytes);
  return std::malloc(bytes);
}
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, size_t) noexcept { std::free(memory); }
#endif

namespace jfs::cost {
namespace {

constexpr int kEntries = 9000;  // more than what one call may visit
constexpr uint64_t kBlocks = 10'000, kBlockBytes = 1 << 20;
constexpr uint64_t kMaxCommandBytes = 1 << 20;  // node::Config::max_command_bytes
constexpr uint64_t kSliceRows = 256;            // node::Config::subtree_rows_per_step

std::string DeepPath() {
  std::string path;
  for (int depth = 0; depth < 990; ++depth) path += "/d";
  return path;
}

}  // namespace

std::string FindExcess(std::string_view method, const Cost& cost) {
  // The calls that handle all blocks of a file, and how often.
  static const std::map<std::string_view, uint64_t> files_of = {{"getBatchedListing", 10},
                                                                {"concat", 4},
                                                                {"truncate", 4},
                                                                {"delete", 3},
                                                                {"create", 3},
                                                                {"rename2", 3},
                                                                {"getListing", 1},
                                                                {"getBlockLocations", 1},
                                                                {"getLocatedFileInfo", 1}};
  const uint64_t files = files_of.contains(method) ? files_of.at(method) : 0;
  // Two of the deepest paths may have to be read from the state, with three rows for each name.
  const uint64_t paths = 3 * std::min<uint64_t>(cost.uncached_directories, 2'000);
  const uint64_t index_rows = method == "mkdirs" ? 2'000 : 0;  // of the directories that it creates
  // One slice of a read in snapshots, where a row takes a seek and a lookup on each side.
  const uint64_t slice = method.starts_with("getSnapshotDiff") ? 6'000 : 0;
  const uint64_t rows = 2'100 + paths + slice + index_rows + files * kBlocks, allocations = 100'000;
  const uint64_t bytes = uint64_t{32} << 20;
  if (cost.rows > rows) return Concat(cost.rows, " rows");
  if (cost.allocations > allocations) return Concat(cost.allocations, " allocations");
  return cost.bytes > bytes ? Concat(cost.bytes, " bytes") : "";
}

std::vector<std::string> CostMeter::Paths() {
  return {"/w",
          "/t",
          "/s",
          DeepPath(),
          "/f/b",
          "/f/c",
          "/f/x",
          "/f",
          "/n" + DeepPath(),
          "/p",
          "/p/.snapshot",
          "/p/.snapshot/old",
          "/a" + DeepPath(),
          "/a" + DeepPath().substr(0, 2 * 128)};
}

CostMeter::CostMeter() {
  if (__sanitizer_install_malloc_and_free_hooks != nullptr) {
    __sanitizer_install_malloc_and_free_hooks(CountAllocation, [](const volatile void*) {});
  }
  facts_.block_pool_id = "BP-1";
  const auto run = [this](ns::Operation operation, const ns::Caller& caller = ns::User("alice")) {
    CHECK(world_.Run(std::move(operation), caller).code == ns::Code::kOk);
  };
  run(ns::SetPermission{"/", 0777}, ns::Superuser());
  run(ns::Mkdirs{.path = "/s"}, ns::Superuser());
  run(ns::SetPermission{"/s", 01777}, ns::Superuser());
  run(ns::Mkdirs{.path = DeepPath(), .create_parent = true});
  run(ns::Mkdirs{.path = "/a"});
  // The largest ACL that is accepted, for new directories to inherit.
  for (size_t bytes = 1000; bytes > 0; --bytes) {
    std::vector<ns::AclEntry> acl;
    for (char name = 'A'; name < 'A' + 28; ++name)
      acl.push_back({ns::AclScope::kDefault, ns::AclType::kUser, std::string(bytes, name), 7});
    if (world_.Run(ns::ModifyAclEntries{"/a", acl}).code == ns::Code::kOk) break;
  }
  run(ns::Mkdirs{.path = "/w"});
  run(ns::Mkdirs{.path = "/f"});
  run(ns::Mkdirs{.path = "/p"});
  run(ns::AllowSnapshots{"/p"}, ns::Superuser());
  run(ns::CreateSnapshot{"/p", "old"});
  for (int i = 0; i < kEntries; ++i) {
    run(ns::Mkdirs{.path = Concat("/t/", i % 50, "/", i), .mode = 0700, .create_parent = true});
    run(ns::ImportFile{.path = Concat("/w/", std::string(240, 'n'), i), .length = 1});
    run(ns::ImportFile{.path = Concat("/s/", i)});
    run(ns::ImportFile{.path = Concat("/p/", i)});
    if (i % 10 == 0) run(ns::CreateSnapshot{"/p", Concat(i)});
  }
  run(ns::CreateSnapshot{"/p", "new"});
  const auto import = [&](const char* path, uint64_t blocks) {
    run(ns::ImportFile{.path = path, .block_size = kBlockBytes, .length = blocks * kBlockBytes});
  };
  import("/f/b", kBlocks - 1);
  import("/f/c", 1);
  import("/f/x", 0);
  for (int i = 0; i < 32; ++i) {
    run(ns::SetXAttr{"/f/x", {{ns::XAttrNamespace::kUser, Concat(i)}, std::string(16'000, 'v')}});
  }
}

ns::Reply CostMeter::Read(const kv::View& view, ns::Query query) {
  ns::ReadRequest request{1, ns::User("alice"), std::move(query)};
  // That costs one slice, as each later step does.
  if (world_.ns().FindLargeCheck(view, &request, kSliceRows)->has_value()) {
    return {.code = ns::Code::kSubtreeNotChecked, .arguments = {""}};
  }
  ns::Reply reply;
  CHECK(world_.ns().Read(view, request, &reply).ok());
  return reply;
}

void CostMeter::Execute(const kv::View& view, protocol::Plan plan, Cost* cost) {
  if (!plan.superuser_operation.empty()) return;
  plan.ns = 1;
  const auto mutate = [&](protocol::Mutation& mutation) {
    std::vector<std::string> commands = {ns::EncodeCommand(
        {.caller = ns::User("alice"), .operation = std::move(mutation.operation)})};
    if (commands[0].size() > kMaxCommandBytes) return;
    const ns::Position before = world_.ns().position();
    const std::string entry = ns::EncodeCommandBatch(WallMillis(world_.wall), 0, commands);
    kv::WriteBatch batch;
    std::vector<ns::Reply> replies;
    CHECK(world_.ns().Apply(view, world_.index + 1, entry, &batch, &replies).ok());
    cost->rows += batch.changes().size();
    changed_ = world_.ns().position() != before;
    protocol::AnswerTo(facts_, plan, replies[0]);
  };
  std::visit(
      Overload{
          mutate,
          [&](protocol::Read& read) { protocol::AnswerTo(facts_, plan, Read(view, read.query)); },
          [&](protocol::Reads& reads) {
            std::vector<ns::Reply> replies;
            for (const ns::Query& query : reads.queries) replies.push_back(Read(view, query));
            protocol::AnswerToAll(facts_, plan, replies);
          },
          [&](protocol::Local&) { protocol::AnswerLocally(facts_, plan, {}); },
          [&](protocol::RenewLease& renewal) { cost->rows += renewal.holders.size(); },
          [](auto&) {},
      },
      plan.action);
}

Cost CostMeter::Measure(std::string_view method, std::string_view request) {
  // The rows of a command are not written, so this undoes it.
  if (std::exchange(changed_, false)) world_.Reopen();
  Cost cost;
  const kv::WatchedView view(&world_.store());
  const uint64_t misses = world_.ns().directory_cache().misses;
  allocations = allocated_bytes = 0;
  Execute(view, protocol::Translate(facts_, rpc::kClientProtocol, 1, method, request), &cost);
  cost.rows += view.reads();
  cost.uncached_directories = world_.ns().directory_cache().misses - misses;
  cost.allocations = allocations;
  cost.bytes = allocated_bytes;
  return cost;
}

}  // namespace jfs::cost
