#include "sim/blocks/content_writer.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/server_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

std::string ContentPath(Dice* dice, uint64_t own_files) {
  if (own_files > 0 && dice->Percent(90)) return Concat("/own-", dice->Between(0, own_files - 1));
  std::string path;
  for (uint64_t depth = dice->Percent(50) ? 0 : dice->Between(1, 2); depth > 0; --depth) {
    path += {'/', static_cast<char>('a' + dice->Between(0, 3))};
  }
  return Concat(path, "/f", dice->Between(0, 3));
}

void ContentWriter::DoSomething(uint64_t call, bool own_file) {
  dice_ = Dice(site_->world, DecisionKey::Of(5400, number_, call));
  // After trouble, a client often comes back to the same file.
  const bool again = dice_.Percent(own_file ? 100 : 60) && left_open_;
  const std::string any_path = ContentPath(&dice_, 0);
  const Duration recovery_time = dice_.Between(0, 2 * kSecond);
  left_open_ = false;
  const std::string path = own_file ? Concat("/own-", number_ % kContentWriters)
                           : again  ? path_
                                    : any_path;
  MasterGroup& masters = *site_->masters;
  if (again) {
    (void)masters.Do(ns::RecoverLease{path, "recoverer"});
    Sleep(recovery_time);
  }
  if (dice_.Percent(own_file ? 35 : 8)) {
    const auto done = masters.Do<ns::Truth>(ns::Truncate{path, dice_.Between(1, 900), "truncater"});
    if (done.ok()) Sleep(dice_.Between(0, 2 * kSecond));
  } else if (!own_file && dice_.Percent(8)) {
    const std::string source = Concat(path.substr(0, path.size() - 1), dice_.Between(0, 3));
    (void)masters.Do(ns::Concat{path, {source}});
    return;
  }
  const bool appends = dice_.Percent(own_file ? 75 : 40) && Exists(path);
  left_open_ = !WriteFile(path, appends, own_file).ok();
  if (!left_open_ && dice_.Percent(50)) left_open_ = !GrowLikeALog(path).ok();
}

// Only a series of appends gives a block several extents, and merges them.
absl::Status ContentWriter::GrowLikeALog(const std::string& path) {
  for (uint64_t left = dice_.Between(1, 10); left > 0; --left) {
    if (last_.has_value() && last_->bytes > 0 && dice_.Percent(15)) {
      JFS_ASSIGN_OR_RETURN(const ns::FileStatus status,
                           site_->masters->Read<ns::FileStatus>(ns::GetFileInfo{path}));
      const uint64_t less = std::min(status.length, dice_.Between(1, last_->bytes));
      (void)site_->masters->Do(ns::Truncate{path, status.length - less, "truncater"});
    }
    JFS_RETURN_IF_ERROR(Append(path, /*new_block=*/false));
    if (last_.has_value()) {
      if (LosesRenewals()) return AppendAgain();
      JFS_RETURN_IF_ERROR(left == 1 ? FillSomehow(/*own_file=*/true)
                                    : Fill(last_->bytes + dice_.Between(1, 1500), true, false));
    }
    JFS_RETURN_IF_ERROR(Complete());
  }
  return absl::OkStatus();
}

bool ContentWriter::Exists(const std::string& path) const {
  const ns::Reply reply = site_->masters->Query(ns::GetFileInfo{path});
  return std::holds_alternative<ns::FileStatus>(reply.value);
}

absl::Status ContentWriter::WriteFile(const std::string& path, bool appends, bool own_file) {
  const absl::Status silent = absl::CancelledError("the writer falls silent");
  uint64_t blocks = dice_.Between(dice_.Percent(10) ? 0 : 1, own_file ? 1 : 3);
  if (appends) {
    const bool new_block = dice_.Percent(10);
    JFS_RETURN_IF_ERROR(Append(path, new_block));
    if (dice_.Percent(own_file ? 25 : 10)) return silent;
    if (last_.has_value() && !new_block) {
      if (LosesRenewals()) return AppendAgain();
      JFS_RETURN_IF_ERROR(FillSomehow(own_file));
      if (own_file) blocks = 0;
    }
  } else {
    JFS_RETURN_IF_ERROR(
        Create(path, dice_.Percent(50) ? 3 : static_cast<uint32_t>(dice_.Between(1, 2))));
  }
  for (; blocks > 0; --blocks) {
    JFS_RETURN_IF_ERROR(AddBlock());
    if (dice_.Percent(4)) return silent;
    // Somebody may recover the lease before the pipeline is set up.
    if (dice_.Percent(4)) {
      (void)site_->masters->Do(ns::RecoverLease{path, "recoverer"});
      Sleep(dice_.Between(0, 2 * kSecond));
    }
    const absl::Status filled = FillSomehow(own_file);
    if (!absl::IsAborted(filled)) JFS_RETURN_IF_ERROR(filled);
  }
  return dice_.Percent(5) ? silent : Complete();
}

