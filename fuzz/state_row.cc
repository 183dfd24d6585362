// One row of a state, as it comes from a mirror or a backup: the length of its key, key, value.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/ns/recovery/loaded_row.h"
#include "core/ns/rows/snapshot_rows.h"
#include "core/ns/tables/event_log.h"

namespace {

// The state hash relies on each record having one encoding.
template <typename Record>
void CheckEncoding(std::string_view value) {
  if (Record record; DecodeRecord(value, &record)) CHECK(EncodeRecord(record) == value);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace ns = jfs::ns;
  if (size == 0 || data[0] >= size) return 0;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string key(input.substr(1, data[0])), value(input.substr(1 + data[0]));
  ns::ParseLoadedRow({key, value}, 1);
  CheckEncoding<ns::EntryRecord>(value);
  CheckEncoding<ns::DirectoryRecord>(value);
  CheckEncoding<ns::PendingDeleteRecord>(value);
  CheckEncoding<ns::SnapshotRecord>(value);
  CheckEncoding<ns::KeptRow>(value);
  CheckEncoding<ns::Capture>(value);

  std::string original;
  if (ns::SnapshotId first = 0; ns::ParseSavedRowKey(key, &original, &first))
    CHECK(ns::SavedRowKey(original, first) == key);
  if (ns::EventRow row, again; DecodeRecord(value, &row))
    CHECK(DecodeRecord(EncodeRecord(row), &again) && again.events == row.events);
  return 0;
}
