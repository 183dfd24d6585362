#include "cli/common/source_chain.h"

namespace jfs::cli {

Result<std::string_view> SourceChain::Next() {
  while (true) {
    if (source_ == nullptr) {
      if (next_ == parts_.size()) return std::string_view();
      JFS_ASSIGN_OR_FAIL(source_, parts_[next_]());
      ++next_;
    }
    Result<std::string_view> piece = source_->Next();
    if (!piece.ok() || !piece->empty()) return piece;
    source_.reset();
  }
}

bool SourceChain::Await(Duration timeout) { return source_ == nullptr || source_->Await(timeout); }

}  // namespace jfs::cli