bool ContentWriter::LosesRenewals() const {
  return site_->world->Fault(FaultKind::kNetDrop, DecisionKey::Of(5401, number_, files_), {1, 3});
}

// The client's lease is recovered, and it opens the file again. Its first stream does not know.
absl::Status ContentWriter::AppendAgain() {
  BlockStreamer::Job fenced = job_;
  fenced.block = *last_;
  fenced.bytes = last_->bytes + dice_.Between(1, 1500);
  (void)site_->masters->Do(ns::RecoverLease{path_, "recoverer"});
  Sleep(dice_.Between(kSecond, 3 * kSecond));
  JFS_RETURN_IF_ERROR(Reopen(/*new_block=*/false));
  const bool idle = dice_.Percent(30) || !last_.has_value();
  if (!idle) {
    const bool ends = dice_.Percent(50);
    JFS_RETURN_IF_ERROR(Fill(last_->bytes + dice_.Between(0, 1500), ends, /*fan_out=*/false));
  }
  if (!fenced.servers.empty()) {
    std::set<std::string> excluded;
    BlockStreamer(site_, &dice_, fenced, &excluded).Run().IgnoreError();
    site_->probes->Hit(Probe::kFencedStreams);
  }
  return stored_ ? Complete() : absl::CancelledError("the writer falls silent");
}

absl::Status ContentWriter::FillSomehow(bool own_file) {
  const bool ends = dice_.Percent(own_file ? 65 : 85);
  const bool fan_out = !job_.appends && dice_.Percent(15);
  JFS_RETURN_IF_ERROR(Fill(last_->bytes + dice_.Between(0, 2500), ends, fan_out));
  if (ends) return absl::OkStatus();
  StrikePipeline();
  if (dice_.Percent(50))
    (void)site_->masters->Do(ns::Fsync{path_, job_.holder, job_.file, last_->bytes});
  Sleep(dice_.Between(0, 2 * kSecond));
  return absl::CancelledError("the writer falls silent");
}

// Faults at random times rarely meet a block whose acknowledged bytes are only on its replicas.
void ContentWriter::StrikePipeline() {
  if (dice_.Fault(FaultKind::kDrain, {1, 4}, 200)) {
    for (const std::string& id : job_.servers) {
      site_->servers.at(id)->Stop(dice_.Between(kMillisecond, kSecond), /*replace=*/true);
      Sleep(dice_.Between(0, kSecond));
    }
  }
  if (!dice_.Fault(FaultKind::kDataServerCrash, {1, 2}, 200)) return;
  const bool all = dice_.Percent(30);
  Duration silence = dice_.Fault(FaultKind::kDataServerSilent, {1, 2}, 200) ? 4 * kSecond : 0;
  if (dice_.Fault(FaultKind::kDataServerAbsent, {1, 5}, 200)) silence = 20 * kSecond;
  const size_t one = dice_.Between(0, job_.servers.size() - 1);
  for (size_t i = 0; i < job_.servers.size(); ++i) {
    DataServer* const server = site_->servers.at(job_.servers[i]);
    if (all || i == one) {
      server->Crash(DataServer::Loss::kUnsynced, dice_.Between(kMillisecond, 300 * kMillisecond));
    } else if (silence > 0) {
      server->Pause(silence);
    }
  }
}

// ---- Steps ----

void ContentWriter::Begin(const std::string& path) {
  path_ = path;
  job_ = {.holder = Concat("writer-", number_, "-", ++files_)};
  before_.reset();
  last_.reset();
  stored_ = false;
  excluded_.clear();
}

