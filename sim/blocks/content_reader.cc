#include "sim/blocks/content_reader.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/block_manager/file_locator.h"
#include "core/blocks/packet.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/digest/digest.h"
#include "sim/blocks/content_writer.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr Duration kReadTimeout = 5 * kSecond;

// Makes the calls of getFileChecksum and fsck. Internal if they contradict the bytes. The checksums
// of chunks are sent unverified, so they can have rotted.
absl::Status CompareChecksums(blocks::BlockReader* reader, const std::string& data, bool rots) {
  JFS_RETURN_IF_ERROR(reader->CheckNotLost());
  const std::optional<std::string> md5 = reader->FindSumsMd5(data.size());
  if (md5.has_value() && *md5 != *Md5(blocks::SumsOf({}, data)))
    return absl::InternalError("the masters have a wrong MD5 for a block");
  JFS_RETURN_IF_ERROR(reader->Recheck());
  std::string sums;
  JFS_RETURN_IF_ERROR(reader->ReadSums(data.size(), &sums));
  JFS_ASSIGN_OR_RETURN(const uint32_t crc32c, reader->Crc32cOf(data.size()));
  if (crc32c == Crc32c(data) && (rots || sums == blocks::SumsOf({}, data))) return absl::OkStatus();
  return absl::InternalError("the checksum of a block is not that of its bytes");
}

// How a client reads: first the part after a seek, and then the one before it.
struct ReadPlan {
  uint64_t seek = 0, piece_bytes = 0;
  bool certain = false, preloads = false, evicts = false;
};

class PatientClient final : public blocks::StreamingClient {
 public:
  explicit PatientClient(bool has_sought) : has_sought_(has_sought) {}

  uint64_t id() const override { return 1; }
  bool has_sought() const override { return has_sought_; }
  void LimitBuffering() override {}
  bool AwaitHangUp(Duration timeout) override {
    Sleep(timeout);
    return false;
  }

 private:
  const bool has_sought_;
};

absl::StatusOr<std::string> ReadPieces(blocks::BlockReader* reader, uint64_t bytes,
                                       const ReadPlan& plan) {
  if (plan.evicts) (void)reader->Evict();
  if (plan.preloads) (void)reader->Preload(0, bytes);
  static PatientClient seeker(true), scanner(false);
  std::string data(bytes, '\0');
  for (const auto& [begin, end] :
       {std::pair(plan.seek, bytes), std::pair(uint64_t{0}, plan.seek)}) {
    reader->Expect(begin, end, plan.certain, begin > 0 ? &seeker : &scanner);
    for (uint64_t at = begin; at < end; at += plan.piece_bytes) {
      blocks::BlockReader::Piece piece;
      JFS_RETURN_IF_ERROR(reader->Read(at, std::min(end, at + plan.piece_bytes), &piece));
      JFS_RETURN_IF_ERROR(reader->Verify(at, piece));
      data.replace(at, piece.data.size(), piece.data);
    }
  }
  return data;
}

}  // namespace

void ContentReader::ReadSomething(uint64_t call, uint64_t own_files) {
  dice_ = Dice(site_->world, DecisionKey::Of(5500, number_, call));
  start_ = site_->oracle->Now();
  started_ = site_->world->now();
  const ns::Query locate = ns::GetBlockLocations{ContentPath(&dice_, own_files)};
  const auto answer = site_->masters->Ask([&](auto&) { return MasterGroup::Plan(locate); });
  const auto located = MasterGroup::ValueOf<ns::BlockLocations>(answer);
  if (!located.ok()) return;
  const blocks::LocatedFile file =
      blocks::LocateFile(*answer->manager, 1, *located, answer->reply.server, {});
  if (!file.last.has_value()) return;
  // Go's client takes the last block for open as long as the file is.
  const bool as_go = located->under_construction && file.last_complete && call % 2 == 0;
  const bool open = as_go || (!file.last_complete && !answer->reply.server.empty());
  const bool growing = !located->last_block_complete;
  if (growing && file.last_complete)
    site_->oracle->CheckLength(file.last->block.id, file.last->block.bytes, start_);
  const blocks::LocatedBlock& chosen = open || file.blocks.empty()
                                           ? *file.last
                                           : file.blocks[dice_.Between(0, file.blocks.size() - 1)];
  block_ = chosen.block;
  token_ = chosen.token;
  WatchObjects();
  std::vector<std::string> servers;
  servers.reserve(chosen.servers.size());
  for (const auto* server : chosen.servers) servers.push_back(server->id);
  if (servers.empty()) return;
  // Clients prefer a server near to them.
  std::swap(servers.front(), servers[dice_.Between(0, servers.size() - 1)]);
  Sleep(dice_.Between(0, dice_.Percent(20) ? kSecond : 5 * kMillisecond));
  uint64_t bytes = open ? AskLength(servers, growing).value_or(0) : token_.bytes;
  // A client without contents has claimed a length that no object has.
  if (token_.partial) bytes = std::min(bytes, token_.bytes);
  if (bytes == 0) return;
  Sleep(dice_.Between(0, dice_.Percent(open ? 5 : 30) ? 8 * kSecond : 100 * kMillisecond));
  Read(servers.front(), dice_.Percent(50) ? bytes : dice_.Between(1, bytes));
}

