#ifndef CORE_MIRROR_BUCKET_MANIFEST_H_
#define CORE_MIRROR_BUCKET_MANIFEST_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/mirror/fence.h"
#include "core/mirror/object_io.h"

namespace jfs::mirror {

struct TableRef {
  CheckpointId id;
  // The table has the rows with keys up to this one that the table before it does not cover. The
  // last table covers all further keys.
  std::string through;
  uint64_t rows = 0;
  uint64_t row_bytes = 0;  // of keys and values
  friend bool operator==(const TableRef&, const TableRef&) = default;
};

// The tables of a checkpoint, in the order of their keys. None: there are no rows.
struct Manifest {
  std::vector<TableRef> tables;

  // Returns the place of the table that covers `key`, or 0 if there are none.
  size_t Find(std::string_view key) const;
};

std::string EncodeManifest(const Manifest& manifest);
// Returns nothing for bytes that EncodeManifest does not write.
std::optional<Manifest> DecodeManifest(std::string_view bytes);

// Takes the outcome of a read of a table or a manifest. Returns the errors of StatusOfRead, or
// DataLoss if it has other bytes than `id` names.
absl::Status CheckObject(const std::string& name, const CheckpointId& id,
                         const ObjectOutcome& outcome);
absl::StatusOr<Manifest> ManifestOf(const CheckpointId& id, const ObjectOutcome& outcome);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_MANIFEST_H_
