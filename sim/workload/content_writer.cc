#include "sim/workload/content_writer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/ns/server_list.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

std::string ContentPath(absl::FunctionRef<uint64_t(uint64_t low, uint64_t high)> draw) {
  std::string path;
  for (uint64_t depth = draw(0, 2); depth > 0; --depth) {
    absl::StrAppend(&path, "/", std::string(1, static_cast<char>('a' + draw(0, 3))));
  }
  return absl::StrCat(path, "/f", draw(0, 3));
}

uint64_t ContentWriter::Draw(uint64_t low, uint64_t high) {
  ++draws_;
  return world_->Between(Stream::kWorkload, DecisionKey::Of(client_, calls_, draws_, 7), low, high);
}

Call ContentWriter::Next() {
  ++calls_;
  draws_ = 0;
  const ns::Caller caller{.user = "hdfs", .groups = {"supergroup"}, .superuser = true};
  if (step_ == Step::kSend || step_ == Step::kJoin) return NextTransfer();
  if (step_ == Step::kLocate || step_ == Step::kLocateAgain) {
    ns::ReadRequest read;
    read.caller = caller;
    read.query = ns::GetBlockLocations{absl::StrCat("/.reserved/.inodes/", file_), 0, UINT64_MAX};
    return read;
  }
  ns::Command command;
  command.caller = caller;
  command.operation = NextOperation();
  return command;
}

// The masters choose two servers, if there are as many.
void ContentWriter::ChooseServers() {
  const size_t first = Draw(0, all_servers_.size() - 1);
  servers_ = {all_servers_[first]};
  if (all_servers_.size() > 1 && !Percent(15)) {
    servers_.push_back(all_servers_[(first + 1) % all_servers_.size()]);
  }
}

// Returns nothing if the file is to be treated like any other.
std::optional<ns::Operation> ContentWriter::ReopenOwnFile() {
  path_ = absl::StrCat("/own-", client_);
  if (std::exchange(left_open_, false) || Percent(15)) return ns::RecoverLease{path_, holder_};
  if (Percent(15)) return std::nullopt;
  if (Percent(25)) return ns::Truncate{path_, Draw(1, 700), holder_};
  blocks_left_ = 0;
  begins_block_ = false;
  return ns::Append{.path = path_, .client_name = holder_, .server = ns::ServerList(servers_)};
}

ns::Operation ContentWriter::Open() {
  // After trouble, a client often comes back to the same file. Then a server can still have an old
  // copy of its last block.
  const bool again = breaks_ > 0 && Percent(60);
  if (!again) path_ = ContentPath([this](uint64_t low, uint64_t high) { return Draw(low, high); });
  holder_ = absl::StrCat("writer-", client_, "-", calls_);
  ChooseServers();
  file_ = 0;
  before_.reset();
  last_.reset();
  stored_ = false;
  breaks_ = 0;
  blocks_left_ = Draw(0, 3);
  if (auto operation = own_file_ ? ReopenOwnFile() : std::nullopt) return *std::move(operation);
  if (!again && Percent(8)) {
    return ns::Concat{path_, {absl::StrCat(path_.substr(0, path_.size() - 1), Draw(0, 3))}};
  }
  if (again || Percent(40)) {
    begins_block_ = Percent(20);
    return ns::Append{.path = path_,
                      .client_name = holder_,
                      .new_block = begins_block_,
                      .server = ns::ServerList(servers_)};
  }
  ns::Create create;
  create.path = path_;
  create.client_name = holder_;
  create.flags = ns::Create::kCreate | ns::Create::kOverwrite;
  create.replication = 2;
  create.block_size = uint64_t{1} << 20;
  return create;
}

