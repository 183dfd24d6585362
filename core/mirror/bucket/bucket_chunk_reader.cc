#include "core/mirror/bucket/bucket_chunk_reader.h"

#include <utility>
#include <variant>
#include <vector>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

// The first byte of a cursor in the tables. The place of a table and its loaded rows follow.
constexpr uint8_t kTablesStage = 3;

std::string TablesCursor(uint64_t table, uint64_t rows) {
  std::string cursor;
  Encoder out(&cursor);
  out.U8(kTablesStage);
  out.Varint(table);
  out.Varint(rows);
  return cursor;
}

}  // namespace

BucketChunkReader::BucketChunkReader(const LoadLimits& limits, const Fence& sealed,
                                     const std::string& cursor, PlantedBugs bugs)
    : limits_(limits), sealed_(sealed), bugs_(bugs), builder_(limits, cursor) {
  if (const std::optional<JournalPlace> journal = JournalPlace::Decode(cursor)) {
    BeginJournal(*journal);
    return;
  }
  if (!cursor.empty()) {
    Decoder in(cursor);
    CHECK_EQ(in.U8(), kTablesStage);
    table_ = table_pushed_ = in.Varint();
    rows_loaded_before_ = in.Varint();
  }
  if (sealed.manifest.writer == 0) {
    manifest_.emplace();
  } else {
    base_.Push(ManifestName(sealed.manifest));
  }
}

void BucketChunkReader::BeginJournal(const JournalPlace& from) {
  slots_.emplace(sealed_.slot.mirror, sealed_.spans, from.run, limits_.slots_at_once);
  replay_.emplace(limits_, sealed_, from, bugs_);
  good_ = sealed_.manifest.position;
}

std::optional<ChunkReader::Read> BucketChunkReader::NextRead() {
  if (slots_.has_value()) return slots_->NextRead();
  while (manifest_.has_value() && table_pushed_ < manifest_->tables.size() &&
         base_.size() < limits_.tables_at_once) {
    base_.Push(TableName(manifest_->tables[table_pushed_++].id));
  }
  return base_.NextRead();
}

absl::Status BucketChunkReader::Add(uint64_t tag, const StoreOutcome& outcome) {
  const auto& object = std::get<ObjectOutcome>(outcome);
  return slots_.has_value() ? slots_->Add(tag, object) : base_.Add(tag, object);
}

absl::StatusOr<bool> BucketChunkReader::ReadBase() {
  if (manifest_.has_value() && table_ >= manifest_->tables.size()) {
    const JournalPlace journal{.done = sealed_.checkpoint, .chain = sealed_.checkpoint_chain};
    builder_.Close(journal.Encode());
    BeginJournal(journal);
    return true;
  }
  const ObjectOutcome* const object = base_.front();
  if (object == nullptr) return false;
  const CheckpointId id = manifest_.has_value() ? manifest_->tables[table_].id : sealed_.manifest;
  // Slots from before its checkpoint do not name it.
  good_ = std::max<uint64_t>(id.position, 1) - 1;
  if (!manifest_.has_value()) {
    JFS_ASSIGN_OR_RETURN(manifest_, ManifestOf(id, *object));
    base_.Pop();
    return true;
  }
  if (!blocks_.has_value()) {
    JFS_RETURN_IF_ERROR(CheckObject(TableName(id), id, *object));
    blocks_.emplace(object->body);
  }
  const absl::Status read = ReadBlock(manifest_->tables[table_]);
  if (!read.ok()) return absl::DataLossError(Concat(TableName(id), ": ", MessageOf(read)));
  return true;
}

absl::Status BucketChunkReader::ReadBlock(const TableRef& table) {
  JFS_ASSIGN_OR_RETURN(std::vector<StateRow> rows, blocks_->Next());
  for (StateRow& row : rows) {
    if (++rows_read_ <= rows_loaded_before_) continue;
    LoadedRow loaded{std::move(row.key), std::move(row.value)};
    if (builder_.Full(loaded)) builder_.Close(TablesCursor(table_, rows_read_ - 1));
    builder_.Add(std::move(loaded));
  }
  if (!blocks_->finished()) return absl::OkStatus();
  if (rows_read_ != table.rows) {
    return absl::DataLossError(Concat("it has ", rows_read_, " rows instead of ", table.rows));
  }
  blocks_.reset();
  base_.Pop();
  ++table_;
  rows_read_ = rows_loaded_before_ = 0;
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Chunk>> BucketChunkReader::TakeChunk() {
  while (builder_.ready() == 0 && !replay_.has_value()) {
    JFS_ASSIGN_OR_RETURN(const bool read, ReadBase());
    if (!read) return std::nullopt;
  }
  if (builder_.ready() > 0) return builder_.Take();
  while (true) {
    JFS_ASSIGN_OR_RETURN(std::optional<Chunk> chunk, replay_->Take());
    if (chunk.has_value() || !replay_->needs_run()) return chunk;
    if (replayed_lineage_ != 0) good_ = PositionOf(replayed_lineage_, replay_->place().done);
    JFS_ASSIGN_OR_RETURN(std::optional<SlotReader::Run> run, slots_->Take());
    if (!run.has_value() && !slots_->finished()) return std::nullopt;
    if (!run.has_value()) {
      return absl::DataLossError(Concat("the slots up to ", SlotName(sealed_.spans.back().end),
                                        " lack sequence ", replay_->place().done + 1));
    }
    replayed_lineage_ = run->lineage;
    JFS_RETURN_IF_ERROR(replay_->Add(
        {SlotName(run->revision), std::move(run->rows), run->last, run->revision + 1}));
  }
}

absl::StatusOr<std::optional<Chunk>> BucketChunkReader::Take() {
  absl::StatusOr<std::optional<Chunk>> chunk = TakeChunk();
  if (chunk.ok()) return chunk;
  // The search for a position begins at the floor's slot.
  if (slots_.has_value() && slots_->next() == sealed_.slot.floor.revision) good_ = 0;
  return absl::DataLossError(
      Concat(MessageOf(chunk.status()), ". ", OfferPosition(good_, sealed_.slot.floor)));
}

std::optional<std::string> BucketChunkReader::end() const {
  if (builder_.ready() > 0 || !replay_.has_value() || !replay_->finished()) return std::nullopt;
  return replay_->place().Encode();
}

}  // namespace jfs::mirror
