#ifndef CORE_MIRROR_TABLESTORE_ROWS_ROW_BATCH_H_
#define CORE_MIRROR_TABLESTORE_ROWS_ROW_BATCH_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/mirror/upload_io.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// Writes a batch to the data table of a copy. RowsWritten reads the response.
void SendRows(UploadIo* io, CallPurpose purpose, uint64_t copy, uint64_t batch,
              std::vector<ots::RowChange> rows);

// Returns for each row of a batch whether the data table has it or a newer one. `*problem` says why
// the others are missing.
std::vector<bool> RowsWritten(const ots::Outcome& outcome, size_t rows, std::string* problem);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_ROW_BATCH_H_
