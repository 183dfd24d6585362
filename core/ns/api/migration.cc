#include "core/ns/api/migration.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/base/codec.h"
#include "core/base/variant.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kMigrationVersion = 1;

// One list of fields for each type. They are const when they are written.
template <typename Archive>
class MigrationCodec {
 public:
  explicit MigrationCodec(Archive archive) : a_(archive) {}

  template <typename... Fields>
  void All(Fields&... fields) {
    (Code(fields), ...);
  }

 private:
  static constexpr bool kReads = std::is_same_v<Archive, In>;
  template <typename T>
  using Ref = std::conditional_t<kReads, T&, const T&>;

  template <typename T>
  void Code(T& field) {
    using Plain = std::remove_const_t<T>;
    if constexpr (std::is_same_v<Plain, bool>) {
      a_.Flag(field);
    } else if constexpr (std::is_integral_v<Plain>) {
      a_.Number(field);
    } else if constexpr (std::is_same_v<Plain, std::string>) {
      a_.Text(field);
    } else if constexpr (requires { field.has_value(); }) {
      Optional(a_, field, [this](auto& one) { this->Code(one); });
    } else if constexpr (requires { field.size(); }) {
      a_.List(field, [this](auto& one) { this->Code(one); });
    } else {
      Of(field);
    }
  }

  void Of(Ref<WallMillis> v) { Wall(a_, v); }
  void Of(Ref<Migration::Phase> v) { a_.Choice(v, Migration::Phase::kDone); }
  void Of(Ref<SetContents::How> v) { a_.Choice(v, SetContents::How::kAppend); }
  void Of(Ref<ReplayEdits::Origin> v) { a_.Choice(v, ReplayEdits::Origin::kLog); }
  void Of(Ref<UnfinishedFile> v) { All(v.open, v.tail, v.blocks, v.bytes); }
  void Of(Ref<Backlog> v) { All(v.files, v.open_files, v.blocks, v.bytes); }
  void Of(Ref<Migration> v) {
    All(v.phase, v.id, v.source, v.block_pool, v.txid, v.loaded, v.attempt, v.owner, v.lineage,
        v.backlog, v.copied_blocks, v.copied_bytes, v.copying_millis, v.began, v.replayed, v.copied,
        v.ended);
  }
  void Of(Ref<AddInode> v) {
    All(v.path, v.id, v.mode, v.owner, v.group, v.mtime, v.atime, v.replication, v.block_size);
  }
  void Of(Ref<SetContents> v) { All(v.path, v.how, v.lengths, v.open); }
  void Of(Ref<TouchDirectory> v) { All(v.path); }
  void Of(Ref<SourceEdit> v) { All(v.number, v.time, v.changes); }
  void Of(Ref<BeginMigration> v) { All(v.source, v.block_pool, v.image_txid); }
  void Of(Ref<ReplayEdits> v) { All(v.origin, v.from, v.to, v.edits); }
  void Of(Ref<MissingBlock> v) { All(v.file_id, v.index, v.id, v.offset, v.bytes); }
  void Of(Ref<AdoptBlock> v) { All(v.missing, v.staged, v.crc32c, v.millis); }
  void Of(Ref<RecopyFile> v) { All(v.file_id); }
  void Of(Ref<SetCutover> v) { All(v.attempt, v.on, v.owner, v.take_over); }
  void Of(Ref<FinishMigration> v) { All(v.attempt, v.frozen_txid, v.left_out); }
  void Of(Ref<AbortMigration>) {}
  void Of(Ref<MigrationPage::File> v) { All(v.id, v.path, v.open, v.blocks); }
  void Of(Ref<MigrationPage> v) { All(v.migration, v.unmirrored, v.files, v.next); }

  void Of(Ref<Operation> v) {
    std::string bytes = kReads ? "" : EncodeOperation(v);
    a_.Text(bytes);
    if constexpr (kReads) {
      if (!DecodeOperation(bytes, &v)) a_.Fail();
    }
  }

