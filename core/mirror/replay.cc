#include "core/mirror/replay.h"

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::mirror {
namespace {

// The first byte of a cursor says which stage it is in.
constexpr uint8_t kJournalStage = 2;

std::string Hex(uint64_t number) { return absl::StrCat(absl::Hex(number, absl::kZeroPad16)); }

std::string FormatCarried(const Carried& carried) {
  return Concat(carried.directories, " directories, ", carried.files, " files, ", carried.bytes,
                " bytes, next lease ", carried.next_lease, ", next namespace ",
                carried.next_namespace, ", time ", carried.wall.value);
}

}  // namespace

std::string JournalPlace::Encode() const {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kJournalStage);
  out.Varint(run);
  out.Varint(done);
  out.U64(chain);
  out.Varint(changes);
  return bytes;
}

std::optional<JournalPlace> JournalPlace::Decode(std::string_view cursor) {
  Decoder in(cursor);
  if (in.U8() != kJournalStage) return std::nullopt;
  const JournalPlace place{in.Varint(), in.Varint(), in.U64(), in.Varint()};
  return in.Done() ? std::optional(place) : std::nullopt;
}

Replay::Replay(const LoadLimits& limits, const Fence& sealed, const JournalPlace& from,
               PlantedBugs bugs)
    : sealed_(sealed), bugs_(bugs), place_(from), builder_(limits, from.Encode()) {
  if (bugs_.Has(PlantedBug::kA10JournalNotLoaded)) {
    place_ = {.run = sealed_.last + 1, .done = sealed_.last, .chain = sealed_.chain};
    builder_.Close(place_.Encode());
  }
}

bool Replay::needs_run() const {
  return builder_.ready() == 0 && !current_.has_value() && place_.done != sealed_.last &&
         next_row_ == run_.rows.size();
}

absl::Status Replay::Add(Run run) {
  run_ = std::move(run);
  next_row_ = 0;
  // An earlier leader may have stopped inside this run. Skip the rows that it has loaded.
  for (outbox::OutboxRow row; next_row_ < run_.rows.size(); ++next_row_) {
    if (!outbox::DecodeOutboxRow(run_.rows[next_row_], &row) || row.last > place_.done) {
      return absl::OkStatus();
    }
  }
  return absl::DataLossError(
      Concat(run_.name, " ends before sequence ", place_.done + 1, ", and says ", run_.last));
}

absl::StatusOr<std::optional<Chunk>> Replay::Take() {
  while (builder_.ready() == 0 && !finished_ && !needs_run()) {
    if (current_.has_value()) {
      GiveOutChanges();
    } else {
      JFS_RETURN_IF_ERROR(place_.done == sealed_.last ? Finish() : NextOutboxRow());
    }
  }
  return builder_.Take();
}

absl::Status Replay::NextOutboxRow() {
  const std::string bytes = std::move(run_.rows[next_row_]);
  ++next_row_;
  outbox::OutboxRow row;
  if (!outbox::DecodeOutboxRow(bytes, &row)) {
    return absl::DataLossError(
        Concat(run_.name, " has no outbox row as its row ", next_row_, " of ", run_.rows.size()));
  }
  JFS_RETURN_IF_ERROR(Verify(bytes, row));
  current_chain_ = outbox::NextChain(place_.chain, bytes);
  current_ = std::move(row);
  return absl::OkStatus();
}

absl::Status Replay::Verify(std::string_view bytes, const outbox::OutboxRow& row) const {
  const auto wrong = [&](std::string_view what) {
    return absl::DataLossError(
        Concat(run_.name, ", outbox row ", row.first, " to ", row.last, ": ", what));
  };
  if (row.first != place_.done + 1) {
    return wrong(Concat("the one before it ended with ", place_.done));
  }
  if (row.previous_chain != place_.chain) {
    return wrong(Concat("its chain begins with ", Hex(row.previous_chain),
                        ", the rows before it make ", Hex(place_.chain)));
  }
  if (place_.changes > row.changes.size()) {
    return wrong(Concat("it has ", row.changes.size(), " changes, of which ", place_.changes,
                        " are loaded"));
  }
  const bool last_of_run = next_row_ == run_.rows.size();
  if (last_of_run ? row.last != run_.last : row.last >= run_.last) {
    return wrong(Concat("the run's last sequence is ", run_.last, ", and this is its row ",
                        next_row_, " of ", run_.rows.size()));
  }
  if (row.last != sealed_.last) return absl::OkStatus();
  if (const uint64_t chain = outbox::NextChain(place_.chain, bytes); chain != sealed_.chain) {
    return wrong(Concat("with this last row the chain is ", Hex(chain), ", and the fence says ",
                        Hex(sealed_.chain)));
  }
  const Carried& carried = row;
  if (carried != sealed_.carried) {
    return wrong(Concat("this last row says ", FormatCarried(carried), ", and the fence ",
                        FormatCarried(sealed_.carried)));
  }
  return absl::OkStatus();
}

absl::Status Replay::Finish() {
  if (place_.chain != sealed_.chain) {
    return absl::DataLossError(Concat("the chain at sequence ", place_.done, " is ",
                                      Hex(place_.chain), ", and the fence says ",
                                      Hex(sealed_.chain)));
  }
  builder_.Close(place_.Encode());
  finished_ = true;
  return absl::OkStatus();
}

void Replay::GiveOutChanges() {
  std::vector<outbox::RowChange>& changes = current_->changes;
  while (place_.changes < changes.size()) {
    outbox::RowChange& change = changes[place_.changes];
    LoadedRow loaded{.key = change.key, .value = std::move(change.after)};
    if (builder_.Full(loaded)) {
      // The chunk ends before this change. Keep the change for the next chunk.
      change.after = std::move(loaded.value);
      builder_.Close(place_.Encode());
      return;
    }
    const bool skipped = bugs_.Has(PlantedBug::kA09DeletesNotLoaded) && !loaded.value.has_value();
    if (!skipped) builder_.Add(std::move(loaded));
    ++place_.changes;
  }
  place_.done = current_->last;
  place_.chain = current_chain_;
  place_.changes = 0;
  if (next_row_ == run_.rows.size()) place_.run = run_.next;
  current_.reset();
}

}  // namespace jfs::mirror
