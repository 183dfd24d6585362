#include "core/data_node/pipeline/block_salvage.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/replica_uploader.h"

namespace jfs::blocks {
namespace {

// No block has an id with this bit.
constexpr ns::BlockId kScratchBlock = uint64_t{1} << 63;

ns::Object ObjectOf(const Volume& volume, const Footer& footer) {
  const ns::Extent extent = footer.extent();
  return {volume.number(), extent.stamp, extent.end, extent.crc32c, extent.start};
}

// NotFound if the object has been deleted since it was listed.
absl::StatusOr<Footer> ReadListedFooter(Volume* volume, const std::string& name, uint64_t size) {
  std::string bytes(kFooterBytes, '\0');
  JFS_RETURN_IF_ERROR(volume->store().Read(name, size - kFooterBytes, kFooterBytes, bytes.data()));
  if (const std::optional<Footer> footer = DecodeFooter(bytes)) return *footer;
  return absl::DataLossError(
      Concat("the footer of ", name, " is corrupt. To do without that object, move it away"));
}

struct BlockListing {
  std::vector<std::pair<std::string, uint64_t>> objects;  // names and sizes
  std::vector<uint64_t> cuts;                             // the generation stamps of cut markers

  // Returns the last generation stamp that continues the bytes which were written under this one.
  uint64_t FindCutAfter(uint64_t stamp) const {
    uint64_t first = UINT64_MAX;
    for (const uint64_t cut : cuts) {
      if (FollowsInSameCluster(cut, stamp)) first = std::min(first, cut);
    }
    return first;
  }
};

// Returns all that the store has of a block, except the extents of `known`.
absl::StatusOr<BlockListing> ListBlock(Volume* volume, ns::BlockId block, const ns::Object& known) {
  const std::string any = volume->NameOf({block, 0});
  BlockListing listing;
  JFS_RETURN_IF_ERROR(volume->store().List(
      any.substr(0, any.rfind('_') + 1), [&](const std::string& name, uint64_t bytes) {
        if (const std::optional<ObjectId> cut = ParseCutMarkerName(volume->id(), name))
          return listing.cuts.push_back(cut->stamp);
        const std::optional<ObjectId> id = ParseObjectName(volume->id(), name);
        if (id.has_value() && !known.HasExtent(id->stamp) && bytes > kFooterBytes)
          listing.objects.emplace_back(name, bytes);
      }));
  return listing;
}

absl::StatusOr<std::vector<Footer>> ReadFooters(Env* env, Volume* volume,
                                                const BlockListing& listing) {
  const auto& listed = listing.objects;
  std::vector<absl::StatusOr<Footer>> results(listed.size());
  TaskGroup readers(env);
  // Under retention, a block has an object for each recent append.
  for (size_t first = 0; first < Capped(Knob::kFootersAtOnce, listed.size()); ++first) {
    readers.Run([&, first] {
      for (size_t i = first; i < listed.size(); i += LimitOf(Knob::kFootersAtOnce)) {
        results[i] = ReadListedFooter(volume, listed[i].first, listed[i].second);
        if (!results[i].ok() && !absl::IsNotFound(results[i].status())) return;
      }
    });
  }
  readers.Join();
  std::vector<Footer> footers;
  for (const absl::StatusOr<Footer>& result : results) {
    if (absl::IsNotFound(result.status())) continue;
    JFS_RETURN_IF_ERROR(result.status());
    footers.push_back(*result);
  }
  return footers;
}

// The contents that a block has had at some time.
struct BlockVersion {
  uint64_t generation_stamp = 0;
  uint64_t start = 0, bytes = 0;  // it does not have the bytes before `start` itself
  ns::Object object = {};
  bool is_replica = false;
};

class Salvage {
 public:
  Salvage(const Context& context, Volume* volume, const ns::BlockState& state,
          const std::optional<Replica>& replica)
      : context_(context),
        volume_(volume),
        state_(state),
        replica_(replica),
        best_{state.block.generation_stamp, 0, state.stored_bytes(), state.block.object},
        stored_(best_) {}

