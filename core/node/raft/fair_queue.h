#ifndef CORE_NODE_RAFT_FAIR_QUEUE_H_
#define CORE_NODE_RAFT_FAIR_QUEUE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

namespace jfs::node {

// A FIFO queue for each user, served round robin. A user's turn lasts until his items have cost one
// quantum, so cheap items do not wait for one expensive item each.
template <typename T>
class FairQueue {
 public:
  explicit FairQueue(uint64_t quantum) : quantum_(quantum) {}

  bool empty() const { return queues_.empty(); }
  size_t CountOf(const std::string& user) const {
    const auto found = queues_.find(user);
    return found == queues_.end() ? 0 : found->second.size();
  }
  void Push(const std::string& user, T item) { queues_[user].push_back(std::move(item)); }
  void PushFront(const std::string& user, T item) { queues_[user].push_front(std::move(item)); }

  // REQUIRES: !empty().
  T Pop() {
    auto at = spent_ < quantum_ ? queues_.lower_bound(user_) : queues_.upper_bound(user_);
    if (at == queues_.end()) at = queues_.begin();
    if (spent_ >= quantum_ || at->first != user_) {
      user_ = at->first;
      spent_ = 0;
    }
    T item = std::move(at->second.front());
    at->second.pop_front();
    if (at->second.empty()) queues_.erase(at);
    return item;
  }
  template <typename Predicate>
  void EraseIf(Predicate erase) {
    for (auto& [user, queue] : queues_) std::erase_if(queue, erase);
    std::erase_if(queues_, [](const auto& one) { return one.second.empty(); });
  }
  // Reports the cost of the item that Pop has returned last.
  void Charge(uint64_t cost) { spent_ += cost; }

 private:
  uint64_t quantum_;
  std::map<std::string, std::deque<T>> queues_;  // none is empty
  std::string user_;                             // whose turn it is
  uint64_t spent_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_FAIR_QUEUE_H_