  void Of(Ref<SourceEdit::Change> v) {
    size_t index = v.index();
    a_.Choice(index, std::variant_size_v<SourceEdit::Change> - 1);
    if constexpr (kReads) EmplaceAlternative(index, &v);
    std::visit([this](auto& one) { this->Code(one); }, v);
  }

  Archive a_;
};

template <typename T>
std::string EncodeVersioned(const T& value) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kMigrationVersion);
  MigrationCodec(Out(&out)).All(value);
  return bytes;
}

template <typename T>
bool DecodeVersioned(std::string_view bytes, T* value) {
  *value = {};
  Decoder in(bytes);
  if (in.U8() != kMigrationVersion) return false;
  MigrationCodec(In(&in)).All(*value);
  return in.Done();
}

}  // namespace

void Backlog::Replace(const UnfinishedFile& before, const UnfinishedFile& after) {
  files += uint64_t{before.finished()} - uint64_t{after.finished()};
  open_files += uint64_t{after.open} - uint64_t{before.open};
  blocks += after.blocks - before.blocks;
  bytes += after.bytes - before.bytes;
}

Migration Migration::InLineage(uint16_t current) const {
  Migration seen = *this;
  if (phase == Phase::kCuttingOver && lineage != current) seen.phase = Phase::kFollowing;
  return seen;
}

std::string_view Migration::PhaseName() const {
  constexpr std::string_view kNames[] = {"none",         "loading",  "following",
                                         "cutting over", "aborting", "done"};
  return kNames[static_cast<size_t>(phase)];
}

std::optional<uint64_t> Migration::ExpectedPauseSeconds() const {
  // Lease recovery waits for a heartbeat of the DataNodes.
  const uint64_t fixed = backlog.open_files > 0 ? 6 : 2;
  if (phase == Phase::kLoading || (copied_blocks == 0 && backlog.blocks > 0)) return std::nullopt;
  if (copied_blocks == 0) return fixed;
  // The calls for one block take about as long as so many bytes.
  constexpr double kBlockCost = 1 << 20;
  const auto work = [](uint64_t blocks, uint64_t bytes) {
    return static_cast<double>(blocks) * kBlockCost + static_cast<double>(bytes);
  };
  // The NameNode does not know the length of an open block, so it counts as an average one.
  const double share = work(backlog.blocks, backlog.bytes) / work(copied_blocks, copied_bytes) +
                       static_cast<double>(backlog.open_files) / static_cast<double>(copied_blocks);
  return fixed +
         static_cast<uint64_t>(std::min(share * static_cast<double>(copying_millis) / 1000, 1e12));
}

Migrate EncodeStep(uint64_t id, const MigrationStep& step) {
  return {static_cast<Migrate::Step>(step.index()), id,
          std::visit([](const auto& one) { return EncodeVersioned(one); }, step)};
}

std::optional<MigrationStep> DecodeStep(const Migrate& op) {
  MigrationStep step;
  EmplaceAlternative(static_cast<size_t>(op.step), &step);
  if (!std::visit([&](auto& one) { return DecodeVersioned(op.arguments, &one); }, step))
    return std::nullopt;
  return step;
}

std::string EncodeRecord(const Migration& record) { return EncodeVersioned(record); }
std::string EncodeRecord(const UnfinishedFile& record) { return EncodeVersioned(record); }
std::string EncodeRecord(const MigrationPage& record) { return EncodeVersioned(record); }

bool DecodeRecord(std::string_view bytes, Migration* record) {
  return DecodeVersioned(bytes, record);
}

bool DecodeRecord(std::string_view bytes, UnfinishedFile* record) {
  return DecodeVersioned(bytes, record) && !record->finished();
}

bool DecodeRecord(std::string_view bytes, MigrationPage* record) {
  return DecodeVersioned(bytes, record);
}

}  // namespace jfs::ns
