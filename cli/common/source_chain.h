#ifndef CLI_COMMON_SOURCE_CHAIN_H_
#define CLI_COMMON_SOURCE_CHAIN_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// A text as a source of bytes.
class TextSource : public client::ByteSource {
 public:
  explicit TextSource(std::string text) : text_(std::move(text)) {}
  Result<std::string_view> Next() override {
    return std::string_view(text_).substr(std::exchange(at_, text_.size()));
  }

 private:
  const std::string text_;
  size_t at_ = 0;
};

// Several sources, one after the other. Each is opened when the one before it has ended.
class SourceChain : public client::ByteSource {
 public:
  using Open = std::function<Result<std::unique_ptr<client::ByteSource>>()>;
  void Add(Open open) { parts_.push_back(std::move(open)); }

  Result<std::string_view> Next() override;
  bool Await(Duration timeout) override;

 private:
  std::vector<Open> parts_;
  size_t next_ = 0;  // the part to open next
  std::unique_ptr<client::ByteSource> source_;
};

}  // namespace jfs::cli

#endif  // CLI_COMMON_SOURCE_CHAIN_H_
