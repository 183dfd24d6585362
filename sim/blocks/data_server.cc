#include "sim/blocks/data_server.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/overload.h"
#include "core/blocks/local_block.h"
#include "core/blocks/object_format.h"
#include "sim/blocks/local_files.h"
#include "sim/oracle/violation.h"

// How writers and readers begin, crashes, and calls to the masters.
namespace jfs::sim {
namespace {

constexpr char kStore[] = "file:///simulated";
constexpr Ratio kJoinFails{1, 60};

using Kind = blocks::WritePlan::Kind;

}  // namespace

std::string BlockContent(ns::BlockId block, uint64_t offset, uint64_t bytes) {
  // Each word says where it belongs.
  std::string content;
  Encoder out(&content);
  for (uint64_t at = offset / 8 * 8; at < offset + bytes; at += 8) {
    out.U64(block << 20 ^ at);
  }
  return content.substr(offset % 8, bytes);
}

DataServer::DataServer(World* world, Probes* probes, BlockStore* store, SyncedBytes* synced,
                       const DataServerGroup* all, std::string name, PlantedBugs bugs)
    : world_(world),
      probes_(probes),
      store_(store),
      synced_(synced),
      all_(all),
      name_(std::move(name)),
      bugs_(bugs),
      purge_(bugs) {}

uint64_t DataServer::Draw(DecisionKey who, uint64_t what, uint64_t low, uint64_t high) const {
  return world_->Between(Stream::kBlockStore, DecisionKey(who).Add(what), low, high);
}

// ---- Writers and readers ----

std::optional<blocks::OpenBlock> DataServer::Load(const LocalBlock& local) const {
  const std::string_view sums = local.sums;
  std::optional<blocks::LocalBlockCheck> check =
      blocks::LocalBlockCheck::Begin(sums.substr(0, blocks::kLocalHeaderBytes), bugs_);
  if (!check) return std::nullopt;
  Decoder in(sums.substr(blocks::kLocalHeaderBytes));
  for (size_t at = 0; at < local.data.size(); at += blocks::kChunkBytes) {
    const uint32_t sum = in.U32();
    if (!in.ok()) break;
    if (!check->Add(std::string_view(local.data).substr(at, blocks::kChunkBytes), sum)) break;
  }
  return check->block();
}

blocks::WritePlan DataServer::Prepare(DecisionKey who, const blocks::WriteRequest& request,
                                      blocks::OpenBlock* block) {
  if (!volume_.has_value()) return {.reason = "no master has answered yet"};
  if (given_up_.contains(request.block)) return {.reason = "the block is being recovered"};
  std::optional<blocks::OpenBlock> found;
  const auto find = [&] {
    const auto local = blocks_.find(request.block);
    found = local == blocks_.end() ? std::nullopt : Load(local->second);
    return local;
  };
  const auto local = find();
  const bool written = local != blocks_.end() && local->second.writer != 0;
  const auto plan_now = [&] {
    return blocks::PlanWrite(request,
                             blocks::BlockFor(request.stage, found ? &*found : nullptr, written));
  };
  blocks::WritePlan plan = plan_now();
  if (plan.kind == Kind::kRefuse || plan.kind == Kind::kConfirm) return plan;
  if (written && local->second.recovering) return {.reason = "the block is being recovered"};
  if (Interrupt(request.block)) {
    // What the older writer has left may change the plan.
    find();
    plan = plan_now();
    if (plan.kind == Kind::kRefuse || plan.kind == Kind::kConfirm) return plan;
  }
  if (plan.kind == Kind::kContinue || plan.kind == Kind::kFinish) {
    if (found->bytes > request.min_bytes && request.min_bytes % blocks::kChunkBytes != 0) {
      probes_->Hit(Probe::kResumedInChunk);
    }
    *block = *found;
    block->file_id = request.file_id;
    block->generation_stamp = plan.generation_stamp;
    Continue(*block);
    return plan;
  }
  *block = {.file_id = request.file_id,
            .id = request.block,
            .generation_stamp = plan.generation_stamp,
            .volume = volume_->number};
  LocalBlock copy{.sums = blocks::EncodeLocalId(*block)};
  copy.sums.resize(blocks::kLocalHeaderBytes);
  if (plan.kind == Kind::kCopy && !CopyObject(who, request, block, &copy)) {
    return {.reason = "the object is damaged"};
  }
  blocks_[request.block] = std::move(copy);
  return plan;
}

void DataServer::Continue(const blocks::OpenBlock& block) {
  LocalBlock& local = blocks_.at(block.id);
  local.data.resize(block.bytes);
  local.synced_data = std::min(local.synced_data, local.data.size());
  local.sums.replace(0, blocks::kLocalIdBytes, blocks::EncodeLocalId(block));
  PutLocally(block.bytes, blocks::LastSumOf(block), &local.data, &local.sums);
}

bool DataServer::CopyObject(DecisionKey who, const blocks::WriteRequest& request,
                            blocks::OpenBlock* block, LocalBlock* copy) {
  std::optional<ObjectPiece> piece =
      ReadPiece(*store_, DecisionKey(who).Add(run_), *volume_, request.block, request.stored);
  if (!piece) {
    Violate("blocks", absl::StrCat("an append does not find the object of ", request.block));
  }
  blocks::Addition addition;
  if (!blocks::CutData(request.min_bytes, &piece->data, &piece->sums) ||
      blocks::AddPacket({}, {.data = piece->data, .sums = piece->sums}, block, &addition, bugs_) !=
          blocks::PacketError::kNone) {
    probes_->Hit(Probe::kSumsRefused);
    return false;
  }
  PutLocally(0, addition, &copy->data, &copy->sums);
  // The copy is durable before its files say which block it is.
  const std::string mark = blocks::EncodeSyncMark(*block);
  copy->sums.replace(blocks::SyncMarkOffset(*block), mark.size(), mark);
  block->second_mark_next = !block->second_mark_next;
  copy->synced_data = copy->data.size();
  copy->synced_sums = copy->sums.size();
  return true;
}

void DataServer::Write(DecisionKey who, const Transfer& transfer, Done done) {
  if (down_) return std::move(done)(nullptr);
  const auto refuse = [&](std::string reason, std::string leave_out) {
    const ns::Reply refusal = Refusal(std::move(reason), std::move(leave_out));
    std::move(done)(&refusal);
  };
  blocks::OpenBlock block;
  const blocks::WritePlan plan = Prepare(who, transfer.request, &block);
  if (plan.kind == Kind::kRefuse) return refuse(plan.reason, "");
  if (plan.kind == Kind::kConfirm) {
    const ns::Reply ok;
    return std::move(done)(&ok);
  }
  synced_->OnSending(block.id, transfer.bytes);
  Peer next;
  if (transfer.servers.size() > 1) {
    const std::string& name = transfer.servers[1];
    const std::optional<Peer> joined = all_->Find(name)->Join(who, transfer);
    if (!joined) {
      // A new block is begun elsewhere.
      if (plan.kind == Kind::kStart || plan.kind == Kind::kCopy) blocks_.erase(block.id);
      return refuse("the next server refuses the block", name);
    }
    next = *joined;
  }
  const uint64_t id = Begin(who, block, blocks::EndingOf(plan, /*forwarded=*/false), transfer,
                            std::move(done), next);
  if (next.server != nullptr) next.server->writers_.at(next.writer).previous = {this, id};
  Drive(id);
}

std::optional<DataServer::Peer> DataServer::Join(DecisionKey who, const Transfer& transfer) {
  who.Add(8);
  if (down_ || world_->Fault(FaultKind::kNetReset, who, kJoinFails)) return std::nullopt;
  blocks::OpenBlock block;
  const blocks::WritePlan plan = Prepare(who, transfer.request, &block);
  if (plan.kind == Kind::kRefuse) return std::nullopt;
  if (plan.kind == Kind::kConfirm) return Peer{};
  return Peer{this,
              Begin(who, block, blocks::EndingOf(plan, /*forwarded=*/true), transfer, nullptr, {})};
}

bool DataServer::Interrupt(ns::BlockId block) {
  const auto local = blocks_.find(block);
  if (local == blocks_.end() || local->second.writer == 0) return false;
  probes_->Hit(Probe::kWritersReplaced);
  Stop(local->second.writer, "another writer has taken over");
  return true;
}

// The caller drives the writer.
uint64_t DataServer::Begin(DecisionKey who, const blocks::OpenBlock& block,
                           blocks::BlockWriter::Ending ending, const Transfer& transfer, Done done,
                           Peer next) {
  const uint64_t id = ++last_writer_;
  blocks_[block.id].writer = id;
  Writer writer{.machine = blocks::BlockWriter(block, {}, ending, next.server != nullptr, bugs_,
                                               all_->whims()),
                .who = DecisionKey(who).Add(run_).Add(id),
                .transfer = transfer,
                .done = std::move(done)};
  writer.sent = transfer.request.min_bytes;
  writer.next = next;
  writers_.emplace(id, std::move(writer));
  return id;
}

void DataServer::Read(DecisionKey who, const Fetch& fetch, Done done) {
  if (down_ || !volume_.has_value()) return std::move(done)(nullptr);
  const auto fail = [&](const char* what) {
    Violate("blocks", absl::StrCat("a reader of block ", fetch.block.id, " with stamp ",
                                   fetch.block.object.stamp, " ", what));
  };
  const auto refuse = [&] {
    const ns::Reply refusal = Refusal("the object is gone or damaged", "");
    std::move(done)(&refusal);
  };
  std::optional<ObjectPiece> piece =
      ReadPiece(*store_, who, *volume_, fetch.block.id, fetch.block.object);
  if (!piece) {
    if (world_->now() - fetch.located < all_->readers_time()) fail("does not find its object");
    probes_->Hit(Probe::kOldLocations);
    return refuse();
  }
  const bool sound = !piece->damaged;
  // The data server makes the last checksum anew, and the client compares all of them.
  if (!blocks::CutData(fetch.bytes, &piece->data, &piece->sums, bugs_) ||
      piece->sums != blocks::SumsOf({}, piece->data)) {
    if (sound) fail("gets wrong checksums of a sound object");
    probes_->Hit(Probe::kSumsRefused);
    return refuse();
  }
  if (piece->data != BlockContent(fetch.block.id, 0, fetch.bytes)) fail("gets other bytes");
  probes_->Hit(Probe::kBlocksRead);
  const ns::Reply ok;
  std::move(done)(&ok);
}

// ---- Crashes ----

void DataServer::Crash(Loss loss, Duration down) {
  if (down_) return;
  ++run_;
  down_ = true;
  world_->After(down, [this] { down_ = false; });
  probes_->Hit(Probe::kDataServerCrashes);
  if (!blocks_.empty()) probes_->Hit(Probe::kOnlyCopies);
  std::map<uint64_t, Writer> writers;
  writers.swap(writers_);
  asks_.clear();
  given_up_.clear();
  stamps_.clear();
  purge_ = blocks::Purge(bugs_);
  for (auto& [block, local] : blocks_) {
    local.writer = 0;
    local.recovering = false;
    if (loss != Loss::kUnsynced) continue;
    const DecisionKey who = DecisionKey::Of(5100, run_, block);
    local.data.resize(Draw(who, 1, local.synced_data, local.data.size()));
    local.sums.resize(Draw(who, 2, local.synced_sums, local.sums.size()));
  }
  if (loss == Loss::kDisk) {
    probes_->Hit(Probe::kServerDisksLost);
    blocks_.clear();
    synced_->OnDiskLost(name_);
  }
  // Names of new files may be lost, too.
  std::erase_if(blocks_, [](const auto& entry) {
    return entry.second.sums.size() < blocks::kLocalHeaderBytes;
  });
  for (auto& [id, writer] : writers) {
    LeaveChain(writer, /*stored=*/false);
    if (writer.done) std::move(writer.done)(nullptr);
  }
}

// ---- Calls to the masters ----

Call DataServer::Next() {
  ++draws_;
  asked_in_ = run_;
  if (down_) {
    // Somebody else asks for nothing, so that this client always has a call.
    asked_in_ = 0;
    asked_ = Ask{ns::Query(ns::GetSafeMode{})};
  } else if (!volume_.has_value()) {
    std::string id(16, '\0');
    for (char& byte : id)
      byte = static_cast<char>(
          Draw(DecisionKey::Of(5200, draws_), static_cast<uint64_t>(&byte - id.data()), 0, 255));
    asked_ = Ask{ns::Operation(ns::OpenVolume{kStore, id})};
  } else if (!purge_.empty()) {
    asked_ = Ask{ns::Operation(purge_.Take())};
  } else if (!asks_.empty()) {
    asked_ = std::move(asks_.front());
    asks_.pop_front();
  } else if (purging_ && draws_ % 2 == 0) {
    asked_ = Ask{ns::Query(ns::ListDeadObjects{100, all_->dead_for_millis()})};
  } else {
    asked_ = Ask{ns::Query(ns::ListBlockRecoveries{name_, all_->live(), all_->names(), 100})};
  }
  const ns::Caller caller{.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
  if (const auto* operation = std::get_if<ns::Operation>(&asked_->what)) {
    ns::Command command;
    command.caller = caller;
    command.operation = *operation;
    return command;
  }
  ns::ReadRequest read;
  read.caller = caller;
  read.query = std::get<ns::Query>(asked_->what);
  return read;
}

void DataServer::Answered(const ns::Reply* reply) {
  const Ask ask = *std::exchange(asked_, std::nullopt);
  if (asked_in_ != run_) return;
  if (const auto* operation = std::get_if<ns::Operation>(&ask.what)) {
    const auto* ended = std::get_if<ns::EndBlockRecovery>(operation);
    if (ended != nullptr) given_up_.erase(ended->block);
  }
  if (ask.writer != 0 && !writers_.contains(ask.writer)) return;
  if (reply != nullptr && reply->code == ns::Code::kOk) return OnAnswer(ask, *reply);
  if (ask.writer == 0) return;
  if (reply != nullptr && reply->code == ns::Code::kBlockNotWritten) {
    probes_->Hit(Probe::kStoresRefused);
  }
  writers_.at(ask.writer)
      .machine.OnFailed(reply == nullptr ? "no master answers" : "the masters refuse the block");
  Drive(ask.writer);
}

void DataServer::OnAnswer(const Ask& ask, const ns::Reply& reply) {
  std::visit(Overload{
                 [&](const ns::Volume& volume) { volume_ = volume; },
                 [&](const ns::NewStamps& stamps) {
                   for (uint64_t i = 1; i < stamps.count; ++i) {
                     stamps_.push_back(stamps.first + i);
                   }
                   writers_.at(ask.writer).machine.OnStamp(stamps.first);
                   Drive(ask.writer);
                 },
                 [&](const ns::DeadObjects& dead) { Purge(dead); },
                 [&](const ns::BlockRecoveries& recoveries) { Recover(recoveries); },
                 [&](const auto&) {
                   if (ask.writer == 0) return;
                   writers_.at(ask.writer).machine.OnDone();
                   Drive(ask.writer);
                 },
             },
             reply.value);
}

void DataServer::Recover(const ns::BlockRecoveries& recoveries) {
  for (const ns::BlockRecoveries::One& one : recoveries.blocks) {
    auto local = blocks_.find(one.block.id);
    if (local != blocks_.end() && local->second.recovering) continue;
    if (given_up_.contains(one.block.id)) continue;
    if (Interrupt(one.block.id)) local = blocks_.find(one.block.id);
    std::optional<blocks::OpenBlock> open =
        local == blocks_.end() ? std::nullopt : Load(local->second);
    if (!open || !blocks::HasMore(*open, one.block, bugs_)) {
      if (open && open->bytes > 0) probes_->Hit(Probe::kOldCopies);
      given_up_.insert(one.block.id);
      asks_.push_back({ns::Operation(
          ns::EndBlockRecovery{one.file_id, one.block.id, {}, name_, one.block.generation_stamp})});
      continue;
    }
    probes_->Hit(Probe::kBlocksRecovered);
    local->second.recovering = true;
    open->file_id = one.file_id;
    Continue(*open);
    Drive(Begin(DecisionKey::Of(5300, one.block.id), *open,
                blocks::BlockWriter::Ending::kByRecovery, {}, nullptr, {}));
  }
}

void DataServer::Purge(const ns::DeadObjects& dead) {
  for (const ns::DeadObjects::One& one : dead.objects) {
    if (one.object.volume != volume_->number) continue;
    store_->Delete(DecisionKey::Of(5400, draws_, one.id.block, one.id.stamp),
                   blocks::ObjectName(volume_->id, {one.id.block, one.id.stamp}),
                   [this, run = run_, id = one.id](bool ok) {
                     if (run != run_) return;
                     if (ok) probes_->Hit(Probe::kObjectsDeleted);
                     purge_.OnAnswer(id, ok);
                   });
  }
}

}  // namespace jfs::sim
