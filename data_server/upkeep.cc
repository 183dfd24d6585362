#include "data_server/upkeep.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_format.h"
#include "core/blocks/open_block.h"
#include "core/blocks/purge.h"
#include "core/ns/server_list.h"
#include "data_server/block_driver.h"
#include "data_server/masters.h"
#include "net/event_loop.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

// Masters forget a server after 20 s.
constexpr Duration kReportEvery = 2 * kSecond;
constexpr Duration kReportPatience = 5 * kSecond;
constexpr Duration kRecoverEvery = kSecond;
// JindoFS deletes as often.
constexpr Duration kDeleteEvery = 20 * kSecond;
constexpr Duration kCleanEvery = 60 * kSecond;
// The writer of an older block can still come back.
constexpr Duration kIdleBlock = 600 * kSecond;
constexpr uint32_t kRecoveriesAtOnce = 8;
constexpr uint32_t kObjectsAtOnce = 1000;

}  // namespace

Upkeep::Upkeep(const Services& services, const Options& options)
    : services_(services),
      options_(options),
      ready_(absl::UnavailableError("no master has answered yet")) {
  for (const net::HostPort& master : options_.masters) {
    masters_.push_back({master.ToString(), absl::UnavailableError("not asked yet")});
  }
}

Upkeep::~Upkeep() { Stop(); }

void Upkeep::Start() {
  for (size_t i = 0; i < options_.masters.size(); ++i) {
    threads_.emplace_back([this, i] { Report(i); });
  }
  threads_.emplace_back([this] { Work(); });
}

void Upkeep::Stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

std::vector<Upkeep::MasterFacts> Upkeep::masters() {
  const std::lock_guard lock(mutex_);
  return masters_;
}

absl::Status Upkeep::ready() {
  const std::lock_guard lock(mutex_);
  return ready_;
}

bool Upkeep::Pause(Duration time) {
  std::unique_lock lock(mutex_);
  return !changed_.wait_for(lock, std::chrono::microseconds(time), [this] { return stopping_; });
}

// ---- Signs of life ----

absl::Status Upkeep::ReportOnce(bool leaving, net::hadoop::IpcClient* client) {
  ::jfs::jindo::ReportDataServerRequestProto in = options_.self;
  const OpenBlocks::Totals totals = services_.open_blocks->GetTotals();
  in.set_capacity(totals.capacity);
  in.set_used(totals.used);
  in.set_remaining(totals.free);
  in.set_openblocks(static_cast<uint32_t>(totals.blocks));
  in.set_writtenblocks(static_cast<uint32_t>(totals.written));
  in.set_ready(ready().ok());
  if (leaving) in.set_leaving(true);
  const net::hadoop::IpcClient::Result result =
      client->Call(net::hadoop::kJindoProtocol, "reportDataServer", in);
  JFS_RETURN_IF_ERROR(result.status);
  if (result.error) return absl::FailedPreconditionError(result.error->message);
  ::jfs::jindo::ReportDataServerResponseProto out;
  if (!out.ParseFromString(result.response)) {
    return absl::InternalError("the master's answer cannot be read");
  }
  for (const auto& key : out.blockkeys()) {
    if (services_.guard == nullptr) break;
    services_.guard->LearnKey(key.id(), key.secret(), key.millisleft() * kMillisecond,
                              net::EventLoop::Now());
  }
  {
    const std::lock_guard lock(mutex_);
    for (const auto& one : out.namespaces()) {
      namespaces_[one.name()] = one.id();
      for (const std::string& former : one.formernames()) namespaces_[former] = one.id();
    }
  }
  changed_.notify_all();
  return absl::OkStatus();
}

void Upkeep::Report(size_t master) {
  net::hadoop::IpcClient client({.addresses = {options_.masters[master]},
                                 .user = options_.user,
                                 .give_up_after = kReportPatience,
                                 .kerberos = options_.kerberos});
  do {
    absl::Status status = ReportOnce(/*leaving=*/false, &client);
    const std::lock_guard lock(mutex_);
    MasterFacts& facts = masters_[master];
    if (status.ok() != facts.status.ok()) {
      spdlog::info(Concat("master ", facts.address, ": ",
                          status.ok() ? "reached" : ToStd(status.message())));
    }
    facts.status = std::move(status);
  } while (Pause(kReportEvery));
  (void)ReportOnce(/*leaving=*/true, &client);
}

// ---- Work for the masters ----

