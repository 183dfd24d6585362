#ifndef CORE_NODE_STATE_ROWS_H_
#define CORE_NODE_STATE_ROWS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/kv/view.h"
#include "core/mirror/io.h"
#include "core/ns/api/request.h"

namespace jfs::node {

// Reads for the mirror from the state of a master.
class StateRows : public mirror::StateReader {
 public:
  // `new_inodes`: ReadRows leaves out inodes from this id on, because the outbox has them. 0: none.
  StateRows(const kv::View* store, ns::InodeId new_inodes)
      : store_(*store), new_inodes_(new_inodes) {}

  absl::Status ReadOutbox(uint64_t first, uint64_t max_bytes,
                          std::vector<std::string>* rows) override;
  absl::Status ReadRows(const std::string& after, uint32_t max_rows, uint64_t max_bytes,
                        std::vector<mirror::StateRow>* rows, bool* end) override;

 private:
  const kv::View& store_;
  const ns::InodeId new_inodes_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_STATE_ROWS_H_