  absl::StatusOr<std::optional<ns::Object>> Run(const SalvageOptions& options) {
    JFS_ASSIGN_OR_RETURN(const BlockListing listing,
                         ListBlock(volume_, state_.block.id, state_.block.object));
    JFS_ASSIGN_OR_RETURN(const std::vector<Footer> footers,
                         ReadFooters(context_.env, volume_, listing));
    const std::vector<BlockVersion> versions = ListVersions(footers);
    JFS_ASSIGN_OR_RETURN(present_, IsPresent(versions));
    const uint64_t cut =
        present_ ? UINT64_MAX : listing.FindCutAfter(state_.block.generation_stamp);
    for (const BlockVersion& version : versions) {
      if (version.generation_stamp > cut) break;
      JFS_ASSIGN_OR_RETURN(const bool admitted,
                           options.admits ? options.admits(version.generation_stamp) : true);
      if (!admitted) break;
      JFS_ASSIGN_OR_RETURN(const bool goes_on, Consider(version));
      if (!goes_on) break;
    }
    // An empty block is dropped, and no other cluster takes this one's appends for its own.
    if (options.forced && present_ && best_.bytes > 0)
      JFS_RETURN_IF_ERROR(PutCutMarker(volume_, state_.block.id, best_.generation_stamp));
    if (best_.bytes == state_.stored_bytes()) return ns::Object();
    if (best_.is_replica && best_.start == first_new_) return std::nullopt;
    return CopyBest();
  }

 private:
  absl::StatusOr<bool> IsPresent(const std::vector<BlockVersion>& versions) const {
    const MasterState master_state = context_.masters->last_master_state();
    if (!master_state.Owns(state_.block.generation_stamp)) return false;
    std::vector<uint64_t> later;
    for (const BlockVersion& version : versions) {
      if (version.generation_stamp > state_.block.generation_stamp)
        later.push_back(version.generation_stamp);
    }
    return context_.masters->AreOfHistory(master_state, later);
  }

  // Returns false if the version lies behind a truncation, and so do all later ones.
  absl::StatusOr<bool> Consider(const BlockVersion& version) {
    const bool longer = version.bytes > best_.bytes;
    if (!longer && (version.is_replica || version.bytes < stored_.bytes)) return true;
    // The extents of a deleted snapshot go one by one. No truncation hides in such a gap.
    const bool same_writer = present_ || version.generation_stamp == state_.block.generation_stamp;
    if (version.start > stored_.bytes) return !longer || same_writer;
    JFS_ASSIGN_OR_RETURN(const bool agrees, AgreesWithBest(version));
    if (!agrees) return !longer;
    first_new_ = std::min(first_new_, version.start);
    if (!version.is_replica) {
      stored_ = {version.generation_stamp, 0, version.bytes,
                 stored_.object.ExtendedBy(version.object)};
    }
    if (longer || !best_.is_replica) best_ = version.is_replica ? version : stored_;
    return true;
  }

  BlockReader Open(const BlockVersion& version) const {
    if (!version.is_replica) return {volume_, state_.block.id, version.object};
    return BlockReader::OfReplica(*replica_, {volume_, state_.block.id, stored_.object});
  }

  // Returns the replica and the objects of the block's writer, and of later ones in the same
  // cluster, in the order in which they were written.
  std::vector<BlockVersion> ListVersions(const std::vector<Footer>& footers) const {
    const uint64_t stamp = state_.block.generation_stamp;
    // An object without a generation stamp will do if no other writer can have made it.
    const bool sole = footers.size() == 1 && !state_.block.object.exists();
    std::vector<BlockVersion> versions;
    // What was appended after a concat belongs to its target.
    if (replica_.has_value() && replica_->block.file_id == state_.file_id) {
      const OpenBlock& block = replica_->block;
      versions.push_back({block.generation_stamp, block.prefix.bytes, block.bytes, {}, true});
    }
    for (const Footer& footer : footers) {
      const uint64_t written =
          footer.generation_stamp == 0 && sole ? stamp : footer.generation_stamp;
      if (!FollowsInSameCluster(written, stamp)) continue;
      if (footer.file_tag != 0 && footer.file_tag != FileTagOf(state_.file_id)) continue;
      const ns::Object object = ObjectOf(*volume_, footer);
      versions.push_back({written, object.start, object.bytes, object});
    }
    std::ranges::stable_sort(versions, {}, [](const BlockVersion& version) {
      return std::tuple(version.generation_stamp, version.start);
    });
    return versions;
  }

