#include <zlib.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"

#include "cli/fs/commands/commands.h"
#include "cli/fs/files/file_copy.h"
#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_checksum.h"
#include "net/hdfs/result.h"

// Commands that print what is in files: -cat, -text, -head, -tail, and -checksum.
namespace jfs::cli {
namespace {

// The uncompressed bytes of a source in gzip or zlib format. Several gzip files in a row count as
// one.
class InflatedSource : public client::ByteSource {
 public:
  explicit InflatedSource(std::unique_ptr<client::ByteSource> compressed);
  ~InflatedSource() override;
  InflatedSource(const InflatedSource&) = delete;
  InflatedSource& operator=(const InflatedSource&) = delete;

  Result<std::string_view> Next() override;

 private:
  const std::unique_ptr<client::ByteSource> compressed_;
  z_stream stream_ = {};
  bool between_ = true;  // two gzip files, or before the first one
  std::string buffer_;
};

constexpr size_t kInflatedBytes = 256 << 10;
constexpr int kGzipOrZlib = 32 + MAX_WBITS;  // zlib finds out which one it is

InflatedSource::InflatedSource(std::unique_ptr<client::ByteSource> compressed)
    : compressed_(std::move(compressed)), buffer_(kInflatedBytes, '\0') {
  CHECK(inflateInit2(&stream_, kGzipOrZlib) == Z_OK);
}

InflatedSource::~InflatedSource() { inflateEnd(&stream_); }

Result<std::string_view> InflatedSource::Next() {
  while (true) {
    if (stream_.avail_in == 0) {
      JFS_ASSIGN_OR_FAIL(const std::string_view piece, compressed_->Next());
      if (piece.empty()) {
        if (between_) return std::string_view();
        return Failure{.exception_class = "java.io.EOFException",
                       .message = "Unexpected end of ZLIB input stream"};
      }
      // zlib does not change its input.
      stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(piece.data()));
      stream_.avail_in = static_cast<uInt>(piece.size());
    }
    between_ = false;
    stream_.next_out = reinterpret_cast<Bytef*>(buffer_.data());
    stream_.avail_out = static_cast<uInt>(buffer_.size());
    const int result = inflate(&stream_, Z_NO_FLUSH);
    if (result == Z_STREAM_END) {
      between_ = true;
      inflateReset(&stream_);
    } else if (result != Z_OK && result != Z_BUF_ERROR) {
      return Failure{
          .exception_class = "java.util.zip.ZipException",
          .message = stream_.msg == nullptr ? "the compressed data is corrupt" : stream_.msg};
    }
    const size_t bytes = buffer_.size() - stream_.avail_out;
    if (bytes > 0) return std::string_view(buffer_).substr(0, bytes);
  }
}

constexpr uint64_t kShownBytes = 1024;  // of -head and -tail
constexpr uint64_t kAllBytes = ~uint64_t{0};

// What the shell says about a file with a format that it cannot print.
Failure CannotPrint(const Item& item, std::string_view format) {
  return PathFailure(item.shown, Concat("is ", format, ", which nameraft fs cannot print as text"));
}

class CatCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"ignoreCrc"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    verify_ = !format.Has("ignoreCrc");
    return {};
  }

  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    JFS_ASSIGN_OR_FAIL(std::unique_ptr<client::ByteSource> source, Open(*item));
    return Print(source.get(), kAllBytes).result;
  }

  virtual Result<std::unique_ptr<client::ByteSource>> Open(const Item& item) {
    return OpenItem(item, verify_);
  }

  struct Printed {
    uint64_t bytes = 0;
    Result<void> result;
  };
  // Prints at most `most` bytes.
  Printed Print(client::ByteSource* source, uint64_t most) {
    Printed out;
    while (out.bytes < most) {
      const Result<std::string_view> piece = source->Next();
      if (!piece.ok()) out.result = piece.failure();
      if (!piece.ok() || piece->empty()) break;
      const std::string_view part = piece->substr(0, most - out.bytes);
      this->out().write(part.data(), static_cast<std::streamsize>(part.size()));
      out.bytes += part.size();
      if (!this->out().good()) {
        out.result = IoFailure("Unable to write to output stream.");
        break;
      }
    }
    this->out().flush();
    return out;
  }

  bool verify_ = true;
};

class TextCommand : public CatCommand {
 public:
  using CatCommand::CatCommand;

