#include "core/ns/replica.h"

#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/kv/overlay.h"
#include "core/ns/keys.h"
#include "core/ns/loaded_row.h"
#include "core/ns/records.h"
#include "core/ns/rows.h"

namespace jfs::ns {
namespace {

// Returns the value of a row, or nothing if there is none.
absl::StatusOr<std::optional<std::string>> ReadRow(const kv::View& view, const std::string& key) {
  std::string value;
  bool found = false;
  JFS_RETURN_IF_ERROR(view.Get(key, &value, &found));
  if (!found) return std::nullopt;
  return std::optional<std::string>(std::move(value));
}

}  // namespace

absl::StatusOr<Replica> Replica::Open(const kv::View& view, PlantedBugs bugs) {
  const std::string record_key = MetaKey(MetaRow::kMirror);
  const std::string hash_key = MetaKey(MetaRow::kStateHash);
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> record, ReadRow(view, record_key));
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> hash, ReadRow(view, hash_key));
  if (!hash.has_value()) {
    return Replica(MirrorRecord{.state = MirrorState::kOn, .whole = true}, bugs);
  }
  MirrorRecord decoded;
  if (record.has_value() && !DecodeRecord(*record, &decoded)) return CorruptRow(record_key);
  if (!decoded.whole) {
    return absl::FailedPreconditionError(
        "namespace.meta-dir has the state of a master with another namespace.backend.type. Give "
        "this "
        "master an empty directory. docs/operating/mirror.md says how to change the backend of a "
        "cluster");
  }
  Replica replica(decoded, bugs);
  replica.record_hash_ = RowHash(record_key, *record);
  Decoder in(*hash);
  replica.state_hash_ = in.U64();
  if (!in.Done()) return CorruptRow(hash_key);
  const std::string outbox = PrefixOf(Prefix::kOutbox);
  const auto at = view.Scan(outbox, EndOf(outbox));
  for (; at->Valid(); at->Next()) {
    replica.own_outbox_.emplace_back(at->key(), RowHash(at->key(), at->value()));
  }
  JFS_RETURN_IF_ERROR(at->status());
  return replica;
}

Replica Replica::BeginLoading(uint64_t last, uint64_t chain, PlantedBugs bugs) {
  Replica replica(
      MirrorRecord{
          .state = MirrorState::kOn, .mirrored = last, .last = last, .chain = chain, .whole = true},
      bugs);
  replica.loading_ = true;
  return replica;
}

void Replica::FinishLoading() {
  loading_ = false;
  changed_.clear();
}

void Replica::WriteHash(uint64_t state_hash, kv::WriteBatch* changes) const {
  std::string hash;
  Encoder(&hash).U64(state_hash);
  changes->Put(MetaKey(MetaRow::kStateHash), hash);
}

absl::Status Replica::Write(const kv::View& present, const std::string& key,
                            const std::optional<std::string>& value, uint64_t* state_hash,
                            kv::WriteBatch* changes) {
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> before, ReadRow(present, key));
  if (before) *state_hash -= RowHash(key, *before);
  if (value) {
    *state_hash += RowHash(key, *value);
    changes->Put(key, *value);
  } else {
    changes->Delete(key);
  }
  return absl::OkStatus();
}

absl::Status Replica::DerivePlace(const kv::View& present, const std::string& key,
                                  const std::string& value, uint64_t* state_hash,
                                  kv::WriteBatch* changes) {
  InodeId directory = 0;
  std::string_view name;
  if (!ParseEntryKey(key, &directory, &name)) return absl::OkStatus();
  std::optional<InodeId> file;
  if (!FileOfEntry(value, &file)) return CorruptRow(key);
  if (!file.has_value()) return absl::OkStatus();
  const std::string place = FilePlaceKey(*file);
  if (changed_.contains(Hash64(place, 0))) return absl::OkStatus();
  const FilePlaceRecord record{directory, std::string(name)};
  return Write(present, place, EncodeRecord(record), state_hash, changes);
}

absl::Status Replica::AddRow(const kv::View& view, const std::string& key, const std::string& value,
                             kv::WriteBatch* batch) {
  CHECK(loading_);
  if (changed_.contains(Hash64(key, 0))) return absl::OkStatus();
  const kv::Overlay present(&view, batch);
  kv::WriteBatch changes;
  uint64_t state_hash = state_hash_;
  JFS_RETURN_IF_ERROR(Write(present, key, value, &state_hash, &changes));
  JFS_RETURN_IF_ERROR(DerivePlace(present, key, value, &state_hash, &changes));
  WriteHash(state_hash, &changes);
  state_hash_ = state_hash;
  batch->Append(changes);
  return absl::OkStatus();
}

absl::Status Replica::Apply(const kv::View& view, const outbox::OutboxRow& row, uint64_t chain,
                            kv::WriteBatch* batch) {
  if (row.others.empty()) {
    return absl::DataLossError(absl::StrCat("the journal entry of sequence ", row.first,
                                            " has not every row of the state"));
  }
  if (row.first != record_.last + 1 || row.previous_chain != record_.chain) {
    return absl::DataLossError(absl::StrCat("the journal goes on with sequence ", row.first,
                                            " after sequence ", record_.last,
                                            ", or is that of another cluster"));
  }
  kv::WriteBatch changes;
  uint64_t state_hash = state_hash_;
  const kv::Overlay present(&view, batch);
  for (const outbox::RowValue& other : row.others) {
    JFS_RETURN_IF_ERROR(Write(present, other.key, other.value, &state_hash, &changes));
    if (loading_) changed_.try_emplace(Hash64(other.key, 0), true);
  }
  for (const outbox::RowChange& change : row.changes) {
    if (bugs_.Has(PlantedBug::kJ04FollowerSkipsRow) && Hash64(change.key, row.last) % 500 == 0) {
      continue;
    }
    if (loading_ && !change.after.has_value() && !changed_.contains(Hash64(change.key, 0)) &&
        bugs_.Has(PlantedBug::kJ14LoadDropsDeletions)) {
      continue;
    }
    JFS_RETURN_IF_ERROR(Write(present, change.key, change.after, &state_hash, &changes));
    if (!loading_) continue;
    changed_.try_emplace(Hash64(change.key, 0), true);
    // The file may be older than the journal. Then AddRow leaves its entry out.
    if (change.after.has_value() && !bugs_.Has(PlantedBug::kJ07PlaceNotDerived)) {
      JFS_RETURN_IF_ERROR(DerivePlace(present, change.key, *change.after, &state_hash, &changes));
    }
  }
  for (const auto& [key, hash] : own_outbox_) {
    state_hash -= hash;
    changes.Delete(key);
  }

  MirrorRecord record = record_;
  record.last = record.mirrored = row.last;
  record.chain = chain;
  const std::string key = MetaKey(MetaRow::kMirror);
  const std::string value = EncodeRecord(record);
  const uint64_t record_hash = RowHash(key, value);
  state_hash += record_hash - record_hash_;
  changes.Put(key, value);
  WriteHash(state_hash, &changes);

  own_outbox_.clear();
  batch->Append(changes);
  record_ = std::move(record);
  record_hash_ = record_hash;
  state_hash_ = state_hash;
  return absl::OkStatus();
}

}  // namespace jfs::ns