ns::Operation ContentWriter::NextOperation() {
  switch (step_) {
    case Step::kAddBlock:
      --blocks_left_;
      ChooseServers();
      return ns::AddBlock{.path = path_,
                          .client_name = holder_,
                          .file_id = file_,
                          .previous = last_,
                          .live_data_servers = static_cast<uint32_t>(all_servers_.size()),
                          .server = ns::ServerList(servers_)};
    case Step::kAbandon:
      return ns::AbandonBlock{
          .block = *last_, .path = path_, .client_name = holder_, .file_id = file_};
    case Step::kNewStamp:
      return ns::UpdateBlockForPipeline{*last_, holder_};
    case Step::kUseStamp: {
      ns::Block next = *last_;
      next.generation_stamp = new_stamp_;
      return ns::UpdatePipeline{holder_, *last_, next, ns::ServerList(servers_)};
    }
    case Step::kTellLength:
      return ns::Fsync{path_, holder_, file_, last_->bytes};
    case Step::kComplete:
      left_open_ = false;
      return ns::Complete{path_, holder_, file_, last_};
    case Step::kOpen:
    case Step::kLocate:
    case Step::kLocateAgain:
    case Step::kSend:
    case Step::kJoin:
      break;
  }
  return Open();
}

Transfer ContentWriter::NextTransfer() {
  Transfer transfer;
  transfer.servers = servers_;
  blocks::WriteRequest& request = transfer.request;
  request.stage = stage_;
  request.file_id = file_;
  request.block = last_->id;
  request.generation_stamp = last_->generation_stamp;
  request.new_generation_stamp = new_stamp_;
  request.min_bytes = last_->bytes;
  const bool goes_on = stage_ == blocks::WriteStage::kStreamingRecovery ||
                       stage_ == blocks::WriteStage::kCloseRecovery;
  if (!goes_on) {
    sending_ = last_->bytes + Draw(0, 1500);
    ends_ = Percent(own_file_ ? 70 : 90);
  }
  request.max_bytes = sending_;
  request.stored = last_->object;
  request.known_bytes = known_bytes_;
  transfer.stored_bytes = stored_bytes_;
  transfer.bytes = step_ == Step::kJoin ? last_->bytes : sending_;
  transfer.packet_bytes = static_cast<uint32_t>(Draw(1, 3) * 256);
  transfer.sync = Percent(50);
  transfer.ends = step_ != Step::kJoin && ends_;
  acknowledged_ = std::make_shared<uint64_t>(last_->bytes);
  transfer.acknowledged = acknowledged_;
  return transfer;
}

void ContentWriter::Answered(const ns::Reply* reply) {
  if (step_ == Step::kSend || step_ == Step::kJoin) return OnSent(reply);
  if (reply != nullptr && reply->code == ns::Code::kSafeMode && file_ != 0) return;
  const ns::Truth* const truth = reply == nullptr ? nullptr : std::get_if<ns::Truth>(&reply->value);
  const bool not_stored =
      reply != nullptr && (reply->code == ns::Code::kNotStoredYet ||
                           (step_ == Step::kComplete && truth != nullptr && !truth->value));
  if (not_stored && stored_) {
    Violate("blocks", absl::StrCat("the end of block ", last_->id,
                                   " was acknowledged, but the masters do not know its object"));
  }
  // The outcome is unknown, or the file was lost to somebody else. The lease runs out.
  if (reply == nullptr || reply->code != ns::Code::kOk) {
    step_ = Step::kOpen;
    return;
  }
  OnAnswer(*reply);
}

