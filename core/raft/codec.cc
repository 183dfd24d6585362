#include "core/raft/codec.h"

#include <utility>
#include <vector>

#include "core/base/codec.h"
#include "core/base/overload.h"
#include "core/raft/reconfiguration.h"

namespace jfs::raft {
namespace {

// The version byte of each form. Readers refuse a version that they do not know, so a changed form
// gets a new number.
constexpr uint8_t kHardStateVersion = 1;
constexpr uint8_t kMembershipVersion = 1;
constexpr uint8_t kAdmissionVersion = 1;
constexpr uint8_t kMessageVersion = 1;
constexpr uint8_t kConfigurationVersion = 1;
// Of a hard state, membership or hello with a Configuration after its membership. A cluster whose
// set of masters was never changed does not use it, so it can go back to an earlier release.
constexpr uint8_t kReconfiguredVersion = 2;

constexpr uint64_t kMaxMembers = 64;
// Largest term and index. No cluster can count further, so anything larger is an error, and adding
// to a valid number never overflows. The log has the same bound (docs/internals/formats/log.md).
constexpr uint64_t kLargestNumber = uint64_t{1} << 62;

LogIndex GetIndex(Decoder& in) { return LogIndex(in.VarintUpTo(kLargestNumber)); }
Term GetTerm(Decoder& in) { return Term(in.VarintUpTo(kLargestNumber)); }

enum class Tag : uint8_t {
  kHello = 1,
  kVoteRequest = 2,
  kVoteReply = 3,
  kAppendRequest = 4,
  kAppendReply = 5,
  kHeartbeat = 6,
  kHeartbeatReply = 7,
  kTimeoutNow = 8,
};

void Put(Encoder& out, const Member& member) {
  out.Varint(member.node.value);
  out.U64(member.incarnation.value);
}

Member GetMember(Decoder& in) {
  Member member;
  member.node = NodeId(in.Varint());
  member.incarnation = Incarnation(in.U64());
  return member;
}

void Put(Encoder& out, const Membership& membership) {
  out.U64(membership.cluster.value);
  out.Varint(membership.as_of.value);
  out.Varint(membership.as_of_term.value);
  out.Varint(membership.members.size());
  for (const Member& member : membership.members) Put(out, member);
}

Membership GetMembership(Decoder& in) {
  Membership membership;
  membership.cluster = ClusterId(in.U64());
  membership.as_of = GetIndex(in);
  membership.as_of_term = GetTerm(in);
  const uint64_t count = in.VarintUpTo(kMaxMembers);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    const Member member = GetMember(in);
    // Sorted by node, each once. Zero is no node.
    const NodeId before = membership.members.empty() ? NodeId{} : membership.members.back().node;
    if (member.node <= before) in.Fail();
    membership.members.push_back(member);
  }
  // A membership has members if it is formed, and only then.
  if (membership.formed() != (count > 0)) in.Fail();
  if ((membership.as_of == LogIndex{}) != (membership.as_of_term == Term{})) in.Fail();
  return membership;
}

void Put(Encoder& out, const Configuration& configuration) {
  out.Varint(configuration.revision);
  out.Varint(configuration.last_node.value);
  out.Bool(configuration.switched);
  for (const std::vector<Server>* list : {&configuration.servers, &configuration.removed}) {
    out.Varint(list->size());
    for (const Server& server : *list) {
      out.Varint(server.node.value);
      out.Bool(server.voter);
      out.U8(static_cast<uint8_t>(server.transition));
      out.Bytes(server.address.peer);
      out.Bytes(server.address.client);
    }
  }
}

std::vector<Server> GetServers(Decoder& in, uint64_t most, NodeId last_node) {
  std::vector<Server> servers(in.VarintUpTo(most));
  for (Server& server : servers) {
    server.node = NodeId(in.VarintUpTo(last_node.value));
    server.voter = in.Bool();
    server.transition = static_cast<Transition>(in.U8());
    if (server.node == NodeId{} || server.transition > Transition::kLeaves) in.Fail();
    for (std::string* text : {&server.address.peer, &server.address.client}) {
      *text = in.Bytes();
      if (text->size() > Address::kMaxBytes) in.Fail();
    }
  }
  return servers;
}

Configuration GetConfiguration(Decoder& in) {
  Configuration configuration;
  configuration.revision = in.VarintUpTo(kLargestNumber);
  configuration.last_node = NodeId(in.VarintUpTo(kLargestNumber));
  configuration.switched = in.Bool();
  configuration.servers = GetServers(in, Configuration::kMaxServers, configuration.last_node);
  configuration.removed = GetServers(in, Configuration::kMaxRemoved, configuration.last_node);
  NodeId before;
  for (const Server& server : configuration.servers) {
    if (std::exchange(before, server.node) >= server.node) in.Fail();
  }
  // Otherwise the next step of a change could leave no voter.
  const auto all = [](NodeId) { return true; };
  if (configuration.revision == 0 || configuration.voters().empty() ||
      !HasLivingMajority(configuration, all)) {
    in.Fail();
  }
  return configuration;
}

bool IsReconfigured(const Membership& membership) { return membership.configuration.revision > 0; }

// Returns whether the version byte announces a Configuration.
bool GetVersion(Decoder& in, uint8_t plain) {
  const uint8_t version = in.U8();
  if (version != plain && version != kReconfiguredVersion) in.Fail();
  return version == kReconfiguredVersion;
}

void PutConfigured(Encoder& out, const Membership& membership) {
  Put(out, membership);
  if (IsReconfigured(membership)) Put(out, membership.configuration);
}

Membership GetConfigured(Decoder& in, bool reconfigured) {
  Membership membership = GetMembership(in);
  if (!reconfigured) return membership;
  const std::vector<Member> members = membership.members;
  membership.Reconfigure(GetConfiguration(in));
  if (membership.members != members) in.Fail();
  return membership;
}

void Put(Encoder& out, const Admission& admission) {
  Put(out, admission.member);
  out.U64(admission.session);
}

EntryKind GetKind(Decoder& in) {
  const uint8_t kind = in.U8();
  if (kind < static_cast<uint8_t>(EntryKind::kNoop)) in.Fail();
  if (kind > static_cast<uint8_t>(EntryKind::kConfiguration)) in.Fail();
  return static_cast<EntryKind>(kind);
}

// Returns a payload that shares the memory of `whole`, from which `in` reads.
SharedBytes GetPayload(Decoder& in, const SharedBytes& whole) {
  const std::string_view payload = in.Bytes();
  if (!in.ok() || payload.empty()) return SharedBytes{};
  const size_t offset = static_cast<size_t>(payload.data() - whole.view().data());
  return SharedBytes::Slice(whole, offset, payload.size());
}

void CheckPayload(Decoder& in, const Entry& entry) {
  if (entry.kind == EntryKind::kNoop && !entry.payload.empty()) in.Fail();
  if (entry.kind == EntryKind::kAdmit && !DecodeAdmission(entry.payload.view())) in.Fail();
  if (entry.kind == EntryKind::kConfiguration && !DecodeConfiguration(entry.payload.view())) {
    in.Fail();
  }
}

void PutBody(Encoder& out, const Hello& body) {
  out.Bool(body.answer);
  Put(out, body.locked);
  PutConfigured(out, body.formed);
}

void PutBody(Encoder& out, const VoteRequest& body) {
  out.Bool(body.pre_vote);
  out.Bool(body.transfer);
  out.Varint(body.last_index.value);
  out.Varint(body.last_term.value);
}

void PutBody(Encoder& out, const VoteReply& body) {
  out.Bool(body.pre_vote);
  out.Bool(body.granted);
  out.Varint(body.commit.index.value);
  out.Varint(body.commit.term.value);
}

void PutBody(Encoder& out, const AppendRequest& body) {
  out.Varint(body.previous_index.value);
  out.Varint(body.previous_term.value);
  out.Varint(body.commit.value);
  out.Varint(body.round);
  out.Varint(body.entries.size());
  for (const Entry& entry : body.entries) {
    // Indices follow from previous_index.
    out.Varint(entry.term.value);
    out.U8(static_cast<uint8_t>(entry.kind));
    out.Bytes(entry.payload.view());
  }
}

void PutBody(Encoder& out, const AppendReply& body) {
  out.Bool(body.accepted);
  out.Varint(body.match.value);
  out.Varint(body.match_term.value);
  out.Varint(body.round);
  out.Bool(body.busy);
  out.Bool(body.disk_low);
  out.U64(body.admission_session);
}

void PutBody(Encoder& out, const Heartbeat& body) {
  out.Varint(body.commit.value);
  out.Varint(body.round);
}

void PutBody(Encoder& out, const HeartbeatReply& body) {
  out.Varint(body.round);
  out.Bool(body.disk_low);
  out.U64(body.admission_session);
}

void PutBody(Encoder&, const TimeoutNow&) {}

Hello GetHello(Decoder& in, bool reconfigured) {
  Hello body;
  body.answer = in.Bool();
  body.locked = GetMembership(in);
  body.formed = GetConfigured(in, reconfigured);
  return body;
}

VoteRequest GetVoteRequest(Decoder& in) {
  VoteRequest body;
  body.pre_vote = in.Bool();
  body.transfer = in.Bool();
  body.last_index = GetIndex(in);
  body.last_term = GetTerm(in);
  return body;
}

VoteReply GetVoteReply(Decoder& in) {
  VoteReply body;
  body.pre_vote = in.Bool();
  body.granted = in.Bool();
  body.commit.index = GetIndex(in);
  body.commit.term = GetTerm(in);
  return body;
}

AppendRequest GetAppendRequest(Decoder& in, const SharedBytes& whole, Term message_term) {
  AppendRequest body;
  body.previous_index = GetIndex(in);
  body.previous_term = GetTerm(in);
  body.commit = GetIndex(in);
  body.round = in.Varint();
  // Each entry takes at least three bytes. This limits what a wrong count can make us allocate.
  const uint64_t count = in.VarintUpTo(whole.size() / 3);
  if (body.previous_index.value > kLargestNumber - count) in.Fail();
  Term term = body.previous_term;
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    Entry entry;
    entry.term = GetTerm(in);
    entry.index = body.previous_index + 1 + i;
    entry.kind = GetKind(in);
    entry.payload = GetPayload(in, whole);
    CheckPayload(in, entry);
    if (entry.term < term || entry.term == Term{}) in.Fail();
    term = entry.term;
    body.entries.push_back(std::move(entry));
  }
  if (term > message_term) in.Fail();
  return body;
}