 protected:
  Result<std::unique_ptr<client::ByteSource>> Open(const Item& item) override {
    Result<std::unique_ptr<client::ByteSource>> source = CatCommand::Open(item);
    if (!source.ok()) return source;
    JFS_ASSIGN_OR_FAIL(const std::string_view piece, (*source)->Next());
    const std::string beginning(piece.substr(0, 3));
    const bool gzip = beginning.starts_with("\x1f\x8b");
    const std::string_view name = item.path.Name();
    if (beginning == "SEQ") return CannotPrint(item, "a SequenceFile");
    if (beginning == "Obj") return CannotPrint(item, "an Avro file");
    if (beginning.size() > 1 && !gzip) {
      for (const std::string_view ending : {".bz2", ".snappy", ".lz4", ".zst"}) {
        if (name.ends_with(ending)) return CannotPrint(item, Concat("compressed as ", ending));
      }
    }
    if (!(*source)->GoTo(0)) return InputOutputError(item.shown);
    if (!gzip && (beginning.size() < 2 || !name.ends_with(".deflate"))) return source;
    return std::unique_ptr<client::ByteSource>(new InflatedSource(*std::move(source)));
  }
};

// Takes one path, in which wildcards have no meaning.
class OnePathCommand : public CatCommand {
 public:
  using CatCommand::CatCommand;

 protected:
  Result<std::vector<Item>> Expand(const std::string& argument) override {
    JFS_ASSIGN_OR_FAIL(Item item, LookUp(*session_, argument));
    return std::vector<Item>{std::move(item)};
  }
};

class HeadCommand : public OnePathCommand {
 public:
  using OnePathCommand::OnePathCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    return ArgumentFormat(1, 1, {}).Parse(arguments);
  }
  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    JFS_ASSIGN_OR_FAIL(const std::unique_ptr<client::ByteSource> source, Open(*item));
    return Print(source.get(), kShownBytes).result;
  }
};

class TailCommand : public OnePathCommand {
 public:
  using OnePathCommand::OnePathCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, 1, {"f"});
    format.WithValue("s");
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    follows_ = format.Has("f");
    const std::string pause = format.ValueOf("s").value_or("");
    if (!follows_ || pause.empty()) return {};
    JFS_ASSIGN_OR_FAIL(const int64_t millis, ParseJavaLong(pause));
    if (millis > 0) pause_millis_ = static_cast<uint64_t>(millis);
    return {};
  }

  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    JFS_RETURN_IF_FAILED(Refresh(item));
    uint64_t offset = item->status->length() - std::min(item->status->length(), kShownBytes);
    JFS_RETURN_IF_FAILED(PrintFrom(*item, &offset));
    while (follows_) {
      session_->sleep(pause_millis_);
      JFS_RETURN_IF_FAILED(Refresh(item));
      if (offset > item->status->length()) {
        offset = item->status->length();  // the file became shorter
      } else if (const Result<void> result = PrintFrom(*item, &offset); !result.ok()) {
        return result;
      }
    }
    return {};
  }

 private:
  // Prints everything from *offset on, and moves it to the end.
  Result<void> PrintFrom(const Item& item, uint64_t* offset) {
    JFS_ASSIGN_OR_FAIL(const std::unique_ptr<client::ByteSource> source, Open(item));
    if (!source->GoTo(*offset)) return InputOutputError(item.shown);
    const Printed printed = Print(source.get(), kAllBytes);
    *offset += printed.bytes;
    return printed.result;
  }

  bool follows_ = false;
  uint64_t pause_millis_ = 5000;
};

class ChecksumCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"v"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    shows_block_size_ = format.Has("v");
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    std::string text = "NONE";
    if (!item->is_local()) {
      const auto mode = session_->settings.find("dfs.checksum.combine.mode");
      const bool composite = mode != session_->settings.end() && mode->second == "COMPOSITE_CRC";
      JFS_ASSIGN_OR_FAIL(const client::FileChecksum checksum,
                         client::GetFileChecksum(item->fs, item->where(), composite));
      text = Concat(checksum.algorithm, "\t", absl::BytesToHexString(checksum.bytes));
    }
    out() << item->shown << '\t' << text;
    if (shows_block_size_) out() << "\tBlockSize=" << item->status->blocksize();
    out() << '\n';
    return {};
  }

 private:
  bool shows_block_size_ = false;
};

}  // namespace

const CommandFactory kCatCommand = MakeCommand<CatCommand>;
const CommandFactory kTextCommand = MakeCommand<TextCommand>;
const CommandFactory kHeadCommand = MakeCommand<HeadCommand>;
const CommandFactory kTailCommand = MakeCommand<TailCommand>;
const CommandFactory kChecksumCommand = MakeCommand<ChecksumCommand>;

}  // namespace jfs::cli
