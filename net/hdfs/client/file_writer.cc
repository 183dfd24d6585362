#include "net/hdfs/client/file_writer.h"

#include <chrono>
#include <iterator>
#include <thread>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/ns/api/path.h"

namespace jfs::client {
namespace {

// Java's clients ask the masters as often, if those want to wait for a data server.
constexpr int kMostQuestions = 6;
constexpr Duration kFirstQuestionPause = 400 * kMillisecond;

void SleepFor(Duration duration) {
  std::this_thread::sleep_for(std::chrono::microseconds(duration));
}

}  // namespace

Result<std::unique_ptr<FileWriter>> FileWriter::Create(FileSystem* fs, const std::string& path,
                                                       const FileSystem::NewFile& file) {
  JFS_ASSIGN_OR_FAIL(FileSystem::OpenFile open, fs->Create(path, file));
  std::unique_ptr<FileWriter> writer(new FileWriter(fs, std::move(open)));
  if (const Result<void> opened = writer->OpenCipher(); !opened.ok()) {
    (void)fs->Delete(ns::PathOfInode(writer->file_.id), /*recursive=*/false);
    return opened.failure();
  }
  return writer;
}

Result<std::unique_ptr<FileWriter>> FileWriter::Append(FileSystem* fs, const std::string& path,
                                                       bool new_block) {
  // Opening the file would change its time. Other errors are left to the append.
  if (fs->keys() == nullptr) {
    if (const auto status = fs->GetFileInfo(path);
        status.ok() && status->has_value() && NeedsEncryption(path, **status))
      return CannotEncrypt(path);
  }
  LocatedBlock last;
  JFS_ASSIGN_OR_FAIL(FileSystem::OpenFile open, fs->Append(path, new_block, &last));
  std::unique_ptr<FileWriter> writer(new FileWriter(fs, std::move(open)));
  JFS_RETURN_IF_FAILED(writer->OpenCipher());
  if (!last.locs().empty()) {
    writer->partly_ = std::move(last);
  } else if (last.has_b()) {
    writer->previous_ = last.b();
  }
  return writer;
}

Result<void> FileWriter::OpenCipher() {
  auto cipher = FileCipher::Open(fs_, file_.path, file_.status.fileencryptioninfo());
  if (cipher.ok() && *cipher == nullptr && NeedsEncryption(file_.path, file_.status))
    cipher = CannotEncrypt(file_.path);
  if (!cipher.ok()) {
    GiveUp();
    return cipher.failure();
  }
  cipher_ = *std::move(cipher);
  return {};
}

Result<void> FileWriter::ContinueBlock() {
  if (!partly_.has_value()) return {};
  pipeline_.emplace(fs_, &file_, *std::exchange(partly_, std::nullopt), &excluded_);
  return pipeline_->Append();
}

Result<void> FileWriter::WriteAll(ByteSource* source) {
  while (true) {
    fs_->KeepLease();
    while (!source->Await(transfer::BlockWriter::kHeartbeatEvery))
      JFS_RETURN_IF_FAILED(KeepAlive());
    const Result<std::string_view> next = source->Next();
    if (!next.ok() || next->empty()) {
      JFS_RETURN_IF_FAILED(Close());
      return next.ok() ? Result<void>() : next.failure();
    }
    JFS_RETURN_IF_FAILED(Write(*next));
  }
}

void FileWriter::GiveUp() {
  pipeline_.reset();
  (void)fs_->GiveUp(file_);
}

Result<void> FileWriter::Write(std::string_view data) {
  JFS_RETURN_IF_FAILED(ContinueBlock());
  if (cipher_ != nullptr) {
    data = cipher_->Apply(length_, data);
    ciphertext_crc32c_ = Crc32c(data, ciphertext_crc32c_);
  }
  length_ += data.size();
  while (!data.empty()) {
    JFS_RETURN_IF_FAILED(pipeline_.has_value() ? Result<void>() : BeginBlock());
    const uint64_t room = file_.block_size - pipeline_->name().numbytes();
    const std::string_view part = data.substr(0, room);
    data.remove_prefix(part.size());
    JFS_RETURN_IF_FAILED(pipeline_->Write(part));
    JFS_RETURN_IF_FAILED(part.size() < room ? Result<void>() : FinishBlock());
  }
  return {};
}

Result<void> FileWriter::Flush() {
  return pipeline_.has_value() ? pipeline_->Flush(/*sync=*/false) : Result<void>();
}

Result<void> FileWriter::Sync() {
  if (!pipeline_.has_value()) return fs_->Fsync(file_, previous_is_own_ ? &*previous_ : nullptr);
  JFS_RETURN_IF_FAILED(pipeline_->Flush(/*sync=*/true));
  const BlockName last = pipeline_->name();
  return fs_->Fsync(file_, &last);
}

Result<void> FileWriter::KeepAlive() {
  fs_->KeepLease();
  return pipeline_.has_value() ? pipeline_->KeepAlive() : Result<void>();
}

Result<void> FileWriter::BeginBlock() {
  for (size_t attempt = 0;; ++attempt) {
    JFS_ASSIGN_OR_FAIL(LocatedBlock block, AskForBlock());
    if (block.locs().empty()) return Failure{.message = "the masters gave no data server"};
    pipeline_.emplace(fs_, &file_, std::move(block), &excluded_);
    const Result<void> result = pipeline_->Create();
    if (result.ok()) return {};
    JFS_RETURN_IF_FAILED(fs_->AbandonBlock(file_, pipeline_->name()));
    if (attempt == std::size(kWriterBackoff)) {
      Failure failure = result.failure();
      failure.message.insert(0, "Unable to create new block. ");
      return failure;
    }
    SleepFor(kWriterBackoff[attempt]);
  }
}

Result<LocatedBlock> FileWriter::AskForBlock() {
  Duration pause = kFirstQuestionPause;
  for (int question = 1;; ++question, pause *= 2) {
    Result<LocatedBlock> block =
        fs_->AddBlock(file_, previous_.has_value() ? &*previous_ : nullptr, excluded_.List());
    const bool again = !block.ok() && question < kMostQuestions &&
                       block.failure().exception_class.ends_with("NotReplicatedYetException");
    if (!again) return block;
    SleepFor(pause);
  }
}

Result<void> FileWriter::FinishBlock() {
  JFS_RETURN_IF_FAILED(pipeline_->Finish());
  previous_ = pipeline_->name();
  previous_is_own_ = true;
  pipeline_.reset();
  return {};
}

Result<void> FileWriter::Close() {
  // The data servers end the old last block too, even if nothing comes after it.
  JFS_RETURN_IF_FAILED(ContinueBlock());
  JFS_RETURN_IF_FAILED(pipeline_.has_value() ? FinishBlock() : Result<void>());
  Duration pause = kFirstQuestionPause;
  for (int question = 1; question < kMostQuestions; ++question, pause *= 2) {
    JFS_ASSIGN_OR_FAIL(const bool done,
                       fs_->Complete(file_, previous_.has_value() ? &*previous_ : nullptr));
    if (done) return {};
    SleepFor(pause);
  }
  return IoFailure(Concat("Unable to close file ", file_.path,
                          ": the masters do not know yet that its last block is stored"));
}

}  // namespace jfs::client