AppendReply GetAppendReply(Decoder& in) {
  AppendReply body;
  body.accepted = in.Bool();
  body.match = GetIndex(in);
  body.match_term = GetTerm(in);
  body.round = in.Varint();
  body.busy = in.Bool();
  body.disk_low = in.Bool();
  body.admission_session = in.U64();
  return body;
}

Heartbeat GetHeartbeat(Decoder& in) {
  Heartbeat body;
  body.commit = GetIndex(in);
  body.round = in.Varint();
  return body;
}

HeartbeatReply GetHeartbeatReply(Decoder& in) {
  HeartbeatReply body;
  body.round = in.Varint();
  body.disk_low = in.Bool();
  body.admission_session = in.U64();
  return body;
}

Tag TagOf(const Body& body) {
  return std::visit(Overload{[](const Hello&) { return Tag::kHello; },
                             [](const VoteRequest&) { return Tag::kVoteRequest; },
                             [](const VoteReply&) { return Tag::kVoteReply; },
                             [](const AppendRequest&) { return Tag::kAppendRequest; },
                             [](const AppendReply&) { return Tag::kAppendReply; },
                             [](const Heartbeat&) { return Tag::kHeartbeat; },
                             [](const HeartbeatReply&) { return Tag::kHeartbeatReply; },
                             [](const TimeoutNow&) { return Tag::kTimeoutNow; }},
                    body);
}

