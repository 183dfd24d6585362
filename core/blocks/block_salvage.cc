#include "core/blocks/block_salvage.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/replica_uploader.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kSalvagePieceBytes = 1 << 20;
// No block has an id with this bit.
constexpr ns::BlockId kScratchBlock = uint64_t{1} << 63;

// The contents that a block has had at some time.
struct BlockVersion {
  uint64_t generation_stamp = 0;
  uint64_t bytes = 0;
  ns::Object object = {};  // if it does not exist, the version is the replica
};

class Salvage {
 public:
  Salvage(const Context& context, Volume* volume, const ns::BlockState& state,
          const std::optional<Replica>& replica)
      : context_(context), volume_(volume), state_(state), replica_(replica) {}

  absl::StatusOr<std::optional<ns::Object>> Run() {
    JFS_ASSIGN_OR_RETURN(std::vector<BlockVersion> versions, ListVersions());
    const uint64_t stamp = state_.block.generation_stamp;
    // In the present state, all later stamps are those of the same writer.
    const bool present = context_.masters->last_source().Owns(stamp);
    if (replica_.has_value())
      versions.insert(versions.begin(), {replica_->block.generation_stamp, replica_->block.bytes});
    std::ranges::stable_sort(versions, {}, &BlockVersion::generation_stamp);
    BlockVersion best{stamp, state_.stored_bytes(), state_.block.object};
    for (const BlockVersion& version : versions) {
      if (version.bytes <= best.bytes) continue;
      if (!present && best.bytes > 0 && version.generation_stamp != best.generation_stamp) {
        JFS_ASSIGN_OR_RETURN(const bool extends, Extends(version, best));
        if (!extends) break;
      }
      best = version;
    }
    if (best.bytes == state_.stored_bytes()) return ns::Object();
    if (!best.object.exists()) return std::nullopt;
    return Copy(best);
  }

 private:
  BlockReader Open(const BlockVersion& version) const {
    return version.object.exists() ? BlockReader(volume_, state_.block.id, version.object)
                                   : BlockReader(*replica_);
  }

  // Returns the objects of the block's writer, and of later ones in the same cluster.
  absl::StatusOr<std::vector<BlockVersion>> ListVersions() const {
    const std::string any = volume_->NameOf({state_.block.id, 0});
    std::vector<std::pair<std::string, uint64_t>> listed;
    JFS_RETURN_IF_ERROR(volume_->store().List(any.substr(0, any.rfind('_') + 1),
                                              [&](const std::string& name, uint64_t bytes) {
                                                if (bytes > ObjectBytes(state_.stored_bytes()))
                                                  listed.emplace_back(name, bytes);
                                              }));
    const uint64_t stamp = state_.block.generation_stamp;
    // An object without a generation stamp will do if no other writer can have made it.
    const bool sole = listed.size() == 1 && !state_.block.object.exists();
    std::vector<BlockVersion> versions;
    for (const auto& [name, size] : listed) {
      std::string bytes(kFooterBytes, '\0');
      JFS_RETURN_IF_ERROR(
          volume_->store().Read(name, size - kFooterBytes, kFooterBytes, bytes.data()));
      const std::optional<Footer> footer = DecodeFooter(bytes);
      if (!footer.has_value()) {
        return absl::DataLossError(
            Concat("the footer of ", name, " is corrupt. To do without that object, move it away"));
      }
      const uint64_t written =
          footer->generation_stamp == 0 && sole ? stamp : footer->generation_stamp;
      if (!FollowsInSameCluster(written, stamp)) continue;
      versions.push_back({written,
                          footer->bytes,
                          {volume_->number(), footer->id.stamp, footer->bytes, footer->crc32c}});
    }
    return versions;
  }

  // Returns whether `longer` begins with the bytes of `shorter`.
  absl::StatusOr<bool> Extends(const BlockVersion& longer, const BlockVersion& shorter) const {
    BlockReader first = Open(longer), second = Open(shorter);
    JFS_ASSIGN_OR_RETURN(const uint32_t first_sum, first.Crc32cOf(shorter.bytes));
    JFS_ASSIGN_OR_RETURN(const uint32_t second_sum, second.Crc32cOf(shorter.bytes));
    if (first_sum == second_sum) return true;
    // A corrupt checksum must not pass for a truncation.
    for (uint64_t at = 0; at < shorter.bytes; at += kSalvagePieceBytes) {
      const uint64_t end = std::min(shorter.bytes, at + kSalvagePieceBytes);
      BlockReader::Piece a, b;
      JFS_RETURN_IF_ERROR(first.Read(at, end, &a));
      JFS_RETURN_IF_ERROR(first.Verify(at, a));
      JFS_RETURN_IF_ERROR(second.Read(at, end, &b));
      JFS_RETURN_IF_ERROR(second.Verify(at, b));
      if (a.data != b.data) return false;
    }
    return true;
  }

  // The cluster that has written the object may delete it, so the block gets one of its own.
  absl::StatusOr<ns::Object> Copy(const BlockVersion& version) const {
    OpenBlock block{state_.file_id, state_.block.id, version.generation_stamp, volume_->number()};
    JFS_ASSIGN_OR_RETURN(ReplicaMap::Claim scratch,
                         context_.replicas->Take(block.id | kScratchBlock, nullptr));
    JFS_RETURN_IF_ERROR(scratch.Create(block, version.bytes, /*hidden=*/true));
    BlockReader reader = Open(version);
    JFS_RETURN_IF_ERROR(CopyIntoReplica(&reader, version.bytes, &scratch, &block));
    return ReplicaUploader(context_, &scratch, volume_).Finish(block);
  }

  const Context& context_;
  Volume* const volume_;
  const ns::BlockState& state_;
  const std::optional<Replica>& replica_;
};

}  // namespace

absl::StatusOr<std::optional<ns::Object>> SalvageBlock(const Context& context,
                                                       const ns::BlockState& state,
                                                       const std::optional<Replica>& replica) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Of(state.ns));
  return Salvage(context, volume, state, replica).Run();
}

absl::Status CopyIntoReplica(BlockReader* reader, uint64_t bytes, ReplicaMap::Claim* claim,
                             OpenBlock* block) {
  JFS_ASSIGN_OR_RETURN(block->format, reader->FindFormat());
  reader->Expect(0, bytes, /*certain=*/true);
  for (uint64_t at = 0; at < bytes; at += kSalvagePieceBytes) {
    BlockReader::Piece piece;
    JFS_RETURN_IF_ERROR(reader->Read(at, std::min(bytes, at + kSalvagePieceBytes), &piece));
    // The copy gets new checksums. They must not hide corruption.
    JFS_RETURN_IF_ERROR(reader->Verify(at, piece));
    Addition addition;
    CHECK(AddPacket({SumType::kNone}, {.offset = at, .data = piece.data}, block, &addition) ==
          PacketError::kNone);
    JFS_RETURN_IF_ERROR(claim->files().Write(at, {&addition, 1}));
  }
  return absl::OkStatus();
}

}  // namespace jfs::blocks