  // Returns whether the longer one of the two begins with the bytes of the other.
  absl::StatusOr<bool> AgreesWithBest(const BlockVersion& version) const {
    // In the present state, all later stamps are those of the same writer.
    if (present_ || version.generation_stamp == best_.generation_stamp) return true;
    const uint64_t bytes = std::min(version.bytes, best_.bytes);
    JFS_ASSIGN_OR_RETURN(const uint32_t first, Open(version).Crc32cOf(bytes));
    const absl::StatusOr<uint32_t> second = Open(best_).Crc32cOf(bytes);
    // A state that has outlived its hold lacks objects. Then the file is closed, and fsck names it.
    if (absl::IsNotFound(second.status()) && best_.object == state_.block.object) return false;
    JFS_RETURN_IF_ERROR(second.status());
    return first == *second;
  }

  // The cluster that has written the objects may delete them, so the block gets one of its own.
  absl::StatusOr<ns::Object> CopyBest() const {
    return StoreCopy(context_,
                     {state_.file_id, state_.block.id, best_.generation_stamp, volume_->number()},
                     Open(best_), first_new_, best_.bytes);
  }

  const Context& context_;
  Volume* const volume_;
  const ns::BlockState& state_;
  const std::optional<Replica>& replica_;
  bool present_ = false;  // the state knows all that has happened to the block
  BlockVersion best_;
  BlockVersion stored_;  // as much of the best one as objects have
  // The state's extents are needed only before this offset. Later ones were merged, and may be
  // gone.
  uint64_t first_new_ = UINT64_MAX;
};

// Returns whether the object has the last bytes of a prefix, and its footer the same before them.
absl::StatusOr<bool> EndsPrefix(Volume* volume, ns::BlockId block, const ns::Object& object,
                                const Prefix& prefix) {
  const uint64_t start = object.base.empty() ? object.start : 0;
  if (start >= prefix.bytes || object.bytes < prefix.bytes) return false;
  const absl::StatusOr<uint32_t> crc32c = BlockReader(volume, block, object).Crc32cOf(prefix.bytes);
  if (absl::IsNotFound(crc32c.status())) return false;
  JFS_RETURN_IF_ERROR(crc32c.status());
  return *crc32c == prefix.crc32c;
}

// Returns extents with the prefix of a replica. After a recovery of the masters, some of them may
// be unknown to the state. NotFound if the store lacks one.
absl::StatusOr<ns::Object> FindPrefix(Env* env, Volume* volume, const OpenBlock& replica,
                                      const ns::Object& known) {
  JFS_ASSIGN_OR_RETURN(const bool is_known, EndsPrefix(volume, replica.id, known, replica.prefix));
  if (is_known) return known;
  JFS_ASSIGN_OR_RETURN(const BlockListing listing, ListBlock(volume, replica.id, {}));
  JFS_ASSIGN_OR_RETURN(std::vector<Footer> footers, ReadFooters(env, volume, listing));
  // The fewest extents are best.
  std::ranges::sort(footers, {},
                    [](const Footer& one) { return std::pair(one.prefix.bytes, one.id); });
  std::vector<ns::Object> backwards;
  Prefix missing = replica.prefix;
  for (size_t i = 0; missing.bytes > 0;) {
    if (i == footers.size()) return absl::NotFoundError("no object has them any more");
    const Footer& footer = footers[i++];
    const ns::Object object = ObjectOf(*volume, footer);
    JFS_ASSIGN_OR_RETURN(const bool fits, EndsPrefix(volume, replica.id, object, missing));
    if (!fits) continue;
    backwards.push_back(object);
    missing = footer.prefix;
    i = 0;
  }
  ns::Object whole;
  for (auto at = backwards.rbegin(); at != backwards.rend(); ++at) whole = whole.ExtendedBy(*at);
  return whole;
}

absl::Status QuarantineWithPrefix(const Context& context, const ns::BlockState& known,
                                  ReplicaMap::Claim* claim) {
  const OpenBlock block = *claim->header();
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(block.volume));
  JFS_ASSIGN_OR_RETURN(const ns::Object object,
                       FindPrefix(context.env, volume, block, known.block.object));
  return claim->QuarantineCopy([&](File* copy) {
    return BlockReader(volume, block.id, object)
        .Scan(0, block.prefix.bytes,
              [copy](uint64_t at, std::string_view data) { return copy->Write(at, {&data, 1}); });
  });
}

}  // namespace