void Upkeep::Work() {
  struct Task {
    const char* what;
    Duration every;
    absl::Status (Upkeep::*run)();
    Duration until = 0;  // the next time
    absl::Status last = {};
  };
  Task tasks[] = {{"recover blocks", kRecoverEvery, &Upkeep::RecoverBlocks},
                  {"delete objects", kDeleteEvery, &Upkeep::DeleteObjects},
                  {"clean the local disks", kCleanEvery, &Upkeep::CleanBlocks}};
  {
    // A master that lives answers at once.
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::microseconds(kRecoverEvery),
                      [this] { return stopping_ || !namespaces_.empty(); });
  }
  absl::Status opened;
  while ((opened = OpenVolumes(), !opened.ok())) {
    {
      const std::lock_guard lock(mutex_);
      if (ready_ != opened) spdlog::warn(Concat("not ready: ", ToStd(opened.message())));
      ready_ = opened;
    }
    if (!Pause(kRecoverEvery)) return;
  }
  {
    const std::lock_guard lock(mutex_);
    ready_ = absl::OkStatus();
  }
  spdlog::info("ready for clients");
  while (Pause(kRecoverEvery)) {
    for (Task& task : tasks) {
      task.until -= std::min(task.until, kRecoverEvery);
      if (task.until > 0) continue;
      task.until = task.every;
      absl::Status status = (this->*task.run)();
      // A problem that lasts needs one line.
      if (!status.ok() && status.code() != task.last.code()) {
        spdlog::warn(Concat("cannot ", task.what, ": ", ToStd(status.message())));
      }
      task.last = std::move(status);
    }
  }
}

absl::Status Upkeep::OpenVolumes() {
  std::map<std::string, ns::NamespaceId> namespaces;
  {
    const std::lock_guard lock(mutex_);
    namespaces = namespaces_;
  }
  if (namespaces.empty()) return absl::UnavailableError("no master has answered yet");
  return services_.volumes->Open(namespaces, services_.masters);
}

absl::Status Upkeep::RecoverBlocks() {
  ::jfs::jindo::ListBlockRecoveriesRequestProto in;
  ::jfs::jindo::ListBlockRecoveriesResponseProto out;
  in.set_server(options_.self.id());
  in.set_limit(kRecoveriesAtOnce);
  JFS_RETURN_IF_ERROR(services_.masters->Call("listBlockRecoveries", in, &out));
  std::vector<std::thread> threads;
  for (const auto& recovery : out.recoveries()) {
    try {
      threads.emplace_back([this, &recovery] { RecoverBlock(recovery); });
    } catch (const std::system_error&) {
      // There are too many threads.
      RecoverBlock(recovery);
    }
  }
  for (std::thread& thread : threads) thread.join();
  return absl::OkStatus();
}

void Upkeep::RecoverBlock(
    const ::jfs::jindo::ListBlockRecoveriesResponseProto::Recovery& recovery) {
  const auto recover = [&]() -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const std::optional<Expected> expected,
                         FindExpected(recovery.fileid(), recovery.block()));
    const auto leave_to_others = [&] {
      return services_.masters->Report(ns::EndBlockRecovery{
          recovery.fileid(), recovery.block(), {}, options_.self.id(), recovery.generationstamp()});
    };
    const bool alone = !expected.has_value() || expected->writers == 1;
    // Other servers may be able to read their copies. All other errors can pass.
    const auto fail = [&](const absl::Status& why) {
      const bool unreadable = absl::IsDataLoss(why) || absl::IsUnavailable(why);
      return unreadable && !alone ? leave_to_others() : why;
    };
    // Nobody may interrupt this: the writer has lost the file.
    absl::StatusOr<OpenBlocks::Claim> claim =
        services_.open_blocks->Take(recovery.block(), nullptr);
    if (!claim.ok()) return fail(claim.status());
    if (!expected.has_value() || claim->block() == nullptr ||
        !blocks::HasMore(*claim->block(), expected->block) || (claim->block()->damaged && !alone)) {
      JFS_RETURN_IF_ERROR(leave_to_others());
      if (claim->block() != nullptr) claim->Remove({});
      return absl::OkStatus();
    }
    const Volume* const volume = services_.volumes->Of(expected->ns);
    if (volume == nullptr) {
      return absl::FailedPreconditionError(
          Concat("its namespace ", expected->ns, " is not in jfs.namespaces"));
    }
    blocks::OpenBlock block = *claim->block();
    block.file_id = recovery.fileid();
    block.volume = volume->number;
    const absl::Status continued = claim->Continue(block);
    if (!continued.ok()) return fail(continued);
    BlockDriver driver(services_, &*claim, volume, nullptr, nullptr, {},
                       blocks::BlockWriter::Ending::kByRecovery);
    const std::string error = driver.Run();
    return error.empty() ? absl::OkStatus() : absl::AbortedError(error);
  };
  const absl::Status done = recover();
  if (done.ok()) {
    ++services_.counters->blocks_recovered;
    spdlog::info(Concat("block ", recovery.block(), " is recovered, its writer had lost the file"));
  } else {
    spdlog::warn(
        Concat("cannot recover block ", recovery.block(), " yet: ", ToStd(done.message())));
  }
}

