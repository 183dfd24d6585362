// Calls of a client that writes a file.

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"

#include "sim/model/execution.h"
#include "sim/model/path.h"

namespace jfs::sim::model {
namespace {

// Returns whether both are the same block with the same generation stamp, or both are missing.
// Lengths may differ.
bool Matches(const std::optional<ns::Block>& a, const std::optional<ns::Block>& b) {
  if (!a.has_value() || !b.has_value()) return a.has_value() == b.has_value();
  return a->id == b->id && a->generation_stamp == b->generation_stamp;
}

// Returns whether the client may finish the last block with these bytes. If data servers write
// blocks, the bytes must be stored.
bool IsComplete(const Node& file, uint64_t bytes) {
  const ns::Object& object = file.blocks.back().object;
  if (!object.exists()) return bytes == 0 || file.server.empty();
  return bytes <= std::min(object.bytes, file.truncate_last_to.value_or(object.bytes));
}

// A block is written to as many data servers as the file's replication says, if there are so many.
std::string WritersOf(const std::string& offered, uint32_t replication) {
  size_t end = 0;
  for (uint32_t i = 0; i < replication && end != std::string::npos; ++i) {
    end = offered.find(',', end == 0 ? 0 : end + 1);
  }
  return offered.substr(0, end);
}

std::optional<ns::Block> FromEnd(const Node& file, size_t back) {
  if (file.blocks.size() < back) return std::nullopt;
  return file.blocks[file.blocks.size() - back];
}

}  // namespace

ns::Value ReferenceNamespace::Execution::operator()(const ns::Append& call) {
  const Walk walk = Resolve(call.path);
  if (walk.last() != nullptr && walk.last()->directory) {
    throw FileAlreadyExists(absl::StrCat("Cannot append to directory ", walk.path(),
                                         "; already exists as a directory."));
  }
  CheckAccess(walk, walk.names.size(), caller_, kWrite);
  if (walk.last() == nullptr) {
    throw FileNotFound(absl::StrCat("Failed to append to non-existent file ", walk.path(),
                                    " for client ", caller_.address));
  }
  CheckDecryptable(walk);
  TakeOver(walk, "APPEND_FILE", call.client_name, call.expired_lease);
  Node file = *Find(root(), walk.names);
  ns::AppendPoint point;
  if (!file.blocks.empty()) {
    const ns::Block& last = file.blocks.back();
    const int64_t rest = static_cast<int64_t>(file.block_size) - static_cast<int64_t>(last.bytes);
    CheckQuota(root(), ParentOf(walk.names), {0, rest * file.replication});
    if (!call.new_block && rest != 0 && Branch().has_value()) {
      file.blocks.back().generation_stamp = state_.next.generation_stamp++;
    }
    // A writer that starts a new block gets the last one too, to name it as `previous`. A full
    // block is not continued.
    if (call.new_block || rest != 0) {
      point.last_block = last;
      point.last_block->object = {};  // answers to changes do not have it
      point.offset = file.Length() - last.bytes;
    }
    file.last_block_open = !call.new_block && rest != 0;
    if (file.last_block_open) {
      file.server = WritersOf(call.server, file.replication);
      if (finalized() && !file.server.empty()) file.append_stamp = last.generation_stamp;
      // What a truncation has removed is still in the object.
      if (last.bytes < last.object.bytes) file.truncate_last_to = last.bytes;
    }
  }
  Open(&file, call.client_name, caller_.address);
  Update(walk.names, file);
  point.status = WithInherited(walk, file, StatusOf(file, ""));
  return point;
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::AddBlock& call) {
  const OpenFile found = FindOpen(call.path, call.file_id, call.client_name);
  Node file = *found.node;
  const std::string path = Join(found.names);
  const std::optional<ns::Block> last = FromEnd(file, 1);
  // After a full block, `previous` may be missing.
  const bool behind_full = !call.previous.has_value() && last.has_value() &&
                           !file.last_block_open && last->bytes >= file.block_size;
  if (!Matches(call.previous, last) && !behind_full) {
    // The way to write a block in these messages is left open.
    if (!last.has_value() || !Matches(call.previous, FromEnd(file, 2))) {
      throw WithAnyMessage(IOException(absl::StrCat("Cannot allocate block in ", path)));
    }
    // The client did not get the answer, and repeats its call.
    if (last->bytes != 0 || !file.last_block_open) {
      throw WithAnyMessage(IOException("Request looked like a retry"));
    }
    return *last;
  }
  if (file.last_block_open && !file.recovering && !IsComplete(file, call.previous->bytes)) {
    throw Refusal{"org.apache.hadoop.hdfs.server.namenode.NotReplicatedYetException",
                  absl::StrCat("Not replicated yet: ", path)};
  }
  if (file.blocks.size() >= state_.limits.max_blocks_per_file) {
    throw WithAnyMessage(IOException("File has reached the limit on maximum number of blocks"));
  }
  if (call.live_data_servers == 0) {
    throw WithAnyMessage(IOException(
        absl::StrCat("File ", path, " could only be written to 0 of the 1 minReplication nodes.")));
  }
  if (file.recovering) throw WithAnyMessage(IOException("the block before is under recovery"));
  // The block before is complete now, and counts with its real length.
  if (file.last_block_open) file.blocks.back().bytes = call.previous->bytes;
  file.last_block_open = false;
  file.truncate_last_to.reset();
  Update(found.names, file);
  if (!restoring())
    CheckQuota(root(), ParentOf(found.names),
               {0, static_cast<int64_t>(file.block_size * file.replication)});
  file.blocks.push_back({state_.next.block++, state_.next.generation_stamp++, 0});
  file.last_block_open = true;
  file.server = WritersOf(call.server, file.replication);
  Update(found.names, file);
  return file.blocks.back();
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::Complete& call) {
  OpenFile found;
  try {
    found = FindOpen(call.path, call.file_id, call.client_name);
  } catch (const Refusal& refusal) {
    // The file is closed already. If the client names the same last block, it did not get the first
    // answer.
    Names names;
    const bool by_id = call.file_id != 0;
    if (by_id && !FindById(root(), call.file_id, &names)) throw;
    const Tree node = Find(root(), by_id ? names : PlaceOf(root(), call.path).names);
    const bool lease_expired = refusal.exception == LeaseExpired("").exception;
    if (!lease_expired || node->directory || node->open) throw;
    if (!Matches(call.last, FromEnd(*node, 1))) throw;
    return ns::Truth{true};
  }
  Node file = *found.node;
  // If no block is being written, the file is complete. What the client says does not matter.
  if (file.last_block_open) {
    if (!call.last.has_value()) return ns::Truth{false};  // the last block is still being written
    if (file.recovering) throw WithAnyMessage(IOException("it is under recovery"));
    if (!Matches(call.last, FromEnd(file, 1))) {
      throw WithAnyMessage(IOException("the last block is another one"));
    }
    if (!IsComplete(file, call.last->bytes)) return ns::Truth{false};
    file.blocks.back().bytes = call.last->bytes;
  }
  Close(&file);
  Update(found.names, file);
  return ns::Truth{true};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::AbandonBlock& call) {
  const OpenFile found = FindOpen(call.path, call.file_id, call.client_name);
  Node file = *found.node;
  // HDFS compares only ids.
  if (file.blocks.empty() || file.blocks.back().id != call.block.id) return std::monostate{};
  file.blocks.pop_back();
  file.last_block_open = false;
  file.recovering = false;
  file.truncate_last_to.reset();
  file.server.clear();
  Update(found.names, file);
  return std::monostate{};
}

uint64_t ReferenceNamespace::Execution::SettledBytes(const Node& file) const {
  const ns::Block& last = file.blocks.back();
  return std::min({last.bytes, last.object.bytes, file.truncate_last_to.value_or(last.bytes)});
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::Fsync& call) {
  const OpenFile found = FindOpen(call.path, call.file_id, call.client_name);
  if (call.last_block_length.value_or(0) == 0) return std::monostate{};
  Node file = *found.node;
  // HDFS fails with a NullPointerException here.
  if (!file.last_block_open) throw WithAnyMessage(IOException("no block is being written"));
  file.blocks.back().bytes = std::max(*call.last_block_length, SettledBytes(file));
  Update(found.names, file);
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::UpdateBlockForPipeline& call) {
  FindByBlock(call.block, call.client_name);
  ns::Block block = call.block;
  block.generation_stamp = state_.next.generation_stamp++;
  return block;
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::UpdatePipeline& call) {
  const OpenFile found = FindByBlock(call.old_block, call.client_name);
  Node file = *found.node;
  ns::Block& last = file.blocks.back();
  const uint64_t bytes = std::max(call.new_block.bytes, SettledBytes(file));
  // HDFS does not check whether the stamp was ever given out. NameRaft does.
  if (call.new_block.generation_stamp <= last.generation_stamp ||
      call.new_block.generation_stamp >= state_.next.generation_stamp || bytes < last.bytes) {
    throw WithAnyMessage(IOException("an older state"));
  }
  last.generation_stamp = call.new_block.generation_stamp;
  last.bytes = bytes;
  if (!call.server.empty()) file.server = call.server;
  Update(found.names, file);
  return std::monostate{};
}

}  // namespace jfs::sim::model
