#include "core/node/snapshot_wire.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/archive.h"
#include "core/base/codec.h"
#include "core/base/overload.h"
#include "core/raft/codec.h"

namespace jfs::node {
namespace {

// The first byte of a payload. These numbers are part of the format and must not be reused.
enum class Kind : uint8_t {
  kRaft = 1,
  kOffer = 2,
  kResume = 3,
  kChunk = 4,
  kAck = 5,
  kDone = 6,
  kMirrorSetting = 7,
  kStateWanted = 8,
  kStatePromised = 9,
  kClockReading = 10,
  kCommitWanted = 11,
  kFileAccessed = 12,
  kCommitReached = 13,
  kPositionReached = 14,
  kSettingsReport = 15,
  // 16 is for forwarded calls, which do not pass through the node.
};

// A checkpoint of the largest state has a few thousand files. A larger number is refused before
// memory is allocated for it.
constexpr uint64_t kMaxFiles = 100'000;
// No clock of a machine can show a later time. So adding to it does not overflow.
constexpr uint64_t kLatestWall = uint64_t{1} << 62;

bool PlainName(std::string_view name) {
  return !name.empty() && name.size() <= 255 && name != "." && name != ".." &&
         name.find('/') == std::string_view::npos && name.find('\0') == std::string_view::npos;
}

SnapshotOffer DecodeOffer(Decoder* decoder) {
  SnapshotOffer offer;
  offer.transfer = decoder->Varint();
  offer.term = raft::Term(decoder->Varint());
  offer.at.index = raft::LogIndex(decoder->Varint());
  offer.at.term = raft::Term(decoder->Varint());
  const uint64_t files = decoder->VarintUpTo(kMaxFiles);
  for (uint64_t i = 0; i < files && decoder->ok(); ++i) {
    SnapshotFile file;
    file.name = std::string(decoder->Bytes());
    file.bytes = decoder->Varint();
    file.crc32c = decoder->U32();
    // The name becomes a file name at the receiver.
    if (!PlainName(file.name)) decoder->Fail();
    offer.files.push_back(std::move(file));
  }
  return offer;
}

SnapshotResume DecodeResume(Decoder* decoder) {
  SnapshotResume resume;
  resume.transfer = decoder->Varint();
  const uint64_t files = decoder->VarintUpTo(kMaxFiles);
  for (uint64_t i = 0; i < files && decoder->ok(); ++i) resume.have.push_back(decoder->Varint());
  return resume;
}

}  // namespace

std::string EncodePeerPayload(const PeerBody& body) {
  std::string out;
  out.reserve(kUsualEncodedBytes);
  Encoder encoder(&out);
  std::visit(
      Overload{
          [&](const raft::Message& message) {
            encoder.U8(static_cast<uint8_t>(Kind::kRaft));
            encoder.Raw(raft::EncodeMessage(message));
          },
          [&](const SnapshotOffer& offer) {
            encoder.U8(static_cast<uint8_t>(Kind::kOffer));
            encoder.Varint(offer.transfer);
            encoder.Varint(offer.term.value);
            encoder.Varint(offer.at.index.value);
            encoder.Varint(offer.at.term.value);
            encoder.Varint(offer.files.size());
            for (const SnapshotFile& file : offer.files) {
              encoder.Bytes(file.name);
              encoder.Varint(file.bytes);
              encoder.U32(file.crc32c);
            }
          },
          [&](const SnapshotResume& resume) {
            encoder.U8(static_cast<uint8_t>(Kind::kResume));
            encoder.Varint(resume.transfer);
            encoder.Varint(resume.have.size());
            for (const uint64_t have : resume.have) encoder.Varint(have);
          },
          [&](const SnapshotChunk& chunk) {
            encoder.U8(static_cast<uint8_t>(Kind::kChunk));
            encoder.Varint(chunk.transfer);
            encoder.Varint(chunk.file);
            encoder.Varint(chunk.offset);
            encoder.Bytes(chunk.data.view());
          },
          [&](const SnapshotAck& ack) {
            encoder.U8(static_cast<uint8_t>(Kind::kAck));
            encoder.Varint(ack.transfer);
            encoder.Varint(ack.file);
            encoder.Varint(ack.have);
          },
          [&](const SnapshotDone& done) {
            encoder.U8(static_cast<uint8_t>(Kind::kDone));
            encoder.Varint(done.transfer);
            encoder.Bool(done.installed);
            encoder.Varint(done.at.index.value);
            encoder.Varint(done.at.term.value);
            encoder.Bytes(done.reason);
          },
          [&](const MirrorSetting& setting) {
            encoder.U8(static_cast<uint8_t>(Kind::kMirrorSetting));
            encoder.Bool(setting.upload);
            encoder.Bool(setting.recovery);
            encoder.U64(setting.destination);
          },
          [&](const SettingsReport& report) {
            encoder.U8(static_cast<uint8_t>(Kind::kSettingsReport));
            OutArchive archive(&encoder);
            archive(report.settings);
          },
          [&](const StateWanted&) { encoder.U8(static_cast<uint8_t>(Kind::kStateWanted)); },
          [&](const StatePromised&) { encoder.U8(static_cast<uint8_t>(Kind::kStatePromised)); },
          [&](const ClockReading& reading) {
            encoder.U8(static_cast<uint8_t>(Kind::kClockReading));
            encoder.Varint(reading.wall.value);
          },
          [&](const CommitWanted&) { encoder.U8(static_cast<uint8_t>(Kind::kCommitWanted)); },
          [&](const FileAccessed& access) {
            encoder.U8(static_cast<uint8_t>(Kind::kFileAccessed));
            encoder.Varint(access.ns);
            encoder.Varint(access.file);
            encoder.Bytes(access.path);
          },
          [&](const CommitReached& reached) {
            encoder.U8(static_cast<uint8_t>(Kind::kCommitReached));
            encoder.Varint(reached.commit.value);
          },
          [&](const PositionReached& reached) {
            encoder.U8(static_cast<uint8_t>(Kind::kPositionReached));
            encoder.U64(reached.position.packed);
            encoder.Bool(reached.diverged);
          },
      },
      body);
  return out;
}

void SendToPeer(NodeId to, const PeerBody& body, Output* out, Lane lane) {
  out->send.push_back(SendPayload{to, lane, SharedBytes(EncodePeerPayload(body))});
}

absl::StatusOr<PeerBody> DecodePeerPayload(const SharedBytes& payload) {
  Decoder decoder(payload.view());
  const uint8_t kind = decoder.U8();
  PeerBody body;
  switch (static_cast<Kind>(kind)) {
    case Kind::kRaft: {
      std::optional<raft::Message> message =
          raft::DecodeMessage(SharedBytes::Slice(payload, 1, payload.size() - 1));
      if (!message.has_value()) return absl::InvalidArgumentError("malformed Raft message");
      return PeerBody(*std::move(message));
    }
    case Kind::kOffer:
      body = DecodeOffer(&decoder);
      break;
    case Kind::kResume:
      body = DecodeResume(&decoder);
      break;
    case Kind::kChunk: {
      SnapshotChunk chunk;
      chunk.transfer = decoder.Varint();
      chunk.file = static_cast<uint32_t>(decoder.VarintUpTo(kMaxFiles));
      chunk.offset = decoder.Varint();
      const std::string_view data = decoder.Bytes();
      if (decoder.Done()) {
        chunk.data = SharedBytes::Slice(payload, payload.size() - data.size(), data.size());
      }
      body = std::move(chunk);
      break;
    }
    case Kind::kAck: {
      SnapshotAck ack;
      ack.transfer = decoder.Varint();
      ack.file = static_cast<uint32_t>(decoder.VarintUpTo(kMaxFiles));
      ack.have = decoder.Varint();
      body = ack;
      break;
    }
    case Kind::kDone: {
      SnapshotDone done;
      done.transfer = decoder.Varint();
      done.installed = decoder.Bool();
      done.at.index = raft::LogIndex(decoder.Varint());
      done.at.term = raft::Term(decoder.Varint());
      done.reason = std::string(decoder.Bytes());
      body = std::move(done);
      break;
    }
    case Kind::kMirrorSetting: {
      MirrorSetting setting;
      setting.upload = decoder.Bool();
      setting.recovery = decoder.Bool();
      setting.destination = decoder.U64();
      body = setting;
      break;
    }
    case Kind::kSettingsReport: {
      InArchive archive(&decoder);
      archive(body.emplace<SettingsReport>().settings);
      break;
    }
    case Kind::kStateWanted:
      body = StateWanted{};
      break;
    case Kind::kStatePromised:
      body = StatePromised{};
      break;
    case Kind::kClockReading:
      body = ClockReading{WallMillis(decoder.VarintUpTo(kLatestWall))};
      break;
    case Kind::kCommitWanted:
      body = CommitWanted{};
      break;
    case Kind::kCommitReached:
      body = CommitReached{raft::LogIndex(decoder.Varint())};
      break;
    case Kind::kPositionReached:
      body = PositionReached{{decoder.U64()}, decoder.Bool()};
      break;
    case Kind::kFileAccessed: {
      FileAccessed access;
      access.ns = static_cast<ns::NamespaceId>(decoder.VarintUpTo(UINT32_MAX));
      access.file = decoder.Varint();
      access.path = std::string(decoder.Bytes());
      body = std::move(access);
      break;
    }
    default:
      return absl::InvalidArgumentError(absl::StrCat("unknown kind of peer payload: ", int{kind}));
  }
  if (!decoder.Done()) {
    return absl::InvalidArgumentError(absl::StrCat("malformed peer payload of kind ", int{kind}));
  }
  return body;
}

}  // namespace jfs::node
