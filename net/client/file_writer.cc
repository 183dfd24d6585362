#include "net/client/file_writer.h"

#include <chrono>
#include <iterator>
#include <thread>

#include "core/base/concat.h"

namespace jfs::net::client {
namespace {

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
  // The data servers end the old last block too, even if nothing comes after it.
  if (partly_.has_value()) {
    pipeline_.emplace(fs_, &file_, *std::exchange(partly_, std::nullopt), &excluded_);
    if (Outcome failed = pipeline_->Append()) return failed;
  }
  while (true) {
    if (Outcome failed = Await(source)) return failed;
    const Answer<std::string_view> next = source->Next();
    if (!next.ok() || next->empty()) {
      if (Outcome failed = Close()) return failed;
      return next.ok() ? Outcome() : next.failure();
    }
    if (Outcome failed = Write(*next)) return failed;
  }
}

Outcome FileWriter::Write(std::string_view data) {
  while (!data.empty()) {
    if (Outcome failed = pipeline_.has_value() ? Outcome() : BeginBlock()) return failed;
    const uint64_t room = file_.block_size - pipeline_->name().numbytes();
    const std::string_view part = data.substr(0, room);
    data.remove_prefix(part.size());
    if (Outcome failed = pipeline_->Write(part)) return failed;
    if (Outcome failed = part.size() < room ? Outcome() : FinishBlock()) return failed;
  }
  return std::nullopt;
}

Outcome FileWriter::Await(ByteSource* source) {
  fs_->KeepLease();
  while (!source->Await(net::data::BlockWriter::kHeartbeatEvery)) {
    fs_->KeepLease();
    if (Outcome failed = pipeline_.has_value() ? pipeline_->KeepAlive() : Outcome()) return failed;
  }
  return std::nullopt;
}

Outcome FileWriter::BeginBlock() {
  for (size_t attempt = 0;; ++attempt) {
    Answer<LocatedBlock> block = AskForBlock();
    if (!block.ok()) return block.failure();
    if (block->locs().empty()) return Failure{.message = "the masters gave no data server"};
    pipeline_.emplace(fs_, &file_, *std::move(block), &excluded_);
    Outcome refused = pipeline_->Create();
    if (!refused.has_value()) return std::nullopt;
    if (Outcome failed = fs_->AbandonBlock(file_, pipeline_->name())) return failed;
    if (attempt == std::size(kWriterBackoff)) {
      refused->message.insert(0, "Unable to create new block. ");
      return refused;
    }
    SleepFor(kWriterBackoff[attempt]);
  }
}

Answer<LocatedBlock> FileWriter::AskForBlock() {
  Duration pause = kFirstQuestionPause;
  for (int question = 1;; ++question, pause *= 2) {
    Answer<LocatedBlock> block =
        fs_->AddBlock(file_, previous_.has_value() ? &*previous_ : nullptr, excluded_.List());
    const bool again = !block.ok() && question < kMostQuestions &&
                       block.failure().exception_class.ends_with("NotReplicatedYetException");
    if (!again) return block;
    SleepFor(pause);
  }
}

Outcome FileWriter::FinishBlock() {
  if (Outcome failed = pipeline_->Finish()) return failed;
  previous_ = pipeline_->name();
  pipeline_.reset();
  return std::nullopt;
}

Outcome FileWriter::Close() {
  if (Outcome failed = pipeline_.has_value() ? FinishBlock() : Outcome()) return failed;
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
