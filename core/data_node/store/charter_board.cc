#include "core/data_node/store/charter_board.h"

#include "core/base/status_macros.h"

namespace jfs::blocks {

absl::StatusOr<std::vector<PostedCharter>> CharterBoard::Read() const {
  std::vector<PostedCharter> charters;
  JFS_RETURN_IF_ERROR(store_->List(folder_, [&](const std::string& name, uint64_t) {
    if (const auto charter = ParseCharterName(name.substr(folder_.size())))
      charters.push_back(*charter);
  }));
  return charters;
}

absl::Status CharterBoard::Post(const PostedCharter& charter, size_t owners) {
  if (posted_.has_value() && posted_->author == charter.author && posted_->terms == charter.terms &&
      owners_ == owners) {
    return absl::OkStatus();
  }
  posted_.reset();
  JFS_ASSIGN_OR_RETURN(std::vector<PostedCharter> own, Read());
  std::erase_if(own, [&](const PostedCharter& one) { return one.author != charter.author; });
  const PostedCharter* const newest = FindCharter(own, charter.author.branch);
  if ((newest == nullptr ? ns::Charter() : newest->terms) != charter.terms) {
    if (newest != nullptr && newest->version >= charter.version) {
      return absl::AbortedError("another data server has heard of a later state");
    }
    JFS_RETURN_IF_ERROR(store_->Put(folder_ + CharterName(charter), "charter"));
    Remove(own);
  }
  posted_ = charter;
  owners_ = owners;
  return absl::OkStatus();
}

void CharterBoard::Remove(const std::vector<PostedCharter>& charters) const {
  std::vector<std::string> names;
  names.reserve(charters.size());
  for (const PostedCharter& charter : charters) names.push_back(folder_ + CharterName(charter));
  if (!names.empty()) (void)store_->Delete(names);
}

}  // namespace jfs::blocks
