#include "server/master/commit_delay.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace jfs::master {
namespace {

// Then one thread seems to write all the files, and nobody can join its calls.
constexpr int kMostLonelyCalls = 3;

}  // namespace

void CommitDelay::BeginPeriod(bool cpus_busy) {
  cpus_busy_ = cpus_busy;
  lonely_calls_ = 0;
  older_files_ = std::exchange(files_, {});
}

bool CommitDelay::Track(const ns::Operation& operation) {
  if (const auto* add = std::get_if<ns::AddBlock>(&operation)) {
    older_files_.erase(add->file_id);
    files_.insert(add->file_id);
    return true;
  }
  if (const auto* complete = std::get_if<ns::Complete>(&operation)) {
    older_files_.erase(complete->file_id);
    files_.erase(complete->file_id);
    return true;
  }
  return std::holds_alternative<ns::Create>(operation) ||
         std::holds_alternative<ns::StoreBlock>(operation);
}

void CommitDelay::Submit(Micros now, node::ClientCommand call, std::vector<node::Input>* inputs) {
  const bool may_wait =
      Track(call.command.operation) && cpus_busy_ && lonely_calls_ < kMostLonelyCalls;
  if (!waiting_.empty()) lonely_calls_ = 0;
  // At least half of the writers go on working, so the CPUs stay busy.
  if (may_wait && waiting_.size() + 1 < (files_.size() + older_files_.size()) / 2) {
    waiting_.push_back(std::move(call));
    deadline_ = std::min(deadline_, now + kLongest);
    return;
  }
  Release(inputs);
  inputs->push_back(std::move(call));
}

void CommitDelay::GiveUp(std::vector<node::Input>* inputs) {
  if (waiting_.size() == 1) ++lonely_calls_;
  Release(inputs);
}

void CommitDelay::Release(std::vector<node::Input>* inputs) {
  for (node::ClientCommand& call : waiting_) inputs->push_back(std::move(call));
  waiting_.clear();
  deadline_ = kNever;
}

}  // namespace jfs::master