void ContentReader::WatchObjects() const {
  if (site_->world->now() >= started_ + grace_) return;
  site_->world->At(
      started_ + grace_, [store = site_->store, id = block_.id, object = token_.object] {
        for (const ns::Extent& extent : object.extents()) {
          if (store->FindObject({id, extent.stamp}) == nullptr)
            Violate("reader", Concat("an object of block ", id, " is deleted under its reader"));
        }
      });
}

std::optional<uint64_t> ContentReader::AskLength(const std::vector<std::string>& servers,
                                                 bool growing) {
  std::optional<uint64_t> length = 0;  // if no server has a replica
  for (const std::string& server : servers) {
    const auto told = AskVisibleLength(site_->servers.at(server), block_);
    if (told.ok()) {
      length = *told;
      break;
    }
    if (!absl::IsNotFound(told.status())) length.reset();
  }
  if (!length.has_value()) return length;
  site_->probes->Hit(Probe::kOpenBlocksRead);
  // The replicas of a file that was deleted meanwhile are removed.
  if (site_->masters->FindBlock(token_.file_id, block_.id).block.id == 0) return length;
  if (growing) {
    site_->oracle->CheckLength(block_.id, *length, start_);
  } else if (*length < block_.bytes && !site_->oracle->WasReshaped(start_)) {
    Violate("reader", Concat("a data server reports too few bytes of complete block ", block_.id));
  }
  return length;
}

void ContentReader::Read(const std::string& server, uint64_t bytes) {
  const FaultSet faults = site_->world->faults();
  const bool rots = faults.Has(FaultKind::kStoreRot) || faults.Has(FaultKind::kDataDiskRot);
  const ReadPlan plan{
      .seek = dice_.Between(0, bytes - 1) / blocks::kChunkBytes * blocks::kChunkBytes,
      .piece_bytes = blocks::kChunkBytes << dice_.Between(0, 4),
      .certain = dice_.Percent(50),
      .preloads = dice_.Percent(10),
      .evicts = dice_.Percent(15)};
  const auto data = site_->servers.at(server)->Serve(
      [block = block_, token = token_, sums = dice_.Percent(25), rots, plan,
       bytes](const blocks::Context& context) -> absl::StatusOr<std::string> {
        JFS_ASSIGN_OR_RETURN(
            blocks::BlockReader reader,
            blocks::BlockReader::Open(context, token, block.id, block.generation_stamp, bytes));
        if (reader.bytes() < bytes) return absl::OutOfRangeError("the block is shorter");
        JFS_ASSIGN_OR_RETURN(std::string read, ReadPieces(&reader, bytes, plan));
        if (sums) JFS_RETURN_IF_ERROR(CompareChecksums(&reader, read, rots));
        return read;
      },
      kReadTimeout);
  if (data.ok()) {
    site_->probes->Hit(Probe::kBlocksRead);
    return site_->oracle->CheckBytes(block_.id, *data, start_);
  }
  if (absl::IsNotFound(data.status()) && !token_.open) CheckGone(data.status(), bytes);
  if (absl::IsInternal(data.status()) && !site_->oracle->WasReshaped(start_))
    Violate("reader", MessageOf(data.status()));
  // Clients also report blocks that are intact.
  if (absl::IsDataLoss(data.status()) || dice_.Percent(20)) {
    const auto answer =
        site_->masters->Ask([](auto&) { return MasterGroup::Plan(ns::GetSafeMode{}); });
    if (answer.ok()) answer->manager->Suspect(token_.file_id, block_.id);
  }
  if (absl::IsDataLoss(data.status()) && !token_.open && !faults.Has(FaultKind::kStoreRot)) {
    Violate("reader", MessageOf(data.status()));
  }
}

void ContentReader::CheckGone(const absl::Status& error, uint64_t bytes) const {
  const bool exists =
      site_->masters->FindBlock(token_.file_id, block_.id).stored_bytes() >= bytes &&
      !site_->oracle->WasReshaped(start_);
  if (exists || site_->world->now() - started_ < grace_) Violate("reader", MessageOf(error));
  site_->probes->Hit(Probe::kOldLocations);
}

}  // namespace jfs::sim
