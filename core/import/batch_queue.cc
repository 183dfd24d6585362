#include "core/import/batch_queue.h"

#include <algorithm>
#include <utility>

namespace jfs::importer {

bool NeedsRetry(const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  return reply.outcome != Outcome::kReply && reply.outcome != Outcome::kDiskLow &&
         reply.outcome != Outcome::kTooLarge;
}

bool BatchQueue::Accepts(const std::string& user) const {
  if (batches_ < options_.most_batches) return true;
  const auto found = users_.find(user);
  return found == users_.end() || found->second.waiting.empty();
}

void BatchQueue::Add(Batch batch) {
  User& user = users_[batch.common.caller.user];
  const size_t operations = batch.operations.size();
  user.waiting.push_back(std::make_shared<Open>(Open{std::move(batch), {}, operations}));
  user.waiting.back()->replies.reserve(operations);
  ++batches_;
}

bool BatchQueue::ready() const {
  return std::ranges::any_of(users_, [this](const auto& one) { return IsReady(one.second); });
}

void BatchQueue::SubmitNext() {
  for (auto& [name, user] : users_) {
    for (size_t left = options_.operations_per_step; left > 0 && IsReady(user); --left)
      SubmitOne(&user);
  }
  std::erase_if(users_, [](const auto& one) { return one.second.weight == 0; });
}

void BatchQueue::SubmitOne(User* user) {
  const std::shared_ptr<Open> open = user->waiting.front();
  Batch& batch = open->batch;
  const size_t place = open->replies.size();
  open->replies.emplace_back();
  ns::Command command = batch.common;
  command.call.call = batch.operations[place].call_id;
  command.operation = std::move(batch.operations[place].operation);
  const uint64_t weight = node::WeightOf(command.operation);
  user->weight += weight;
  batch.submit(std::move(command),
               [this, user, open, place, weight](const node::ClientReply& reply) {
                 user->weight -= weight;
                 open->replies[place] = reply;
                 if (--open->missing == 0) open->batch.answer(open->replies);
                 // The operations behind this one may need it, so they must not overtake it.
                 if (NeedsRetry(reply)) RefuseWaiting(user, reply);
               });
  if (place + 1 < batch.operations.size()) return;
  user->waiting.pop_front();
  --batches_;
}

void BatchQueue::RefuseWaiting(User* user, const node::ClientReply& reply) {
  for (const std::shared_ptr<Open>& open : std::exchange(user->waiting, {})) {
    --batches_;
    open->missing -= open->batch.operations.size() - open->replies.size();
    open->replies.push_back(reply);
    if (options_.bugs.Has(PlantedBug::kM04DroppedCountsAsDone)) {
      open->replies.back() = {};
      open->replies.resize(open->batch.operations.size());
    }
    if (open->missing == 0) open->batch.answer(open->replies);
  }
}

}  // namespace jfs::importer