absl::Status Upkeep::DeleteObjects() {
  while (true) {
    ::jfs::jindo::ListDeadObjectsRequestProto in;
    ::jfs::jindo::ListDeadObjectsResponseProto out;
    in.set_server(options_.self.id());
    in.set_limit(kObjectsAtOnce);
    JFS_RETURN_IF_ERROR(services_.masters->Call("listDeadObjects", in, &out));
    blocks::Purge purge;
    absl::Status problem;
    for (const auto& object : out.objects()) {
      const Volume* const volume = services_.volumes->Numbered(object.volume());
      if (volume == nullptr) {
        problem = absl::FailedPreconditionError(Concat(
            "volume ", object.volume(), " has useless objects, and is not in jfs.namespaces"));
        continue;
      }
      const absl::Status deleted =
          volume->store->Delete(blocks::ObjectName(volume->id, {object.block(), object.stamp()}));
      purge.OnAnswer({object.died(), object.block(), object.stamp()}, deleted.ok());
      if (deleted.ok()) {
        ++services_.counters->objects_deleted;
      } else {
        problem = deleted;
      }
    }
    if (!purge.empty()) {
      ::jfs::jindo::ForgetObjectsRequestProto forget;
      for (const ns::DeadObjectId& id : purge.Take().objects) {
        auto* object = forget.add_objects();
        object->set_died(id.died);
        object->set_block(id.block);
        object->set_stamp(id.stamp);
      }
      ::jfs::jindo::ForgetObjectsResponseProto unused;
      JFS_RETURN_IF_ERROR(services_.masters->Call("forgetObjects", forget, &unused));
    }
    JFS_RETURN_IF_ERROR(problem);
    if (out.objects_size() < static_cast<int>(kObjectsAtOnce) || !Pause(0)) {
      return absl::OkStatus();
    }
  }
}

// ---- Local blocks that nobody needs ----

absl::StatusOr<std::optional<Upkeep::Expected>> Upkeep::FindExpected(ns::InodeId file,
                                                                     ns::BlockId block) {
  std::map<std::string, ns::NamespaceId> namespaces;
  {
    const std::lock_guard lock(mutex_);
    namespaces = namespaces_;
  }
  for (const auto& [name, id] : namespaces) {
    ::jfs::jindo::FindLastBlockRequestProto in;
    ::jfs::jindo::FindLastBlockResponseProto out;
    in.set_namespaceid(id);
    in.set_fileid(file);
    JFS_RETURN_IF_ERROR(services_.masters->Call("findLastBlock", in, &out));
    // If another server writes it, ours has an older version.
    if (out.block() != block || !out.beingwritten()) continue;
    const std::vector<std::string> writers = ns::ServersIn(out.server());
    if (std::find(writers.begin(), writers.end(), options_.self.id()) == writers.end()) continue;
    return Expected{
        id, {block, out.generationstamp(), out.bytes(), ObjectOf(out.object())}, writers.size()};
  }
  return std::nullopt;
}

absl::Status Upkeep::CleanBlocks() {
  for (const OpenBlocks::Idle& block : services_.open_blocks->ListIdle()) {
    if (block.idle < kIdleBlock) continue;
    JFS_ASSIGN_OR_RETURN(const std::optional<Expected> expected,
                         FindExpected(block.file_id, block.id));
    if (expected.has_value()) continue;
    std::optional<OpenBlocks::Claim> claim = services_.open_blocks->TakeIdle(block.id, kIdleBlock);
    if (!claim) continue;
    spdlog::info(Concat("removing block ", block.id, " of file ", block.file_id,
                        " from the local disk: no file waits for it"));
    claim->Remove({});
  }
  return absl::OkStatus();
}

}  // namespace jfs::data_server