Body GetBody(Decoder& in, Tag tag, const SharedBytes& whole, Term term, bool reconfigured) {
  if (reconfigured && tag != Tag::kHello) in.Fail();
  switch (tag) {
    case Tag::kHello:
      return GetHello(in, reconfigured);
    case Tag::kVoteRequest:
      return GetVoteRequest(in);
    case Tag::kVoteReply:
      return GetVoteReply(in);
    case Tag::kAppendRequest:
      return GetAppendRequest(in, whole, term);
    case Tag::kAppendReply:
      return GetAppendReply(in);
    case Tag::kHeartbeat:
      return GetHeartbeat(in);
    case Tag::kHeartbeatReply:
      return GetHeartbeatReply(in);
    case Tag::kTimeoutNow:
      return TimeoutNow{};
  }
  in.Fail();
  return TimeoutNow{};
}

void ExpectVersion(Decoder& in, uint8_t version) {
  if (in.U8() != version) in.Fail();
}

}  // namespace

std::string EncodeHardState(const HardState& state) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(IsReconfigured(state.membership) ? kReconfiguredVersion : kHardStateVersion);
  out.Varint(state.term.value);
  out.Varint(state.voted_for.value);
  PutConfigured(out, state.membership);
  Put(out, state.locked);
  out.Bool(state.recovering);
  if (state.committed.index != LogIndex{}) {
    out.Varint(state.committed.index.value);
    out.Varint(state.committed.term.value);
  }
  return bytes;
}

