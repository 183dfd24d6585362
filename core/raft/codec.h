#ifndef CORE_RAFT_CODEC_H_
#define CORE_RAFT_CODEC_H_

#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/raft/message.h"
#include "core/raft/types.h"

// Binary forms of the messages between peers, and of what their logs keep
// (docs/internals/formats/raft.md). Every form starts with a version byte. Decoders take any bytes.
// They refuse everything but one well-formed value of a known version, and use memory in proportion
// to the input.
namespace jfs::raft {

std::string EncodeHardState(const HardState& state);
std::optional<HardState> DecodeHardState(std::string_view bytes);

std::string EncodeMembership(const Membership& membership);
std::optional<Membership> DecodeMembership(std::string_view bytes);

std::string EncodeAdmission(const Admission& admission);
std::optional<Admission> DecodeAdmission(std::string_view bytes);

std::string EncodeConfiguration(const Configuration& configuration);
std::optional<Configuration> DecodeConfiguration(std::string_view bytes);

std::string EncodeMessage(const Message& message);
// Also checks what a peer relies on. Entries follow each other from previous_index + 1. Their terms
// neither fall nor exceed the message's. Each payload fits the kind of its entry. Payloads share
// ownership of `bytes`.
std::optional<Message> DecodeMessage(const SharedBytes& bytes);

}  // namespace jfs::raft

#endif  // CORE_RAFT_CODEC_H_