absl::StatusOr<std::optional<ns::Object>> SalvageBlock(const Context& context,
                                                       const ns::BlockState& state,
                                                       const std::optional<Replica>& replica,
                                                       const SalvageOptions& options) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Of(state.ns));
  return Salvage(context, volume, state, replica).Run(options);
}

absl::Status PutCutMarker(Volume* volume, ns::BlockId block, uint64_t generation_stamp) {
  return volume->store().Put(CutMarkerName(volume->id(), {block, generation_stamp}),
                             "A truncation or a forced recovery has cut this block.\n");
}

absl::StatusOr<bool> KnowsWriter(const Context& context, const ns::BlockState& state,
                                 uint64_t replica_stamp) {
  if (replica_stamp == state.block.generation_stamp) return true;
  return context.masters->AreOfHistory(context.masters->last_master_state(), {replica_stamp});
}

absl::StatusOr<bool> IsBehindCut(const Context& context, const ns::BlockState& state,
                                 uint64_t replica_stamp) {
  const uint64_t stamp = state.block.generation_stamp;
  JFS_ASSIGN_OR_RETURN(const bool known, KnowsWriter(context, state, replica_stamp));
  if (known) return false;
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Of(state.ns));
  JFS_ASSIGN_OR_RETURN(const BlockListing listing, ListBlock(volume, state.block.id, {}));
  return replica_stamp > listing.FindCutAfter(stamp);
}

absl::Status QuarantineCopy(const Context& context, const ns::BlockState& known,
                            ReplicaMap::Claim* claim) {
  const OpenBlock block = *claim->header();
  if (block.prefix.bytes > 0) {
    absl::Status copied = QuarantineWithPrefix(context, known, claim);
    if (!absl::IsNotFound(copied) && !absl::IsDataLoss(copied)) return copied;
    context.env->Log(Env::Severity::kError,
                     Concat("the copy of block ", block.id, " in lost+found lacks its first ",
                            block.prefix.bytes, " bytes: ", copied.message()));
  }
  return claim->QuarantineCopy(nullptr);
}

absl::Status CopyIntoReplica(BlockReader* reader, uint64_t bytes, ReplicaMap::Claim* claim,
                             OpenBlock* block) {
  JFS_ASSIGN_OR_RETURN(block->format, reader->FindFormat());
  JFS_RETURN_IF_ERROR(reader->Scan(block->bytes, bytes, [&](uint64_t at, std::string_view data) {
    Addition addition;
    CHECK(AddPacket({SumType::kNone}, {.offset = at, .data = data}, block, &addition) ==
          PacketError::kNone);
    return claim->files().Write(at, {&addition, 1});
  }));
  if (block->prefix.bytes == 0 && bytes < reader->bytes()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const uint32_t crc32c, reader->Crc32cOf(bytes));
  block->EndCopy(crc32c);
  if (block->crc32c == crc32c) return absl::OkStatus();
  return absl::DataLossError(Concat("the extents of block ", block->id, " do not belong together"));
}

absl::StatusOr<ns::Object> StoreCopy(const Context& context, OpenBlock block, BlockReader reader,
                                     uint64_t start, uint64_t end) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(block.volume));
  block.BeginCopy(start);
  JFS_ASSIGN_OR_RETURN(ReplicaMap::Claim scratch, context.replicas->Take(block.id | kScratchBlock));
  JFS_RETURN_IF_ERROR(scratch.Create(block, end - start, /*hidden=*/true));
  JFS_RETURN_IF_ERROR(CopyIntoReplica(&reader, end, &scratch, &block));
  return ReplicaUploader(context, &scratch, volume).Finish(block);
}

}  // namespace jfs::blocks