void ContentWriter::OnAnswer(const ns::Reply& reply) {
  // The masters let no more servers write than the file has replicas.
  const bool begins = step_ == Step::kOpen || step_ == Step::kAddBlock;
  if (begins && !reply.server.empty()) servers_ = ns::ServersIn(reply.server);
  switch (step_) {
    case Step::kOpen:
      return OnOpened(reply);
    case Step::kLocate:
    case Step::kLocateAgain: {
      const auto* located = std::get_if<ns::BlockLocations>(&reply.value);
      const bool again = step_ == Step::kLocateAgain;
      step_ = Step::kOpen;
      if (located == nullptr || located->blocks.empty()) return;
      if (again) {
        last_->object = located->last_block->object;
        known_bytes_ = located->last_block->bytes;
        step_ = Step::kJoin;
        return;
      }
      last_ = located->blocks.back();
      stored_bytes_ = last_->bytes;
      step_ = Step::kSend;
      return;
    }
    case Step::kAddBlock:
      before_ = last_;
      last_ = std::get<ns::Block>(reply.value);
      last_->bytes = 0;
      stage_ = blocks::WriteStage::kCreate;
      new_stamp_ = 0;
      stored_bytes_ = 0;
      stored_ = false;
      breaks_ = 0;
      step_ = Step::kSend;
      return;
    case Step::kAbandon:
      last_ = before_;
      stored_ = last_.has_value();
      ++blocks_left_;
      step_ = Step::kAddBlock;
      return;
    case Step::kNewStamp:
      new_stamp_ = std::get<ns::Block>(reply.value).generation_stamp;
      // A data server asks the masters for the object, if it does not have the block.
      step_ = stage_ == blocks::WriteStage::kCloseRecovery ? Step::kLocateAgain : Step::kJoin;
      return;
    case Step::kUseStamp:
      last_->generation_stamp = new_stamp_;
      new_stamp_ = 0;
      step_ = Step::kSend;
      if (stage_ == blocks::WriteStage::kCloseRecovery) AfterBlock();
      return;
    case Step::kTellLength:
    case Step::kComplete:
    case Step::kSend:
    case Step::kJoin:
      break;
  }
  step_ = Step::kOpen;
}

void ContentWriter::OnOpened(const ns::Reply& reply) {
  if (const auto* status = std::get_if<ns::FileStatus>(&reply.value)) {
    file_ = status->id;
    return AfterBlock();
  }
  const auto* const appended = std::get_if<ns::AppendPoint>(&reply.value);
  left_open_ = appended != nullptr;
  // Files were joined, or the writer dies before it has sent anything.
  if (appended == nullptr || Percent(25)) return;
  const ns::AppendPoint& point = *appended;
  file_ = point.status.id;
  last_ = point.last_block;
  if (!last_ || begins_block_) return AfterBlock();
  stage_ = blocks::WriteStage::kAppend;
  new_stamp_ = 0;
  step_ = Step::kLocate;
}

void ContentWriter::OnSent(const ns::Reply* reply) {
  if (reply != nullptr && reply->code == ns::Code::kOk) {
    if (step_ == Step::kJoin) {
      stored_ = stage_ == blocks::WriteStage::kCloseRecovery;
      step_ = Step::kUseStamp;
      return;
    }
    last_->bytes = sending_;
    stored_ = ends_;
    if (ends_ || !own_file_) return AfterBlock();
    step_ = Step::kTellLength;
    return;
  }
  if (++breaks_ > 4 || Percent(20)) {
    step_ = Step::kOpen;
    return;
  }
  last_->bytes = *acknowledged_;
  if (stage_ == blocks::WriteStage::kCreate && last_->bytes == 0) {
    step_ = Step::kAbandon;
    return;
  }
  // The answer names the server that has failed. It is the first one if nothing is known.
  if (servers_.size() > 1) {
    const bool second = reply != nullptr && reply->server == servers_[1];
    servers_.erase(servers_.begin() + (second ? 1 : 0));
  }
  stage_ = ends_ && last_->bytes == sending_ ? blocks::WriteStage::kCloseRecovery
                                             : blocks::WriteStage::kStreamingRecovery;
  step_ = Step::kNewStamp;
}

void ContentWriter::AfterBlock() {
  // Some writers fall silent.
  if (Percent(10)) {
    step_ = Step::kOpen;
  } else {
    step_ = blocks_left_ > 0 ? Step::kAddBlock : Step::kComplete;
  }
}

}  // namespace jfs::sim
