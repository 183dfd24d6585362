#include "net/client/file_writer.h"

#include <chrono>
#include <iterator>
#include <string_view>
#include <thread>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/client/data_servers.h"

namespace jfs::net::client {
namespace {

constexpr Duration kRenewEvery = 30 * kSecond;  // leases can be taken away after 60 s
// The pauses before another data server gets a block. A single one restarts in a few seconds.
constexpr Duration kPausesOfWriter[] = {0, kSecond, 2 * kSecond, 4 * kSecond, 8 * kSecond};
// Java's clients ask the masters as often, if those want to wait for a data server.
constexpr int kMostQuestions = 6;
constexpr Duration kFirstQuestionPause = 400 * kMillisecond;

void SleepFor(Duration duration) {
  std::this_thread::sleep_for(std::chrono::microseconds(duration));
}

}  // namespace

Answer<std::unique_ptr<FileWriter>> FileWriter::Create(FileSystem* fs, const std::string& path,
                                                       const FileSystem::NewFile& file) {
  Answer<FileSystem::OpenFile> open = fs->Create(path, file);
  if (!open.ok()) return open.failure();
  return std::unique_ptr<FileWriter>(new FileWriter(fs, *std::move(open)));
}

Answer<std::unique_ptr<FileWriter>> FileWriter::Append(FileSystem* fs, const std::string& path,
                                                       bool new_block) {
  LocatedBlock last;
  Answer<FileSystem::OpenFile> open = fs->Append(path, new_block, &last);
  if (!open.ok()) return open.failure();
  std::unique_ptr<FileWriter> writer(new FileWriter(fs, *std::move(open)));
  if (!last.locs().empty()) {
    writer->partly_ = std::move(last);
  } else if (last.has_b()) {
    writer->previous_ = last.b();
  }
  return writer;
}

Outcome FileWriter::WriteAll(ByteSource* source) {
  uint64_t taken = 0;        // from the source
  uint64_t block_began = 0;  // in the source
  std::string_view rest;
  Outcome source_failed;
  bool ended = false;
  // The data server ends the old last block too, even if nothing comes after it.
  while (!ended || writing_.has_value() || partly_.has_value()) {
    absl::Status status;
    if (rest.empty() && !ended) {
      status = Await(source);
      if (status.ok()) {
        const Answer<std::string_view> next = source->Next();
        if (next.ok()) rest = *next;
        if (!next.ok()) source_failed = next.failure();
        ended = rest.empty();
      }
    }
    const bool needs_block = !writing_.has_value() && (!ended || partly_.has_value());
    if (status.ok() && needs_block) {
      if (Outcome failed = BeginBlock()) return failed;
      block_began = taken;
    }
    if (status.ok() && ended && writing_.has_value()) {
      status = FinishBlock();
    } else if (status.ok() && !ended) {
      const std::string_view part = rest.substr(0, file_.block_size - writing_->bytes());
      rest.remove_prefix(part.size());
      taken += part.size();
      status = writing_->Write(part);
      if (status.ok() && writing_->bytes() >= file_.block_size) status = FinishBlock();
    }
    if (status.ok()) continue;
    if (!is_new_ || !source->GoTo(block_began)) {
      return Failure{.exception_class = "java.io.IOException",
                     .message = Concat("The data server ", DataAddressOf(block_.locs(0)).ToString(),
                                       " has failed: ", ToStd(status.message()))};
    }
    if (Outcome failed = AbandonBlock(status)) return failed;
    taken = block_began;
    rest = {};
    ended = false;
    source_failed.reset();
  }
  if (Outcome failed = Close()) return failed;
  return source_failed;
}

absl::Status FileWriter::Await(ByteSource* source) {
  RenewLease();
  while (!source->Await(net::data::BlockWriter::kHeartbeatEvery)) {
    RenewLease();
    if (writing_.has_value()) JFS_RETURN_IF_ERROR(writing_->KeepAlive());
  }
  return absl::OkStatus();
}

void FileWriter::RenewLease() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  const uint64_t micros = std::chrono::duration_cast<std::chrono::microseconds>(now).count();
  if (renewed_micros_ == 0) renewed_micros_ = micros;  // the file was just opened
  if (micros - renewed_micros_ < kRenewEvery) return;
  renewed_micros_ = micros;
  // If the file is lost, the next call for it says so.
  (void)fs_->RenewLease();
}

