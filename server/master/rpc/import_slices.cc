// Passes the operations of imports to the node, a few at a time.

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "server/master/rpc/client_service.h"

namespace jfs::master {
namespace {

// Counts the blocks that an imported file has after its first one, up to what stops other imports.
uint64_t CountFurtherBlocks(const ns::Operation& operation) {
  const auto* file = std::get_if<ns::ImportFile>(&operation);
  if (file == nullptr || file->length == 0 || file->block_size == 0) return 0;
  return std::min((file->length - 1) / file->block_size, ClientService::kImportedBlocksAtOnce);
}

}  // namespace

bool ClientService::SubmitImports() {
  for (size_t left = kImportedPerTurn; left > 0 && imports_can_go_on(); --left) {
    Import& first = imports_.front();
    const size_t place = first.batch->replies.size();
    first.batch->replies.emplace_back();
    const uint64_t blocks = CountFurtherBlocks(first.operations[place].operation);
    imported_blocks_ += blocks;
    node::ClientCommand next{
        .call =
            Remember({.plan = {}, .batch = first.batch, .place = place, .imported_blocks = blocks}),
        .command = first.common};
    next.command.call.call = first.operations[place].call_id;
    next.command.operation = std::move(first.operations[place].operation);
    submitter_ = first.login.get();
    host_->Submit(std::move(next));
    submitter_ = nullptr;
    if (place + 1 == first.operations.size()) imports_.pop_front();
  }
  return imports_can_go_on();
}

// An operation has to be sent again. Those that wait behind it may need it, so they must not pass.
void ClientService::RefuseImports(const node::ClientReply& refusal) {
  while (!imports_.empty()) {
    const Import first = std::move(imports_.front());
    imports_.pop_front();
    Batch& batch = *first.batch;
    batch.missing -= first.operations.size() - batch.replies.size();
    batch.replies.push_back(refusal);
    if (batch.missing == 0) AnswerBatch(batch);
  }
}

}  // namespace jfs::master
