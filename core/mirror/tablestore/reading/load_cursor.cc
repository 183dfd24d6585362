#include "core/mirror/tablestore/reading/load_cursor.h"

#include <algorithm>

#include "core/base/codec.h"
#include "core/base/overload.h"
#include "core/mirror/loader.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {
namespace {

// The first byte of a cursor, which is also its version. The cursor at the end is a word that
// begins with another byte.
constexpr uint8_t kData = 1;

}  // namespace

DataPlace PlaceBefore(int64_t hash, uint64_t chunk) {
  // No key of a row begins with a zero. So earlier versions, too, go on before the rows.
  std::string mark;
  Encoder out(&mark);
  out.U8(0);
  out.U64(chunk);
  ots::PrimaryKey key = DataKey("");
  key[0].value = ots::Value::Integer(hash);
  key[1].value = ots::Value::Blob(std::move(mark));
  return {std::move(key)};
}

int64_t HashOf(const DataPlace& place) {
  return place.next.has_value() ? (*place.next)[0].value.integer() : INT64_MIN;
}

uint64_t ChunkOf(const DataPlace& place) {
  if (!place.next.has_value()) return 0;
  Decoder in((*place.next)[1].value.bytes());
  const bool marked = in.U8() == 0;
  const uint64_t chunk = in.U64();
  return marked && in.Done() ? chunk : 0;
}

std::string EncodeCursor(const LoadPlace& place) {
  std::string bytes;
  Encoder out(&bytes);
  std::visit(Overload{
                 [&](const DataPlace& data) {
                   if (!data.next.has_value()) return;
                   out.U8(kData);
                   out.U64(static_cast<uint64_t>((*data.next)[0].value.integer()));
                   out.Raw((*data.next)[1].value.bytes());
                 },
                 [&](const JournalPlace& journal) { bytes = journal.Encode(); },
                 [&](const EndPlace&) { out.Raw(Loader::kEnd); },
             },
             place);
  return bytes;
}

std::optional<LoadPlace> DecodeCursor(std::string_view cursor) {
  if (cursor.empty()) return DataPlace{};
  if (cursor == Loader::kEnd) return EndPlace{};
  if (const std::optional<JournalPlace> journal = JournalPlace::Decode(cursor)) return *journal;
  Decoder in(cursor);
  const uint8_t stage = in.U8();
  const uint64_t hash = in.U64();
  if (!in.ok() || stage != kData) return std::nullopt;
  ots::PrimaryKey key = DataKey("");
  key[0].value = ots::Value::Integer(static_cast<int64_t>(hash));
  key[1].value = ots::Value::Blob(std::string(in.rest()));
  return DataPlace{std::move(key)};
}

}  // namespace jfs::mirror
