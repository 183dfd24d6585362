#include "sim/migration_tier/source_hdfs.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

#include "core/base/concat.h"

namespace jfs::sim {
namespace {

std::string ParentOnSource(const std::string& path) { return path.substr(0, path.rfind('/')); }

ns::AddInode Creation(const std::string& path, const SourceHdfs::Inode& inode) {
  return {path, inode.id, inode.mode, "alice", "staff", inode.mtime, {}, 3, inode.block_size};
}

}  // namespace

std::string SourceHdfs::Inode::Contents() const {
  return std::accumulate(blocks.begin(), blocks.end(), std::string());
}

std::vector<uint64_t> SourceHdfs::Inode::KnownLengths() const {
  std::vector<uint64_t> lengths(blocks.size());
  for (size_t i = 0; i < blocks.size(); ++i) lengths[i] = blocks[i].size();
  if (writing) lengths.back() -= unreported;
  return lengths;
}

bool SourceHdfs::Inode::HasAttributes(const ns::FileStatus& status,
                                      const ns::XAttrs& xattrs) const {
  return status.id == id && status.mode == mode && status.mtime == mtime &&
         status.block_size == block_size &&
         (xattrs.xattrs.empty() ? "" : xattrs.xattrs[0].value) == xattr;
}

SourceHdfs::SourceHdfs(Dice* dice) : dice_(*dice) {
  tree_[""] = {next_id_++};
  Log({});
}

void SourceHdfs::Change() {
  if (safe_mode) return;
  ++now_.value;
  const std::string path = AnyPath(), other = AnyPath(), name = Concat("/", dice_.Between(1, 3));
  Inode& inode = tree_.at(path);
  const uint64_t kind = dice_.Between(0, 99);
  if (kind < 2) return Move(path, "");
  if (kind < 10) return Move(path, other + name);
  if (kind < 20) return SetAttribute(path);
  if (inode.block_size == 0) {
    if (kind < 45) Add(path + name, kind >= 25);
  } else if (inode.open) {
    kind < 70 ? Write(path) : Close(path, kind >= 95);
  } else if (kind < 50) {
    Truncate(path);
  } else if (kind < 60) {
    Concatenate(path, ParentOnSource(path) + name);
  } else {
    inode.open = true;
    Log({ns::SetContents{path, How::kAppend, {}, true}});
    inode.writing = kind < 90 && !inode.striped && !inode.blocks.empty() &&
                    inode.blocks.back().size() < inode.block_size;
    if (inode.writing) Log({ns::SetContents{path, How::kAllBlocks, inode.KnownLengths(), true}});
  }
}

void SourceHdfs::RecoverLeases() {
  for (const auto& [path, inode] : tree_) {
    if (inode.open && !safe_mode) Close(path, /*recovered=*/true);
  }
}

void SourceHdfs::Roll() {
  if (safe_mode) return;
  Log({});
  finalized_ = txid();
  Log({});
}

std::vector<ns::SourceEdit> SourceHdfs::Image() const {
  std::vector<ns::SourceEdit> records;
  for (const auto& [name, inode] : tree_) {
    const std::string path = name.empty() ? "/" : name;
    ns::SourceEdit record{records.size() + 1, {}, {Creation(path, inode)}};
    if (name.empty())
      record.changes = {ns::SetTimes{path, inode.mtime, {}}, ns::SetPermission{path, inode.mode}};
    if (inode.block_size != 0)
      record.changes.emplace_back(
          ns::SetContents{path, How::kAllBlocks, inode.KnownLengths(), inode.open});
    if (!inode.xattr.empty())
      record.changes.emplace_back(ns::SetXAttr{path, {{.name = "a"}, inode.xattr}});
    records.push_back(std::move(record));
  }
  return records;
}

std::optional<std::string> SourceHdfs::Read(const ns::MissingBlock& range) const {
  for (const auto& [path, inode] : tree_) {
    if (inode.id == range.file_id && range.offset + range.bytes <= inode.Contents().size())
      return inode.Contents().substr(range.offset, range.bytes);
  }
  return std::nullopt;
}

std::string SourceHdfs::AnyPath() {
  return std::next(tree_.begin(), static_cast<int>(dice_.Between(0, tree_.size() - 1)))->first;
}

void SourceHdfs::Log(std::vector<ns::SourceEdit::Change> changes) {
  log_.push_back({txid() + 1, now_, std::move(changes)});
}

void SourceHdfs::TouchParent(const std::string& path) {
  tree_.at(ParentOnSource(path)).mtime = now_;
}

void SourceHdfs::Add(const std::string& path, bool file) {
  if (tree_.contains(path) && !(file && tree_.at(path).block_size != 0)) return;
  const Inode& inode = tree_[path] = {.id = next_id_++,
                                      .block_size = file ? 3u : 0u,
                                      .mtime = now_,
                                      .striped = dice_.Percent(20),
                                      .open = file};
  TouchParent(path);
  Log({Creation(path, inode)});
  if (file) log_.back().changes.emplace_back(ns::SetContents{path, How::kAllBlocks, {}, true});
}

void SourceHdfs::Move(const std::string& path, const std::string& target) {
  const auto is_inside = [&path](const std::string& one) {
    return (one + "/").starts_with(path + "/");
  };
  if (is_inside(target)) return;
  if (!target.empty()) {
    if (tree_.at(ParentOnSource(target)).block_size != 0) return;
    if (tree_.contains(target) && tree_.at(target).block_size * tree_.at(path).block_size == 0)
      return;
    TouchParent(target);
  }
  TouchParent(path);
  for (const auto& [name, inode] : std::map(tree_)) {
    if (!is_inside(name)) continue;
    tree_.erase(name);
    if (!target.empty()) tree_[target + name.substr(path.size())] = inode;
  }
  Log({target.empty() ? ns::Operation(ns::Delete{path, true}) : ns::Rename2{path, target, true}});
}

void SourceHdfs::Write(const std::string& path) {
  Inode& file = tree_.at(path);
  for (uint64_t left = dice_.Between(1, 12); left > 0; --left) {
    if (!file.writing || file.blocks.back().size() == file.block_size * (file.striped ? 3 : 1)) {
      Log({ns::SetContents{
          path, How::kAddBlock, {file.blocks.empty() ? 0 : file.blocks.back().size()}, true}});
      file.blocks.emplace_back();
      file.writing = true;
      file.unreported = 0;
    }
    file.blocks.back() += static_cast<char>(dice_.Between('a', 'z'));
    ++file.unreported;
  }
  if (dice_.Percent(70)) return;
  file.unreported = 0;
  Log({ns::SetContents{path, How::kAllBlocks, file.KnownLengths(), true}});
}

void SourceHdfs::Close(const std::string& path, bool recovered) {
  Inode& file = tree_.at(path);
  // A recovery can end with less than readers have seen.
  if (recovered && file.writing)
    file.blocks.back().resize(dice_.Between(1, file.blocks.back().size()));
  file.open = file.writing = false;
  file.unreported = 0;
  file.mtime = now_;
  Log({ns::SetContents{path, How::kAllBlocks, file.KnownLengths()}, ns::SetTimes{path, now_, {}}});
}

void SourceHdfs::Truncate(const std::string& path) {
  Inode& file = tree_.at(path);
  const uint64_t before = file.Contents().size(), length = dice_.Between(0, before);
  if (file.striped || length == before) return;
  for (uint64_t left = before - length; left > 0; --left) {
    file.blocks.back().pop_back();
    file.open = !file.blocks.back().empty();
    if (!file.open) file.blocks.pop_back();
  }
  file.mtime = now_;
  Log({ns::SetContents{path, How::kTruncate, {length}, file.open}, ns::SetTimes{path, now_, {}}});
  if (file.open) Close(path, /*recovered=*/false);
}

void SourceHdfs::Concatenate(const std::string& path, const std::string& source) {
  if (source == path || !tree_.contains(source)) return;
  Inode &to = tree_.at(path), &from = tree_.at(source);
  if (from.blocks.empty() || from.open || from.striped != to.striped) return;
  to.blocks.insert(to.blocks.end(), from.blocks.begin(), from.blocks.end());
  to.mtime = now_;
  tree_.erase(source);
  TouchParent(path);
  Log({ns::Concat{path, {source}}});
}

void SourceHdfs::SetAttribute(const std::string& path) {
  Inode& inode = tree_.at(path);
  // The quota is exceeded at once, and must stop neither the replay nor the workers.
  if (inode.block_size == 0 && dice_.Percent(20)) return Log({ns::SetQuota{path + "/", 1, 1}});
  if (inode.block_size == 0 && dice_.Percent(20)) {
    inode.mtime = now_;  // as by a snapshot
    return Log({ns::TouchDirectory{path + "/"}});
  }
  // A read of a worker, or an earlier one.
  if (dice_.Percent(10))
    return Log({ns::SetTimes{path + "/", {}, WallMillis(dice_.Between(0, 1) * 2'000'000)}});
  inode.mode = static_cast<uint16_t>(dice_.Between(0, 01777));
  Log({ns::SetPermission{path + "/", inode.mode}});
  inode.xattr = Concat(now_.value);
  Log({ns::SetXAttr{path + "/", {{.name = "a"}, inode.xattr}}});
}

}  // namespace jfs::sim
