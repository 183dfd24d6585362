// Calls of data servers, which keep the contents of files.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

#include "sim/model/execution.h"
#include "sim/model/path.h"

namespace jfs::sim::model {
namespace {

ns::Volume VolumeOf(const ns::VolumeInfo& info) { return {info.number, info.id, info.uri}; }

std::vector<uint64_t> StampsOf(const ns::Object& object) {
  std::vector<uint64_t> stamps;
  if (object.exists()) stamps.push_back(object.stamp);
  for (const ns::Extent& extent : object.base) stamps.push_back(extent.stamp);
  return stamps;
}

bool HasObject(const Tree& file, ns::BlockId id, uint64_t stamp) {
  if (file == nullptr) return false;
  return std::any_of(file->blocks.begin(), file->blocks.end(), [&](const ns::Block& block) {
    return block.id == id && std::ranges::count(StampsOf(block.object), stamp) > 0;
  });
}

// Returns false, and changes nothing, if stored bytes are missing before the new extent.
bool AddExtent(ns::Object added, Node* file) {
  ns::Block& last = file->blocks.back();
  const ns::Object& old = last.object;
  if (added.start > 0) {
    if (added.volume != old.volume || added.start > old.bytes ||
        added.start > file->truncate_last_to.value_or(old.bytes)) {
      return false;
    }
    added.base = old.base;
    added.base.push_back({old.stamp, old.start, old.bytes, old.crc32c});
    while (added.base.back().start >= added.start) added.base.pop_back();
  }
  last.bytes = added.bytes;
  last.object = std::move(added);
  return true;
}

// Returns the branch of a cluster whose volumes an earlier build has opened.
uint64_t FirstBranch(uint64_t next_stamp) {
  const uint64_t counter = next_stamp % (uint64_t{1} << kLineageShift);
  return counter >> 32 == 0 ? 0 : counter - ReferenceNamespace::FirstIds{}.generation_stamp;
}

}  // namespace

std::optional<uint64_t> ReferenceNamespace::Execution::Branch() const {
  for (const ns::VolumeInfo& volume : state_.volumes) {
    if (!volume.namespaces.empty()) return volume.branch;
  }
  return std::nullopt;
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::OpenVolume& call) {
  CheckSuperuser(caller_, "storage");
  if (call.ns != 0 && !state_.trees.contains(call.ns)) {
    throw WithAnyMessage(IOException("no such namespace"));
  }
  std::vector<ns::VolumeInfo>& volumes = state_.volumes;
  for (const ns::VolumeInfo& volume : volumes) {
    const bool bound = std::count(volume.namespaces.begin(), volume.namespaces.end(), call.ns) != 0;
    if (call.ns == 0 ? volume.uri == call.uri : bound) return VolumeOf(volume);
  }
  changed_ = true;
  ns::VolumeInfo fresh{static_cast<uint32_t>(volumes.size() + 1), call.id, call.uri};
  if (call.ns == 0) return VolumeOf(volumes.emplace_back(fresh));
  fresh.origin = Branch().value_or(FirstBranch(state_.next.generation_stamp));
  const auto known = std::find_if(volumes.begin(), volumes.end(),
                                  [&](const ns::VolumeInfo& one) { return one.id == call.id; });
  ns::VolumeInfo& volume = known != volumes.end() ? *known : volumes.emplace_back(fresh);
  volume.branch = fresh.origin;
  volume.namespaces.push_back(call.ns);
  return VolumeOf(volume);
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::MoveVolume& call) {
  CheckSuperuser(caller_, "storage");
  if (call.number == 0 || call.number > state_.volumes.size() || call.uri.empty()) {
    throw WithAnyMessage(IOException("no such volume"));
  }
  ns::VolumeInfo& volume = state_.volumes[call.number - 1];
  changed_ = volume.uri != call.uri;
  volume.uri = call.uri;
  return VolumeOf(volume);
}

Tree ReferenceNamespace::Execution::FindAnywhere(ns::InodeId id) const {
  for (const auto& [ns, tree] : state_.trees) {
    Names names;
    if (!FindById(tree.root, id, &names)) continue;
    const Tree node = Find(tree.root, names);
    return node->directory ? nullptr : node;
  }
  return nullptr;
}

bool ReferenceNamespace::Execution::IsFromLaterMoment(uint64_t stamp,
                                                      const ns::Block& block) const {
  const std::optional<uint64_t> branch = Branch();
  if (!branch.has_value()) return false;
  const uint64_t first = (uint64_t{state_.lineage - 1u} << kLineageShift) + *branch;
  const auto foreign = [&](uint64_t one) {
    return one < first || one >= state_.next.generation_stamp;
  };
  return stamp > block.generation_stamp && foreign(stamp) && foreign(block.generation_stamp);
}

void ReferenceNamespace::Execution::RefuseLate(ns::InodeId id, ns::BlockId block,
                                               const ns::Object& object) {
  const std::optional<uint64_t> branch = Branch();
  const bool ours = branch.has_value() && object.exists() &&
                    object.volume <= state_.volumes.size() &&
                    object.stamp >= (uint64_t{state_.lineage - 1u} << kLineageShift) + *branch &&
                    object.stamp < state_.next.generation_stamp;
  const Tree file = FindAnywhere(id);
  const bool may_have_moved = file == nullptr && block <= state_.highest_moved;
  if (ours && !may_have_moved && !HasObject(file, block, object.stamp)) {
    changed_ = true;
    Keep();
  }
  throw WithAnyMessage(IOException("the block is not being written"));
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::ReserveStamps& call) {
  CheckSuperuser(caller_, "storage");
  const ns::NewStamps stamps{state_.next.generation_stamp, std::max(call.count, 1u)};
  state_.next.generation_stamp += stamps.count;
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
  RefuseLate(id, block, object);
}

// Its effect shows only in where readers are sent, which the oracle `reader` checks.
ns::Value ReferenceNamespace::Execution::operator()(const ns::BeginAppend& call) {
  const Names names = FindForServer(call.file_id, call.block, {}, /*recovering=*/false);
  if (Find(root(), names)->blocks.back().generation_stamp != call.stamp)
    RefuseLate(call.file_id, call.block, {});
  changed_ = true;
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::StoreBlock& call) {
  const Names names = FindForServer(call.file_id, call.block, call.object, /*recovering=*/false);
  Node file = *Find(root(), names);
  const ns::Block& last = file.blocks.back();
  const bool was_cut =
      finalized() && call.object.bytes >= file.truncate_last_to.value_or(UINT64_MAX);
  const bool shortens =
      call.object.bytes < last.bytes && call.object.bytes < last.object.bytes && !was_cut;
  if (call.generation_stamp < last.generation_stamp || shortens ||
      IsFromLaterMoment(call.generation_stamp, last) || !AddExtent(call.object, &file)) {
    RefuseLate(call.file_id, call.block, call.object);
  }
  file.truncate_last_to.reset();
  file.server.clear();
  Update(names, file);
  // From the ninth block on, core/ns writes a row even if the report is a repetition.
  if (file.blocks.size() > 8) changed_ = true;
  if (!call.contents.empty() && call.object.exists()) changed_ = true;
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::EndBlockRecovery& call) {
  const Names names = FindForServer(call.file_id, call.block, call.object, /*recovering=*/true);
  Node file = *Find(root(), names);
  if (call.generation_stamp != 0 && call.generation_stamp < file.blocks.back().generation_stamp) {
    RefuseLate(call.file_id, call.block, call.object);
  }
  if (call.object.exists()) {
    if (!AddExtent(call.object, &file)) RefuseLate(call.file_id, call.block, call.object);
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

ns::Value ReferenceNamespace::Execution::operator()(const ns::MarkBlock& call) {
  CheckSuperuser(caller_, "storage");
  changed_ = state_.next_snapshot > 1 && call.fault != ns::BlockFault::kIncomplete;
  const Tree file = FindAnywhere(call.file_id);
  if (!HasObject(file, call.block, call.stamp) || call.fault == ns::BlockFault::kIncomplete)
    return std::monostate{};
  const auto before = state_.faults;
  const ns::Block& block = *std::ranges::find(file->blocks, call.block, &ns::Block::id);
  for (const uint64_t stamp : StampsOf(block.object)) state_.faults.erase(stamp);
  if (call.fault != ns::BlockFault::kNone) state_.faults[call.stamp] = call.fault;
  changed_ = changed_ || state_.faults != before;
  return std::monostate{};
}

// Holds only show in the list of dead objects, which the model does not have.
ns::Value ReferenceNamespace::Execution::operator()(const ns::HoldObjects&) {
  return Unseen(/*mutation=*/true);
}

ns::Value ReferenceNamespace::Execution::Unseen(bool mutation) {
  CheckSuperuser(caller_, "storage");
  changed_ = mutation;
  return std::monostate{};
}

}  // namespace jfs::sim::model
