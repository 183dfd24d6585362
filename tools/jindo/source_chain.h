#ifndef TOOLS_JINDO_SOURCE_CHAIN_H_
#define TOOLS_JINDO_SOURCE_CHAIN_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/jindo/answer.h"
#include "tools/jindo/file_system.h"

namespace jfs::tools {

// A text as a source of bytes.
class TextSource : public ByteSource {
 public:
  explicit TextSource(std::string text) : text_(std::move(text)) {}
  Answer<std::string_view> Next() override {
    return std::string_view(text_).substr(std::exchange(at_, text_.size()));
  }

 private:
  const std::string text_;
  size_t at_ = 0;
};

// Several sources, one after the other. Each is opened when the one before it has ended.
class SourceChain : public ByteSource {
 public:
  using Open = std::function<Answer<std::unique_ptr<ByteSource>>()>;
  void Add(Open open) { parts_.push_back(std::move(open)); }

  Answer<std::string_view> Next() override;
  bool Await(Duration patience) override;

 private:
  std::vector<Open> parts_;
  size_t next_ = 0;  // the part to open next
  std::unique_ptr<ByteSource> source_;
};

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_SOURCE_CHAIN_H_
