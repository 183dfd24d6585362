#include "cli/fs/inflated_source.h"

#include <utility>

#include "core/base/check.h"

namespace jfs::cli {
namespace {

constexpr size_t kInflatedBytes = 256 << 10;
constexpr int kGzipOrZlib = 32 + MAX_WBITS;  // zlib finds out which one it is

}  // namespace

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

}  // namespace jfs::cli
