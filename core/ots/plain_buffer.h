#ifndef CORE_OTS_PLAIN_BUFFER_H_
#define CORE_OTS_PLAIN_BUFFER_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/ots/row.h"
#include "core/ots/value.h"

// PlainBuffer is the encoding of rows and keys in Tablestore's messages
// (docs/internals/formats/tablestore.md). Every cell and every row has a CRC-8, which decoding
// checks.
namespace jfs::ots {

// Encode one row, with a header. A key is a row without cells. Cells are written in the given
// order. REQUIRES: names and values are shorter than 4 GiB.
std::string EncodeRow(const Row& row);
std::string EncodeKey(const PrimaryKey& key);
// Encodes several rows, with one header. Returns an empty string if there are none, which the
// official clients accept.
std::string EncodeRows(std::span<const Row> rows);
// Adds the result of EncodeRow to a result of EncodeRows.
void AppendEncodedRow(std::string_view row, std::string* rows);

// Decodes all rows of `bytes`, which may be anything. Empty bytes, or a header alone, have no rows.
// Zero bytes after the last row are ignored, because one official client sends them. Returns
// DataLoss, with the offset, if something is cut short, unknown or at a wrong place, or if a
// checksum does not match.
absl::StatusOr<std::vector<Row>> DecodeRows(std::string_view bytes);
// Decodes exactly one row, like DecodeRows.
absl::StatusOr<Row> DecodeRow(std::string_view bytes);

// Encode and decode a value without length and name, as in filters and partition ranges.
std::string EncodeBareValue(const Value& value);
absl::StatusOr<Value> DecodeBareValue(std::string_view bytes);

}  // namespace jfs::ots

#endif  // CORE_OTS_PLAIN_BUFFER_H_
