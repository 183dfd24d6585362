#include "core/ns/api/codec.h"

#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

#include "core/base/archive.h"
#include "core/ns/api/error_text.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kBatchVersion = 2;
constexpr uint8_t kFirstOperationVersion = 1;
constexpr uint8_t kFirstReplyVersion = 2;

VersionArchive VersionsOf(const Operation& operation) {
  return std::visit([](const auto& op) { return FindVersions(kFirstOperationVersion, op); },
                    operation);
}

// Returns the archive for what follows.
OutArchive PutNumberAndVersion(const Operation& operation, Encoder* out) {
  const uint8_t version = VersionsOf(operation).version();
  out->U8(OperationNumber(operation));
  out->U8(version);
  return OutArchive(out, version);
}

void PutFields(const Operation& operation, OutArchive archive) {
  std::visit([&archive](const auto& op) { archive(op); }, operation);
}

// A call without a later field has the earlier version. Otherwise it would have two encodings.
void GetFields(InArchive archive, Operation* operation) {
  std::visit([&archive](auto& op) { archive(op); }, *operation);
  archive.Require(archive.version() == VersionsOf(*operation).version());
}

// Sets *operation to an empty one with this number. Returns false if this version does not know the
// number.
template <typename... Ops>
bool Make(uint8_t number, std::variant<Ops...>* operation) {
  return ((number == Ops::kInfo.number && (operation->template emplace<Ops>(), true)) || ...);
}

// Of a command, between its version and its operation.
void HeaderFields(auto& a, auto& command) {
  a(command.ns, command.caller.user, command.caller.groups, command.caller.superuser,
    command.caller.address);
  // A call that need not be remembered has only one encoding. What its two fields contain does not
  // matter.
  bool remembered = command.call.remembered();
  a(remembered);
  if (remembered) a(command.call);
}

absl::Status DecodeCommand(Decoder* in, Command* command) {
  const uint8_t number = in->U8();
  const uint8_t version = in->U8();
  if (!in->ok()) return absl::OkStatus();  // the caller reports truncation
  if (!Make(number, &command->operation)) {
    return absl::UnimplementedError(
        absl::StrCat("operation number ", static_cast<int>(number),
                     " is not known to this version; upgrade this master"));
  }
  const uint8_t newest =
      version == kFirstOperationVersion ? version : VersionsOf(command->operation).newest();
  if (version < kFirstOperationVersion || version > newest) {
    return absl::UnimplementedError(absl::StrCat(
        "operation number ", static_cast<int>(number), " has version ", static_cast<int>(version),
        ", this version knows ", static_cast<int>(newest), "; upgrade this master"));
  }
  InArchive archive(in, version);
  HeaderFields(archive, *command);
  GetFields(archive, &command->operation);
  return absl::OkStatus();
}

}  // namespace

uint8_t OperationNumber(const Operation& operation) { return InfoOf(operation).number; }

std::string EncodeOperation(const Operation& operation) {
  std::string bytes;
  Encoder out(&bytes);
  PutFields(operation, PutNumberAndVersion(operation, &out));
  return bytes;
}

bool DecodeOperation(std::string_view bytes, Operation* operation) {
  Decoder in(bytes);
  if (!Make(in.U8(), operation)) return false;
  GetFields(InArchive(&in, in.U8()), operation);
  return in.Done();
}

std::string EncodeCommand(const Command& command) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  OutArchive archive = PutNumberAndVersion(command.operation, &out);
  HeaderFields(archive, command);
  PutFields(command.operation, archive);
  return bytes;
}

std::string EncodeCommandBatch(WallMillis wall, uint64_t elapsed_millis,
                               const std::vector<std::string>& commands) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kBatchVersion);
  out.Varint(wall.value);
  out.Varint(elapsed_millis);
  out.Varint(commands.size());
  for (const std::string& command : commands) out.Raw(command);
  return bytes;
}

std::string EncodeCommandBatch(const CommandBatch& batch) {
  std::vector<std::string> commands;
  commands.reserve(batch.commands.size());
  for (const Command& command : batch.commands) commands.push_back(EncodeCommand(command));
  return EncodeCommandBatch(batch.wall, batch.elapsed_millis, commands);
}

absl::StatusOr<CommandBatch> DecodeCommandBatch(std::string_view bytes) {
  Decoder in(bytes);
  const uint8_t version = in.U8();
  if (in.ok() && version != kBatchVersion) {
    return absl::UnimplementedError(absl::StrCat(
        "command batch version ", static_cast<int>(version),
        " is not known to this version, which reads ", static_cast<int>(kBatchVersion),
        version < kBatchVersion
            ? ": start the older version, which wrote it, let all masters apply it, then upgrade"
            : ": upgrade this master"));
  }
  CommandBatch batch;
  batch.wall.value = in.Varint();
  batch.elapsed_millis = in.Varint();
  const uint64_t count = in.VarintUpTo(in.rest().size());
  if (in.ok()) batch.commands.reserve(count);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    batch.commands.emplace_back();
    const absl::Status status = DecodeCommand(&in, &batch.commands.back());
    if (!status.ok()) return status;
  }
  if (!in.Done()) {
    return absl::DataLossError(absl::StrCat("a command batch of ", bytes.size(),
                                            " bytes cannot be decoded (", batch.commands.size(),
                                            " of ", count, " commands read)"));
  }
  return batch;
}

void EncodeReply(const Reply& reply, Encoder* out) { PutVersioned(kFirstReplyVersion, reply, out); }

Reply DecodeReply(Decoder* in) {
  Reply reply;
  GetVersioned(kFirstReplyVersion, in, &reply);
  if (!IsKnownCode(static_cast<uint8_t>(reply.code))) in->Fail();
  if (!in->ok()) reply = Reply();
  return reply;
}

}  // namespace jfs::ns
