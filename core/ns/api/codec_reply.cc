#include <utility>
#include <variant>

#include "core/base/overload.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/codec_fields.h"
#include "core/ns/api/error_text.h"

// Replies, as they are remembered and sent between masters.
namespace jfs::ns {
namespace {

// Replies that name a data server have the second of these.
constexpr uint8_t kReplyVersion = 2;
constexpr uint8_t kReplyWithServerVersion = 3;
// In the first byte of a status, between its policy and its type.
constexpr int kInZoneBit = 8;

template <typename Archive, typename L>
void LocationsFields(Archive& a, L& locations) {
  a.Number(locations.file_length);
  a.Number(locations.block_size);
  a.Flag(locations.under_construction);
  a.List(locations.blocks, [&a](auto& block) { BlockFields(a, block); });
  a.Number(locations.first_offset);
  Optional(a, locations.last_block, [&a](auto& block) { BlockFields(a, block); });
  a.Flag(locations.last_block_complete);
  a.Number(locations.file_id);
  Wall(a, locations.atime);
}

template <typename Archive, typename S>
void SummaryFields(Archive& a, S& summary) {
  a.Number(summary.length);
  a.Number(summary.files);
  a.Number(summary.directories);
  a.Number(summary.space_consumed);
  Signed(a, summary.name_quota);
  Signed(a, summary.space_quota);
}

template <typename Archive, typename U>
void UsageFields(Archive& a, U& usage) {
  a.Number(usage.names);
  a.Number(usage.space_consumed);
  Signed(a, usage.name_quota);
  Signed(a, usage.space_quota);
}

template <typename Archive, typename S>
void AclStatusFields(Archive& a, S& status) {
  a.Text(status.owner);
  a.Text(status.group);
  a.Number(status.mode);
  a.List(status.entries, [&a](auto& entry) { AclEntryFields(a, entry); });
}

template <typename Archive, typename L>
void OpenFileFields(Archive& a, L& list) {
  a.List(list.files, [&a](auto& file) {
    a.Number(file.id);
    a.Text(file.path);
    a.Text(file.holder);
    a.Text(file.holder_address);
  });
  a.Flag(list.more);
}

template <typename Archive, typename R>
void BlockRecoveriesFields(Archive& a, R& recoveries) {
  a.List(recoveries.blocks, [&a](auto& one) { BlockStateFields(a, one); });
  a.Number(recoveries.next);
}

void EncodeStatus(const FileStatus& status, Encoder* out) {
  out->U8(static_cast<uint8_t>(static_cast<int>(status.policy) << 4 |
                               (status.in_zone ? kInZoneBit : 0) | static_cast<int>(status.type)));
  Out archive(out);
  if (status.in_zone) archive.Text(status.encryption);
  StatusFields(archive, status);
}

FileStatus DecodeStatus(Decoder* in) {
  FileStatus status;
  const uint8_t first = in->U8(), type = first & (kInZoneBit - 1);
  status.in_zone = (first & kInZoneBit) != 0;
  if (status.in_zone) status.encryption = in->Bytes();
  status.policy = static_cast<StoragePolicy>(first >> 4);
  if (type != static_cast<uint8_t>(FileType::kDirectory) &&
      type != static_cast<uint8_t>(FileType::kFile)) {
    in->Fail();
  }
  status.type = static_cast<FileType>(type);
  In archive(in);
  StatusFields(archive, status);
  return status;
}

}  // namespace

void EncodeReply(const Reply& reply, Encoder* out) {
  out->U8(reply.file_id == 0 ? kReplyVersion : kReplyWithServerVersion);
  out->U8(static_cast<uint8_t>(reply.code));
  out->Varint(reply.position.packed);
  out->Varint(reply.arguments.size());
  for (const std::string& argument : reply.arguments) out->Bytes(argument);
  // The index in Value is the number on disk, so new alternatives must be added at the end.
  out->U8(static_cast<uint8_t>(reply.value.index()));
  Out archive(out);
  std::visit(
      Overload{[](std::monostate) {}, [](Absent) {}, [&](const Truth& v) { archive.Flag(v.value); },
               [&](const FileStatus& v) { EncodeStatus(v, out); },
               [&](const Listing& v) {
                 out->Varint(v.entries.size());
                 for (const FileStatus& entry : v.entries) EncodeStatus(entry, out);
                 out->Varint(v.remaining);
                 archive.List(v.locations, [&](auto& one) { LocationsFields(archive, one); });
               },
               [&](const ContentSummary& v) { SummaryFields(archive, v); },
               [&](const BlockLocations& v) { LocationsFields(archive, v); },
               [&](const Block& v) { BlockFields(archive, v); },
               [&](const NewNamespace& v) { archive.Number(v.id); },
               [&](const AppendPoint& v) {
                 Optional(archive, v.last_block, [&](auto& block) { BlockFields(archive, block); });
                 archive.Number(v.offset);
                 EncodeStatus(v.status, out);
               },
               [&](const LocatedStatus& v) {
                 EncodeStatus(v.status, out);
                 Optional(archive, v.locations, [&](auto& one) { LocationsFields(archive, one); });
               },
               [&](const QuotaUsage& v) { UsageFields(archive, v); },
               [&](const AclStatus& v) { AclStatusFields(archive, v); },
               [&](const XAttrs& v) {
                 archive.List(v.xattrs, [&](auto& xattr) { XAttrFields(archive, xattr); });
               },
               [&](const OpenFileList& v) { OpenFileFields(archive, v); },
               [&](const Volume& v) { VolumeFields(archive, v); },
               [&](const NewStamps& v) { NewStampsFields(archive, v); },
               [&](const DeadObjects& v) { DeadObjectsFields(archive, v); },
               [&](const BlockRecoveries& v) { BlockRecoveriesFields(archive, v); },
               [&](const UsedObjects& v) { UsedObjectsFields(archive, v); },
               [&](const Token& v) { TokenFields(archive, v); },
               [&](const TokenExpiry& v) { Wall(archive, v.at); },
               [&](const VolumeList& v) { VolumeListFields(archive, v); },
               [&](const BlockState& v) { BlockStateFields(archive, v); },
               [&](const BlockFaults& v) { BlockFaultsFields(archive, v); },
               [&](const NewSnapshot& v) { archive.Text(v.path); },
               [&](const Captures& v) { CapturesFields(archive, v); },
               // These are neither remembered nor sent between servers.
               [](const SnapshotList&) {}, [](const SnapshotDiff&) {}, [](const EventPage&) {},
               [](const ZoneList&) {}, [](const OldEdeks&) {}, [](const EncodedMigration&) {}},
      reply.value);
  if (reply.file_id == 0) return;
  out->Bytes(reply.server);
  out->Varint(reply.file_id);
}

Reply DecodeReply(Decoder* in) {
  static_assert(std::variant_size_v<Value> == 33, "a new alternative needs a case here");
  Reply reply;
  const uint8_t version = in->U8();
  if (version != kReplyVersion && version != kReplyWithServerVersion) in->Fail();
  const uint8_t code = in->U8();
  if (!IsKnownCode(code)) in->Fail();
  reply.code = static_cast<Code>(code);
  reply.position.packed = in->Varint();
  const uint64_t arguments = in->VarintUpTo(in->rest().size());
  for (uint64_t i = 0; i < arguments && in->ok(); ++i) reply.arguments.emplace_back(in->Bytes());
  In archive(in);
  switch (in->U8()) {
    case 0:
      break;
    case 1:
      reply.value = Truth{in->Bool()};
      break;
    case 2:
      reply.value = Absent{};
      break;
    case 3:
      reply.value = DecodeStatus(in);
      break;
    case 4: {
      Listing listing;
      const uint64_t entries = in->VarintUpTo(in->rest().size());
      for (uint64_t i = 0; i < entries && in->ok(); ++i)
        listing.entries.push_back(DecodeStatus(in));
      listing.remaining = in->Varint();
      archive.List(listing.locations, [&](auto& one) { LocationsFields(archive, one); });
      reply.value = std::move(listing);
      break;
    }
    case 5:
      SummaryFields(archive, reply.value.emplace<ContentSummary>());
      break;
    case 6:
      LocationsFields(archive, reply.value.emplace<BlockLocations>());
      break;
    case 7:
      BlockFields(archive, reply.value.emplace<Block>());
      break;
    case 8:
      archive.Number(reply.value.emplace<NewNamespace>().id);
      break;
    case 9: {
      auto& point = reply.value.emplace<AppendPoint>();
      Optional(archive, point.last_block, [&](auto& block) { BlockFields(archive, block); });
      archive.Number(point.offset);
      point.status = DecodeStatus(in);
      break;
    }
    case 10: {
      auto& located = reply.value.emplace<LocatedStatus>();
      located.status = DecodeStatus(in);
      Optional(archive, located.locations, [&](auto& one) { LocationsFields(archive, one); });
      break;
    }
    case 11:
      UsageFields(archive, reply.value.emplace<QuotaUsage>());
      break;
    case 12:
      AclStatusFields(archive, reply.value.emplace<AclStatus>());
      break;
    case 13:
      archive.List(reply.value.emplace<XAttrs>().xattrs,
                   [&](auto& xattr) { XAttrFields(archive, xattr); });
      break;
    case 14:
      OpenFileFields(archive, reply.value.emplace<OpenFileList>());
      break;
    case 15:
      VolumeFields(archive, reply.value.emplace<Volume>());
      break;
    case 16:
      NewStampsFields(archive, reply.value.emplace<NewStamps>());
      break;
    case 17:
      DeadObjectsFields(archive, reply.value.emplace<DeadObjects>());
      break;
    case 18:
      BlockRecoveriesFields(archive, reply.value.emplace<BlockRecoveries>());
      break;
    case 19:
      UsedObjectsFields(archive, reply.value.emplace<UsedObjects>());
      break;
    case 20:
      TokenFields(archive, reply.value.emplace<Token>());
      break;
    case 21:
      Wall(archive, reply.value.emplace<TokenExpiry>().at);
      break;
    case 22:
      VolumeListFields(archive, reply.value.emplace<VolumeList>());
      break;
    case 23:
      BlockStateFields(archive, reply.value.emplace<BlockState>());
      break;
    case 24:
      BlockFaultsFields(archive, reply.value.emplace<BlockFaults>());
      break;
    case 25:
      archive.Text(reply.value.emplace<NewSnapshot>().path);
      break;
    case 26:
      CapturesFields(archive, reply.value.emplace<Captures>());
      break;
    default:
      in->Fail();
  }
  if (version == kReplyWithServerVersion) {
    reply.server = std::string(in->Bytes());
    reply.file_id = in->Varint();
    if (reply.file_id == 0) in->Fail();
  }
  if (!in->ok()) return Reply{};
  return reply;
}

}  // namespace jfs::ns