std::optional<HardState> DecodeHardState(std::string_view bytes) {
  Decoder in(bytes);
  const bool reconfigured = GetVersion(in, kHardStateVersion);
  HardState state;
  state.term = GetTerm(in);
  state.voted_for = NodeId(in.Varint());
  state.membership = GetConfigured(in, reconfigured);
  state.locked = GetMembership(in);
  state.recovering = in.Bool();
  if (!in.rest().empty()) {
    state.committed = {GetIndex(in), GetTerm(in)};
    if (state.committed.index == LogIndex{}) return std::nullopt;
  }
  if (!in.Done()) return std::nullopt;
  return state;
}

std::string EncodeMembership(const Membership& membership) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(IsReconfigured(membership) ? kReconfiguredVersion : kMembershipVersion);
  PutConfigured(out, membership);
  return bytes;
}

std::optional<Membership> DecodeMembership(std::string_view bytes) {
  Decoder in(bytes);
  Membership membership = GetConfigured(in, GetVersion(in, kMembershipVersion));
  if (!in.Done()) return std::nullopt;
  return membership;
}

std::string EncodeAdmission(const Admission& admission) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kAdmissionVersion);
  Put(out, admission);
  return bytes;
}

std::optional<Admission> DecodeAdmission(std::string_view bytes) {
  Decoder in(bytes);
  ExpectVersion(in, kAdmissionVersion);
  Admission admission;
  admission.member = GetMember(in);
  admission.session = in.U64();
  if (!in.Done() || admission.session == 0 || admission.member.node == NodeId{}) {
    return std::nullopt;
  }
  return admission;
}

std::string EncodeConfiguration(const Configuration& configuration) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kConfigurationVersion);
  Put(out, configuration);
  return bytes;
}

std::optional<Configuration> DecodeConfiguration(std::string_view bytes) {
  Decoder in(bytes);
  ExpectVersion(in, kConfigurationVersion);
  Configuration configuration = GetConfiguration(in);
  if (!in.Done()) return std::nullopt;
  return configuration;
}

std::string EncodeMessage(const Message& message) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  const auto* const hello = std::get_if<Hello>(&message.body);
  out.U8(hello != nullptr && IsReconfigured(hello->formed) ? kReconfiguredVersion
                                                           : kMessageVersion);
  Put(out, message.from);
  out.Varint(message.to.value);
  out.U64(message.cluster.value);
  out.Varint(message.term.value);
  out.U8(static_cast<uint8_t>(TagOf(message.body)));
  std::visit([&](const auto& body) { PutBody(out, body); }, message.body);
  return bytes;
}

std::optional<Message> DecodeMessage(const SharedBytes& bytes) {
  Decoder in(bytes.view());
  const bool reconfigured = GetVersion(in, kMessageVersion);
  Message message;
  message.from = GetMember(in);
  message.to = NodeId(in.Varint());
  message.cluster = ClusterId(in.U64());
  message.term = GetTerm(in);
  const Tag tag = static_cast<Tag>(in.U8());
  message.body = GetBody(in, tag, bytes, message.term, reconfigured);
  if (!in.Done() || message.from.node == NodeId{}) return std::nullopt;
  return message;
}

}  // namespace jfs::raft
