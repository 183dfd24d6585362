#ifndef CORE_NODE_SNAPSHOT_WIRE_H_
#define CORE_NODE_SNAPSHOT_WIRE_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/bytes.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/node/mirror_setting.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/raft/message.h"

// The payloads of frames between masters: Raft messages, the transfer of snapshots, and the mirror
// settings of a master. Format: docs/internals/formats/peer.md.
namespace jfs::node {

// Leader to follower: offers a snapshot. It is repeated until the follower answers.
struct SnapshotOffer {
  uint64_t transfer = 0;  // given by the leader; a follower accepts only the latest transfer
  raft::Term term;        // the leader's
  raft::EntryId at;
  std::vector<SnapshotFile> files;
};

// Follower to leader: asks for the rest. `have` is the number of bytes already there, for each file
// of the offer.
struct SnapshotResume {
  uint64_t transfer = 0;
  std::vector<uint64_t> have;
};

struct SnapshotChunk {
  uint64_t transfer = 0;
  uint32_t file = 0;    // index into the offer's files
  uint64_t offset = 0;  // consecutive within a file
  SharedBytes data;
};

// Follower to leader: `have` bytes of the file are written.
struct SnapshotAck {
  uint64_t transfer = 0;
  uint32_t file = 0;
  uint64_t have = 0;
};

// Follower to leader: the transfer is over.
struct SnapshotDone {
  uint64_t transfer = 0;
  bool installed = false;
  raft::EntryId at;    // the last entry in the follower's state
  std::string reason;  // if not installed, for the leader's log
};

// Follower to leader: the sender has lost its state, and wants a snapshot. It is repeated.
struct StateWanted {};
// Answer to StateWanted: the leader has a state. The offer may take long, because the leader first
// reads all of it.
struct StatePromised {};

// What the sender's wall clock shows.
struct ClockReading {
  WallMillis wall;
};

// Follower to leader: reads wait for entries that are committed. Asks for a heartbeat.
struct CommitWanted {};
// Follower to leader: a client has opened a file whose access time is old.
struct FileAccessed {
  ns::NamespaceId ns = 0;
  ns::InodeId file = 0;
  std::string path;
};
// Leader to follower, before a heartbeat that names less: so much is committed.
struct CommitReached {
  raft::LogIndex commit;
};
// Follower to a leader that names a commit index below the follower's applied index.
struct PositionReached {
  ns::Position position;
  bool diverged = false;  // the two have committed different entries at one index
};

// What the configuration file of a follower says (settings_agreement.h).
struct SettingsReport {
  ns::Settings settings;
};

using PeerBody =
    std::variant<raft::Message, SnapshotOffer, SnapshotResume, SnapshotChunk, SnapshotAck,
                 SnapshotDone, MirrorSetting, StateWanted, StatePromised, ClockReading,
                 CommitWanted, FileAccessed, CommitReached, PositionReached, SettingsReport>;

std::string EncodePeerPayload(const PeerBody& body);
// Adds a message for `to` to the output.
void SendToPeer(NodeId to, const PeerBody& body, Output* out, Lane lane = Lane::kSnapshot);
// Decodes a payload. Entries and chunks of the result share its bytes.
absl::StatusOr<PeerBody> DecodePeerPayload(const SharedBytes& payload);

}  // namespace jfs::node

#endif  // CORE_NODE_SNAPSHOT_WIRE_H_
