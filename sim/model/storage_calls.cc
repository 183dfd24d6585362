// Calls of data servers, which keep the contents of files.

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

#include "sim/model/execution.h"
#include "sim/model/path.h"

namespace jfs::sim::model {

ns::Value ReferenceNamespace::Execution::operator()(const ns::OpenVolume& call) {
  CheckSuperuser(caller_, "storage");
  for (const ns::Volume& volume : state_.volumes) {
    if (volume.uri == call.uri) return volume;
  }
  const auto number = static_cast<uint32_t>(state_.volumes.size() + 1);
  state_.volumes.push_back({number, call.id, call.uri});
  changed_ = true;
  return state_.volumes.back();
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::ReserveStamps& call) {
  CheckSuperuser(caller_, "storage");
  const ns::NewStamps stamps{state_.next.generation_stamp, call.count};
  state_.next.generation_stamp += call.count;
  return stamps;
}

Names ReferenceNamespace::Execution::FindForServer(ns::InodeId id, ns::BlockId block,
                                                   const ns::Object& object, bool recovering) {
  CheckSuperuser(caller_, "storage");
  for (const auto& [ns, tree] : state_.trees) {
    Names names;
    if (!FindById(tree.root, id, &names)) continue;
    const Tree file = Find(tree.root, names);
    if (!file->last_block_open || file->recovering != recovering) break;
    if (file->blocks.back().id != block) break;
    if (object.exists() && object.volume > state_.volumes.size()) {
      throw WithAnyMessage(IOException("no such volume"));
    }
    ns_ = ns;
    return names;
  }
  throw WithAnyMessage(IOException("the block is not being written"));
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::StoreBlock& call) {
  const Names names = FindForServer(call.file_id, call.block, call.object, /*recovering=*/false);
  Node file = *Find(root(), names);
  ns::Block& last = file.blocks.back();
  if (call.generation_stamp < last.generation_stamp) {
    throw WithAnyMessage(IOException("an older writer"));
  }
  last.object = call.object;
  last.bytes = call.object.bytes;
  file.truncate_last_to.reset();
  file.server.clear();
  Update(names, file);
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::EndBlockRecovery& call) {
  const Names names = FindForServer(call.file_id, call.block, call.object, /*recovering=*/true);
  Node file = *Find(root(), names);
  if (call.generation_stamp != 0 && call.generation_stamp < file.blocks.back().generation_stamp) {
    throw WithAnyMessage(IOException("an earlier recovery"));
  }
  if (call.object.exists()) {
    file.blocks.back().object = call.object;
    file.blocks.back().bytes = call.object.bytes;
    if (!file.server.empty()) file.truncate_last_to.reset();
  } else {
    std::vector<std::string> writers = absl::StrSplit(file.server, ',', absl::SkipEmpty());
    if (std::erase(writers, call.server) > 0 && !writers.empty()) {
      file.server = absl::StrJoin(writers, ",");
      Update(names, file);
      return ns::Truth{false};
    }
  }
  const size_t blocks = file.blocks.size();
  CloseAsKnown(&file);
  if (file.blocks.size() == blocks) {
    file.blocks.back().generation_stamp = state_.next.generation_stamp++;
  }
  Update(names, file);
  return ns::Truth{true};
}

// No read shows which objects wait to be deleted, but the mirror needs a position for it.
ns::Value ReferenceNamespace::Execution::operator()(const ns::ForgetObjects& call) {
  CheckSuperuser(caller_, "storage");
  if (!call.objects.empty()) changed_ = true;
  return std::monostate{};
}

}  // namespace jfs::sim::model