void ContentWriter::Adopt(const MasterGroup::Answer& answer, const ns::Block& block) {
  before_ = std::exchange(last_, block);
  stored_ = false;
  job_.stream = job_.appends ? NameAppender(job_.holder, block) : job_.holder;
  job_.token = answer.manager->MakeToken(1, job_.file, block, /*open=*/true);
  job_.servers = ns::ServersIn(answer.reply.server);
  unreachable_ = std::ranges::any_of(job_.servers, [&](const std::string& id) {
    return answer.manager->servers().IsReplaced(id);
  });
}

absl::Status ContentWriter::Create(const std::string& path, uint32_t replication) {
  Begin(path);
  using enum ns::StoragePolicy;
  const ns::StoragePolicy policy = !site_->policies || dice_.Percent(70) ? kNone
                                   : dice_.Percent(50)                   ? kHot
                                                                         : kCold;
  JFS_ASSIGN_OR_RETURN(const ns::FileStatus status,
                       site_->masters->Do<ns::FileStatus>(
                           ns::Create{.path = path,
                                      .client_name = job_.holder,
                                      .flags = ns::Create::kCreate | ns::Create::kOverwrite,
                                      .replication = replication,
                                      .block_size = uint64_t{1} << 20,
                                      .policy = policy}));
  job_.file = status.id;
  return absl::OkStatus();
}

absl::Status ContentWriter::Append(const std::string& path, bool new_block) {
  Begin(path);
  return Reopen(new_block);
}

absl::Status ContentWriter::Reopen(bool new_block) {
  last_.reset();
  const uint64_t turn = dice_.Between(0, 999);
  const auto answer = site_->masters->Ask([&](auto& manager) -> absl::StatusOr<MasterGroup::Plan> {
    const std::string servers = manager.ChoosePipeline({}, turn, {});
    if (servers.empty()) return absl::UnavailableError("no data server is alive");
    return ns::Append{path_, job_.holder, new_block, 0, servers};
  });
  JFS_ASSIGN_OR_RETURN(const auto point, MasterGroup::ValueOf<ns::AppendPoint>(answer));
  job_.file = point.status.id;
  job_.appends = true;
  if (point.last_block.has_value()) Adopt(*answer, *point.last_block);
  return absl::OkStatus();
}

absl::Status ContentWriter::AddBlock() {
  const uint64_t turn = dice_.Between(0, 999);
  const auto answer = site_->masters->Ask([&](auto& manager) {
    return MasterGroup::Plan(ns::AddBlock{path_, job_.holder, job_.file, last_,
                                          static_cast<uint32_t>(manager.servers().CountReady()),
                                          manager.ChoosePipeline(excluded_, turn, {})});
  });
  CheckStored(answer);
  JFS_ASSIGN_OR_RETURN(const ns::Block block, MasterGroup::ValueOf<ns::Block>(answer));
  job_.appends = false;
  Adopt(*answer, block);
  return absl::OkStatus();
}

absl::Status ContentWriter::Fill(uint64_t bytes, bool ends, bool fan_out) {
  if (job_.servers.empty()) return absl::UnavailableError("the block has no servers");
  job_.block = *last_;
  job_.bytes = bytes;
  job_.ends = ends;
  job_.fan_out = fan_out;
  BlockStreamer streamer(site_, &dice_, job_, &excluded_);
  absl::Status status = unreachable_ && !job_.appends
                            ? absl::AbortedError("a server has no address")
                            : streamer.Run();
  last_ = streamer.block();
  stored_ = status.ok() && ends;
  if (stored_ && fan_out) site_->probes->Hit(Probe::kFanOutBlocks);
  if (!absl::IsAborted(status)) return status;
  const ns::AbandonBlock abandon{*std::exchange(last_, before_), path_, job_.holder, job_.file};
  JFS_RETURN_IF_ERROR(site_->masters->Do(abandon).status());
  return status;
}

absl::Status ContentWriter::Complete() {
  const auto answer = site_->masters->Ask(
      [&](auto&) { return MasterGroup::Plan(ns::Complete{path_, job_.holder, job_.file, last_}); });
  CheckStored(answer);
  return MasterGroup::ValueOf<ns::Truth>(answer).status();
}

void ContentWriter::CheckStored(const absl::StatusOr<MasterGroup::Answer>& answer) const {
  if (!stored_ || !answer.ok()) return;
  if (answer->reply.code == ns::Code::kNotStoredYet ||
      answer->reply.value == ns::Value(ns::Truth{false})) {
    Violate("blocks", Concat("the end of block ", last_->id,
                             " was acknowledged, but the masters do not know its object"));
  }
}

}  // namespace jfs::sim
