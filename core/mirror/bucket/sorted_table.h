#ifndef CORE_MIRROR_BUCKET_SORTED_TABLE_H_
#define CORE_MIRROR_BUCKET_SORTED_TABLE_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/codec.h"
#include "core/mirror/io.h"

// A table has the rows of one range of keys, in order, in blocks that are packed one by one
// (docs/internals/formats/bucket-mirror.md). So no step takes longer than one block does.
namespace jfs::mirror {

// Appends a block to `table`, which is empty at first. REQUIRES: the keys rise.
void AppendBlock(std::vector<StateRow> rows, std::string* table);

// The bytes of the table must outlive the reader.
class BlockReader {
 public:
  explicit BlockReader(std::string_view table);

  bool finished() const { return in_.Done(); }
  // Returns DataLoss if the bytes are no table. REQUIRES: !finished().
  absl::StatusOr<std::vector<StateRow>> Next();

 private:
  Decoder in_;
  std::string last_key_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_SORTED_TABLE_H_