Outcome FileWriter::BeginBlock() {
  if (partly_.has_value()) {
    block_ = *std::exchange(partly_, std::nullopt);
    is_new_ = false;
    const absl::Status begun = Connect(net::data::WriteStage::kAppend);
    if (begun.ok()) return std::nullopt;
    return Failure{.exception_class = "java.io.IOException",
                   .message = Concat("The data server ", DataAddressOf(block_.locs(0)).ToString(),
                                     " cannot go on with the file: ", ToStd(begun.message()))};
  }
  is_new_ = true;
  while (true) {
    Answer<LocatedBlock> block = AskForBlock();
    if (!block.ok()) return block.failure();
    if (block->locs().empty()) return Failure{.message = "the masters gave no data server"};
    block_ = *std::move(block);
    const absl::Status begun = Connect(net::data::WriteStage::kCreate);
    if (begun.ok()) return std::nullopt;
    if (Outcome failed = AbandonBlock(begun)) return failed;
  }
}

Answer<LocatedBlock> FileWriter::AskForBlock() {
  Duration pause = kFirstQuestionPause;
  for (int question = 1;; ++question, pause *= 2) {
    Answer<LocatedBlock> block =
        fs_->AddBlock(file_, previous_.has_value() ? &*previous_ : nullptr, failed_);
    const bool again = !block.ok() && question < kMostQuestions &&
                       block.failure().exception_class.ends_with("NotReplicatedYetException");
    if (!again) return block;
    SleepFor(pause);
  }
}

absl::Status FileWriter::Connect(net::data::WriteStage stage) {
  const uint64_t bytes = block_.b().numbytes();
  JFS_ASSIGN_OR_RETURN(
      net::data::Connection connection,
      net::data::Connection::Open(DataAddressOf(block_.locs(0)), kDataServerPatience));
  JFS_ASSIGN_OR_RETURN(writing_,
                       net::data::BlockWriter::Begin({.block = BlockOf(block_.b()),
                                                      .client_name = fs_->client_name(),
                                                      .token = block_.blocktoken().identifier(),
                                                      .password = block_.blocktoken().password(),
                                                      .stage = stage,
                                                      .min_bytes = bytes,
                                                      .max_bytes = bytes,
                                                      .size_hint = file_.block_size},
                                                     std::move(connection)));
  return absl::OkStatus();
}

absl::Status FileWriter::FinishBlock() {
  JFS_RETURN_IF_ERROR(writing_->Finish());
  block_.mutable_b()->set_numbytes(writing_->bytes());
  previous_ = block_.b();
  writing_.reset();
  failures_ = 0;
  return absl::OkStatus();
}

Outcome FileWriter::AbandonBlock(const absl::Status& why) {
  writing_.reset();
  if (Outcome failed = fs_->AbandonBlock(file_, block_.b())) return failed;
  if (failures_ == std::size(kPausesOfWriter)) {
    return Failure{
        .exception_class = "java.io.IOException",
        .message = Concat("Unable to create new block. The data server ",
                          DataAddressOf(block_.locs(0)).ToString(), ": ", ToStd(why.message()))};
  }
  failed_.push_back(block_.locs(0));
  SleepFor(kPausesOfWriter[failures_++]);
  return std::nullopt;
}

Outcome FileWriter::Close() {
  Duration pause = kFirstQuestionPause;
  for (int question = 1; question < kMostQuestions; ++question, pause *= 2) {
    const Answer<bool> done = fs_->Complete(file_, previous_.has_value() ? &*previous_ : nullptr);
    if (!done.ok()) return done.failure();
    if (*done) return std::nullopt;
    SleepFor(pause);
  }
  return Failure{.exception_class = "java.io.IOException",
                 .message = Concat("Unable to close file ", file_.path,
                                   ": the masters do not know yet that its last block is stored")};
}

}  // namespace jfs::net::client
