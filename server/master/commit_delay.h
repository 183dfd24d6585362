#ifndef SERVER_MASTER_COMMIT_DELAY_H_
#define SERVER_MASTER_COMMIT_DELAY_H_

#include <set>
#include <vector>

#include "core/base/time.h"
#include "core/node/io.h"

namespace jfs::master {

// Lets the calls of clients that write small files wait for each other, so that they share a log
// entry. It does so only while CPUs are short and many files are being written. Other calls
// never wait. docs/internals/decisions/0013-commit-delay.md says why.
class CommitDelay {
 public:
  static constexpr Duration kLongest = 5 * kMillisecond;
  static constexpr Duration kPeriod = 500 * kMillisecond;

  // Call it once in kPeriod.
  void BeginPeriod(bool cpus_busy);

  // Adds `call` to `inputs`, now or in a later call. Calls keep their order.
  void Submit(Micros now, node::ClientCommand call, std::vector<node::Input>* inputs);
  // Adds all calls that wait. Call it at deadline().
  void GiveUp(std::vector<node::Input>* inputs);
  // kNever: no call waits.
  Micros deadline() const { return deadline_; }

 private:
  // Returns whether the operation is a step in writing a file.
  bool Track(const ns::Operation& operation);
  void Release(std::vector<node::Input>* inputs);

  bool cpus_busy_ = false;
  // Open files that got a block in this period, and in the one before. Their writers will soon
  // call.
  std::set<ns::InodeId> files_, older_files_;
  std::vector<node::ClientCommand> waiting_;
  Micros deadline_ = kNever;
  int lonely_calls_ = 0;  // have waited alone, in a row, in this period
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_COMMIT_DELAY_H_
