#ifndef CORE_DATA_NODE_PIPELINE_FILE_PREFETCHER_H_
#define CORE_DATA_NODE_PIPELINE_FILE_PREFETCHER_H_

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/data_node/context/context.h"
#include "core/data_node/pipeline/block_reader.h"

namespace jfs::blocks {

// Fetches the next small files of a directory into the cache while a client reads them in order.
// A data server sees no names, so it asks the leader's PrefetchPlanner. No read waits for that, or
// fails with it. Any thread may call any function.
class FilePrefetcher {
 public:
  // The context and `server`, which is this server's id, must outlive it.
  FilePrefetcher(const Context& context, const std::string& server)
      : context_(context), server_(server), monitor_(context.env->NewMonitor()) {}

  // Notes that the client with this name is about to read all of a block.
  void NoteRead(std::string_view client, const BlockReader& reader);

 private:
  struct Prefetched {
    ns::BlockId block = 0;
    bool is_trigger = false;
    uint64_t client = 0;  // whose scan a trigger continues
  };

  // Returns whether the leader is to be asked, and counts that call.
  bool BeginCall(bool missed, PlanPrefetch* call);
  void Run(PlanPrefetch call);

  const Context& context_;
  const std::string& server_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  std::map<uint64_t, Prefetched> unread_;   // by slot, which several blocks share
  size_t calls_ = 0;                        // in flight
  Micros paused_until_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_FILE_PREFETCHER_H_
